// How triggers fired before version 7. A trigger cancelled its partner at once, and any but a market stop placed one order.

import Ledger
import MarketState
import Primitives

extension EarlierRules {
  static func fireTriggers(of trading: inout Trading, in market: inout MarketState) {
    trading.fireOnce(in: &market)
  }

  /// Only reduce-only market stops outlasted a liquidation.
  static func cancelAll(
    of account: AccountIndex, atMost limit: Int, trading: inout Trading, in market: inout MarketState
  ) -> Int? {
    let orderIDs = market.portfolios.orders(of: account).flatMap(\.ids)
    let triggerIDs = trading.triggers(of: account, in: market) { !($0.isMarket && $0.order.reduceOnly) }
    let count = orderIDs.count + triggerIDs.count
    guard count <= limit else { return nil }
    trading.cancelOrders(orderIDs, .liquidation, in: &market)
    trading.cancelTriggers(triggerIDs, .liquidation, in: &market)
    return count
  }
}

extension Trading {
  fileprivate mutating func fireOnce(in market: inout MarketState) {
    let due = reachedTriggers(withLingering: true, in: market).filter { reached in
      tables.triggers[OrderKey(reached.id)].map(takesOrder(of:)) == true
    }
    let selected = Self.shareTurns(Limits.maxTriggersFired, among: due.map(\.account), in: market).map { due[$0] }
    let retries = stopsToRetry(in: market)
    for trigger in selected { fireOnce(trigger.id, at: trigger.price, in: &market) }
    for id in retries { retryStop(id, in: &market) }
  }

  /// Whether the trigger has a quantity yet, and its instrument's state admits this kind of order.
  func takesOrder(of record: TriggerRecord) -> Bool {
    record.order.quantity > 0 && tables.instruments[record.order.instrument]?.state.takes(record.firedOrder) == true
  }

  /// Cancels the partner trigger and the parent order. They go first, so that the new order's margin check does not
  /// count them (TRIG-6).
  private mutating func cancelAlternatives(to record: TriggerRecord, in market: inout MarketState) {
    if let partner = tables.triggers[OrderKey(record.partner)] {
      cancelTrigger(record.partner, partner, .linked, in: &market)
    }
    if let parent = tables.orders[OrderKey(record.parent)] {
      cancelOrder(record.parent, parent, .linked, in: &market)
    }
  }

  private mutating func fireOnce(_ id: OrderID, at price: Price, in market: inout MarketState) {
    // A trigger that fired earlier in this block may have cancelled this one, or stopped trading in its instrument.
    guard var record = tables.triggers[OrderKey(id)], takesOrder(of: record),
      let place = Self.place(of: record, in: market)
    else { return }
    removeTrigger(id, record, in: market)
    market.emit(.triggerFired(id, account: record.account, instrument: record.order.instrument, price: price))
    cancelAlternatives(to: record, in: &market)
    if keepsTrying(record, at: place, in: market) {
      startMarketStop(id, record, at: place, in: &market)
      return
    }
    if record.order.reduceOnly, !isExit(record.firedOrder, at: place, origin: .trigger, in: market) {
      // The position may have shrunk since the trigger was placed, and the order must not reverse it (INV-10). An exit is
      // cut when it is admitted. Any other order gets what the resting orders leave.
      let closable = market.portfolios.lots(place.account, place.instrument).closable(record.order.side)
      record.order.quantity = min(record.order.quantity, closable)
      guard record.order.quantity > 0 else { return reject(id, record, .notReducing, in: &market) }
    }
    placeOrder(of: id, record, at: place, in: &market)
  }
}
