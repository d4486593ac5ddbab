// STORE-6: consecutive blocks with their events, compressed together (docs/spec/protocol/blocks.md).

import CZstd
package import Ledger
package import Primitives
import Sodium
import Wire

/// A run that was read. The hashes of a block's transactions are computed when that block is asked for.
package struct BlockRun: Sendable {
  package struct Member {
    package let block: StoredBlock
    package let events: [UInt8]?

    package init(block: StoredBlock, events: [UInt8]?) { (self.block, self.events) = (block, events) }

    var plainBytes: Int { block.expectedBytes + (events?.count ?? 0) }
  }

  /// What a run may decompress to.
  static let plainBytesMax: Int = 256 << 20
  /// Large blocks are mostly quotes, which the fastest regular level compresses almost as well.
  private static let largeBlockBytes: Int = 32 << 10
  /// Of a lane's batch, before the number of its transactions.
  private static let batchHeaderBytes: Int = 42
  private static let hashBytes: Int = 32

  /// STORE-9: begins a run without derived hashes, and is followed by the chain ID. A run of format 3 begins with a
  /// block's length instead, and no block is this long.
  private static let leanMarker: [UInt8] = [0xff, 0xff, 0xff, 0xff]

  /// Each block as `withoutHashes` left it.
  private var blocks: [(block: StoredBlock, places: [UInt32])] = []
  private var events: [[UInt8]?] = []
  let plainBytes: Int

  /// Nil if the members are too large. `chain` is the ID of their chain, from which hashes are derived.
  /// `isThorough` saves a few percent more, in twenty times the time.
  package static func compress(_ members: ArraySlice<Member>, chain: Digest, isThorough: Bool = false) -> [UInt8]? {
    var writer = WireWriter(capacity: members.reduce(0) { $0 + $1.plainBytes })
    var derived: DerivedHashes = DerivedHashes(.omit, chain: chain)
    writer.write(raw: leanMarker + chain.bytes)
    for member in members {
      var block: StoredBlock = member.block
      var events: [UInt8] = member.events ?? []
      derived.convert(&block)
      derived.convert(events: &events)
      writer.write(bytes: withoutHashes(block))
      writer.write(member.events != nil)
      writer.write(bytes: events)
    }
    let plain = writer.bytes
    guard plain.count <= plainBytesMax else { return nil }
    let level: Int32 = plain.count >= members.count * largeBlockBytes ? 1 : isThorough ? 18 : 3
    let frame = [UInt8](unsafeUninitializedCapacity: ZSTD_compressBound(plain.count)) { buffer, count in
      let length = ZSTD_compress(buffer.baseAddress, buffer.count, plain, plain.count, level)
      count = ZSTD_isError(length) == 0 ? length : 0
    }
    return frame.isEmpty ? nil : frame
  }

  /// Nil unless the frame holds exactly `count` blocks.
  package init?(frame: [UInt8], count: Int) {
    guard let size = Int(exactly: ZSTD_getFrameContentSize(frame, frame.count)), size <= Self.plainBytesMax else {
      return nil
    }
    let plain = [UInt8](unsafeUninitializedCapacity: size) { buffer, length in
      length = ZSTD_decompress(buffer.baseAddress, size, frame, frame.count) == size ? size : 0
    }
    plainBytes = size
    var reader = WireReader(plain)
    do throws(WireError) {
      var derived: DerivedHashes?
      if plain.starts(with: Self.leanMarker) {
        _ = try reader.read(raw: Self.leanMarker.count)
        derived = DerivedHashes(.restore, chain: try reader.readBytes32())
      }
      for _ in 0..<count { try readMember(from: &reader, restoring: &derived) }
    } catch { return nil }
    guard reader.remaining == 0 else { return nil }
  }

  private mutating func readMember(
    from reader: inout WireReader, restoring derived: inout DerivedHashes?
  ) throws(WireError) {
    var blockReader: WireReader = WireReader(try reader.readBytes(limit: plainBytes))
    var block: StoredBlock = try StoredBlock(from: &blockReader)
    var places: [UInt32] = []
    for _ in block.receipts { places.append(try blockReader.read()) }
    try blockReader.finish()
    let hasEvents: Bool = try reader.readBool()
    var bytes: [UInt8] = try reader.readBytes(limit: plainBytes)
    derived?.convert(&block)
    derived?.convert(events: &bytes)
    blocks.append((block, places))
    events.append(hasEvents ? bytes : nil)
  }

  package func events(at index: Int) -> [UInt8]? { events[index] }

  /// Nil if it cannot be decoded.
  package func block(at index: Int) -> StoredBlock? {
    var block: StoredBlock = blocks[index].block
    let ordered = Self.hashes(in: block.batches)
    var others = block.transactions[...]
    block.transactions = []
    for receipt in block.receipts.indices {
      let place: Int = Int(blocks[index].places[receipt])
      guard place <= ordered.count,
        let hash = place == 0 ? others.popFirst() : ordered[Mutant.has(.runMisplacesHash) ? 0 : place - 1]
      else { return nil }
      if place > 0 { block.receipts[receipt].insert(contentsOf: hash.bytes, at: 0) }
      block.transactions.append(hash)
    }
    return block
  }

  /// A transaction's hash is listed in its block and begins its receipt. Where the block's batches hold the transaction, both
  /// copies give way to its place there, counted from 1.
  private static func withoutHashes(_ block: StoredBlock) -> [UInt8] {
    let places = Dictionary(zip(hashes(in: block.batches), UInt32(1)...)) { first, _ in first }
    var (lean, found) = (block, [UInt32]())
    lean.transactions = []
    for (receipt, hash) in zip(block.receipts.indices, block.transactions) {
      let place = block.receipts[receipt].starts(with: hash.bytes) ? places[hash] : nil
      if place == nil { lean.transactions.append(hash) } else { lean.receipts[receipt].removeFirst(hashBytes) }
      found.append(place ?? 0)
    }
    var writer = WireWriter(capacity: lean.expectedBytes + 4 * found.count)
    writer.write(lean)
    for place in found { writer.write(place) }
    return writer.bytes
  }

  /// Of the transactions in the batches, as far as these can be read as batches.
  private static func hashes(in batches: [[UInt8]]) -> [Digest] {
    var hashes = Blake2bBatch(capacity: 64)
    for batch in batches {
      batch.withUnsafeBytes { bytes in
        var offset = batchHeaderBytes
        func length() -> Int? {
          guard offset + 4 <= bytes.count else { return nil }
          defer { offset += 4 }
          return Int(UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt32.self)))
        }
        for _ in 0..<(length() ?? 0) {
          guard let count = length(), count <= bytes.count - offset else { return }
          hashes.add(UnsafeRawBufferPointer(rebasing: bytes[offset..<offset + count]))
          offset += count
        }
      }
    }
    return hashes.finish()
  }
}
