// The memory of all holdings.

import Ledger
public import Primitives

/// An account's position in an instrument that it holds or orders. There are millions of them, so they are kept small.
public struct Holding: Sendable {
  public let account: AccountIndex
  public let instrument: InstrumentIndex
  public var quantity: Quantity = 0
  public var entry: Amount = 0
  /// Of its position record; -1: none.
  var slot: Int32 = -1
  /// Its list of orders in the store; 0: none.
  var list: Int32 = 0

  public var hasOrders: Bool { list != 0 }
}

struct HoldingIndex: Sendable { fileprivate let raw: Int32 }

struct HoldingStore: Sendable {
  /// With free slots, which hold nothing.
  private(set) var all: PagedArray<Holding> = PagedArray()
  private var free: [HoldingIndex] = []
  /// The first stays empty.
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

  /// It must be empty.
  mutating func remove(_ place: HoldingIndex) { free.append(place) }

  /// See `OpenOrders.set`.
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

/// Places of an account's holdings in `HoldingStore`, ascending by instrument number.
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

  /// The first entry whose instrument is not lower.
  private func position(of instrument: InstrumentIndex) -> Int {
    entries.partitionPoint { $0.instrument.offset < instrument.offset }
  }

  func place(in instrument: InstrumentIndex) -> HoldingIndex? {
    let index = position(of: instrument)
    return index < entries.count && entries[index].instrument == instrument ? entries[index].place : nil
  }

  /// The account must have no holding in the instrument.
  mutating func insert(_ place: HoldingIndex, in instrument: InstrumentIndex) {
    let (entry, index) = (Entry(instrument: instrument, place: place), position(of: instrument))
    if index == entries.count { entries.append(entry) } else { entries.insert(entry, at: index) }
  }

  /// Asks about each holding once, in their order.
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
