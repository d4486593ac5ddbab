// What a shard publishes for each checkpoint (SEG-1 of docs/spec/networks/shards.md).
//
// Every honest signer must arrive at the same bytes. A segment therefore holds only what the headers' hashes cover: the
// signatures of leaders and lanes, and all certificates, can differ between honest nodes.

public import Consensus
public import Gossip
public import Ledger
public import Primitives
import Sodium
public import Wire

public struct SegmentBlock: Hashable, Sendable, WireCodable {
  public var header: Header
  /// An encoded `LaneCut`.
  public var cut: [UInt8]
  /// In order of execution, with zero signatures.
  public var batches: [LaneBatch]

  public init(header: Header, cut: [UInt8], batches: [LaneBatch]) {
    self.header = header
    self.cut = cut
    self.batches = batches
    for index in batches.indices { self.batches[index].signature = .zero }
  }

  public init(_ proposal: Proposal, batches: [LaneBatch]) {
    self.init(header: proposal.header, cut: proposal.cut, batches: batches)
  }

  var encodedBytes: Int { batches.reduce(header.wireBytes.count + 8 + cut.count) { $0 + $1.encodedBytes } }

  public func encode(to writer: inout WireWriter) {
    writer.write(header)
    writer.write(bytes: cut)
    writer.write(batches)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    header = try Header(from: &reader)
    cut = try reader.readBytes(limit: ConsensusLimits.cutBytes)
    batches = try reader.readArray(limit: BlockLoad.batchesMax)
    guard batches.allSatisfy({ $0.signature == .zero }) else { throw reader.invalid("signature of a batch") }
  }
}

public struct Segment: Hashable, Sendable, WireCodable {
  static let format: UInt8 = 1

  /// The net changes, ascending by table and key. They come first, so that a follower need not decode any block.
  public var changes: [RecordChange]
  /// The last block of the previous segment, or the genesis block, without batches.
  public var parent: SegmentBlock
  public var blocks: [SegmentBlock]

  public init(changes: [RecordChange], parent: SegmentBlock, blocks: [SegmentBlock]) {
    self.changes = changes
    self.parent = parent
    self.blocks = blocks
  }

  /// The hash that a checkpoint names.
  public static func hash(of bytes: [UInt8]) -> Digest { Blake2b.hash(domain: "novation/segment/v1", bytes) }

  public func encode(to writer: inout WireWriter) {
    writer.write(Self.format)
    writer.write(UInt32(truncatingIfNeeded: changes.count))
    for change in changes {
      writer.write(change.table.rawValue)
      change.withBytes { key, value in
        writer.write(bytes: key)
        writer.write(value != nil)
        if let value { writer.write(bytes: value) }
      }
    }
    writer.write(parent)
    writer.write(blocks)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    changes = try Self.readChanges(from: &reader)
    // Decoded transactions can take ten times their bytes, and followers do not look at them.
    guard reader.remaining <= SegmentLimits.blocksBytesMax else { throw reader.invalid("size of the blocks") }
    parent = try SegmentBlock(from: &reader)
    guard parent.batches.isEmpty else { throw reader.invalid("batches of the parent") }
    blocks = try reader.readArray(limit: SegmentLimits.blocks)
    guard !blocks.isEmpty else { throw reader.invalid("empty segment") }
  }

  /// Reads the beginning of a segment.
  static func readChanges(from reader: inout WireReader) throws(WireError) -> [RecordChange] {
    guard try reader.read(UInt8.self) == format else { throw reader.invalid("segment format") }
    // At most, every record is deleted and as many others are created.
    let count: Int = try reader.readCount(limit: 2 * SegmentLimits.stateRecordsMax)
    var changes: [RecordChange] = []
    changes.reserveCapacity(min(count, reader.remaining / 6))
    for _ in 0..<count {
      let table: TableID = TableID(try reader.read())
      let key: [UInt8] = try reader.readBytes(limit: maximumKeyBytes)
      if let last = changes.last, !RecordCoding.precedes(last, table, key) { throw reader.invalid("order of records") }
      let value: [UInt8]? = try reader.readBool() ? try reader.readBytes(limit: RecordList.valueBytesMax) : nil
      changes.append(RecordChange(table: table, key: key, value: value))
    }
    return changes
  }
}
