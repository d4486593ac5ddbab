// Orders and triggers that end by themselves, at a time or after a block (rule 11).

import Ledger
public import MarketState
public import Primitives

extension Trading {
  /// Whether an order's time in force has run out. An order that is good till a time ends at that time. One that is
  /// good till a height lasts through the whole of that block.
  ///
  /// - Parameter height: The height to judge it at, if that is not the engine's.
  public func hasEnded(_ timeInForce: TimeInForce, _ goodTill: Int64, at height: Height? = nil, in market: MarketState)
    -> Bool
  {
    switch timeInForce {
    case .gtt: goodTill <= market.now
    case .gth: goodTill < Int64(clamping: height ?? market.height)
    case .gtc, .ioc, .fok, .auctionOnly: false
    }
  }

  /// Cancels the orders and triggers whose time in force has run out. Call it at the beginning of a block.
  public mutating func endTimedOrders(in market: inout MarketState) {
    for due in deadlines.timed.take(until: market.now) {
      cancelIfDue(due.key, .gtt, goodTill: due.time, in: &market)
    }
    let previousHeight = Int64(clamping: market.height) - 1
    for due in deadlines.heights.take(until: previousHeight) {
      cancelIfDue(due.key, .gth, goodTill: due.time, in: &market)
    }
  }

  /// A deadline outlives its order, and a transaction that was rolled back leaves its order numbers to others. So an
  /// order is ended only by a deadline that matches it exactly. Orders then end in the same sequence as on a node that
  /// has just rebuilt its indices.
  private mutating func cancelIfDue(
    _ id: OrderID, _ timeInForce: TimeInForce, goodTill: Int64, in market: inout MarketState
  ) {
    if let order = tables.orders[OrderKey(id)] {
      guard order.timeInForce == timeInForce, order.goodTill == goodTill else { return }
      cancelOrder(id, order, .timeInForce, in: &market)
    } else if let trigger = tables.triggers[OrderKey(id)] {
      guard trigger.order.timeInForce == timeInForce, trigger.order.goodTill == goodTill else { return }
      cancelTrigger(id, trigger, .timeInForce, in: &market)
    }
  }
}
