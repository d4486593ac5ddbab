// Transactions and blocks of a table: marks, rollback, and the net changes of a block.
//
// Only busy tables get their own copy of this code. The others share the functions marked `optimize.no.crossmodule`.

public import Wire

extension Table {
  /// A place to roll back to within the open block. Marks nest: rolling back to one forgets the later ones.
  @inlinable public mutating func mark() -> Int {
    epoch += 1
    return undo.count
  }

  /// Takes back every change since `mark`, newest first; keys are at their slots of then (see `Table`).
  @inlinable @inline(__always) public mutating func rollback(to mark: Int) {
    if undo.count == mark { epoch += 1 } else { rollbackChanges(to: mark) }
  }

  @usableFromInline @_semantics("optimize.no.crossmodule")
  mutating func rollbackChanges(to mark: Int) { rollbackBusy(to: mark) }

  @inlinable mutating func rollbackBusy(to mark: Int) {
    precondition(mark >= 0 && mark <= undo.count, "mark of another block")
    while undo.count > mark { revert(undo.removeLast()) }
    epoch += 1
  }

  /// Blocks that are sealed and not released.
  @inlinable public var sealedBlocks: Int { blocks - released }

  /// Whether the open block changed anything (even if it changed it back).
  @inlinable public var isDirty: Bool { !undo.isEmpty }

  /// Every record that the open block changed or added, as it is now; some more than once, those it removed not at all.
  @inlinable public func forEachChange(_ body: (borrowing Record) -> Void) {
    for change in undo where slots[Int(change.slot)].isLive { body(slots[Int(change.slot)].record) }
  }

  /// Closes the block and adds its net changes, ascending by key bytes, each key once. A record that ends as it began
  /// is not among them. The block can be rolled back until it is released.
  @inlinable @inline(__always) mutating func sealBlock(into list: inout ChangeList) {
    blocks += 1
    // Most blocks leave most tables as they are.
    if !undo.isEmpty { sealChanges(into: &list) }
  }

  @inlinable @inline(__always) mutating func sealBusyBlock(into list: inout ChangeList) {
    blocks += 1
    if !undo.isEmpty { sealBusyChanges(into: &list) }
  }

  @usableFromInline @_semantics("optimize.no.crossmodule")
  mutating func sealChanges(into list: inout ChangeList) { sealBusyChanges(into: &list) }

  @inlinable @inline(never) mutating func sealBusyChanges(into list: inout ChangeList) {
    addChanges(of: undo, to: &list)
    sealed.append(SealedBlock(number: blocks, changes: undo))
    swap(&undo, &spare)
    spare = []
    epoch += 1
  }

  /// Undoes the newest sealed block, after everything in the open one, and adds the changes that take the state tree
  /// from the end of that block back to its start.
  mutating func rollbackBlock(into list: inout ChangeList) {
    rollback(to: 0)
    precondition(released < blocks, "no sealed block")
    blocks -= 1
    guard sealed.last?.number == blocks + 1 else { return }
    let block = sealed.removeLast().changes
    let keys = changedKeys(of: block, &list)
    for change in block.reversed() { revert(change) }
    epoch += 1
    for named in keys { addChange(named.key, at: slot(of: block[named.order].key), to: &list) }
  }

  /// Makes the oldest sealed block permanent.
  @inlinable @inline(__always) public mutating func releaseBlock() {
    if countRelease() { releaseChanges() }
  }

  @inlinable @inline(__always) mutating func releaseBusyBlock() {
    if countRelease() { releaseBusyChanges() }
  }

  /// Returns whether the released block changed this table.
  @inlinable @inline(__always) mutating func countRelease() -> Bool {
    precondition(released < blocks, "no sealed block")
    released += 1
    return !sealed.isEmpty && sealed[0].number == released
  }

  @usableFromInline @_semantics("optimize.no.crossmodule")
  mutating func releaseChanges() { releaseBusyChanges() }

  @inlinable @inline(never) mutating func releaseBusyChanges() {
    // Mostly it is the only one, and taking the last moves nothing.
    var changes = (sealed.count == 1 ? sealed.removeLast() : sealed.removeFirst()).changes
    // The next block is about as large, so it gets the memory; that of genesis or of an odd large one goes.
    guard changes.capacity > spare.capacity, changes.capacity < 1 << 14 else { return }
    changes.removeAll(keepingCapacity: true)
    spare = changes
  }

  @inlinable mutating func addChanges(of block: [Undo], to list: inout ChangeList) {
    // One change needs no order. In a small block that is what most tables have.
    guard block.count > 1 else {
      let slot = slot(of: block[0])
      if !isUnchanged(slot, since: block[0].before) { addChange(list.write(block[0].key), at: slot, to: &list) }
      return
    }
    let keys: [NamedKey] = changedKeys(of: block, &list)
    list.reserve(keys.count)
    for named in keys { addChange(named.key, at: named.slot, to: &list) }
  }

  @inlinable func addChange(_ key: Range<Int>, at slot: Int32?, to list: inout ChangeList) {
    guard let slot else { return list.add(id, key, nil as Record?) }
    list.add(id, key, slots[Int(slot)].record)
  }

