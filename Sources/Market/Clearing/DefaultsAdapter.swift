// Connects the engine to `DefaultManagement`.

import Ledger
import Primitives

extension ClearingHouse {
  mutating func perform(_ step: DefaultStep) throws(Rejection) {
    try asHost { host throws(Rejection) in try DefaultManagement.perform(step, in: host) }
  }

  mutating func asHost<Result, Failure>(_ body: (any DefaultHost) throws(Failure) -> Result) throws(Failure) -> Result {
    try withUnsafeMutablePointer(to: &self) { house throws(Failure) in try body(HouseHost(house: Lent(house))) }
  }

  mutating func liquidate(_ step: DefaultStep) {
    guard !tables.defaults.isIdle else { return }
    openTransaction()
    let first = totals.nextEvent
    try? perform(step)
    if totals.nextEvent > first { block.forcedEvents.append(first..<totals.nextEvent) }
    transaction.close()
    // What the backstop could not carry is not held against its commands.
    block.forgiveRollbacks()
  }

  mutating func judgeFund(before inputs: [TransactionInput]) {
    guard tables.liquidations.count > 0, inputs.contains(where: { $0.transaction?.leavesFund == true }) else { return }
    try? perform(.judgeFund)
  }
}

extension Transaction {
  fileprivate var leavesFund: Bool { actions.contains { if case .fund(let amount) = $0 { amount < 0 } else { false } } }
}

/// Valid only within `asHost`.
private struct HouseHost: DefaultHost {
  let house: Lent<ClearingHouse>

  var parts: Parts { (house[\.tables.portfolios], house[\.tables.defaults], house[\.block.defaults], house[\.totals]) }
  var terms: MarketTerms { house { $0.terms } }
  var rules: ProtocolRules { house { $0.rules } }
  var parentHeight: Height { house { $0.block.parent } }
  var round: Round { house { $0.round(at: $0.totals.timestamp) } }
  var events: [Event] { house { $0.block.events } }
  var fills: [FillOutcome] { house { $0.transaction.outcome.fills } }

  func emit(_ kind: EventKind) { house { $0.emit(kind) } }
  func priceStanding(of number: InstrumentIndex) -> PriceStanding? { house { $0.priceStanding(of: number) } }
  func priceStanding(of key: FeedKey) -> PriceStanding? { house { $0.priceStanding(of: key) } }
  func feed(_ key: FeedKey) -> FeedRecord? { house { $0.tables.feeds[key] } }
  func priceRange(_ underlying: UnderlyingID) -> Int64 { house { $0.priceRange(underlying) } }
  func notionalPerLot(_ number: InstrumentIndex) -> Int128 { house { $0.notionalPerLot(number) } }
  func pricesPermit(_ use: PriceUse, account: AccountIndex) -> Bool { house { $0.pricesPermit(use, account: account) } }
  func record(of number: InstrumentIndex) -> InstrumentRecord { house { $0.record(of: number) } }
  func bestPrice(of side: Side, in number: InstrumentIndex) -> Price? { house { $0.orderBooks[number, side].best } }
  func mayReduce(_ account: AccountIndex, _ fill: Hypothesis) -> Bool { house { $0.mayReduce(account, fill) } }

  func requireFree(_ amount: Amount, _ account: AccountIndex) throws(Rejection) {
    try house.wrappedValue.requireFree(amount, account)
  }

  func wasInGrace(_ underlying: UnderlyingID) -> Bool {
    house { $0.tables.graces[FeedKey(underlying)]?.until ?? .min > $0.block.timeBefore }
  }

  func force(_ order: PlaceOrder, at numbers: OrderPlace) -> Quantity {
    let id = house { $0.totals.nextOrder }
    var taker = Taker(order, id: id, account: numbers.account, instrument: numbers.instrument, priority: id)
    house { $0.totals.nextOrder &+= 1 }
    house { $0.match(&taker) }
    return taker.remaining
  }

  func cancelAll(of account: AccountIndex, atMost limit: Int) -> Int? {
    let (orders, stops) = house { ($0.portfolios.orders(of: account).flatMap(\.ids), $0.triggers(of: account, .all)) }
    guard orders.count + stops.count <= limit else { return nil }
    house { $0.cancelOrders(orders, .liquidation) }
    house { $0.cancelTriggers(stops, .liquidation) }
    return orders.count + stops.count
  }

  func exchange(_ number: InstrumentIndex, lots: Quantity, from giver: AccountIndex, to taker: AccountIndex) -> Bool {
    house { $0.exchange(number, lots: lots, from: giver, to: taker) }
  }

  func isUsable(_ number: InstrumentIndex) -> Bool { house { !$0.isStepOpen(number) } }
  func force(_ fill: Hypothesis, on account: AccountIndex) -> Quantity { house { $0.force(fill, on: account) } }

  func forcedFill(closing number: InstrumentIndex, of account: AccountIndex, isUrgent: Bool) -> Hypothesis? {
    house { $0.forcedFill(closing: number, of: account, isUrgent: isUrgent) }
  }

  func attempt(_ body: () -> Bool) {
    let point = house { $0.savepoint() }
    if !body() { house { $0.restore(point) } }
  }

  func savepoint(for account: AccountIndex) -> (() -> Void)? {
    guard let point = house({ $0.mayTakeBack(account) ? $0.savepoint() : nil }) else { return nil }
    return { house { $0.takeBack(to: point, of: account) } }
  }
}
