// Orders and triggers that end by themselves (rule 11): at a time, or after a block.

import Ledger
import Primitives

extension ClearingHouse {
  /// Of a time the order has nothing any more, of a height the whole block.
  func isOver(_ force: TimeInForce, _ goodTill: Int64, at height: Height? = nil) -> Bool {
    switch force {
    case .gtt: goodTill <= totals.timestamp
    case .gth: goodTill < Int64(clamping: height ?? totals.height)
    case .gtc, .ioc, .fok, .auctionOnly: false
    }
  }

  /// What is over leaves the book at the beginning of a block.
  mutating func endTimedOrders() {
    for due in live.ends.timed.take(until: totals.timestamp) { end(due.key, .gtt, at: due.time) }
    for due in live.ends.heights.take(until: Int64(clamping: totals.height) - 1) { end(due.key, .gth, at: due.time) }
  }

  /// Entries outlive what they are about, and a transaction that was undone leaves its numbers to others: each is ended by an
  /// entry of its own, so that the order of the ends is that of a node whose indices are new.
  private mutating func end(_ id: OrderID, _ force: TimeInForce, at time: Int64) {
    if let record = tables.orders[OrderKey(id)] {
      if record.timeInForce == force, record.goodTill == time { cancelOrder(id, record, .timeInForce) }
    } else if let record = tables.triggers[OrderKey(id)] {
      if record.order.timeInForce == force, record.order.goodTill == time { cancelTrigger(id, record, .timeInForce) }
    }
  }
}
