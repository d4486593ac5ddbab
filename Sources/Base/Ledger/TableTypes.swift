// What every table of replicated state shares: its number, the demands on keys and records, and the form in which its
// changes reach the state tree and the store.

public import Primitives
public import Wire

/// The number of a table; part of every record's path in the state tree, so it never changes once a chain has started.
@frozen public struct TableID: RawRepresentable, Hashable, Comparable, Sendable {
  public var rawValue: UInt8

  @inlinable public init(rawValue: UInt8) { self.rawValue = rawValue }
  @inlinable public init(_ rawValue: UInt8) { self.rawValue = rawValue }

  @inlinable public static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
}

/// A key of a table. Its canonical bytes name the record in the state tree and in the store.
public protocol TableKey: Hashable, Sendable, WireCodable {
  /// Where the key is sought in the table's index. It decides speed only, never an outcome, and may differ between
  /// processes. The default is the standard library's seeded hash, which outsiders cannot aim collisions at; give a
  /// cheaper one only for keys that the engine numbers itself.
  var tableHash: Int { get }
}

extension TableKey {
  @inlinable public var tableHash: Int { hashValue }
}

extension TableKey where Self: WordHashable {
  @inlinable public var tableHash: Int { Int(truncatingIfNeeded: wordHash) }
}

/// A record of a table.
public protocol TableRecord: Equatable, Sendable, WireCodable {}

/// One record as a block left it; `value` is nil where the record is gone.
///
/// The bytes of all records that a block changed lie in one piece of memory, which each of them holds, for there are
/// thousands. `key` and `value` are copies.
@frozen public struct RecordChange: Hashable, Sendable {
  public let table: TableID
  @usableFromInline let memory: [UInt8]
  @usableFromInline let keyPlace: Range<Int>
  @usableFromInline let valuePlace: Range<Int>?

  public init(table: TableID, key: [UInt8], value: [UInt8]?) {
    self.table = table
    memory = value.map { key + $0 } ?? key
    keyPlace = 0..<key.count
    valuePlace = value.map { key.count..<key.count + $0.count }
  }

  fileprivate init(_ entry: ChangeList.Entry, in memory: [UInt8]) {
    table = entry.table
    self.memory = memory
    keyPlace = entry.key
    valuePlace = entry.value
  }

  public var key: [UInt8] { Array(memory[keyPlace]) }
  public var value: [UInt8]? { valuePlace.map { Array(memory[$0]) } }

  /// Key and value where they lie, for the time of the call.
  @inlinable public func withBytes<R>(
    _ body: (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer?) -> R
  ) -> R {
    memory.withUnsafeBytes { memory in
      body(
        UnsafeRawBufferPointer(rebasing: memory[keyPlace]),
        valuePlace.map { UnsafeRawBufferPointer(rebasing: memory[$0]) })
    }
  }

  /// By table and key, as a ledger gives its records.
  func precedes(_ other: Self) -> Bool { other.withBytes { key, _ in RecordCoding.precedes(self, other.table, key) } }

  public static func == (a: Self, b: Self) -> Bool {
    a.table == b.table
      && a.withBytes { key, value in
        b.withBytes { otherKey, otherValue in
          guard compareBytes(key, otherKey) == 0 else { return false }
          guard let value, let otherValue else { return value == nil && otherValue == nil }
          return compareBytes(value, otherValue) == 0
        }
      }
  }

  public func hash(into hasher: inout Hasher) {
    hasher.combine(table)
    withBytes { key, value in
      hasher.combine(key.count)
      hasher.combine(bytes: key)
      if let value { hasher.combine(bytes: value) }
    }
  }
}

/// Gathers the changes of a block, and their bytes in one piece of memory.
@frozen @usableFromInline struct ChangeList {
  /// A change whose bytes are in the writer. It holds no reference, so it is cheap to move.
  @usableFromInline struct Entry {
    let table: TableID
    let key: Range<Int>
    let value: Range<Int>?
  }

  /// Room for the few changes that the remaining tables of a block will add.
  private static var spareCount: Int { 16 }

  private var earlier: [RecordChange]
  private var entries: [Entry] = []
  @usableFromInline var writer = WireWriter(capacity: 1_024)

  /// Those that are there already stay.
  @usableFromInline init(_ changes: [RecordChange]) { earlier = changes }

  /// Makes room for so many more changes, so that a large block does not move its changes again and again.
  @usableFromInline mutating func reserve(_ count: Int) {
    guard entries.count + count > entries.capacity else { return }
    entries.reserveCapacity(2 * entries.count + count + Self.spareCount)
  }

  /// Writes a key; returns where it lies.
  @inlinable mutating func write(_ key: some TableKey) -> Range<Int> {
    let start = writer.count
    key.encode(to: &writer)
    return start..<writer.count
  }

