// Placing triggers: stop and take-profit orders, alone or linked to one another or to an order.
//
// A trigger holds an order back until a reference price, the instrument's mark or the underlying's index, reaches a
// level. A sell stop at 95 on a future that is marked at 100 waits until the mark is 95 or less, and then trades
// under the trigger's own number. Until then there is no order: a trigger costs no margin, stands in no book and
// counts only against the limits on triggers (TRIG-1 to TRIG-3).

import Ledger
public import MarketState
import Primitives

extension Trading {
  /// Validates one trigger and stores it. Nothing has changed when this throws.
  public mutating func placeTrigger(
    _ trigger: TriggerOrder, at actionIndex: UInt16, account: AccountIndex, in market: inout MarketState
  ) throws(Rejection) {
    try checkTrigger(trigger, account, mayBeReached: false, in: market)
    let record = TriggerRecord(trigger, account: market.portfolios[account].id, placed: market.now)
    addTrigger(record, at: actionIndex, in: &market)
  }

  /// Places a one-cancels-the-other or a one-triggers-the-other group: all of its parts, or none (TRIG-6, TRIG-7).
  public mutating func placeLinked(
    _ linked: LinkedOrders, at actionIndex: UInt16, account: AccountIndex, in market: inout MarketState
  ) throws(Rejection) {
    let linked = Self.withExits(linked, in: market)
    try checkLinked(linked, account, in: market)
    guard let order = linked.order else {
      addLinkedTriggers(linked.triggers, at: actionIndex, account: account, in: &market)
      return
    }
    let taker = try placeOrder(order, at: actionIndex, account: account, in: &market)

    // An alternative to the order is as large as what remains of it. A protective trigger covers what it has filled.
    let lots = linked.kind == .oneCancelsOther ? taker.remaining : lotsOpened(by: taker, in: market)
    // An order that has ended already may leave the triggers nothing to do.
    guard taker.rests || lots > 0 else { return }
    // It may also have closed the very position that they are to guard (REDUCE-6).
    noteIfClosed(by: taker.side.sign * taker.filled, at: (account, taker.instrument), in: market)

    let parent: OrderID = taker.rests ? taker.id : 0
    let ids = addLinkedTriggers(
      linked.triggers, lots: lots, parent: parent, at: actionIndex, account: account, in: &market)
    if taker.rests { tables.links.put(LinkRecord(kind: linked.kind, triggers: ids), for: OrderKey(taker.id)) }
    for id in ids where taker.rests { announceTerms(of: id, in: &market) }
  }

  /// The triggers of a bracket exist to guard its position, so they are reduce-only whatever they say (TRIG-7).
  private static func withExits(_ linked: LinkedOrders, in market: MarketState) -> LinkedOrders {
    guard market.era.guardsPositions else { return linked }
    guard linked.kind == .oneTriggersOther else { return linked }
    var bracket = linked
    for index in bracket.triggers.indices { bracket.triggers[index].order.reduceOnly = true }
    return bracket
  }

  /// The part of an entry's fills that has opened a position, and not closed an opposite one.
  private func lotsOpened(by taker: Taker, in market: MarketState) -> Quantity {
    guard market.era.guardsPositions else { return taker.filled }
    return min(taker.filled, exitLots(taker.side.opposite, at: (taker.account, taker.instrument), in: market))
  }

  /// Adds a trigger's line to the transaction's receipt.
  func report(
    _ record: TriggerRecord, _ id: OrderID, _ state: OrderOutcomeState, at actionIndex: UInt16,
    in market: inout MarketState
  ) {
    market.transaction.outcome.orders.append(
      OrderOutcome(
        action: actionIndex, id: id, clientID: record.order.clientID, instrument: record.order.instrument, filled: 0,
        remaining: record.order.quantity, state: state, error: nil))
  }

  // MARK: Validation

  private func checkLinked(_ linked: LinkedOrders, _ account: AccountIndex, in market: MarketState) throws(Rejection) {
    guard linked.isWellFormed else { throw Rejection(.badTrigger) }
    var clientIDs = linked.triggers.compactMap(\.order.clientID)
    if let clientID = linked.order?.clientID { clientIDs.append(clientID) }
    guard Set(clientIDs).count == clientIDs.count else { throw Rejection(.duplicateClientId) }

    // A protective trigger cannot fire before its order has traded, so its level may have been reached already.
    let mayBeReached = linked.kind == .oneTriggersOther
    let siblings = linked.triggers.count - 1
    for trigger in linked.triggers {
      try checkTrigger(trigger, account, mayBeReached: mayBeReached, siblings: siblings, in: market)
    }
  }

