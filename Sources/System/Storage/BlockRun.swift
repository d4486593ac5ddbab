// STORE-6: consecutive blocks with their events, compressed together (docs/spec/protocol/blocks.md).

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
  /// Blocks of this average size are mostly orders, which the fast search compresses almost as well as the regular one.
  private static let busyBlockBytes: Int = 8 << 10
  /// Larger ones are mostly quotes, and do not repay the thorough search either.
  private static let largeBlockBytes: Int = 32 << 10
  /// Of a lane's batch, before the number of its transactions.
  private static let batchHeaderBytes: Int = 42
  private static let hashBytes: Int = 32
  /// The lengths of a block and of its events, and the flag between them.
  private static let memberFramingBytes: Int = 9

  /// STORE-9: begins a run without derived hashes, and is followed by the chain ID. A run of format 3 begins with a
  /// block's length instead, and no block is this long.
  private static let leanMarker: [UInt8] = [0xff, 0xff, 0xff, 0xff]

  /// Each block as `write(withoutHashes:to:)` left it.
  private var blocks: [(block: StoredBlock, places: [UInt32])] = []
  private var events: [[UInt8]?] = []
  let plainBytes: Int

  /// Nil if the members are too large. `chain` is the ID of their chain, from which hashes are derived.
  /// `isThorough` is for a caller with time to spare.
  package static func compress(_ members: ArraySlice<Member>, chain: Digest, isThorough: Bool = false) -> [UInt8]? {
    let start: [UInt8] = leanMarker + chain.bytes
    var writer = WireWriter(capacity: members.reduce(start.count) { $0 + $1.plainBytes + memberFramingBytes })
    var derived: DerivedHashes = DerivedHashes(.omit, chain: chain)
    writer.write(raw: start)
    for member in members {
      var block: StoredBlock = member.block
      var events: [UInt8] = member.events ?? []
      derived.convert(&block)
      derived.convert(events: &events)
      write(withoutHashes: block, to: &writer)
      writer.write(member.events != nil)
      writer.write(bytes: events)
    }
    guard writer.count <= plainBytesMax else { return nil }
    let isFast: Bool = writer.count >= members.count * (isThorough ? largeBlockBytes : busyBlockBytes)
    let effort: Zstandard.Effort = isFast ? .fast : isThorough ? .thorough : .regular
    return writer.withBytes { Zstandard.compress($0, effort) }
  }

  /// Nil unless the frame holds exactly `count` blocks.
  package init?(frame: [UInt8], count: Int) {
    guard let plain = Zstandard.decompress(frame, limit: Self.plainBytesMax) else { return nil }
    plainBytes = plain.count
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
    places.reserveCapacity(block.receipts.count)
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
    let (lean, places) = blocks[index]
    let ordered: [Digest] = Self.hashes(in: lean.batches, expected: places.count)
    var others: ArraySlice<Digest> = lean.transactions[...]
    var block: StoredBlock = lean
    block.transactions = []
    block.transactions.reserveCapacity(places.count)
    for receipt in places.indices {
      let place: Int = Int(places[receipt])
      guard place <= ordered.count,
        let hash = place == 0 ? others.popFirst() : ordered[Mutant.has(.runMisplacesHash) ? 0 : place - 1]
      else { return nil }
      if place > 0 {
        var whole: WireWriter = WireWriter(capacity: Self.hashBytes + lean.receipts[receipt].count)
        whole.write(hash)
        whole.write(raw: lean.receipts[receipt])
        block.receipts[receipt] = whole.finish()
      }
      block.transactions.append(hash)
    }
    return block
  }

  /// A transaction's hash is listed in its block and begins its receipt. Where the block's batches hold the transaction, both
  /// copies give way to its place there, counted from 1. This writes a length, the block and then the places.
  private static func write(withoutHashes block: StoredBlock, to writer: inout WireWriter) {
    let ordered: [Digest] = hashes(in: block.batches, expected: block.transactions.count)
    var places: [Digest: UInt32] = Dictionary(minimumCapacity: ordered.count)
    // Backwards, so that a repeated transaction keeps its first place.
    for index in ordered.indices.reversed() { places[ordered[index]] = UInt32(index + 1) }
    var lean: StoredBlock = block
    lean.transactions = []
    var found: [UInt32] = []
    found.reserveCapacity(block.receipts.count)
    for (index, hash) in zip(block.receipts.indices, block.transactions) {
      let receipt: [UInt8] = block.receipts[index]
      if Digest(receipt.prefix(hashBytes)) == hash, let place = places[hash] {
        lean.receipts[index] = Array(receipt[hashBytes...])
        found.append(place)
      } else {
        lean.transactions.append(hash)
        found.append(0)
      }
    }
    let length: Int = lean.expectedBytes + 4 * found.count
    writer.write(UInt32(truncatingIfNeeded: length))
    let start: Int = writer.count
    writer.write(lean)
    for place in found { writer.write(place) }
    precondition(writer.count - start == length, "a stored block knows the exact size of its encoding")
  }

  /// Of the transactions in the batches, as far as these can be read as batches.
  private static func hashes(in batches: [[UInt8]], expected: Int) -> [Digest] {
    guard !batches.isEmpty else { return [] }
    var hashes = Blake2bBatch(capacity: max(64, expected))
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
