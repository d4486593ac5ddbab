// An index of the reduce-only orders in the books, so that the end of a position finds them without a look at the
// account's other orders (REDUCE-6).
//
// It is derived from the table of orders, and is never stored.

import MarketState
import Primitives

/// A position, named by the side of the orders that close it: `.sell` for a long one.
struct ClosingSide: Hashable, Sendable {
  let account: AccountIndex
  let instrument: InstrumentIndex
  let side: Side

  init(_ side: Side, at place: OrderPlace) {
    account = place.account
    instrument = place.instrument
    self.side = side
  }
}

struct ReducingOrders: Sendable {
  /// No set is empty.
  private var orders: [ClosingSide: Set<OrderID>] = [:]

  var isEmpty: Bool { orders.isEmpty }

  /// In no particular order.
  func ids(closing position: ClosingSide) -> [OrderID] { Array(orders[position, default: []]) }

  mutating func insert(_ id: OrderID, closing position: ClosingSide) { orders[position, default: []].insert(id) }

  mutating func remove(_ id: OrderID, closing position: ClosingSide) {
    orders[position]?.remove(id)
    if orders[position]?.isEmpty == true { orders[position] = nil }
  }
}
