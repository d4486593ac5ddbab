// How blocks lie in the ledger's `blocks` table (docs/spec/protocol/blocks.md).
//
// A plain block is its encoding under its height. A packed block, which ledger format 2 adds, is a marker, the encoding's length and
// its zlib stream. LMDB rounds a large value up to whole pages, so a short end of a packed block gets an entry of its own, under the
// height and one more byte, where it shares a page with others.

import CZlib
import Ledger
import Primitives
import Wire

struct BlockTable {
  let transaction: Transaction

  private var runs: RunTable { RunTable(transaction: transaction) }

  /// No plain block begins with it: it is not a height.
  private static let marker: [UInt8] = Array(repeating: 0xff, count: 8)
  private static let headerBytes: Int = 12
  /// Larger blocks gain little, for most of their bytes are signatures.
  private static let packedBytesMax: Int = 64 << 10
  /// The smallest page of LMDB, and what it and the checksum take of a large value's pages.
  private static let pageBytes: Int = 4096
  private static let pageOverhead: Int = 24
  /// LMDB keeps a value in a shared page up to about half a page.
  private static let sharedBytesMax: Int = 2000

  /// Enough to fill the lanes of `ChecksumBatch`, without holding a second copy of a whole commit.
  private static let encodedAtOnce: Int = 16

  private static func endKey(_ height: Height) -> [UInt8] { height.keyBytes + [1] }

  /// Whether a key of the table is a block's, and not that of a block's end.
  static func isBlockKey(_ key: [UInt8]) -> Bool { key.count == 8 }

  /// Stores consecutive blocks, each packed if that is allowed and makes it smaller.
  func put(_ blocks: [(block: StoredBlock, mayPack: Bool)]) throws(StoreError) {
    for start in stride(from: 0, to: blocks.count, by: Self.encodedAtOnce) {
      var entries: [(key: [UInt8], value: [UInt8])] = []
      for (block, mayPack) in blocks[start...].prefix(Self.encodedAtOnce) {
        let plain: [UInt8] = block.wireBytes
        let packed: [UInt8]? = mayPack ? Self.pack(plain) : nil
        entries += packed.map { Self.entries(packed: $0, at: block.height) } ?? [(block.height.keyBytes, plain)]
      }
      try transaction.put(.blocks, entries, .append)
    }
  }

  private static func entries(packed: [UInt8], at height: Height) -> [(key: [UInt8], value: [UInt8])] {
    let whole: Int = (packed.count + pageOverhead) / pageBytes * pageBytes - pageOverhead
    guard whole > 0, (1...sharedBytesMax).contains(packed.count - whole) else { return [(height.keyBytes, packed)] }
    return [(height.keyBytes, Array(packed[..<whole])), (endKey(height), Array(packed[whole...]))]
  }

  func block(at height: Height) throws(StoreError) -> StoredBlock? {
    guard var bytes = try transaction.get(.blocks, height.keyBytes) else { return try runs.block(at: height) }
    if bytes.starts(with: Self.marker) {
      bytes += try transaction.get(.blocks, Self.endKey(height)) ?? []
      guard let plain = Self.unpack(bytes) else {
        throw Schema.blocks.damage(at: height.keyBytes, in: transaction.path, "cannot be decompressed")
      }
      bytes = plain
    }
    return try transaction.decode(StoredBlock.self, from: bytes, of: .blocks, height.keyBytes)
  }

  /// The entries of a block as they are stored. Those of a run belong to its last block.
  func entries(at height: Height) throws(StoreError) -> [(key: [UInt8], value: [UInt8])] {
    var entries: [(key: [UInt8], value: [UInt8])] = []
    for key in [height.keyBytes, Self.endKey(height)] {
      if let value = try transaction.get(.blocks, key) { entries.append((key, value)) }
    }
    return entries.isEmpty ? try runs.entries(endingAt: height) : entries
  }

  /// A run goes with its last block.
  func remove(at height: Height) throws(StoreError) {
    guard try transaction.remove(.blocks, height.keyBytes) else { return try runs.remove(endingAt: height) }
    try transaction.remove(.blocks, Self.endKey(height))
  }

  /// Nil unless the result is smaller.
  private static func pack(_ plain: [UInt8]) -> [UInt8]? {
    guard plain.count <= packedBytesMax else { return nil }
    var stream: [UInt8] = Array(repeating: 0, count: plain.count - headerBytes - 1)
    var length: uLongf = uLongf(stream.count)
    guard compress2(&stream, &length, plain, uLong(plain.count), Z_DEFAULT_COMPRESSION) == Z_OK else { return nil }
    var writer: WireWriter = WireWriter(capacity: headerBytes + Int(length))
    writer.write(raw: marker)
    writer.write(UInt32(plain.count))
    writer.write(raw: Array(stream[..<Int(length)]))
    return writer.bytes
  }

  private static func unpack(_ packed: [UInt8]) -> [UInt8]? {
    guard packed.count > headerBytes else { return nil }
    let count: Int = packed[marker.count..<headerBytes].reversed().reduce(0) { $0 << 8 | Int($1) }
    guard (1...packedBytesMax).contains(count) else { return nil }
    let stream: [UInt8] = Array(packed[headerBytes...])
    var plain: [UInt8] = Array(repeating: 0, count: count)
    var length: uLongf = uLongf(count)
    return uncompress(&plain, &length, stream, uLong(stream.count)) == Z_OK && Int(length) == count ? plain : nil
  }
}
