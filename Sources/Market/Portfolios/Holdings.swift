// The memory of all holdings. One store has those of every account, and each account has a sorted list of the places
// of its own. A holding's open orders are kept apart from it, because most holdings have none.

import Ledger
public import Primitives

/// An account's position in an instrument that it holds or orders. There are millions of them, so they are kept small.
public struct Holding: Sendable {
  public let account: AccountIndex
  public let instrument: InstrumentIndex
  /// The lots of the position, which are negative if it is short.
  public var quantity: Quantity = 0
  /// What the open lots were traded for, with the sign of the position. A future is worth its mark less this.
  /// For a perpetual both are booked prices (PERP-3).
  public var entry: Amount = 0
  /// The slot of its record in the table of positions, or -1 if it has no position.
  var slot: Int32 = -1
  /// The number of its list of orders in the store, or 0 if it has no open order.
  var list: Int32 = 0

  public var hasOrders: Bool { list != 0 }
}

/// The place of a holding in the `HoldingStore`. It differs between nodes, and is used again once the holding is gone.
struct HoldingIndex: Sendable { fileprivate let raw: Int32 }

struct HoldingStore: Sendable {
  /// All holdings, and between them the free places, which have no lots.
  private(set) var all: PagedArray<Holding> = PagedArray()
  private var free: [HoldingIndex] = []
  /// The lists of open orders. The first stays empty, and stands for every holding without orders.
  private var lists: [OpenOrders] = [OpenOrders()]
  private var freeLists: [Int32] = []

  init(capacity: Int) { all.reserveCapacity(capacity) }

  subscript(place: HoldingIndex) -> Holding {
    get { all[Int(place.raw)] }
    _modify { yield &all[Int(place.raw)] }
  }

  func prefetch(_ place: HoldingIndex) { all.prefetch(at: Int(place.raw)) }

  subscript(ordersAt place: HoldingIndex) -> OpenOrders { _read { yield lists[Int(self[place].list)] } }

  func lots(at place: HoldingIndex) -> HeldLots {
    let list = Int(self[place].list)
    return HeldLots(quantity: self[place].quantity, buys: lists[list].buys, sells: lists[list].sells)
  }

  mutating func add(_ holding: Holding) -> HoldingIndex {
    let place = free.popLast() ?? HoldingIndex(raw: Int32(truncatingIfNeeded: all.count))
    if place.raw == all.count { all.append(holding) } else { self[place] = holding }
    return place
  }

  mutating func reserveRoomToRemove(_ count: Int) { free.reserveCapacity(free.count + count) }

  /// Frees a place. Its holding must have neither a position nor an open order.
  mutating func remove(_ place: HoldingIndex) { free.append(place) }

  /// Records that an order has so many lots open, and returns how many it had. A holding gets a list with its first
  /// order, and gives it back with its last.
  mutating func set(_ id: OrderID, _ order: OrderRecord, to lots: Quantity, at place: HoldingIndex) -> Quantity {
    let list = self[place].hasOrders ? self[place].list : freeLists.popLast() ?? Int32(truncatingIfNeeded: lists.count)
    if list == lists.count { lists.append(OpenOrders()) }
    let before = lists[Int(list)].set(id, order, to: lots)
    let isEmpty = lists[Int(list)].count == 0
    if isEmpty { freeLists.append(list) }
    if isEmpty == self[place].hasOrders { self[place].list = isEmpty ? 0 : list }
    return before
  }
}

/// The places of one account's holdings in the `HoldingStore`, ascending by instrument number.
struct HoldingPlaces: RandomAccessCollection, Sendable {
  private struct Entry: Sendable {
    var instrument: InstrumentIndex
    var place: HoldingIndex
  }
  private var entries: [Entry] = []

  var startIndex: Int { 0 }
  var endIndex: Int { entries.count }
  subscript(index: Int) -> HoldingIndex { entries[index].place }

  mutating func reserveCapacity(_ count: Int) { entries.reserveCapacity(count) }

  /// Starts to load the list itself, without waiting for it.
  func prefetch() { entries.withUnsafeBytes { Prefetch.line(at: $0.baseAddress) } }

  /// The index of the first entry whose instrument is not lower than this one.
  private func position(of instrument: InstrumentIndex) -> Int {
    entries.partitionPoint { $0.instrument.offset < instrument.offset }
  }

  func place(in instrument: InstrumentIndex) -> HoldingIndex? {
    let index = position(of: instrument)
    return index < entries.count && entries[index].instrument == instrument ? entries[index].place : nil
  }

  /// Adds a holding. The account must have none in the instrument yet.
  mutating func insert(_ place: HoldingIndex, in instrument: InstrumentIndex) {
    let entry = Entry(instrument: instrument, place: place)
    let index = position(of: instrument)
    if index == entries.count { entries.append(entry) } else { entries.insert(entry, at: index) }
  }

  /// Removes the holdings that are gone. It asks about each one once, in their order.
  @inline(__always) mutating func removeAll(where isGone: (InstrumentIndex, HoldingIndex) -> Bool) {
    var kept = 0
    for index in entries.indices where !isGone(entries[index].instrument, entries[index].place) {
      if kept < index { entries[kept] = entries[index] }
      kept += 1
    }
    if kept < entries.count { entries.removeLast(entries.count - kept) }
  }

  mutating func remove(in instrument: InstrumentIndex) {
    let index = position(of: instrument)
    if index < entries.count, entries[index].instrument == instrument { entries.remove(at: index) }
  }
}
