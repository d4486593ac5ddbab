// Self-trade prevention: two orders of one owner never trade with each other. The arriving order chooses which of them
// gives way (rule 13).

import MarketState
import Primitives

extension Trading {
  /// Cancels or decrements the arriving order, the resting one, or both.
  ///
  /// - Parameter most: The most lots that could have traded, which limits a decrement.
  mutating func preventSelfTrade(
    _ taker: inout Taker, _ id: OrderID, _ record: OrderRecord, most: Quantity = .max, in market: inout MarketState
  ) {
    if taker.selfTrade == .decrement {
      decrementBoth(&taker, id, record, most: most, in: &market)
      return
    }
    if taker.selfTrade != .cancelTaker {
      cancelOrder(id, record, .selfTrade, in: &market)
      reportPreventedOrder(taker, id, record, in: market)
    }
    if taker.selfTrade != .cancelMaker { taker.stopReason = .selfTrade }
  }

  /// Takes the lots that would have traded away from both orders.
  private mutating func decrementBoth(
    _ taker: inout Taker, _ id: OrderID, _ record: OrderRecord, most: Quantity, in market: inout MarketState
  ) {
    let lots = min(taker.remaining, record.remaining, most)
    decrementOrder(id, record, by: lots, in: &market)
    if lots == record.remaining { reportPreventedOrder(taker, id, record, in: market) }
    taker.remaining -= lots
    taker.decremented += lots
    if taker.remaining == 0 { taker.stopReason = .selfTrade }
  }
}
