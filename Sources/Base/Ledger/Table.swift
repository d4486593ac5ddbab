public import Primitives

/// All records of one kind, in memory: the only way in which the engine reads and writes replicated state.
///
/// Records live in numbered slots. A slot keeps its number as long as its record exists, so derived indices may hold
/// slot numbers instead of keys. Three promises about them:
/// - The same calls in the same order give the same slots (freed slots are reused last in, first out).
/// - `rollback` and `rollbackBlock` are exact inverses: afterwards every key is at the slot it had at the mark, the
///   free slots are in the same order, and the slots handed out next are those that were handed out next then.
/// - A restarted node loads records in key order and so numbers them differently: an outcome must never depend on a slot
///   number or on the order of `forEach`.
///
/// Undo: every change is logged, at most once for each slot and mark. `mark` and `rollback` undo a transaction;
/// `sealBlock` closes a block and reports its net changes; sealed blocks are undone newest first and released oldest
/// first. Marks do not outlive the block.
///
/// Cost: a look-up is one hash and about one probe; a change adds the copy of the record as it was before. Copying a
/// table copies all of it at the first write. Growing copies no large table. At most 2^31 - 2 records.
@frozen public struct Table<Key: TableKey, Record: TableRecord>: Sendable {
  @frozen @usableFromInline enum Change: UInt8, Sendable { case inserted, changed, removed }

  @frozen @usableFromInline struct Undo: Sendable {
    @usableFromInline var slot: Int32
    @usableFromInline var change: Change
    /// The slot came from the free list (only for `inserted`).
    @usableFromInline var reused: Bool
    @usableFromInline var key: Key
    /// The record before (nil for `inserted`).
    @usableFromInline var before: Record?

    @inlinable init(slot: Int32, change: Change, reused: Bool = false, key: Key, before: Record?) {
      self.slot = slot
      self.change = change
      self.reused = reused
      self.key = key
      self.before = before
    }
  }

  /// What is known of one slot, together, because it is read together.
  @frozen @usableFromInline struct Slot: Sendable {
    /// `stamp` and, as the lowest bit, `isLive`: millions of slots are kept.
    @usableFromInline var state: UInt64
    @usableFromInline var key: Key
    /// That of a free slot is stale: it is kept because there is nothing else to put there.
    @usableFromInline var record: Record

    @inlinable var isLive: Bool {
      get { state & 1 != 0 }
      set { state = state & ~1 | (newValue ? 1 : 0) }
    }

    /// The value of `epoch` when the slot was last logged.
    @inlinable var stamp: UInt64 {
      get { state >> 1 }
      set { state = newValue << 1 | state & 1 }
    }

    @inlinable init(stamp: UInt64, key: Key, record: Record) {
      state = stamp << 1 | 1
      self.key = key
      self.record = record
    }
  }

  /// What it takes to roll a sealed block back.
  @frozen @usableFromInline struct SealedBlock: Sendable {
    @usableFromInline var number: Int
    @usableFromInline var changes: [Undo]

    @inlinable init(number: Int, changes: [Undo]) {
      self.number = number
      self.changes = changes
    }
  }

  public let id: TableID
  /// The most records the rules allow here; the table itself does not enforce it, see `isFull`.
  public let limit: Int
  /// The protocol version that introduced the table. Under an earlier one it is empty, and so leaves the state root alone.
  public let since: ProtocolVersion

  @usableFromInline var liveCount = 0
  @usableFromInline var index: SlotIndex
  @usableFromInline var slots: PagedArray<Slot> = PagedArray()
  @usableFromInline var free: ContiguousArray<Int32> = []
  /// Changes of the open block, oldest first.
  @usableFromInline var undo: [Undo] = []
  /// Memory for the next open block.
  @usableFromInline var spare: [Undo] = []
  /// Blocks that were sealed and not taken back, and how many of them are released.
  @usableFromInline var blocks = 0
  @usableFromInline var released = 0
  /// Those that may still be rolled back, oldest first, without the many that changed nothing here.
  @usableFromInline var sealed: [SealedBlock] = []
  /// Grows with every mark, rollback and seal: a slot whose stamp equals it is already logged since the newest mark.
  @usableFromInline var epoch: UInt64 = 1

