// SCRUB-7: lets LMDB remove a large value whose first page the disk cannot read.
//
// To free such a value, LMDB reads the number of its pages from the head of the first one. The leaf that leads to the value has
// its length, so the head can be written again. That write also makes a disk replace the bad sector. The rest of the page is
// left zero, so a reader that still sees the value finds a wrong checksum.

import CLMDB
import Glibc
import Ledger

enum LargeValueHead {
  /// The layout of a page's head, as in `PageCheck`.
  private static let length: Int = 16
  private static let isLarge: UInt16 = 0x04

  /// Call it in a write transaction, just before the value is removed. It changes nothing if the head can be read.
  static func restoreIfUnreadable(of value: MDB_val, in transaction: Transaction) throws(StoreError) {
    let firstByte = UnsafeRawBufferPointer(start: value.mv_data, count: min(1, value.mv_size))
    guard let address = MapFaults.firstUnreadable(in: firstByte) else { return }
    let environment = mdb_txn_env(transaction.handle)
    var statistics = MDB_stat()
    mdb_env_stat(environment, &statistics)
    let pageSize = Int(statistics.ms_psize)
    var descriptor: Int32 = -1
    mdb_env_get_fd(environment, &descriptor)
    // A small value lies in its leaf, and never begins right behind that page's head.
    let start = map_file_offset(address) - length
    guard start >= 2 * pageSize, start.isMultiple(of: pageSize) else { throw transaction.unreadable(address) }
    let page = page(number: start / pageSize, valueBytes: value.mv_size, pageSize: pageSize)
    guard pwrite(descriptor, page, page.count, off_t(start)) == page.count,
      MapFaults.firstUnreadable(in: firstByte) == nil
    else { throw transaction.unreadable(address) }
  }

  private static func page(number: Int, valueBytes: Int, pageSize: Int) -> [UInt8] {
    let pageCount = (length + valueBytes + pageSize - 1) / pageSize
    var page = [UInt8](repeating: 0, count: pageSize)
    page.withUnsafeMutableBytes { bytes in
      bytes.storeBytes(of: UInt64(number).littleEndian, toByteOffset: 0, as: UInt64.self)
      bytes.storeBytes(of: isLarge.littleEndian, toByteOffset: 10, as: UInt16.self)
      bytes.storeBytes(of: UInt32(pageCount).littleEndian, toByteOffset: 12, as: UInt32.self)
    }
    return page
  }
}
