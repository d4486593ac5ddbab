// Writes to one table of the ledger through a cursor, which finds a key near the previous one without a search from the root.

import CLMDB
import Ledger

/// Valid only inside the closure of `Transaction.withWriter`.
struct TableWriter {
  enum Mode {
    case replace
    /// The same for a key that is probably greater than all others. Pages are then filled completely.
    case append
    /// Leaves an existing entry as it is.
    case unlessPresent
  }

  let cursor: OpaquePointer
  let path: String

  func put(_ key: [UInt8], _ value: [UInt8], checksum: UInt64, _ mode: Mode) throws(StoreError) {
    try check(key.withUnsafeBytes { key in value.withUnsafeBytes { store(key, $0, checksum, mode) } })
  }

  func put(
    _ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, checksum: UInt64, _ mode: Mode
  ) throws(StoreError) {
    try check(store(key, value, checksum, mode))
  }

  /// Changes no page if there is no such key.
  func remove(_ key: UnsafeRawBufferPointer) throws(StoreError) {
    var place: MDB_val = Self.value(key)
    var found: MDB_val = MDB_val()
    let code: Int32 = mdb_cursor_get(cursor, &place, &found, MDB_SET)
    guard code != MDB_NOTFOUND else { return }
    try check(code == 0 ? mdb_cursor_del(cursor, 0) : code)
  }

  /// Returns LMDB's status.
  private func store(_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, _ checksum: UInt64, _ mode: Mode)
    -> Int32
  {
    let flags: Int32 =
      switch mode {
      case .replace: 0
      case .append: MDB_APPEND
      case .unlessPresent: MDB_NOOVERWRITE
      }
    var place: MDB_val = Self.value(key)
    var room: MDB_val = MDB_val(mv_size: value.count + 8, mv_data: nil)
    let code: Int32 = mdb_cursor_put(cursor, &place, &room, UInt32(MDB_RESERVE | flags))
    if code == MDB_KEYEXIST, mode != .replace { return mode == .append ? store(key, value, checksum, .replace) : 0 }
    guard code == 0, let data = room.mv_data else { return code }
    data.storeBytes(of: checksum.littleEndian, as: UInt64.self)
    if let base = value.baseAddress { data.advanced(by: 8).copyMemory(from: base, byteCount: value.count) }
    return 0
  }

  private func check(_ code: Int32) throws(StoreError) {
    guard code == 0 else { throw Environment.failure("write", path, code) }
  }

  private static func value(_ bytes: UnsafeRawBufferPointer) -> MDB_val {
    MDB_val(mv_size: bytes.count, mv_data: UnsafeMutableRawPointer(mutating: bytes.baseAddress))
  }
}
