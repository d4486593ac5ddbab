// One order book, derived from the order table: price levels in order of price, in each level orders in order of
// priority. A book is a function of the *set* of resting orders, so putting an order back puts it where it was.

import Primitives

/// What an order gives at most, where that is less than it shows.
struct OrderLimit: Sendable {
  var order: OrderID
  var lots: Quantity
}

/// The orders at one price, ascending by priority from `start` on.
struct BookLevel: Sendable {
  let price: Price
  fileprivate(set) var total: Quantity = 0
  /// Without what icebergs hide.
  fileprivate(set) var shown: Quantity = 0
  /// Orders before this place are gone; they are dropped from the array now and then.
  fileprivate private(set) var start = 0
  fileprivate var orders: [BookOrder]
  /// No order here has a higher priority. It saves a new order the cache miss of reading the last one.
  private var highestPriority: UInt64 = 0

  /// `buffer` must be empty; only its capacity is used.
  fileprivate init(price: Price, buffer: [BookOrder]) {
    invariant(buffer.isEmpty, "a new price level starts with orders")
    self.price = price
    orders = buffer
  }

  var isEmpty: Bool { start == orders.count }
  var queue: ArraySlice<BookOrder> { orders[start...] }

  /// Place of the first order with at least this priority.
  func place(of priority: UInt64) -> Int {
    // Nearly all come to the end of the queue.
    guard priority <= highestPriority else { return orders.count }
    // Fills and most cancels take an old order, so the range doubles from the front before it is halved.
    var (first, count) = (start, 1)
    while first + count <= orders.count, orders[first + count - 1].priority < priority {
      (first, count) = (first + count, 2 * count)
    }
    count = min(count - 1, orders.count - first)
    while count > 0 {
      let half = count / 2
      // A choice of values, not of ways: the processor could not foresee it.
      let isBefore = orders[first + half].priority < priority
      (first, count) = isBefore ? (first + half + 1, count - half - 1) : (first, half)
    }
    return first
  }

  fileprivate mutating func insert(_ order: BookOrder) {
    total &+= order.remaining
    shown &+= order.shown
    let place = place(of: order.priority)
    highestPriority = max(highestPriority, order.priority)
    if place == start, start > 0 {
      start -= 1
      orders[start] = order
    } else if place == orders.count {
      orders.append(order)
    } else {
      orders.insert(order, at: place)
    }
  }

  fileprivate mutating func remove(priority: UInt64) -> BookOrder? {
    let place = place(of: priority)
    guard place < orders.count, orders[place].priority == priority else { return nil }
    let order = orders[place]
    total &-= order.remaining
    shown &-= order.shown
    if place == start { start += 1 } else { orders.remove(at: place) }
    if start >= 32, start * 2 > orders.count {
      orders.removeFirst(start)
      start = 0
    }
    return order
  }
}

extension BookLevel {
  /// Takes an order out and leaves its place, without lots, until `closeGaps`.
  fileprivate mutating func leaveGap(priority: UInt64) {
    let place = place(of: priority)
    guard place < orders.count, orders[place].priority == priority else { return }
    total &-= orders[place].remaining
    shown &-= orders[place].shown
    orders[place].remaining = 0
  }

  fileprivate mutating func closeGaps() {
    orders.removeFirst(start)
    start = 0
    orders.removeAll { $0.remaining == 0 }
  }
}

/// One side: levels from worst to best, so that the best is the last.
struct BookSide: Sendable {
  let side: Side
  private(set) var levels: [BookLevel] = []
  private(set) var orders = 0
  /// Removals since `OrderBooks.beginRemovals`.
  var removals: Int = 0
  /// Memory of levels that are gone, for new ones: prices come and go all the time.
  private var spare: [[BookOrder]] = []

  init(_ side: Side) { self.side = side }

  var best: Price? { levels.last?.price }

  /// The first order at the best price.
  var head: (price: Price, order: BookOrder)? { offer(after: 0, within: []) }

  func wouldBeLast(_ order: OrderRecord) -> Bool {
    level(at: order.price).flatMap { levels[$0].orders.last?.priority } ?? 0 < order.priority
  }

