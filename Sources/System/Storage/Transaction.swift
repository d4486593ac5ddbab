// Reads and writes inside one LMDB transaction. Each value is stored behind eight bytes of BLAKE2b over table, key and
// value, so a value that rotted, or that stands under another key than it was written for, is found when it is read.

import CLMDB
import Ledger
import Primitives
import Sodium
import Wire

/// A transaction of `Environment`; valid only inside the closure that it was passed to.
struct Transaction {
  let handle: OpaquePointer
  let tables: [MDB_dbi]
  let path: String
  let log: DamageLog
  var runs: RunCache

  /// Of a value, which is neither read nor checked.
  func length(_ table: Schema, _ key: [UInt8]) throws(StoreError) -> Int? {
    var found = MDB_val()
    let code = withValue(key) { mdb_get(handle, tables[table.rawValue], &$0, &found) }
    guard code == 0 || code == MDB_NOTFOUND else { throw Environment.failure("read", path, code) }
    return code == 0 ? max(0, found.mv_size - 8) : nil
  }

  func get(_ table: Schema, _ key: [UInt8]) throws(StoreError) -> [UInt8]? {
    var found = MDB_val()
    let code = withValue(key) { mdb_get(handle, tables[table.rawValue], &$0, &found) }
    if code == MDB_NOTFOUND { return nil }
    guard code == 0 else { throw Environment.failure("read", path, code) }
    guard let value = key.withUnsafeBytes({ Self.value(of: found, table, $0).map { Array($0) } }) else {
      throw damage(table, key)
    }
    return value
  }

  func get<T: WireDecodable>(_ type: T.Type, _ table: Schema, _ key: [UInt8]) throws(StoreError) -> T? {
    guard let bytes = try get(table, key) else { return nil }
    return try decode(type, from: bytes, of: table, key)
  }

  /// The value that `bytes`, read under this key, encode.
  func decode<T: WireDecodable>(
    _ type: T.Type, from bytes: [UInt8], of table: Schema, _ key: [UInt8]
  ) throws(StoreError) -> T {
    do throws(WireError) {
      return try WireReader.decode(T.self, from: bytes)
    } catch {
      // Its checksum is right: these are the bytes that were written, and every node may have them.
      var fault = table.damage(at: key, in: path, "cannot be decoded (\(error))")
      fault.kind = .inconsistent
      throw fault
    }
  }

  func put(_ table: Schema, _ key: [UInt8], _ value: [UInt8], _ mode: TableWriter.Mode = .replace) throws(StoreError) {
    let checksum: UInt64 = key.withUnsafeBytes { key in value.withUnsafeBytes { Self.checksum(table, key, $0) } }
    try withWriter(of: table) { (writer) throws(StoreError) in try writer.put(key, value, checksum: checksum, mode) }
  }

  /// The same for several entries, whose checksums are computed side by side.
  func put(
    _ table: Schema, _ entries: [(key: [UInt8], value: [UInt8])], _ mode: TableWriter.Mode
  ) throws(StoreError) {
    var batch: ChecksumBatch = ChecksumBatch(of: table, capacity: entries.count)
    for (key, value) in entries { key.withUnsafeBytes { key in value.withUnsafeBytes { batch.add(key, $0) } } }
    let checksums: [UInt64] = batch.finish()
    try withWriter(of: table) { (writer) throws(StoreError) in
      for (entry, checksum) in zip(entries, checksums) {
        try writer.put(entry.key, entry.value, checksum: checksum, mode)
      }
    }
  }

  func withWriter(of table: Schema, _ body: (TableWriter) throws(StoreError) -> Void) throws(StoreError) {
    let cursor: OpaquePointer = try open(table)
    defer { mdb_cursor_close(cursor) }
    try body(TableWriter(cursor: cursor, path: path))
  }

  /// Whether there was such a key.
  @discardableResult func remove(_ table: Schema, _ key: [UInt8]) throws(StoreError) -> Bool {
    let code = withValue(key) { mdb_del(handle, tables[table.rawValue], &$0, nil) }
    guard code == 0 || code == MDB_NOTFOUND else { throw Environment.failure("write", path, code) }
    return code == 0
  }

  func count(_ table: Schema) -> Int {
    var statistics = MDB_stat()
    return mdb_stat(handle, tables[table.rawValue], &statistics) == 0 ? statistics.ms_entries : 0
  }