  @inlinable public init(id: TableID, limit: Int = Int(Int32.max) - 1, since: ProtocolVersion = 1) {
    precondition(limit < Int(Int32.max))
    self.id = id
    self.limit = limit
    self.since = since
    index = SlotIndex()
  }

  /// Whether the rules allow no further record: ask before `put` of a new key.
  @inlinable public var isFull: Bool { count >= limit }

  // MARK: Reading

  /// Records now.
  @inlinable public var count: Int { liveCount }

  @inlinable public subscript(key: Key) -> Record? {
    guard let slot = slot(of: key) else { return nil }
    return slots[Int(slot)].record
  }

  @inlinable public func contains(_ key: Key) -> Bool { slot(of: key) != nil }

  /// Where the record of `key` is, if there is one.
  @inlinable public func slot(of key: Key) -> Int32? {
    // Many tables are empty in most markets.
    guard liveCount > 0 else { return nil }
    return index.find(hash: key.tableHash) { slots[Int($0)].key == key }
  }

  /// The record in a slot; the slot must hold one.
  @inlinable public subscript(slot slot: Int32) -> Record {
    precondition(slots[Int(slot)].isLive, "free slot")
    return slots[Int(slot)].record
  }

  /// The key of the record in a slot; the slot must hold one.
  @inlinable public func key(at slot: Int32) -> Key {
    precondition(slots[Int(slot)].isLive, "free slot")
    return slots[Int(slot)].key
  }

  /// Reads the record in a slot in place, without copying it.
  @inlinable public func read<R>(slot: Int32, _ body: (borrowing Record) -> R) -> R {
    precondition(slots[Int(slot)].isLive, "free slot")
    return body(slots[Int(slot)].record)
  }

  /// Starts to load the record in a slot into the processor's cache. A slot that does not exist does no harm.
  @inlinable public func prefetch(slot: Int32) {
    let next = UnsafeRawPointer(slots.base + Int(slot) + 1)
    Prefetch.line(at: next - MemoryLayout<Slot>.stride)
    Prefetch.line(at: next - 1)
  }

  /// Exclusive limit of the slot numbers in use.
  @inlinable public var slotLimit: Int32 { Int32(truncatingIfNeeded: slots.count) }

  @inlinable public func isLive(slot: Int32) -> Bool { slot >= 0 && slot < slotLimit && slots[Int(slot)].isLive }

  /// Every record in the order of slots, which differs between nodes: for sums and for rebuilding of indices only.
  @inlinable public func forEach(_ body: (Key, Int32, Record) -> Void) {
    for slot in slots.indices where slots[slot].isLive {
      body(slots[slot].key, Int32(truncatingIfNeeded: slot), slots[slot].record)
    }
  }

  // MARK: Writing

  /// Adds or replaces a record; returns its slot.
  @inlinable @discardableResult public mutating func put(_ record: Record, for key: Key) -> Int32 {
    if let slot = slot(of: key) {
      logChange(of: slot)
      slots[Int(slot)].record = record
      return slot
    }
    return insert(record, for: key)
  }

  /// Changes a record in place; nil if there is none. The key's place cannot change.
  @inlinable @discardableResult public mutating func update<R>(_ key: Key, _ body: (inout Record) -> R) -> R? {
    guard let slot = slot(of: key) else { return nil }
    logChange(of: slot)
    return body(&slots[Int(slot)].record)
  }

  /// Changes the record in a slot in place; the slot must hold one.
  @inlinable @discardableResult public mutating func update<R>(slot: Int32, _ body: (inout Record) -> R) -> R {
    precondition(slots[Int(slot)].isLive, "free slot")
    logChange(of: slot)
    return body(&slots[Int(slot)].record)
  }

