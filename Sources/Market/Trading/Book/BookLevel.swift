// One price level of a book: the queue of orders at one price, oldest first.

import MarketState
import Primitives

/// Most orders join at the back and leave at the front, and both take constant time on average.
struct BookLevel: Sendable {
  /// The array is not compacted before so many entries at its front are unused.
  private static var unusedEntriesMin: Int { 32 }

  let price: Price
  /// The remaining lots of all its orders.
  private(set) var total: Quantity = 0
  /// The same without the lots that icebergs hide.
  private(set) var shown: Quantity = 0
  /// The entries before this index are unused: their orders have left.
  private(set) var start: Int = 0
  /// From `start` on, the orders in ascending order of priority.
  private(set) var orders: [BookOrder]
  /// No order here has a higher priority. It saves a new order the cache miss of reading the last entry.
  private var highestPriority: UInt64 = 0

  /// `buffer` must be empty. Only its capacity is used.
  init(price: Price, buffer: [BookOrder]) {
    invariant(buffer.isEmpty, "a new price level starts with orders")
    self.price = price
    orders = buffer
  }

  var isEmpty: Bool { start == orders.count }
  var queue: ArraySlice<BookOrder> { orders[start...] }

  /// The index of the first order with at least this priority.
  private func lowerBound(of priority: UInt64) -> Int {
    // Nearly all new orders go to the back of the queue.
    guard priority <= highestPriority else { return orders.count }
    // Fills and most cancels take an old order, so the search gallops from the front before it bisects.
    var first = start
    var count = 1
    while first + count <= orders.count, orders[first + count - 1].priority < priority {
      first += count
      count *= 2
    }
    count = min(count - 1, orders.count - first)
    while count > 0 {
      let half = count / 2
      // The processor cannot predict this comparison, so it selects values instead of choosing a branch.
      let isBefore = orders[first + half].priority < priority
      first = isBefore ? first + half + 1 : first
      count = isBefore ? count - half - 1 : half
    }
    return first
  }

  @inline(__always)
  private func index(of priority: UInt64) -> Int? {
    let index = lowerBound(of: priority)
    guard index < orders.count, orders[index].priority == priority else { return nil }
    return index
  }

  mutating func insert(_ order: BookOrder) {
    total &+= order.remaining
    shown &+= order.shown
    let index = lowerBound(of: order.priority)
    highestPriority = max(highestPriority, order.priority)
    if index == start, start > 0 {
      start -= 1
      orders[start] = order
    } else if index == orders.count {
      orders.append(order)
    } else {
      orders.insert(order, at: index)
    }
  }

  /// Returns whether the order was there.
  mutating func remove(priority: UInt64) -> Bool {
    guard let index = index(of: priority) else { return false }
    total &-= orders[index].remaining
    shown &-= orders[index].shown
    if index == start {
      start += 1
    } else {
      orders.remove(at: index)
    }
    if start >= Self.unusedEntriesMin, start * 2 > orders.count { dropUnusedEntries() }
    return true
  }

  /// Returns whether the order was there.
  mutating func resize(priority: UInt64, to remaining: Quantity, shown newShown: Quantity) -> Bool {
    guard let index = index(of: priority) else { return false }
    total &+= remaining &- orders[index].remaining
    shown &+= newShown &- orders[index].shown
    orders[index].remaining = remaining
    orders[index].shown = newShown
    return true
  }

  /// Removes an order's lots, but leaves its entry in the queue until `closeGaps`.
  mutating func leaveGap(priority: UInt64) {
    guard let index = index(of: priority) else { return }
    total &-= orders[index].remaining
    shown &-= orders[index].shown
    orders[index].remaining = 0
  }

  mutating func closeGaps() {
    dropUnusedEntries()
    orders.removeAll { $0.remaining == 0 }
  }

  /// Empties the array of a level that has left the book, and returns it for a new level to use.
  mutating func recycleBuffer() -> [BookOrder] {
    orders.removeAll(keepingCapacity: true)
    start = 0
    return orders
  }

  private mutating func dropUnusedEntries() {
    orders.removeFirst(start)
    start = 0
  }
}
