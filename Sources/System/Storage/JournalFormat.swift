// The bytes of the journal, as pure functions: what is written, and what a file found after a crash says.
//
// The file is a header sector and then groups, one for each sync, each in whole sectors of 512 bytes, in space that was
// zeroed and synced before. A sector carries the group's sequence number, its place in the group, part of the group's
// payload, a checksum over all that with the file's identity and the sector's offset, and at its very end a mark.
//
// The mark tells a tear from rot. A write that power cut short leaves each sector as it was, zero, or written up to
// some byte and zero from there: either way its last byte is zero. So a sector whose last byte is the mark was written
// whole, and if its checksum fails, or its last byte is neither mark nor zero, it has changed since: rot. A group that
// lacks a sector is a tear only if it is the last one: a sector of a later group proves that it was synced once. (What
// cannot be told from a tear: rot that zeroes the end of a sector of the very last group. A file cut back to an
// earlier state is for the ledger and the peers to notice.)

import Glibc
import Ledger
package import Primitives
import Sodium
import Wire

/// What a journal file was found to be.
public enum JournalCondition: Hashable, Sendable {
  /// Every group is whole.
  case clean
  /// The last group was never synced, so nothing of it was sent; it is cut off. The count is of its bytes found.
  case tornTailCut(Int)
  /// Bit rot, a hole or a cut: what was synced once is not all there. The node must take itself for amnesiac.
  case damaged(String)
  /// There is no file. Amnesia, unless the node has never voted.
  case missing
}

/// A journal's records in the order in which they were appended, and in what condition they were found.
public struct JournalContents: Hashable, Sendable {
  public var records: [[UInt8]]
  public var condition: JournalCondition
  /// Where the next group goes, and its number.
  var end: Int
  var sequence: UInt64
  var generation: UInt64

  /// A journal that was written whole up to `end`, where the group with the number `sequence` goes.
  package static func clean(_ records: [[UInt8]], end: Int, sequence: UInt64, generation: UInt64) -> JournalContents {
    JournalContents(records: records, condition: .clean, end: end, sequence: sequence, generation: generation)
  }

  static func damaged(_ why: String) -> JournalContents {
    JournalContents(records: [], condition: .damaged(why), end: 0, sequence: 0, generation: 0)
  }
}