  /// Removes a record and returns it; nil if there is none.
  @inlinable @discardableResult public mutating func remove(_ key: Key) -> Record? {
    guard let slot = slot(of: key) else { return nil }
    return remove(slot: slot)
  }

  /// Removes the record in a slot and returns it; the slot must hold one.
  @inlinable @discardableResult public mutating func remove(slot: Int32) -> Record {
    precondition(slots[Int(slot)].isLive, "free slot")
    let (key, record) = (slots[Int(slot)].key, slots[Int(slot)].record)
    undo.append(Undo(slot: slot, change: .removed, key: key, before: record))
    release(slot, of: key)
    return record
  }

  /// Puts a record into a table at restart: not logged, not part of any block. The table must not hold one for the key.
  @inlinable public mutating func load(_ record: Record, for key: Key) {
    precondition(undo.isEmpty && sealed.isEmpty, "load belongs before the first block")
    let slot = occupyNew(record, for: key)
    // Not logged in this block: its first change must be.
    slots[Int(slot)].stamp = 0
  }
}

// MARK: - Slots

extension Table {
  /// Logs the record in `slot` unless it is logged since the newest mark.
  @inlinable mutating func logChange(of slot: Int32) {
    let slot = Int(slot)
    guard slots[slot].stamp != epoch else { return }
    slots[slot].stamp = epoch
    undo.append(
      Undo(
        slot: Int32(truncatingIfNeeded: slot), change: .changed, key: slots[slot].key, before: slots[slot].record))
  }

  @inlinable mutating func insert(_ record: Record, for key: Key) -> Int32 {
    guard let slot = free.popLast() else {
      let slot = occupyNew(record, for: key)
      undo.append(Undo(slot: slot, change: .inserted, key: key, before: nil))
      return slot
    }
    occupy(slot, with: record, for: key)
    undo.append(Undo(slot: slot, change: .inserted, reused: true, key: key, before: nil))
    return slot
  }

  @inlinable mutating func occupy(_ slot: Int32, with record: Record, for key: Key) {
    slots[Int(slot)] = Slot(stamp: epoch, key: key, record: record)
    liveCount += 1
    index.insert(slot, hash: key.tableHash, count: liveCount)
  }

  @inlinable @discardableResult mutating func occupyNew(_ record: Record, for key: Key) -> Int32 {
    precondition(slots.count < Int(Int32.max) - 1, "table full")
    let slot = Int32(truncatingIfNeeded: slots.count)
    slots.append(Slot(stamp: epoch, key: key, record: record))
    liveCount += 1
    index.insert(slot, hash: key.tableHash, count: liveCount)
    return slot
  }

  @inlinable mutating func release(_ slot: Int32, of key: Key) {
    index.remove(slot, hash: key.tableHash)
    slots[Int(slot)].isLive = false
    free.append(slot)
    liveCount -= 1
  }

  /// Takes one change back. Called newest first, so the slot is exactly as the change left it.
  @inlinable mutating func revert(_ change: Undo) {
    let slot = Int(change.slot)
    switch change.change {
    case .changed:
      // The mutant spoils accounts only: with spoiled orders, matching may never end.
      let isForgotten: Bool = Mutant.has(.undoForgetsChange) && id.rawValue == 2
      if let before = change.before, !isForgotten { slots[slot].record = before }
    case .removed:
      let top = free.popLast()
      precondition(top == change.slot, "undo log out of order")
      if let before = change.before { occupy(change.slot, with: before, for: change.key) }
    case .inserted:
      release(change.slot, of: change.key)
      if !change.reused { dropLastSlot() }
    }
  }

  /// Undoes the growth of the table by one slot, so that the next new slot gets the same number again.
  @inlinable mutating func dropLastSlot() {
    free.removeLast()
    slots.removeLast()
  }
}
