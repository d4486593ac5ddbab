// Turns a shard's final blocks into segments and checkpoints. Signers and the replay both use it, so they cannot disagree.

public import Clearing
public import Consensus
public import Execution
import Ledger
public import Primitives
import Shards
public import Sodium
import Wire

/// A checkpoint and the encoded `Segment` that it names.
public struct SealedSegment: Hashable, Sendable {
  public var checkpoint: ShardCheckpoint
  public var bytes: [UInt8]

  public init(checkpoint: ShardCheckpoint, bytes: [UInt8]) {
    self.checkpoint = checkpoint
    self.bytes = bytes
  }

  /// Makes the checkpoint name this segment.
  public init(checkpoint: ShardCheckpoint, segment: Segment) {
    bytes = segment.wireBytes
    self.checkpoint = checkpoint
    self.checkpoint.segment = Segment.hash(of: bytes)
  }
}

public struct SegmentBuilder: Sendable {
  /// The newest checkpoint, and the records that it names.
  public private(set) var checkpoint: ShardCheckpoint
  public private(set) var records: ShardRecords
  /// Of the newest segment that this builder has ended.
  private(set) var claims: [AnchorClaim] = []

  private let period: Timestamp
  private var shard: ShardExecutor
  private var parent: SegmentBlock
  private var blocks: [SegmentBlock] = []
  private var changes: ChangeSet = ChangeSet()
  private var blockBytes: Int = 0
  private var work: Int = 0

  /// Loads the whole state. `parent` is the block at the checkpoint's height, and nil for checkpoint 0. `period` is
  /// `ShardPeriods.segment`.
  public init(
    genesis: Genesis, records: ShardRecords, after checkpoint: ShardCheckpoint, parent: Proposal?, period: Timestamp,
    scheme: SignatureScheme
  ) throws(SegmentFault) {
    let tip: SegmentBlock = SegmentBlock(parent ?? Proposal.genesis(chain: checkpoint.chain), batches: [])
    try self.init(genesis: genesis, records: records, after: checkpoint, tip: tip, period: period, scheme: scheme)
  }

  init(
    genesis: Genesis, records: ShardRecords, after checkpoint: ShardCheckpoint, tip: SegmentBlock, period: Timestamp,
    scheme: SignatureScheme
  ) throws(SegmentFault) {
    shard = try ShardExecutor(genesis: genesis, records: records, after: checkpoint, tip: tip, scheme: scheme)
    (self.checkpoint, self.records, self.period, parent) = (checkpoint, records, period, tip)
  }

  /// Of the last appended block.
  public var height: Height { shard.tip.header.height }
  public var root: Digest { shard.executor.tree.root }
  public var clearing: ClearingHouse { shard.executor.clearing }

  /// How much the unfinished segment has used of the nearest of its bounds, in millionths.
  public var fullness: Int {
    max(
      1_000_000 * blocks.count / SegmentLimits.blocks, 1_000_000 * (blockBytes + changes.bytes) / SegmentLimits.bytes,
      1_000_000 * work / SegmentLimits.work)
  }

  /// Checks and executes the next block, and returns the segment if the block ends one. After `stateTooLarge` the builder is
  /// of no further use; any other fault leaves it unchanged.
  public mutating func append(_ block: SegmentBlock) throws(SegmentFault) -> SealedSegment? {
    let (executed, cost): (ExecutedBlock, Int) = try shard.apply(block)
    blocks.append(block)
    changes.add(executed.result.changes)
    blockBytes += block.encodedBytes
    work += cost
    // SEG-2. The period runs from the segment's own first block, because a genesis or a halt may lie long before it.
    let isDue: Bool = block.header.timestamp - blocks[0].header.timestamp >= period
    return isDue || executed.endsCommittee || fullness >= 1_000_000 ? try seal() : nil
  }

  private mutating func seal() throws(SegmentFault) -> SealedSegment {
    let (list, net): (RecordList, [RecordChange]) = try records.list.applying(changes.sorted)
    let last: Header = shard.tip.header
    let sealed: SealedSegment = SealedSegment(
      checkpoint: ShardCheckpoint(
        chain: checkpoint.chain, number: checkpoint.number + 1, predecessor: checkpoint.hash, header: shard.tipHash,
        height: last.height, time: last.timestamp, stateRoot: root,
        messagesExecuted: shard.executor.system.tables.interchain.home.record.messagesExecuted,
        committee: shard.committee.keys, segment: .zero, load: UInt32(clamping: 1_000_000 * work / SegmentLimits.work)),
      segment: Segment(changes: net, parent: parent, blocks: blocks))
    (checkpoint, records, parent) = (sealed.checkpoint, ShardRecords(list: list, tree: shard.executor.tree), shard.tip)
    claims = shard.takeClaims()
    (blocks, changes, blockBytes, work) = ([], ChangeSet(), 0, 0)
    return sealed
  }
}

extension SegmentBlock {
  /// Whether this is the block that the checkpoint names, without its batches.
  func isLast(of checkpoint: ShardCheckpoint) -> Bool {
    // The genesis block's name is the chain id, not the hash of its header.
    if checkpoint.number == 0 { return self == SegmentBlock(Proposal.genesis(chain: checkpoint.chain), batches: []) }
    return header.hash(chain: checkpoint.chain) == checkpoint.header && Proposal.hash(ofCut: cut) == header.cutHash
  }
}