package enum JournalFormat {
  package static let sector = 512
  /// The file grows by this much, and is never shorter than one sector and this.
  package static let chunk = 1 << 20
  static let endMark: UInt8 = 0xa5
  private static let magic = Array("NOVJRNL1".utf8)
  private static let headBytes = 16
  private static let checksumAt = 495
  /// Payload bytes in a sector.
  package static let payload = checksumAt - headBytes
  static let maximumGroupBytes = 64 << 20
  /// What a checksum covers: the file's identity (32), the sector's offset (8) and its content.
  private static let messageBytes: Int = 40 + checksumAt
  /// From so many sectors on, it is faster to hash them side by side.
  private static let batchSectorsMin: Int = 4

  // MARK: Writing

  /// The header sector of a file of `owner` (the chain and the node's key, hashed).
  package static func header(owner: Digest, generation: UInt64) -> [UInt8] {
    var writer = WireWriter(capacity: sector)
    writer.write(raw: magic)
    writer.write(owner)
    writer.write(generation)
    var bytes = writer.bytes
    bytes.append(contentsOf: repeatElement(0, count: sector - bytes.count))
    bytes.withUnsafeMutableBytes { seal($0, identity: .zero, offset: 0) }
    return bytes
  }

  /// Checksums of one file are worthless in another.
  package static func identity(owner: Digest, generation: UInt64) -> Digest {
    var writer = WireWriter(capacity: 40)
    writer.write(owner)
    writer.write(generation)
    return Blake2b.hash(writer.bytes)
  }

  /// The sectors of one group at `offset`.
  package static func group(_ records: [[UInt8]], sequence: UInt64, identity: Digest, offset: Int) -> [UInt8] {
    var writer = WireWriter(capacity: records.reduce(4) { $0 + $1.count + 4 })
    writer.write(UInt32(truncatingIfNeeded: records.count))
    for record in records { writer.write(bytes: record) }
    let body = writer.finish()
    let count = (body.count + payload - 1) / payload
    var bytes = [UInt8](repeating: 0, count: count * sector)
    bytes.withUnsafeMutableBytes { bytes in
      for index in 0..<count {
        let place = UnsafeMutableRawBufferPointer(rebasing: bytes[index * sector..<(index + 1) * sector])
        place.storeBytes(of: sequence.littleEndian, as: UInt64.self)
        place.storeBytes(of: UInt32(truncatingIfNeeded: index).littleEndian, toByteOffset: 8, as: UInt32.self)
        place.storeBytes(of: UInt32(truncatingIfNeeded: count).littleEndian, toByteOffset: 12, as: UInt32.self)
        body.withUnsafeBytes { body in
          let part = body[index * payload..<min(body.count, (index + 1) * payload)]
          UnsafeMutableRawBufferPointer(rebasing: place[headBytes...]).copyMemory(from: .init(rebasing: part))
        }
      }
      seal(bytes, identity: identity, offset: offset)
    }
    return bytes
  }

  /// The records in lists that each fit one group; almost always one list.
  package static func groups(of records: [[UInt8]]) -> [[[UInt8]]] {
    guard !records.isEmpty else { return [] }
    var groups: [[[UInt8]]] = [[]]
    var bytes = 4
    for record in records {
      if bytes + record.count + 4 > maximumGroupBytes {
        groups.append([])
        bytes = 4
      }
      groups[groups.count - 1].append(record)
      bytes += record.count + 4
    }
    return groups
  }

  /// Gives consecutive sectors whose content is in place their checksums and marks. The first lies at `offset` in the file.
  private static func seal(_ sectors: UnsafeMutableRawBufferPointer, identity: Digest, offset: Int) {
    let starts: StrideTo<Int> = stride(from: 0, to: sectors.count, by: sector)
    func content(at start: Int) -> UnsafeRawBufferPointer {
      UnsafeRawBufferPointer(rebasing: sectors[start..<start + sector])
    }
    func finish(at start: Int, with hash: Digest) {
      let sum = checksum(from: hash)
      sectors.storeBytes(of: sum.0, toByteOffset: start + checksumAt, as: UInt64.self)
      sectors.storeBytes(of: sum.1, toByteOffset: start + checksumAt + 8, as: UInt64.self)
      sectors[start + sector - 1] = endMark
    }
    guard sectors.count >= batchSectorsMin * sector else {
      for start in starts {
        finish(at: start, with: hash(of: content(at: start), identity: identity, offset: offset + start))
      }
      return
    }
    // A batch reserves 128 bytes for each message that it expects, and these are longer.
    var batch: Blake2bBatch = Blake2bBatch(capacity: sectors.count / sector * (messageBytes / 128 + 1))
    for start in starts {
      batch.add(length: messageBytes) {
        writeMessage(of: content(at: start), identity: identity, offset: offset + start, to: $0)
      }
    }
    for (start, digest) in zip(starts, batch.finish()) { finish(at: start, with: digest) }
  }

  /// The first 16 bytes of a sector's hash, as they lie in memory.
  private static func checksum(from hash: Digest) -> (UInt64, UInt64) {
    (hash.words.0.bigEndian, hash.words.1.bigEndian)
  }

  private static func hash(of place: UnsafeRawBufferPointer, identity: Digest, offset: Int) -> Digest {
    withUnsafeTemporaryAllocation(byteCount: messageBytes, alignment: 1) { message in
      writeMessage(of: place, identity: identity, offset: offset, to: message)
      return Blake2b.hash(UnsafeRawBufferPointer(message))
    }
  }

  private static func writeMessage(
    of place: UnsafeRawBufferPointer, identity: Digest, offset: Int, to message: UnsafeMutableRawBufferPointer
  ) {
    identity.withBytes { message.copyMemory(from: $0) }
    message.storeBytes(of: UInt64(offset).littleEndian, toByteOffset: 32, as: UInt64.self)
    let content: UnsafeRawBufferPointer = UnsafeRawBufferPointer(rebasing: place[..<checksumAt])
    UnsafeMutableRawBufferPointer(rebasing: message[(messageBytes - checksumAt)...]).copyMemory(from: content)
  }

  // MARK: Reading

  private enum Sector {
    /// The last byte was never written.
    case unfinished
    case rotten
    case whole(sequence: UInt64, index: Int, count: Int)
  }

  private static func intact(_ bytes: [UInt8], at offset: Int, identity: Digest) -> Bool {
    if Mutant.has(.journalChecksumIgnored) { return true }
    return bytes.withUnsafeBytes { bytes in
      let place = UnsafeRawBufferPointer(rebasing: bytes[offset..<offset + sector])
      let sum = checksum(from: hash(of: place, identity: identity, offset: offset))
      return place.loadUnaligned(fromByteOffset: checksumAt, as: UInt64.self) == sum.0
        && place.loadUnaligned(fromByteOffset: checksumAt + 8, as: UInt64.self) == sum.1
    }
  }

  private static func read(_ bytes: [UInt8], at offset: Int, identity: Digest) -> Sector {
    let mark = bytes[offset + sector - 1]
    if mark == 0, !Mutant.has(.journalEndMarkIgnored) { return .unfinished }
    guard mark == endMark, intact(bytes, at: offset, identity: identity) else { return .rotten }
    return bytes.withUnsafeBytes { bytes in
      .whole(
        sequence: UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self)),
        index: Int(UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: offset + 8, as: UInt32.self))),
        count: Int(UInt32(littleEndian: bytes.loadUnaligned(fromByteOffset: offset + 12, as: UInt32.self))))
    }
  }

  /// What a file of these bytes holds. Total: any bytes. Throws only if the file is whole but not this node's. Reading goes on
  /// where `known` ends, if that is of the same generation.
  static func contents(
    of bytes: [UInt8], owner: Digest, path: String, after known: JournalContents? = nil
  ) throws(StoreError) -> JournalContents {
    guard bytes.count >= sector + chunk, (bytes.count - sector) % chunk == 0 else {
      return .damaged("the file has an invalid length of \(bytes.count) bytes")
    }
    guard bytes[sector - 1] == endMark, intact(bytes, at: 0, identity: .zero) else {
      return .damaged("the header does not match its checksum")
    }
    guard bytes.prefix(magic.count).elementsEqual(magic) else {
      throw StoreError(
        .otherFormat, "\(path) was written by another version of the program.",
        advice: "Start the version that wrote it, or upgrade as its release notes say.")
    }
    var reader = WireReader(Array(bytes[magic.count..<magic.count + 40]))
    guard let found: Digest = try? reader.readBytes32(), let generation: UInt64 = try? reader.read() else {
      return .damaged("the header is truncated")
    }
    guard found == owner else {
      throw StoreError(
        .otherChain, "\(path) is the journal of another node or chain.",
        advice: "Point the node at its own directory; never move a journal from one node to another.")
    }
    var contents = JournalContents(records: [], condition: .clean, end: sector, sequence: 1, generation: generation)
    if let known, known.generation == generation { contents = known }
    return groups(of: bytes, after: contents, identity: identity(owner: owner, generation: generation))
  }

  private static func groups(of bytes: [UInt8], after known: JournalContents, identity: Digest) -> JournalContents {
    var contents = known
    while let records = wholeGroup(of: bytes, at: contents, identity: identity) {
      contents.records.append(contentsOf: records.records)
      contents.end += records.length
      contents.sequence += 1
    }
    contents.condition = tail(of: bytes, after: contents, identity: identity)
    return contents
  }

  /// The group that should begin at the end of `contents`, if all of it is there.
  private static func wholeGroup(
    of bytes: [UInt8], at contents: JournalContents, identity: Digest
  ) -> (records: [[UInt8]], length: Int)? {
    var body: [UInt8] = []
    var total = 1
    var index = 0
    while index < total {
      let offset = contents.end + index * sector
      guard offset + sector <= bytes.count,
        case .whole(contents.sequence, index, let count) = read(bytes, at: offset, identity: identity),
        index == 0 || count == total, count > index, count <= maximumGroupBytes / payload + 1
      else { return nil }
      total = count
      body.append(contentsOf: bytes[offset + headBytes..<offset + checksumAt])
      index += 1
    }
    guard let records = try? Self.records(of: body) else { return nil }
    return (records, total * sector)
  }

  private static func records(of body: [UInt8]) throws(WireError) -> [[UInt8]] {
    var reader = WireReader(body)
    let count = try reader.readCount(limit: body.count / 4)
    var records: [[UInt8]] = []
    records.reserveCapacity(count)
    for _ in 0..<count { records.append(try reader.readBytes(limit: maximumGroupBytes)) }
    return records
  }

  /// What follows the last whole group: nothing, one torn group, or proof of damage.
  private static func tail(of bytes: [UInt8], after contents: JournalContents, identity: Digest) -> JournalCondition {
    var torn = 0
    var whole = 0
    var expected: Int?
    for offset in stride(from: contents.end, to: bytes.count, by: sector) {
      if isZero(bytes, from: offset, to: bytes.count) { break }
      switch read(bytes, at: offset, identity: identity) {
      case .unfinished:
        if !isZero(bytes, from: offset, to: offset + sector) { torn += sector }
      case .rotten:
        return .damaged("bit rot in the sector at byte \(offset)")
      case .whole(let sequence, let index, let count):
        guard sequence == contents.sequence, offset == contents.end + index * sector, expected ?? count == count else {
          return .damaged("a hole at byte \(contents.end), before group \(sequence) at byte \(offset)")
        }
        expected = count
        whole += 1
        torn += sector
      }
    }
    if let expected, whole >= expected { return .damaged("a group at byte \(contents.end) that cannot be read") }
    return torn == 0 ? .clean : .tornTailCut(torn)
  }

  private static func isZero(_ bytes: [UInt8], from start: Int, to end: Int) -> Bool {
    guard start < end, bytes[start] == 0 else { return start >= end }
    return bytes.withUnsafeBytes { buffer in
      guard let base = buffer.baseAddress else { return true }
      // All bytes equal their neighbour, and the first is zero.
      return memcmp(base + start, base + start + 1, end - start - 1) == 0
    }
  }
}
