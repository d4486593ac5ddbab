// An account's open orders in one instrument, as far as margin and cancels need them. The orders themselves, and their
// places in the books, belong to `Trading`.

import Primitives

public struct OpenOrders: Sendable {
  /// An emptied list keeps its memory below this capacity, which leaves room for 64 orders. An array doubles whatever
  /// the allocator gave it, so that room can be almost twice as much.
  private static var keptCapacityLimit: Int { 128 }

  /// The orders, ascending by number. The lots of a sell order are negative. A closed order stays in the list with no
  /// lots until most are closed, so that a cancel moves nothing.
  private(set) var entries: [(id: OrderID, lots: Quantity, price: Price)] = []
  /// The index in `entries` of the order that was last looked up.
  private var recent: Int = 0
  /// The lots in all buy orders.
  private(set) var buys: Quantity = 0
  /// The lots in all sell orders, without a sign.
  private(set) var sells: Quantity = 0
  /// The number of orders that are open.
  public private(set) var count: Int = 0
  /// The orders that are the account's quotes, or 0 for a side without one.
  private var bidQuote: OrderID = 0
  private var askQuote: OrderID = 0

  public var ids: [OrderID] { entries.compactMap { $0.lots != 0 ? $0.id : nil } }
  public var quotes: [OrderID] { [bidQuote, askQuote].filter { $0 != 0 } }
  public func quote(_ side: Side) -> OrderID { side == .buy ? bidQuote : askQuote }
  public func has(_ side: Side) -> Bool { (side == .buy ? buys : sells) > 0 }

  /// The open orders of one side. It looks through the list only if there are any.
  public func ids(on side: Side) -> [OrderID] {
    has(side) ? entries.compactMap { $0.lots.signum() == side.sign ? $0.id : nil } : []
  }

  /// The open orders of one side that have the highest numbers, newest first. It reads no further than it must.
  public func newest(_ countMax: Int, on side: Side, except spared: OrderID) -> [OrderID] {
    var found: [OrderID] = []
    for entry in entries.reversed() where entry.lots.signum() == side.sign && entry.id != spared {
      found.append(entry.id)
      if found.count == countMax { break }
    }
    return found
  }

  /// Whether the list has this order with the side, lots and price of its stored record.
  public func agrees(with order: OrderRecord, _ id: OrderID) -> Bool {
    let index = entries.partitionPoint { $0.id < id }
    return index < entries.count && entries[index] == (id, order.side.sign &* order.remaining, order.price)
  }

  /// Records that an order has so many lots open from now on, and returns how many it had.
  mutating func set(_ id: OrderID, _ order: OrderRecord, to lots: Quantity) -> Quantity {
    let entry = (id, order.side.sign &* lots, order.price)
    var before: Quantity = 0
    if entries.last?.id ?? 0 < id {
      entries.append(entry)
    } else {
      // An amendment names the same order twice in a row, and the second time needs no search.
      if recent >= entries.count || entries[recent].id != id { recent = entries.partitionPoint { $0.id < id } }
      if recent == entries.count || entries[recent].id != id { entries.insert((id, 0, 0), at: recent) }
      before = order.side.sign &* entries[recent].lots
      entries[recent] = entry
    }
    count += Int(lots.signum() - before.signum())
    if order.side == .buy { buys &+= lots &- before } else { sells &+= lots &- before }
    if order.quote, order.side == .buy { bidQuote = lots == 0 ? 0 : id }
    if order.quote, order.side == .sell { askQuote = lots == 0 ? 0 : id }
    if count == 0 { entries.removeAll(keepingCapacity: entries.capacity < Self.keptCapacityLimit) }
    if entries.count > 2 * count { entries.removeAll { $0.lots == 0 } }
    return before
  }
}
