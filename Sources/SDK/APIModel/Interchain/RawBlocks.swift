// The binary answer of `GET /v1/blocks`.

public import Consensus
public import Gossip
public import Primitives
public import Wire

/// What it takes to execute a final block again, and the result to compare with.
public struct RawBlock: Sendable, WireCodable {
  public var proposal: Proposal
  public var batches: [LaneBatch]
  public var stateRoot: Digest

  public init(proposal: Proposal, batches: [LaneBatch], stateRoot: Digest) {
    self.proposal = proposal
    self.batches = batches
    self.stateRoot = stateRoot
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(proposal)
    writer.write(batches)
    writer.write(stateRoot)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    proposal = try Proposal(from: &reader)
    batches = try reader.readArray(limit: BlockLoad.batchesMax)
    stateRoot = try reader.readBytes32()
  }
}

public struct RawBlocks: Sendable, WireCodable {
  public static let countMax: Int = 1_024
  /// An answer ends with the block that takes it beyond this size.
  public static let bytesTarget: Int = 2 << 20

  /// The newest height in the node's ledger.
  public var head: Height
  /// Consecutive, from the requested height.
  public var blocks: [RawBlock]

  public init(head: Height, blocks: [RawBlock]) {
    self.head = head
    self.blocks = blocks
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(head)
    writer.write(blocks)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    head = try reader.readOrdinal()
    blocks = try reader.readArray(limit: Self.countMax)
  }
}
