// Reads a whole table of the file, as a start does with millions of records.

import CLMDB
import Ledger

/// Gives what `Transaction.scan` gives, but takes the entries in batches. A batch is found under one guard against unreadable
/// pages, and its checksums are computed side by side.
struct TableScan {
  typealias Body = (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) -> Bool

  private static let batchSize: Int = 128
  private static let checksumBytes: Int = 8

  let table: Schema
  let view: Transaction
  /// False only for a caller that relies on another scan of the same entries for this.
  var comparesChecksums: Bool = true

  /// Every entry ascending by key, until `body` returns false. The bytes are valid during the call.
  func forEach(_ body: Body) throws(StoreError) {
    let cursor = try view.open(table)
    defer { mdb_cursor_close(cursor) }
    let entries = UnsafeMutableBufferPointer<map_entry>.allocate(capacity: Self.batchSize)
    defer { entries.deallocate() }
    var checksums = ChecksumBatch(of: table, capacity: Self.batchSize)
    while true {
      var fault: UnsafeRawPointer?
      var count = 0
      let code = map_guarded_cursor_advance(
        MapFaults.guards, &fault, cursor, entries.baseAddress, entries.count, &count)
      let mayHaveMore = try view.isFound(code, fault)
      guard try deliver(UnsafeBufferPointer(rebasing: entries[..<count]), &checksums, body), mayHaveMore else { return }
    }
  }

  private func deliver(
    _ entries: UnsafeBufferPointer<map_entry>, _ batch: inout ChecksumBatch, _ body: Body
  ) throws(StoreError) -> Bool {
    if comparesChecksums {
      for entry in entries { if let small = Self.smallValue(of: entry) { batch.add(Self.key(of: entry), small.bytes) } }
    }
    var checksums = batch.finish().makeIterator()
    for entry in entries {
      let key = Self.key(of: entry)
      let value: UnsafeRawBufferPointer
      if let small = Self.smallValue(of: entry), !comparesChecksums || checksums.next() == small.checksum {
        value = small.bytes
      } else {
        // This guards the pages of a large value, and reports any damage.
        value = try view.checkedValue(entry.value, table, key).get()
      }
      guard body(key, value) else { return false }
    }
    return true
  }

  private static func key(of entry: map_entry) -> UnsafeRawBufferPointer {
    UnsafeRawBufferPointer(start: entry.key.mv_data, count: entry.key.mv_size)
  }

  /// Nil for a value that may have pages of its own, or is too short for a checksum.
  private static func smallValue(of entry: map_entry) -> (checksum: UInt64, bytes: UnsafeRawBufferPointer)? {
    let stored = UnsafeRawBufferPointer(start: entry.value.mv_data, count: entry.value.mv_size)
    guard stored.count >= checksumBytes, stored.count < FailedValues.largeBytesMin else { return nil }
    let checksum = UInt64(littleEndian: stored.loadUnaligned(as: UInt64.self))
    return (checksum, UnsafeRawBufferPointer(rebasing: stored[checksumBytes...]))
  }
}
