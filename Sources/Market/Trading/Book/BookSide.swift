// One side of one order book: its price levels, from the worst price to the best.
//
// Most activity is near the best price, which is at the end of the array, where levels are cheapest to add and remove.

import MarketState
import Primitives

/// The most lots that a resting order may give, where that is less than it shows.
struct OrderLimit: Sendable {
  var order: OrderID
  var lots: Quantity
}

struct BookSide: Sendable {
  private static var spareBuffersMax: Int { 16 }

  let side: Side
  private(set) var levels: [BookLevel] = []
  /// The number of orders at all prices.
  private(set) var orders: Int = 0
  /// How many orders this side has lost since `OrderBooks.beginRemovals`.
  var removals: Int = 0
  /// The arrays of levels that are gone. Prices come and go all the time, and reusing these saves an allocation for
  /// each.
  private var spareBuffers: [[BookOrder]] = []

  init(_ side: Side) { self.side = side }

  // MARK: Reading

  var best: Price? { levels.last?.price }

  /// The first order at the best price.
  var head: (price: Price, order: BookOrder)? { offer(after: 0, within: []) }

  /// Whether an order of the other side at `price` would trade here.
  func crosses(_ price: Price) -> Bool {
    guard let best else { return false }
    return side == .buy ? best >= price : best <= price
  }

  /// Whether the order would join the back of the queue at its price.
  func wouldBeLast(_ order: OrderRecord) -> Bool {
    let lastPriority = level(at: order.price).flatMap { levels[$0].orders.last?.priority } ?? 0
    return lastPriority < order.priority
  }

  /// The order at the best price that has `others` orders ahead of it.
  @inline(__always)
  func bestOrder(after others: Int) -> BookOrder? {
    let level = levels.count - 1
    guard level >= 0 else { return nil }
    let index = levels[level].start + others
    return index < levels[level].orders.count ? levels[level].orders[index] : nil
  }

  /// Like `bestOrder(after:)`, but as if each order in `limits` showed no more than its limit. Orders that then show
  /// nothing are skipped, and so are levels that have only such orders.
  func offer(after others: Int, within limits: [OrderLimit]) -> (price: Price, order: BookOrder)? {
    if limits.isEmpty {
      guard let order = bestOrder(after: others) else { return nil }
      return (levels[levels.count - 1].price, order)
    }
    for level in levels.indices.reversed() {
      var ahead = 0
      for index in levels[level].start..<levels[level].orders.count {
        var order = levels[level].orders[index]
        if let limit = limits.last(where: { $0.order == order.id }) { order.shown = min(order.shown, limit.lots) }
        guard order.shown > 0 else { continue }
        if ahead == others { return (levels[level].price, order) }
        ahead += 1
      }
      if ahead > 0 { return nil }
    }
    return nil
  }

  /// Among the `count` orders that are last by price and time, the one with the fewest lots. Of equal ones it is the
  /// worst.
  func smallestOrder(amongWorst count: Int) -> (id: OrderID, price: Price)? {
    var smallest: (id: OrderID, price: Price)?
    var smallestLots = Quantity.max
    var toExamine = count
    for level in levels {
      for order in level.queue.reversed() {
        guard toExamine > 0 else { break }
        toExamine -= 1
        guard smallest == nil || order.remaining < smallestLots else { continue }
        smallest = (order.id, level.price)
        smallestLots = order.remaining
      }
      if toExamine == 0 { break }
    }
    return smallest
  }

  /// The index of the first level whose price is at least as good as `price`.
  func place(of price: Price) -> Int {
    // The levels before it have lower prices among bids, and higher prices among asks.
    levels.partitionPoint { (side == .buy) == ($0.price < price) && $0.price != price }
  }

  /// The index of the level with exactly this price.
  func level(at price: Price) -> Int? {
    let index = place(of: price)
    guard index < levels.count, levels[index].price == price else { return nil }
    return index
  }

  // MARK: Changing

  /// Returns the lots that the level shows afterwards.
  mutating func insert(_ order: BookOrder, at price: Price) -> Quantity {
    orders += 1
    let index = place(of: price)
    if index == levels.count || levels[index].price != price {
      levels.insert(BookLevel(price: price, buffer: spareBuffers.popLast() ?? []), at: index)
    }
    levels[index].insert(order)
    return levels[index].shown
  }

  /// Returns the lots that the level shows afterwards, or 0 if the order is not there.
  mutating func resize(priority: UInt64, at price: Price, to remaining: Quantity, shown: Quantity) -> Quantity {
    guard let index = level(at: price), levels[index].resize(priority: priority, to: remaining, shown: shown) else {
      return 0
    }
    return levels[index].shown
  }

  /// Returns the lots that the level shows afterwards, or 0 if the order is not there.
  mutating func remove(priority: UInt64, at price: Price) -> Quantity {
    guard let index = level(at: price), levels[index].remove(priority: priority) else { return 0 }
    orders -= 1
    guard levels[index].isEmpty else { return levels[index].shown }
    var emptied = levels.remove(at: index)
    invariant(emptied.total == 0 && emptied.shown == 0, "an empty price level still has lots")
    if spareBuffers.count < Self.spareBuffersMax { spareBuffers.append(emptied.recycleBuffer()) }
    return 0
  }

  /// Like `remove`, for one of many orders that go together. No entry moves before `closeGaps`, and until then nothing
  /// may trade here.
  mutating func leaveGap(priority: UInt64, at price: Price) -> Quantity {
    guard let index = level(at: price) else { return 0 }
    levels[index].leaveGap(priority: priority)
    orders -= 1
    return levels[index].shown
  }

  mutating func closeGaps() {
    for index in levels.indices { levels[index].closeGaps() }
    levels.removeAll { $0.isEmpty }
  }
}