  /// Rejects a trigger whose order could never be valid. Trading state, price band and margin change with time, so they
  /// are checked when it fires (TRIG-2).
  ///
  /// - Parameter siblings: How many other triggers the same action adds.
  private func checkTrigger(
    _ trigger: TriggerOrder, _ account: AccountIndex, mayBeReached: Bool, siblings: Int = 0, in market: MarketState
  ) throws(Rejection) {
    let order = trigger.order
    guard let number = market.marks.numbers[order.instrument], let instrument = tables.instruments[order.instrument]
    else { throw Rejection(.unknownInstrument) }
    guard !instrument.state.hasExpired else { throw Rejection(.instrumentNotOpen) }
    guard !order.instrument.isCombo, order.timeInForce != .auctionOnly, (1...Limits.maxPrice).contains(trigger.level)
    else { throw Rejection(.badTrigger) }
    try market.portfolios.requireMayHold(order.instrument, account)
    guard order.suitsExit || !Self.sendsImmediateOrders(trigger, in: market) else { throw Rejection(.badTrigger) }
    guard order.price > 0, order.price <= Limits.maxPrice, order.price.isMultiple(of: instrument.tick) else {
      throw Rejection(.badPrice)
    }
    guard order.quantity > 0, order.quantity <= Limits.maxOrderQuantity, order.quantity.isMultiple(of: instrument.lot)
    else { throw Rejection(.badQuantity) }
    try checkDisplay(order, lot: instrument.lot)
    guard !hasEnded(order.timeInForce, order.goodTill, in: market) else { throw Rejection(.badTime) }
    try checkClientID(of: order, account, in: market)
    let owner = market.portfolios[account].owner
    guard hasRoomForTrigger(of: owner, siblings: siblings) else { throw Rejection(.limitReached) }

    guard let price = market.referencePrice(of: number, trigger.source) else { throw Rejection(.noMark) }
    // A trigger that would fire at once is most likely a mistake.
    guard mayBeReached || !trigger.condition.isMet(by: price, level: trigger.level) else {
      throw Rejection(.wouldTrigger)
    }
  }

  private static func sendsImmediateOrders(_ trigger: TriggerOrder, in market: MarketState) -> Bool {
    guard market.era.guardsPositions else { return trigger.isMarket }
    return trigger.isMarket || trigger.order.reduceOnly
  }

  /// Whether the owner is within its own limit, and the market has room or can make room by eviction (rule 30).
  private func hasRoomForTrigger(of owner: AccountIndex, siblings: Int) -> Bool {
    guard triggerPlaces.count(owner) + siblings < Limits.maxTriggersOfAccount else { return false }
    if triggerQueues.count + siblings < Limits.maxTriggers { return true }
    // Each sibling narrows the gap by two: the largest holder loses a trigger, and this owner gains one.
    return triggerPlaces.giver(to: owner, wanting: 1 + 2 * siblings) != nil
  }

  // MARK: Storing

  /// Stores one trigger, or two as each other's partners, and returns their numbers.
  ///
  /// - Parameters:
  ///   - lots: Replaces the triggers' own quantities.
  ///   - parent: The resting order that they are linked to, or 0.
  @discardableResult private mutating func addLinkedTriggers(
    _ triggers: [TriggerOrder], lots: Quantity? = nil, parent: OrderID = 0, at actionIndex: UInt16,
    account: AccountIndex, in market: inout MarketState
  ) -> [OrderID] {
    // A record names its partner, so the numbers must be known before they are taken.
    let firstID = market.totals.nextOrder
    let ids = triggers.indices.map { firstID &+ UInt64($0) }
    for (id, trigger) in zip(ids, triggers) {
      invariant(market.totals.nextOrder == id, "linked triggers take consecutive numbers")
      var record = TriggerRecord(trigger, account: market.portfolios[account].id, placed: market.now)
      if let lots { record.order.quantity = lots }
      record.parent = parent
      record.partner = ids.first { $0 != id } ?? 0
      addTrigger(record, at: actionIndex, in: &market)
    }
    return ids
  }

  private mutating func addTrigger(_ record: TriggerRecord, at actionIndex: UInt16, in market: inout MarketState) {
    if triggerQueues.count >= Limits.maxTriggers, let account = market.portfolios.find(record.account) {
      let owner = market.portfolios[account].owner
      if let largestHolder = triggerPlaces.giver(to: owner) { evictNewestTrigger(of: largestHolder, in: &market) }
    }
    let id = market.log.takeOrderNumber()
    tables.triggers.put(record, for: OrderKey(id))
    indexTrigger(id, record, in: market)
    deadlines.insert(id, record.order.timeInForce, record.order.goodTill)
    if let clientID = record.order.clientID, let account = market.portfolios.find(record.account) {
      market.commands.use(.order(clientID, id), by: account)
    }
    report(record, id, .waiting, at: actionIndex, in: &market)
  }

  /// Makes room in a full market by cancelling the newest trigger in any of the owner's accounts (rule 30).
  private mutating func evictNewestTrigger(of owner: AccountIndex, in market: inout MarketState) {
    let ownerID = market.portfolios[owner].id
    let accounts = [ownerID] + market.subAccounts(of: ownerID).map { AccountID(subAccount: $0, of: ownerID) }
    guard let newest = accounts.compactMap({ triggerQueues.owned[$0]?.max() }).max(),
      let record = tables.triggers[OrderKey(newest)]
    else { return }
    cancelTrigger(newest, record, .limit, in: &market)
  }
}

extension PlaceOrder {
  /// An exit takes what it can get, in as many parts as it needs, and never rests in the book (REDUCE-2).
  var suitsExit: Bool { timeInForce != .fok && !postOnly && display == 0 }
}

extension TriggerCondition {
  func isMet(by price: Price, level: Price) -> Bool {
    switch self {
    case .atOrAbove: price >= level
    case .atOrBelow: price <= level
    }
  }
}
