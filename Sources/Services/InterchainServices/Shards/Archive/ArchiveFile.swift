// The one format of an archive's files, on disk and over HTTP (docs/spec/networks/shards.md).

import Platform
import Primitives
import Segments
package import Shards
import Sodium
import Wire

/// Which file of an archive.
public enum ArchiveItem: Hashable, Sendable, CustomStringConvertible {
  case genesis
  /// All records at a checkpoint.
  case snapshot(UInt64)
  case segment(UInt64)

  init?(fileName: String) {
    let number: UInt64 = fileName.split(separator: "-").last.flatMap { UInt64($0) } ?? 0
    let candidates: [ArchiveItem] = number == 0 ? [.genesis] : [.snapshot(number), .segment(number)]
    guard let item = candidates.first(where: { $0.fileName == fileName }) else { return nil }
    self = item
  }

  /// Of the checkpoint that the file belongs to.
  public var number: UInt64 {
    switch self {
    case .genesis: 0
    case .snapshot(let number), .segment(let number): number
    }
  }

  public var fileName: String { description.replacing(" ", with: "-") }

  public var description: String {
    switch self {
    case .genesis: "genesis"
    case .snapshot(let number): "snapshot \(number)"
    case .segment(let number): "segment \(number)"
    }
  }

  var kind: UInt8 {
    switch self {
    case .genesis: 0
    case .snapshot: 1
    case .segment: 2
    }
  }

  /// The longest file of this kind.
  package var bytesMax: Int {
    let payload: Int =
      switch self {
      case .genesis: 64 << 20
      case .snapshot: SegmentLimits.stateBytesMax
      case .segment: SegmentLimits.segmentBytesMax
      }
    return ArchiveFile.Header.bytesMax + payload
  }
}

/// Why a file, stored or received, cannot be used.
package struct ArchiveFault: Error, CustomStringConvertible {
  package let description: String

  package init(_ description: String) { self.description = description }
}

/// A file whose checksum is right. That shows it undamaged; only the anchor's records show it genuine.
package struct ArchiveFile: Sendable {
  struct Header: Sendable {
    /// A checkpoint with the largest committee fits several times.
    static let bytesMax: Int = 64 << 10

    let item: ArchiveItem
    let checkpoint: ShardCheckpoint
    fileprivate let length: Int

    /// Reads the beginning of a file. Nothing is verified.
    init(_ bytes: [UInt8]) throws(ArchiveFault) {
      guard bytes.starts(with: magic) else { throw ArchiveFault("it is not an archive file") }
      var reader: WireReader = WireReader(bytes)
      let kind: UInt8
      do throws(WireError) {
        _ = try reader.read(raw: checkedFrom)
        kind = try reader.read()
        checkpoint = try ShardCheckpoint(from: &reader)
      } catch {
        throw ArchiveFault("its header is malformed")
      }
      let number: UInt64 = checkpoint.number
      let candidates: [ArchiveItem] = number == 0 ? [.genesis] : [.snapshot(number), .segment(number)]
      guard let item = candidates.first(where: { $0.kind == kind }) else { throw ArchiveFault("its kind is unknown") }
      self.item = item
      length = reader.offset
    }
  }

  private static let magic: [UInt8] = Array("novation-shard/1\n".utf8)
  /// The checksum follows the magic, and covers everything after itself.
  private static let checkedFrom: Int = magic.count + 32

  let header: Header
  package let bytes: [UInt8]

  package init(bytes: [UInt8]) throws(ArchiveFault) {
    header = try Header(bytes)
    guard bytes[Self.magic.count..<Self.checkedFrom].elementsEqual(Self.checksum(of: bytes)) else {
      throw ArchiveFault("its checksum is wrong")
    }
    self.bytes = bytes
  }

  package init(_ item: ArchiveItem, of checkpoint: ShardCheckpoint, payload: [UInt8]) throws(ArchiveFault) {
    var bytes: [UInt8] = Self.magic + Digest.zero.wireBytes + [item.kind] + checkpoint.wireBytes
    bytes += payload
    bytes.replaceSubrange(Self.magic.count..<Self.checkedFrom, with: Self.checksum(of: bytes))
    header = try Header(bytes)
    self.bytes = bytes
  }

  package var payload: [UInt8] { Array(bytes[header.length...]) }

  private static func checksum(of bytes: [UInt8]) -> [UInt8] {
    bytes.withUnsafeBytes { Blake2b.hash(UnsafeRawBufferPointer(rebasing: $0[checkedFrom...])) }.wireBytes
  }
}
