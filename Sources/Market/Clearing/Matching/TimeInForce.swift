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

  /// For an order or trigger that is there from now on.
  mutating func noteEnd(of id: OrderID, _ force: TimeInForce, _ goodTill: Int64) {
    if force == .gtt { live.timed.insert(id, at: goodTill) }
    if force == .gth { live.heights.insert(id, at: goodTill) }
  }

  /// What is over leaves the book at the beginning of a block.
  mutating func endTimedOrders() {
    while let due = live.timed.next(until: totals.timestamp) { end(due, .gtt) }
    while let due = live.heights.next(until: Int64(clamping: totals.height) - 1) { end(due, .gth) }
    let most = 2 * (tables.orders.count + tables.triggers.count) + 1_024
    if live.timed.heap.count > most { live.timed = compacted(live.timed) }
    if live.heights.heap.count > most { live.heights = compacted(live.heights) }
  }

  /// Entries outlive what they are about, and a transaction that was undone leaves its numbers to others: each is ended by an
  /// entry of its own, so that the order of the ends is that of a node whose indices are new.
  private mutating func end(_ due: TimedOrders.Entry, _ force: TimeInForce) {
    let id = due.order
    if let record = tables.orders[OrderKey(id)] {
      if record.timeInForce == force, record.goodTill == due.time { cancelOrder(id, record, .timeInForce) }
    } else if let record = tables.triggers[OrderKey(id)] {
      if record.order.timeInForce == force, record.order.goodTill == due.time {
        cancelTrigger(id, record, .timeInForce)
      }
    }
  }

  /// Keeps a queue of ends within a multiple of the orders that exist.
  private func compacted(_ queue: TimedOrders) -> TimedOrders {
    // An order that was amended is there more than once. What is sorted is a heap.
    var kept = TimedOrders()
    for entry in queue.heap.sorted(by: { $0.isBefore($1) }) where entry.order != kept.heap.last?.order {
      let key = OrderKey(entry.order)
      guard (tables.orders[key]?.goodTill ?? tables.triggers[key]?.order.goodTill) == entry.time else { continue }
      kept.heap.append(entry)
    }
    return kept
  }
}