  /// Of the orders at the best price the one that comes after so many others.
  @inline(__always)
  func bestOrder(after others: Int) -> BookOrder? {
    let level = levels.count - 1
    guard level >= 0 else { return nil }
    let place = levels[level].start + others
    return place < levels[level].orders.count ? levels[level].orders[place] : nil
  }

  /// Of the orders at the best price at which one gives something, the one that comes after so many others; it shows what it
  /// gives.
  func offer(after others: Int, within limits: [OrderLimit]) -> (price: Price, order: BookOrder)? {
    if limits.isEmpty { return bestOrder(after: others).map { (levels[levels.count - 1].price, $0) } }
    for level in levels.indices.reversed() {
      var found = 0
      for place in levels[level].start..<levels[level].orders.count {
        var order = levels[level].orders[place]
        if let limit = limits.last(where: { $0.order == order.id }) { order.shown = min(order.shown, limit.lots) }
        guard order.shown > 0 else { continue }
        if found == others { return (levels[level].price, order) }
        found += 1
      }
      if found > 0 { return nil }
    }
    return nil
  }

  /// Place of the first level that is at least as good as `price`.
  func place(of price: Price) -> Int {
    levels.partitionPoint { (side == .buy) == ($0.price < price) && $0.price != price }
  }

  func level(at price: Price) -> Int? {
    let place = place(of: price)
    return place < levels.count && levels[place].price == price ? place : nil
  }

  /// What the level shows after it.
  @discardableResult mutating func insert(_ order: BookOrder, at price: Price) -> Quantity {
    orders += 1
    let place = place(of: price)
    if place == levels.count || levels[place].price != price {
      levels.insert(BookLevel(price: price, buffer: spare.popLast() ?? []), at: place)
    }
    levels[place].insert(order)
    return levels[place].shown
  }

  /// What the level shows after it.
  @discardableResult mutating func remove(priority: UInt64, at price: Price) -> Quantity {
    guard let place = level(at: price), levels[place].remove(priority: priority) != nil else { return 0 }
    orders -= 1
    if levels[place].isEmpty {
      var level = levels.remove(at: place)
      invariant(level.total == 0 && level.shown == 0, "an empty price level still has lots")
      if spare.count < 16 {
        level.orders.removeAll(keepingCapacity: true)
        spare.append(level.orders)
      }
      return 0
    }
    return levels[place].shown
  }

  /// The same for one of many that go: nothing moves up before `closeGaps`, and until then nobody may trade here.
  mutating func leaveGap(priority: UInt64, at price: Price) -> Quantity {
    guard let place = level(at: price) else { return 0 }
    levels[place].leaveGap(priority: priority)
    orders -= 1
    return levels[place].shown
  }

  mutating func closeGaps() {
    for place in levels.indices { levels[place].closeGaps() }
    levels.removeAll { $0.isEmpty }
  }

  /// What the level shows after it.
  @discardableResult mutating func resize(
    priority: UInt64, at price: Price, to lots: (remaining: Quantity, shown: Quantity)
  ) -> Quantity {
    guard let level = level(at: price) else { return 0 }
    let place = levels[level].place(of: priority)
    guard place < levels[level].orders.count, levels[level].orders[place].priority == priority else { return 0 }
    levels[level].total &+= lots.remaining &- levels[level].orders[place].remaining
    levels[level].shown &+= lots.shown &- levels[level].orders[place].shown
    (levels[level].orders[place].remaining, levels[level].orders[place].shown) = lots
    return levels[level].shown
  }

  /// Of the worst orders, by price and then by time, that with the fewest lots; of equals the worst.
  func least(ofWorst count: Int) -> (id: OrderID, price: Price)? {
    var least: (id: OrderID, price: Price, lots: Quantity)?
    var left = count
    for level in levels {
      for order in level.queue.reversed() {
        guard left > 0 else { break }
        left -= 1
        if least.map({ order.remaining < $0.lots }) ?? true { least = (order.id, level.price, order.remaining) }
      }
      if left == 0 { break }
    }
    return least.map { ($0.id, $0.price) }
  }

  /// Whether an order of the other side at `price` would trade here.
  func crosses(_ price: Price) -> Bool {
    guard let best else { return false }
    return side == .buy ? best >= price : best <= price
  }
}