  /// Adds a change of the record whose key was written before; nil: it is gone.
  @inlinable mutating func add(_ table: TableID, _ key: Range<Int>, _ record: (some TableRecord)?) {
    let start = writer.count
    record?.encode(to: &writer)
    add(table, key, value: record == nil ? nil : start..<writer.count)
  }

  @usableFromInline mutating func add(_ table: TableID, _ key: Range<Int>, value: Range<Int>?) {
    reserve(1)
    entries.append(Entry(table: table, key: key, value: value))
  }

  /// The earlier changes, and then the new ones by table. Those of one table keep their order. None are left here.
  @usableFromInline mutating func finish() -> [RecordChange] {
    var changes: [RecordChange] = []
    swap(&changes, &earlier)
    guard !entries.isEmpty else { return changes }
    let count = changes.count + entries.count
    if count > changes.capacity { changes.reserveCapacity(count + Self.spareCount) }
    let memory: [UInt8] = writer.finish()
    for run in runsByTable() {
      for entry in entries[run] { changes.append(RecordChange(entry, in: memory)) }
    }
    entries = []
    return changes
  }

  /// The entries of one table lie together, so it is enough to sort these runs.
  private func runsByTable() -> [Range<Int>] {
    var runs: [Range<Int>] = []
    runs.reserveCapacity(Self.spareCount)
    var start = 0
    for end in 1...entries.count where end == entries.count || entries[end].table != entries[start].table {
      runs.append(start..<end)
      start = end
    }
    runs.sort { entries[$0.lowerBound].table < entries[$1.lowerBound].table }
    return runs
  }
}

/// Seals the block in every visited table and gathers the changes.
@frozen public struct SealBlock: TableVisitor {
  @usableFromInline var list: ChangeList

  /// After `changes`, which stay.
  @inlinable public init(changes: [RecordChange] = []) { list = ChangeList(changes) }

  @inlinable @inline(__always)
  public mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) { table.sealBlock(into: &list) }

  @inlinable @inline(__always)
  public mutating func visit<Key, Record>(busy table: inout Table<Key, Record>) { table.sealBusyBlock(into: &list) }

  /// The changes of all visited tables. Ends the gathering.
  @inlinable public mutating func finish() -> [RecordChange] { list.finish() }
}

/// Undoes the newest sealed block in every visited table and gathers the changes that take the tree and the store back.
@frozen public struct RollbackBlock: TableVisitor {
  @usableFromInline var list: ChangeList

  /// After `changes`, which stay.
  @inlinable public init(changes: [RecordChange] = []) { list = ChangeList(changes) }

  @_semantics("optimize.no.crossmodule")
  public mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) { table.rollbackBlock(into: &list) }

  /// The changes of all visited tables. Ends the gathering.
  @inlinable public mutating func finish() -> [RecordChange] { list.finish() }
}

/// Makes the oldest sealed block of every visited table permanent.
@frozen public struct ReleaseBlock: TableVisitor {
  @inlinable public init() {}

  @inlinable @inline(__always)
  public mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) { table.releaseBlock() }

  @inlinable @inline(__always)
  public mutating func visit<Key, Record>(busy table: inout Table<Key, Record>) { table.releaseBusyBlock() }
}

/// VER-7: finds a table that holds records although its protocol version is not active.
public struct FindPrematureTable: TableVisitor {
  @usableFromInline let rules: ProtocolRules
  public var found: TableID?

  public init(under rules: ProtocolRules) { self.rules = rules }

  @inlinable @inline(__always) public mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    if table.count > 0, !rules.includes(table.since) { found = table.id }
  }
}

/// Negative, zero or positive as `a` comes before, equals or comes after `b`, byte by byte; a prefix comes before what it
/// begins.
@inlinable public func compareBytes(_ a: [UInt8], _ b: [UInt8]) -> Int {
  a.withUnsafeBytes { a in b.withUnsafeBytes { b in compareBytes(a, b) } }
}

@inlinable public func compareBytes(_ a: UnsafeRawBufferPointer, _ b: UnsafeRawBufferPointer) -> Int {
  let shared = min(a.count, b.count)
  let whole = shared & ~7
  for index in stride(from: 0, to: whole, by: 8) {
    let (x, y) = (word(a, index), word(b, index))
    if x != y { return x < y ? -1 : 1 }
  }
  for index in whole..<shared where a[index] != b[index] { return a[index] < b[index] ? -1 : 1 }
  return a.count - b.count
}

/// Eight bytes as a number in their order; they must be there.
@inlinable func word(_ bytes: UnsafeRawBufferPointer, _ index: Int) -> UInt64 {
  UInt64(bigEndian: bytes.loadUnaligned(fromByteOffset: index, as: UInt64.self))
}

/// Whether `a` comes before `b`; see `compareBytes`.
@inlinable public func bytesPrecede(_ a: [UInt8], _ b: [UInt8]) -> Bool { compareBytes(a, b) < 0 }