  /// Bytes of the pages that a table has.
  func size(_ table: Schema) -> Int {
    var statistics = MDB_stat()
    guard mdb_stat(handle, tables[table.rawValue], &statistics) == 0 else { return 0 }
    let pages = statistics.ms_branch_pages + statistics.ms_leaf_pages + statistics.ms_overflow_pages
    return pages * Int(statistics.ms_psize)
  }

  func last(_ table: Schema) throws(StoreError) -> (key: [UInt8], value: [UInt8])? {
    let cursor = try open(table)
    defer { mdb_cursor_close(cursor) }
    return try step(cursor, table, MDB_LAST).map { (Array($0.key), Array($0.value)) }
  }

  /// Every entry ascending by key, from `start` on, until `body` returns false.
  func walk(
    _ table: Schema, from start: [UInt8] = [], _ body: (_ key: [UInt8], _ value: [UInt8]) throws(StoreError) -> Bool
  ) throws(StoreError) {
    try scan(table, from: start) { (key, value) throws(StoreError) in try body(Array(key), Array(value)) }
  }

  /// The same where the bytes lie; they are valid during the call.
  func scan(
    _ table: Schema, from start: [UInt8] = [],
    _ body: (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) throws(StoreError) -> Bool
  ) throws(StoreError) {
    let cursor = try open(table)
    defer { mdb_cursor_close(cursor) }
    var next = start.isEmpty ? try step(cursor, table, MDB_FIRST) : try step(cursor, table, MDB_SET_RANGE, start)
    while let entry = next {
      guard try body(entry.key, entry.value) else { return }
      next = try step(cursor, table, MDB_NEXT)
    }
  }

  /// The key and the value's length of every entry from `start` on, until `body` returns false. Values are neither read nor
  /// checked.
  func scanLengths(
    _ table: Schema, from start: [UInt8] = [], _ body: (_ key: [UInt8], _ length: Int) -> Bool
  ) throws(StoreError) {
    try scanUnchecked(table, from: start) { key, value in body(Array(key), max(0, value.mv_size - 8)) }
  }

  /// Of a table by height: the keys that begin with this one.
  func keys(_ table: Schema, at height: Height) throws(StoreError) -> [[UInt8]] {
    var keys: [[UInt8]] = []
    try scanLengths(table, from: height.keyBytes) { key, _ in
      guard Height(keyBytes: key) == height else { return false }
      keys.append(key)
      return true
    }
    return keys
  }

  // MARK: - Damage

  private static let checkedBytes: Int = 32 << 10

  /// Checks a few pages of entries, notes the damaged ones and passes on the others. Returns the next key, or nil at the end.
  func check(
    _ table: Schema, from start: [UInt8],
    whole: (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) -> Void = { _, _ in }
  ) throws(StoreError) -> [UInt8]? {
    var (bytes, next) = (0, [UInt8]?.none)
    try scanUnchecked(table, from: start) { key, found in
      guard bytes < Self.checkedBytes else {
        next = Array(key)
        return false
      }
      bytes += max(256, found.mv_size)
      if let value = Self.value(of: found, table, key) { whole(key, value) } else { _ = damage(table, Array(key)) }
      return true
    }
    return next
  }

  /// Whether the entry is absent or matches its checksum.
  func isWhole(_ table: Schema, _ key: [UInt8]) throws(StoreError) -> Bool {
    try unlessDamaged { () throws(StoreError) -> [UInt8]? in try get(table, key) ?? [] } != nil
  }

  /// An entry whose key is damaged looks absent. It still lies beside the place of its true key, so this finds it.
  func checkNeighbours(_ table: Schema, of key: [UInt8]) throws(StoreError) {
    let cursor = try open(table)
    defer { mdb_cursor_close(cursor) }
    let next = try step(cursor, table, MDB_SET_RANGE, key)
    _ = try step(cursor, table, next == nil ? MDB_LAST : MDB_PREV)
  }

  /// Notes it, too.
  func damage(_ table: Schema, _ key: [UInt8], _ what: String = "does not match its checksum") -> StoreError {
    log.note(table.damage(at: key, in: path, what), at: DamageLog.Site(table, key))
  }

  // MARK: - Parts

