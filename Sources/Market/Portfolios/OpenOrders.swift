// An account's open orders in one instrument, as far as margin and cancels need them.

import Primitives

public struct OpenOrders: Sendable {
  /// Ascending by number, with signed lots. A closed order stays with none until most are closed, so that a cancel moves nothing.
  private(set) var entries: [(id: OrderID, lots: Quantity, price: Price)] = []
  private var recent: Int = 0
  private(set) var buys: Quantity = 0
  private(set) var sells: Quantity = 0
  public private(set) var count: Int = 0
  /// 0 for none.
  private var bidQuote: OrderID = 0
  private var askQuote: OrderID = 0

  public var ids: [OrderID] { entries.compactMap { $0.lots != 0 ? $0.id : nil } }
  public var quotes: [OrderID] { [bidQuote, askQuote].filter { $0 != 0 } }
  public func quote(_ side: Side) -> OrderID { side == .buy ? bidQuote : askQuote }
  public func has(_ side: Side) -> Bool { (side == .buy ? buys : sells) > 0 }

  /// Looks through the orders only if some are of this side.
  public func ids(on side: Side) -> [OrderID] {
    has(side) ? entries.compactMap { $0.lots.signum() == side.sign ? $0.id : nil } : []
  }

  public func agrees(with order: OrderRecord, _ id: OrderID) -> Bool {
    let index = entries.partitionPoint { $0.id < id }
    return index < entries.count && entries[index] == (id, order.side.sign &* order.remaining, order.price)
  }

  /// The order has so many lots open from now on. Returns how many it had.
  mutating func set(_ id: OrderID, _ order: OrderRecord, to lots: Quantity) -> Quantity {
    let entry = (id, order.side.sign &* lots, order.price)
    var before: Quantity = 0
    if entries.last?.id ?? 0 < id {
      entries.append(entry)
    } else {
      // An amendment names the same order twice.
      if recent >= entries.count || entries[recent].id != id { recent = entries.partitionPoint { $0.id < id } }
      if recent == entries.count || entries[recent].id != id { entries.insert((id, 0, 0), at: recent) }
      (before, entries[recent]) = (order.side.sign &* entries[recent].lots, entry)
    }
    count += Int(lots.signum() - before.signum())
    if order.side == .buy { buys &+= lots &- before } else { sells &+= lots &- before }
    if order.quote, order.side == .buy { bidQuote = lots == 0 ? 0 : id }
    if order.quote, order.side == .sell { askQuote = lots == 0 ? 0 : id }
    // Room for 64 orders is kept. An array doubles whatever the allocator gave it, so that room can be almost twice as much.
    if count == 0 { entries.removeAll(keepingCapacity: entries.capacity < 128) }
    if entries.count > 2 * count { entries.removeAll { $0.lots == 0 } }
    return before
  }
}
