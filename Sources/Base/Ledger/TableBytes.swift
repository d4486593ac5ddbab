// A table as bytes: loading records, and ordering keys.
//
// There are about a hundred tables, and the compiler would make a copy of each of these functions for every one of them, in
// every module that visits them. `optimize.no.crossmodule` keeps a body in this module, so that all tables share it.

public import Wire

extension Table {
  /// Puts a stored record into a table at restart: not logged, not part of any block.
  @_semantics("optimize.no.crossmodule")
  public mutating func load(keyBytes: [UInt8], valueBytes: [UInt8]) throws(WireError) {
    let key = try WireReader.decode(Key.self, from: keyBytes)
    let record = try WireReader.decode(Record.self, from: valueBytes)
    guard !contains(key) else { throw WireError(.invalid("second record of one key"), at: 0) }
    load(record, for: key)
  }

  /// Makes room for so many records, so that loading them moves nothing.
  @_semantics("optimize.no.crossmodule")
  public mutating func reserveCapacity(_ count: Int) { slots.reserveCapacity(count) }

  /// Every key, ascending by canonical bytes. Sorts, unless the table is empty.
  @inlinable public func sortedKeys() -> [Key] { count == 0 ? [] : keysInOrder() }

  @usableFromInline @_semantics("optimize.no.crossmodule")
  func keysInOrder() -> [Key] {
    var named: [(bytes: [UInt8], slot: Int32)] = []
    named.reserveCapacity(count)
    for slot in 0..<slotLimit where isLive(slot: slot) { named.append((key(at: slot).wireBytes, slot)) }
    named.sort { bytesPrecede($0.bytes, $1.bytes) }
    return named.map { key(at: $0.slot) }
  }
}

/// Offers one stored record to every visited table; the one with its number takes it.
@frozen public struct LoadRecord: TableVisitor {
  @usableFromInline let table: TableID
  @usableFromInline let key: [UInt8]
  @usableFromInline let value: [UInt8]
  /// Whether a table took the record.
  public private(set) var isTaken: Bool = false
  /// Why the table refused it.
  public private(set) var error: WireError?

  public init(table: TableID, key: [UInt8], value: [UInt8]) {
    self.table = table
    self.key = key
    self.value = value
  }

  @inlinable @inline(__always) public mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    if table.id == self.table { load(into: &table) }
  }

  @usableFromInline @_semantics("optimize.no.crossmodule")
  mutating func load<Key, Record>(into table: inout Table<Key, Record>) {
    isTaken = true
    do throws(WireError) {
      try table.load(keyBytes: key, valueBytes: value)
    } catch {
      self.error = error
    }
  }
}
