// Reads and writes inside one LMDB transaction. Each value is stored behind eight bytes of BLAKE2b over table, key and
// value, so a value that rotted, or that stands under another key than it was written for, is found when it is read.
// Reads are guarded against pages that the disk cannot deliver: see `MapFaults`.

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
    try find(table, key).map { max(0, $0.mv_size - 8) }
  }

  func get(_ table: Schema, _ key: [UInt8]) throws(StoreError) -> [UInt8]? {
    guard let found = try find(table, key) else { return nil }
    return Array(try key.withUnsafeBytes { checkedValue(found, table, $0) }.get())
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

  /// Appends entries of another file's table from `start` on, until they have `bytesEnough`. Each is checked, and keeps its
  /// checksum. Returns the next key, or nil at the end.
  func append(
    _ table: Schema, of source: Transaction, from start: [UInt8], bytesEnough: Int
  ) throws(StoreError) -> [UInt8]? {
    let cursor: OpaquePointer = try source.open(table)
    defer { mdb_cursor_close(cursor) }
    var next = try source.move(cursor, start.isEmpty ? MDB_FIRST : MDB_SET_RANGE, start)
    var bytes: Int = 0
    try withWriter(of: table) { (writer) throws(StoreError) in
      while let entry = next {
        let value: UnsafeRawBufferPointer = try source.checkedValue(entry.stored, table, entry.key).get()
        guard bytes < bytesEnough else { return }
        let checksum: UInt64 = UInt64(littleEndian: entry.stored.mv_data.loadUnaligned(as: UInt64.self))
        try writer.put(entry.key, value, checksum: checksum, .append)
        bytes += entry.key.count + value.count
        next = try source.move(cursor, MDB_NEXT)
      }
    }
    return next.map { Array($0.key) }
  }

  func withWriter(of table: Schema, _ body: (TableWriter) throws(StoreError) -> Void) throws(StoreError) {
    let cursor: OpaquePointer = try open(table)
    defer { mdb_cursor_close(cursor) }
    try body(TableWriter(cursor: cursor, path: path))
  }

  /// Whether there was such a key.
  @discardableResult func remove(_ table: Schema, _ key: [UInt8]) throws(StoreError) -> Bool {
    if Schema.byHeight.contains(table) {
      guard let found = try find(table, key) else { return false }
      try LargeValueHead.restoreIfUnreadable(of: found, in: self)
    }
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
    try scan(table, from: start) { (key, value) throws(StoreError) in
      // Where `body` ignores a copy, the optimiser of Swift 6.3 frees it before filling it, which corrupts the heap.
      let copies = (key: Array(key), value: Array(value))
      defer { withExtendedLifetime(copies) {} }
      return try body(copies.key, copies.value)
    }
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
      if case .success(let value) = checkedValue(found, table, key) { whole(key, value) }
      return true
    }
    return next
  }

  /// Whether the entry is absent or matches its checksum.
  func isWhole(_ table: Schema, _ key: [UInt8]) throws(StoreError) -> Bool {
    try unlessDamaged { () throws(StoreError) -> [UInt8]? in try get(table, key) ?? [] } != nil
  }

  /// Whether the entry was read and does not match its checksum. Only that is certain to last.
  func isCorrupt(_ table: Schema, _ key: [UInt8]) throws(StoreError) -> Bool {
    do throws(StoreError) {
      _ = try get(table, key)
      return false
    } catch {
      guard error.isDamage else { throw error }
      return !error.isUnreadable
    }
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

  /// The error for an address of the map whose page the disk cannot deliver.
  func unreadable(_ address: UnsafeRawPointer) -> StoreError {
    .unreadable(path, at: MapFaults.pageOffset(of: address), advice: Environment.restoreAdvice)
  }

  // MARK: - Parts

  /// Where the stored bytes lie, which have not been read yet.
  private func find(_ table: Schema, _ key: [UInt8]) throws(StoreError) -> MDB_val? {
    var found = MDB_val()
    var fault: UnsafeRawPointer?
    let code = withValue(key) { map_guarded_get(MapFaults.guards, &fault, handle, tables[table.rawValue], &$0, &found) }
    return try isFound(code, fault) ? found : nil
  }

  /// The same for the entry to which the cursor moves. Only `MDB_SET_RANGE` needs a `start`.
  private func move(
    _ cursor: OpaquePointer, _ operation: MDB_cursor_op, _ start: [UInt8] = []
  ) throws(StoreError) -> (key: UnsafeRawBufferPointer, stored: MDB_val)? {
    var found = MDB_val()
    var fault: UnsafeRawPointer?
    var key = UnsafeRawBufferPointer(start: nil, count: 0)
    let code = withValue(start) { place in
      let code = map_guarded_cursor_get(MapFaults.guards, &fault, cursor, &place, &found, operation)
      if code == 0 { key = UnsafeRawBufferPointer(start: place.mv_data, count: place.mv_size) }
      return code
    }
    return try isFound(code, fault) ? (key, found) : nil
  }

  /// Interprets the result of a guarded lookup.
  func isFound(_ code: Int32, _ fault: UnsafeRawPointer?) throws(StoreError) -> Bool {
    if let fault {
      // No entry below an unreadable branch or leaf can be replaced, so callers must not take this for a damaged entry.
      var error = unreadable(fault)
      error.kind = .unreadableStructure
      throw log.note(error, at: .unreadablePage)
    }
    guard code == 0 || code == MDB_NOTFOUND else { throw Environment.failure("read", path, code) }
    return code == 0
  }

  private func scanUnchecked(
    _ table: Schema, from start: [UInt8], _ body: (_ key: UnsafeRawBufferPointer, _ stored: MDB_val) -> Bool
  ) throws(StoreError) {
    let cursor: OpaquePointer = try open(table)
    defer { mdb_cursor_close(cursor) }
    var next = try move(cursor, start.isEmpty ? MDB_FIRST : MDB_SET_RANGE, start)
    while let entry = next, body(entry.key, entry.stored) { next = try move(cursor, MDB_NEXT) }
  }

  func open(_ table: Schema) throws(StoreError) -> OpaquePointer {
    var cursor: OpaquePointer?
    let code = mdb_cursor_open(handle, tables[table.rawValue], &cursor)
    guard code == 0, let cursor else { throw Environment.failure("read", path, code) }
    return cursor
  }

  private func step(
    _ cursor: OpaquePointer, _ table: Schema, _ operation: MDB_cursor_op, _ start: [UInt8] = []
  ) throws(StoreError) -> (key: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer)? {
    guard let entry = try move(cursor, operation, start) else { return nil }
    return (entry.key, try checkedValue(entry.stored, table, entry.key).get())
  }

  /// The value where it lies. If it cannot be read or does not match its checksum, that is noted as well.
  func checkedValue(
    _ found: MDB_val, _ table: Schema, _ key: UnsafeRawBufferPointer
  ) -> Result<UnsafeRawBufferPointer, StoreError> {
    let stored = UnsafeRawBufferPointer(start: found.mv_data, count: found.mv_size)
    if let fault = log.failedValues.firstUnreadable(in: stored, key: key) {
      return .failure(log.note(unreadable(fault), at: DamageLog.Site(table, Array(key))))
    }
    guard stored.count >= 8 else { return .failure(damage(table, Array(key))) }
    let value = UnsafeRawBufferPointer(rebasing: stored[8...])
    let isWhole = UInt64(littleEndian: stored.loadUnaligned(as: UInt64.self)) == Self.checksum(table, key, value)
    return isWhole ? .success(value) : .failure(damage(table, Array(key)))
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
  /// Block hash to height, for blocks that were stored before format 4. Nothing reads or adds entries, and pruning removes them.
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