  /// The keys whose record differs between the start of `block`, which is the newest, and now; ascending by bytes, which
  /// are written to `list`.
  @inlinable mutating func changedKeys(of block: [Undo], _ list: inout ChangeList) -> [NamedKey] {
    var named: [NamedKey] = []
    named.reserveCapacity(block.count)
    // In this pass a stamp of `first` or more says which change named the key of the slot; the caller moves `epoch` on.
    let first = epoch + 1
    epoch += UInt64(block.count) + 1
    // Stamps a slot while it holds a key that is not there at the end.
    let passing = UInt64.max >> 1
    for order in block.indices {
      let slot = Int(block[order].slot)
      let stamp = slots[slot].stamp
      let isNamed = stamp >= first && stamp != passing && block[Int(stamp - first)].key == block[order].key
      switch block[order].change {
      case .changed:
        // Changed again after a later mark: the first entry of the key told how it began.
        if stamp >= first { continue }
      case .inserted:
        // Comes and goes. If the key was there at the start, an earlier entry says so; if it is at the end, a later one.
        if !slots[slot].isLive || slots[slot].key != block[order].key {
          slots[slot].stamp = passing
          continue
        }
        if isNamed { continue }
      case .removed:
        if stamp == passing {
          slots[slot].stamp = first + UInt64(order)
          continue
        }
        if isNamed { continue }
      }
      slots[slot].stamp = first + UInt64(order)
      let key: Range<Int> = list.write(block[order].key)
      named.append(NamedKey(key, in: list.writer, order: order))
    }
    NamedKey.sort(&named, in: list.writer)
    keepChanged(&named, of: block)
    return named
  }

  /// Leaves of keys in order the first of each, where its record is not as it was.
  @inlinable func keepChanged(_ named: inout [NamedKey], of block: [Undo]) {
    var kept = 0
    var last: Key?
    for place in named.indices {
      let order = named[place].order
      guard block[order].key != last else { continue }
      last = block[order].key
      let slot = slot(of: block[order])
      guard !isUnchanged(slot, since: block[order].before) else { continue }
      named[kept] = named[place]
      named[kept].slot = slot
      kept += 1
    }
    named.removeLast(named.count - kept)
  }

  /// Where the record of a changed key is now: mostly where it was.
  @inlinable func slot(of change: Undo) -> Int32? {
    let slot = Int(change.slot)
    return slots[slot].isLive && slots[slot].key == change.key ? change.slot : self.slot(of: change.key)
  }

  @inlinable func isUnchanged(_ slot: Int32?, since before: Record?) -> Bool {
    guard let slot, let before else { return slot == nil && before == nil }
    return slots[Int(slot)].record == before
  }
}

/// A changed key, whose canonical bytes are in a `ChangeList`.
@frozen @usableFromInline struct NamedKey {
  /// The first eight bytes: they settle most comparisons.
  @usableFromInline let prefix: UInt64
  /// Where the bytes lie.
  @usableFromInline let key: Range<Int>
  /// Place of the change in the log: the first of a key tells how it began.
  @usableFromInline let order: Int
  /// Where its record is now, if there is one.
  @usableFromInline var slot: Int32?

  @inlinable init(_ key: Range<Int>, in writer: borrowing WireWriter, order: Int) {
    prefix = writer.withBytes { bytes in
      if key.count >= 8 { return word(bytes, key.lowerBound) }
      return (0..<8).reduce(0) { $0 << 8 | ($1 < key.count ? UInt64(bytes[key.lowerBound + $1]) : 0) }
    }
    self.key = key
    self.order = order
  }

  /// Ascending by bytes, equal ones as they stand.
  @usableFromInline static func sort(_ keys: inout [NamedKey], in writer: borrowing WireWriter) {
    writer.withBytes { bytes in
      // Most blocks change few records of a table: these are put in their places without any memory.
      guard keys.count > 24 else {
        for end in keys.indices.dropFirst() {
          let key = keys[end]
          var place = end
          while place > 0, key.compare(keys[place - 1], bytes) < 0 {
            keys[place] = keys[place - 1]
            place -= 1
          }
          keys[place] = key
        }
        return
      }
      // Keys that begin with the block's height all have one prefix, and differ in the word after it.
      let hasOnePrefix = keys.allSatisfy { $0.prefix == keys[0].prefix && $0.key.count >= 16 }
      let words = keys.map { hasOnePrefix ? word(bytes, $0.key.lowerBound + 8) : $0.prefix }
      let places = WordSort.places(words) { a, b in
        let result = keys[a].compare(keys[b], bytes)
        return result < 0 || (result == 0 && a < b)
      }
      keys = places.map { keys[$0] }
    }
  }

  /// As `compareBytes`.
  private func compare(_ other: NamedKey, _ bytes: UnsafeRawBufferPointer) -> Int {
    if prefix != other.prefix { return prefix < other.prefix ? -1 : 1 }
    if key.count == 8, other.key.count == 8 { return 0 }
    return compareBytes(
      UnsafeRawBufferPointer(rebasing: bytes[key]), UnsafeRawBufferPointer(rebasing: bytes[other.key]))
  }
}
