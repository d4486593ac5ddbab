// Cancelling orders and triggers, at their owner's request or for a reason of the engine's.
//
// Several orders are always cancelled in the order of their numbers. The indices list them in an order that differs
// between nodes, and the events must not.

import Ledger
public import MarketState

extension Trading {
  // MARK: At the owner's request

  /// Cancels the account's orders and triggers that the selector names. A cancel costs no fee, and no state of the
  /// market refuses it. It does draw on the transaction's budget for searching.
  public mutating func cancel(
    _ selector: CancelSelector, at actionIndex: UInt16, account: AccountIndex, in market: inout MarketState
  ) throws(Rejection) {
    let cost = searchCost(of: selector, account, in: market)
    guard market.transaction.spendLooks(cost) else { throw Rejection(.limitReached) }
    market.block.charge(work: cost)
    switch selector {
    case .order(let number):
      let id = try find(.order(number), account, in: market)
      cancelOnRequest(id, at: actionIndex, in: &market)
    case .client(let clientID):
      let id = try find(.client(clientID), account, in: market)
      cancelOnRequest(id, at: actionIndex, in: &market)
    case .instrument, .underlying, .all, .expiry, .side, .label, .quotes, .triggers, .resting:
      var ids = try Self.restingOrders(of: account, selectedBy: selector, in: market)
      ids.append(contentsOf: triggers(of: account, selector, in: market))
      cancel(all: ids, at: actionIndex, in: &market)
    }
  }

  /// Cancels orders and triggers, and adds each to the receipt.
  mutating func cancel(all ids: [OrderID], at actionIndex: UInt16, in market: inout MarketState) {
    orderBooks.beginRemovals()
    for id in ids.sorted() { cancelOnRequest(id, at: actionIndex, in: &market) }
    orderBooks.endRemovals()
  }

  /// The order or trigger may be gone already, because cancelling an order can cancel the triggers that are linked to
  /// it.
  private mutating func cancelOnRequest(_ id: OrderID, at actionIndex: UInt16, in market: inout MarketState) {
    if let order = tables.orders[OrderKey(id)] {
      cancelOrder(id, order, .requested, in: &market)
      report(order, id, remaining: order.remaining, .cancelled, at: actionIndex, in: &market)
    } else if let trigger = tables.triggers[OrderKey(id)] {
      cancelTrigger(id, trigger, .requested, in: &market)
      report(trigger, id, .cancelled, at: actionIndex, in: &market)
    }
  }

  /// The resting orders that a selector for many orders names.
  private static func restingOrders(
    of account: AccountIndex, selectedBy selector: CancelSelector, in market: MarketState
  ) throws(Rejection) -> [OrderID] {
    switch selector {
    case .instrument(let id):
      guard let number = market.marks.numbers[id] else { throw Rejection(.unknownInstrument) }
      return market.portfolios.orders(account, number).ids
    case .underlying(let underlying):
      return market.portfolios.orders(of: account) { $0.underlying == underlying }.flatMap(\.ids)
    case .expiry(let underlying, let expiry):
      return market.portfolios.orders(of: account) { $0.underlying == underlying && $0.expiry == expiry }.flatMap(\.ids)
    case .all: return market.portfolios.orders(of: account).flatMap(\.ids)
    case .side(let side): return market.portfolios.orders(of: account).flatMap { $0.ids(on: side) }
    case .label(let label): return market.portfolios.orders(of: account, labelled: label)
    case .quotes: return market.portfolios.orders(of: account).flatMap(\.quotes)
    case .resting(let scope): return try restingOrders(of: account, selectedBy: scope.withTriggers, in: market)
    case .triggers, .order, .client: return []
    }
  }

  /// How many holdings, orders and triggers a cancel has to examine to find those that it names.
  private func searchCost(of selector: CancelSelector, _ account: AccountIndex, in market: MarketState) -> Int {
    let baseCost = 1 + triggerPlaces.count(market.portfolios[account].owner)
    switch selector {
    case .order, .client: return 0
    case .resting(let scope): return searchCost(of: scope.withTriggers, account, in: market)
    case .instrument, .triggers, .label: return baseCost
    case .underlying, .all, .expiry, .quotes: return baseCost + market.portfolios[account].holdingCount
    case .side(let side):
      var cost = baseCost + market.portfolios[account].holdingCount
      // In an instrument that has any order on this side, those of the other side are examined too.
      for orders in market.portfolios.orders(of: account) where orders.has(side) { cost += orders.count }
      return cost
    }
  }

  // MARK: For the engine's reasons

  /// Cancels those of the orders that still rest.
  public mutating func cancelOrders(_ ids: [OrderID], _ reason: CancelReason, in market: inout MarketState) {
    orderBooks.beginRemovals()
    for id in ids.sorted() {
      if let record = tables.orders[OrderKey(id)] { cancelOrder(id, record, reason, in: &market) }
    }
    orderBooks.endRemovals()
  }

  /// Cancels the orders and entries of an account in liquidation, and returns how many it had. If they are more than `limit`,
  /// it cancels none and returns nil. Exits stay, because a liquidation may close only a part of their position (TRIG-3).
  public mutating func cancelAll(of account: AccountIndex, atMost limit: Int, in market: inout MarketState) -> Int? {
    guard market.era.guardsPositions else {
      return EarlierRules.cancelAll(of: account, atMost: limit, trading: &self, in: &market)
    }
    let orderIDs = market.portfolios.orders(of: account).flatMap(\.ids)
    let triggerIDs = triggers(of: account, in: market) { !$0.order.reduceOnly }
    let count = orderIDs.count + triggerIDs.count
    guard count <= limit else { return nil }
    cancelOrders(orderIDs, .liquidation, in: &market)
    keepOnlyExits(among: triggerIDs, .liquidation, in: &market)
    return count
  }

  // MARK: One order

  /// Cancels a resting order. `record` must be its current record.
  mutating func cancelOrder(
    _ id: OrderID, _ record: OrderRecord, _ reason: CancelReason, in market: inout MarketState
  ) {
    removeFromBook(id, record, in: &market)
    market.emit(
      .orderCancelled(id, account: record.account, instrument: record.instrument, remaining: record.remaining, reason))
  }

  /// Removes a resting order from the book and the tables, without an event that gives a reason. `record` must be its
  /// current record.
  mutating func removeFromBook(_ id: OrderID, _ record: OrderRecord, in market: inout MarketState) {
    let level = unindexOrder(id, record, in: &market)
    removeOrder(id)
    market.emit(.book(BookEvent(id, record, shown: 0, level: level)))
    releaseClientID(record.clientID, of: id, by: record.account, placed: record.placed, in: &market)
    unlinkTriggers(id, in: &market)
  }

  /// Deletes the records of an order that has left the book.
  mutating func removeOrder(_ id: OrderID) {
    tables.orders.remove(OrderKey(id))
    if tables.icebergs.count > 0 { tables.icebergs.remove(OrderKey(id)) }
    tables.signers.forget(id)
  }
}