  private func scanUnchecked(
    _ table: Schema, from start: [UInt8], _ body: (_ key: UnsafeRawBufferPointer, _ stored: MDB_val) -> Bool
  ) throws(StoreError) {
    let cursor: OpaquePointer = try open(table)
    defer { mdb_cursor_close(cursor) }
    var (key, value): (MDB_val, MDB_val) = (MDB_val(), MDB_val())
    var code: Int32 = withValue(start) { place in
      defer { key = place }
      return mdb_cursor_get(cursor, &place, &value, start.isEmpty ? MDB_FIRST : MDB_SET_RANGE)
    }
    while code == 0 {
      guard body(UnsafeRawBufferPointer(start: key.mv_data, count: key.mv_size), value) else { return }
      code = mdb_cursor_get(cursor, &key, &value, MDB_NEXT)
    }
    guard code == MDB_NOTFOUND else { throw Environment.failure("read", path, code) }
  }

  private func open(_ table: Schema) throws(StoreError) -> OpaquePointer {
    var cursor: OpaquePointer?
    let code = mdb_cursor_open(handle, tables[table.rawValue], &cursor)
    guard code == 0, let cursor else { throw Environment.failure("read", path, code) }
    return cursor
  }

  private func step(
    _ cursor: OpaquePointer, _ table: Schema, _ operation: MDB_cursor_op, _ start: [UInt8] = []
  ) throws(StoreError) -> (key: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer)? {
    var found = MDB_val()
    var key = UnsafeRawBufferPointer(start: nil, count: 0)
    let code = withValue(start) { place in
      let code = mdb_cursor_get(cursor, &place, &found, operation)
      if code == 0 { key = UnsafeRawBufferPointer(start: place.mv_data, count: place.mv_size) }
      return code
    }
    if code == MDB_NOTFOUND { return nil }
    guard code == 0 else { throw Environment.failure("read", path, code) }
    guard let value = Self.value(of: found, table, key) else { throw damage(table, Array(key)) }
    return (key, value)
  }

  /// Where it lies; nil where it does not match its checksum.
  private static func value(
    of found: MDB_val, _ table: Schema, _ key: UnsafeRawBufferPointer
  ) -> UnsafeRawBufferPointer? {
    let stored = UnsafeRawBufferPointer(start: found.mv_data, count: found.mv_size)
    guard stored.count >= 8 else { return nil }
    let value = UnsafeRawBufferPointer(rebasing: stored[8...])
    return UInt64(littleEndian: stored.loadUnaligned(as: UInt64.self)) == checksum(table, key, value) ? value : nil
  }

  private static func checksum(
    _ table: Schema, _ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer
  ) -> UInt64 {
    withUnsafeTemporaryAllocation(byteCount: key.count + value.count + 3, alignment: 1) { input in
      ChecksumBatch.writeMessage(table, key, value, to: input)
      return Blake2b.hash(UnsafeRawBufferPointer(input)).words.0
    }
  }

  private func withValue(_ bytes: [UInt8], _ body: (inout MDB_val) -> Int32) -> Int32 {
    bytes.withUnsafeBytes { buffer in
      var value = MDB_val(mv_size: buffer.count, mv_data: UnsafeMutableRawPointer(mutating: buffer.baseAddress))
      return body(&value)
    }
  }
}

/// The tables of the file; the raw value is part of every checksum.
enum Schema: Int, CaseIterable {
  /// Format, chain, head and first height.
  case meta
  /// Height (8 bytes, big-endian) to block: see `BlockTable` and `RunTable`.
  case blocks
  /// Block hash to height.
  case heights
  /// Transaction hash to height and index: see `TransactionIndex`.
  case transactions
  /// Height to certificate.
  case certificates
  /// Table number and key to record.
  case records
  /// Named values of the node.
  case notes
  /// Height to what moved money and positions in its block. A file of an earlier version gets the table when it is opened.
  case events

  static let byHeight: [Schema] = [.blocks, .certificates, .events]
  /// Each value begins with a height.
  static let byHash: [Schema] = [.heights, .transactions]

  var name: String { String(describing: self) }

  func damage(at key: [UInt8], in path: String, _ what: String) -> StoreError {
    StoreError(
      .damaged, "In \(path), the entry \(Hex.encode(key.prefix(40))) of table \(name) \(what).",
      advice: Environment.restoreAdvice)
  }
}
