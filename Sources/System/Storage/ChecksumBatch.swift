// The checksums of many values of one table, computed in the lanes of vector registers.

import Primitives
import Sodium

struct ChecksumBatch {
  private let table: Schema
  private var batch: Blake2bBatch

  init(of table: Schema, capacity: Int) {
    self.table = table
    batch = Blake2bBatch(capacity: capacity)
  }

  mutating func add(_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) {
    batch.add(length: 3 + key.count + value.count) { [table] in Self.writeMessage(table, key, value, to: $0) }
  }

  /// In the order in which the entries were added.
  mutating func finish() -> [UInt64] { batch.finish().map { $0.words.0 } }

  /// What a checksum is the hash of: the table's number, the key's length in two bytes, the key and the value.
  static func writeMessage(
    _ table: Schema, _ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer,
    to message: UnsafeMutableRawBufferPointer
  ) {
    message[0] = UInt8(table.rawValue)
    message[1] = UInt8(truncatingIfNeeded: key.count)
    message[2] = UInt8(truncatingIfNeeded: key.count >> 8)
    UnsafeMutableRawBufferPointer(rebasing: message[3...]).copyMemory(from: key)
    UnsafeMutableRawBufferPointer(rebasing: message[(3 + key.count)...]).copyMemory(from: value)
  }
}
