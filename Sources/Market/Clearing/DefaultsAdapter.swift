// Connects the engine to `DefaultManagement`.

import Ledger
import Primitives

extension ClearingHouse {
  mutating func perform(_ step: DefaultStep) throws(Rejection) {
    try lend(&self, as: HouseHost.init) { host throws(Rejection) in try DefaultManagement.perform(step, in: &host) }
  }

  mutating func liquidate() {
    openTransaction()
    try? perform(.liquidate)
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

/// If the house itself conformed, its parts would have to be public and writable.
struct HouseHost: DefaultHost {
  var house: ClearingHouse

  var portfolios: Portfolios {
    _read { yield house.portfolios }
    _modify { yield &house.portfolios }
  }
  var defaults: DefaultManagement {
    _read { yield house.tables.defaults }
    _modify { yield &house.tables.defaults }
  }
  var budget: DefaultBudget {
    get { house.block.defaults }
    _modify { yield &house.block.defaults }
  }
  var totals: TotalsRecord {
    get { house.totals }
    set { house.totals = newValue }
  }
  var terms: MarketTerms { house.terms }
  var rules: ProtocolRules { house.rules }
  var parentHeight: Height { house.block.parent }
  var round: Round { house.round(at: house.totals.timestamp) }
  var events: [Event] { house.block.events }
  var fills: [FillOutcome] { house.transaction.outcome.fills }

  mutating func emit(_ kind: EventKind) { house.emit(kind) }
  func priceStanding(of number: InstrumentIndex) -> PriceStanding? { house.priceStanding(of: number) }
  func priceRange(_ underlying: UnderlyingID) -> Int64 { house.priceRange(underlying) }
  func notionalPerLot(_ number: InstrumentIndex) -> Int128 { house.notionalPerLot(number) }
  mutating func pricesPermit(_ use: PriceUse, account: AccountIndex) -> Bool {
    house.pricesPermit(use, account: account)
  }
  func record(of number: InstrumentIndex) -> InstrumentRecord { house.record(of: number) }
  func bestPrice(of side: Side, in number: InstrumentIndex) -> Price? { house.orderBooks[number, side].best }
  mutating func mayReduce(_ account: AccountIndex, _ fill: Hypothesis) -> Bool { house.mayReduce(account, fill) }
  mutating func requireFree(_ cash: Amount, _ account: AccountIndex) throws(Rejection) {
    try house.requireFree(cash, account)
  }

  func feed(_ key: FeedKey) -> (record: FeedRecord, standing: PriceStanding)? {
    house.tables.feeds[key].flatMap { record in house.priceStanding(of: key).map { (record, $0) } }
  }

  func wasInGrace(_ underlying: UnderlyingID) -> Bool {
    house.tables.graces[FeedKey(underlying)]?.until ?? .min > house.block.timeBefore
  }

  mutating func force(_ order: PlaceOrder, at numbers: OrderPlace) -> Quantity {
    let id = totals.nextOrder
    var taker = Taker(order, id: id, account: numbers.account, instrument: numbers.instrument, priority: id)
    totals.nextOrder &+= 1
    house.match(&taker)
    return taker.remaining
  }

  mutating func cancelAll(of account: AccountIndex, atMost limit: Int) -> Int? {
    let (orders, triggers) = (portfolios.orders(of: account).flatMap(\.ids), house.triggers(of: account, .all))
    guard orders.count + triggers.count <= limit else { return nil }
    house.cancelOrders(orders, .liquidation)
    house.cancelTriggers(triggers, .liquidation)
    return orders.count + triggers.count
  }

  mutating func exchange(_ number: InstrumentIndex, lots: Quantity, from giver: AccountIndex, to taker: AccountIndex)
    -> Bool
  {
    house.exchange(number, lots: lots, from: giver, to: taker)
  }

  mutating func savepoint(for payer: AccountIndex) -> Savepoint? { house.mayTakeBack(payer) ? house.savepoint() : nil }
  mutating func takeBack(to point: Savepoint, of account: AccountIndex) { house.takeBack(to: point, of: account) }
}
