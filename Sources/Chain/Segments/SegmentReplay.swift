// Judges a checkpoint by building it again from its predecessor's state (SEG-4 of docs/spec/networks/shards.md).

import Consensus
public import Execution
public import Primitives
import Shards
public import Sodium
import Wire

/// After a valid segment it stays at that checkpoint with its engine loaded, so a watcher loads the state only once.
public struct SegmentReplay: Sendable {
  /// The predecessor of the next checkpoint to judge, and its records.
  public private(set) var checkpoint: ShardCheckpoint
  public private(set) var records: ShardRecords

  private let genesis: Genesis
  private let period: Timestamp
  private let scheme: SignatureScheme
  /// At `checkpoint`; nil until a segment has been found valid, and after one has not.
  private var builder: SegmentBuilder?

  /// `period` is `ShardPeriods.segment`.
  public init(
    genesis: Genesis, records: ShardRecords, after checkpoint: ShardCheckpoint, period: Timestamp,
    scheme: SignatureScheme
  ) {
    self.genesis = genesis
    self.records = records
    self.checkpoint = checkpoint
    self.period = period
    self.scheme = scheme
  }

  /// SHARD-13: what the segment that was just found valid has believed of the anchor, in the order of execution.
  public var claims: [AnchorClaim] { builder?.claims ?? [] }

  /// Moves on to `claimed` if it is valid, and otherwise stays where it was. `progress` counts blocks.
  public mutating func judge(
    _ segment: [UInt8], against claimed: ShardCheckpoint, progress: (_ done: Int, _ total: Int) -> Void = { _, _ in }
  ) -> SegmentVerdict {
    do {
      records = try replay(segment, against: claimed, progress: progress)
      checkpoint = claimed
      return .valid
    } catch { return SegmentVerdict(error) }
  }

  private mutating func replay(
    _ bytes: [UInt8], against claimed: ShardCheckpoint, progress: (Int, Int) -> Void
  ) throws(SegmentFault) -> ShardRecords {
    // First what may be the caller's mistake. The anchor stores no checkpoint that does not follow its predecessor.
    guard genesis.chain == checkpoint.chain, records.root == checkpoint.stateRoot,
      claimed.predecessor == checkpoint.hash
    else { throw .wrongState }
    guard Segment.hash(of: bytes) == claimed.segment else { throw .wrongBytes }
    guard bytes.count <= SegmentLimits.segmentBytesMax else { throw .segmentTooLarge }
    guard let segment = try? WireReader.decode(Segment.self, from: bytes) else { throw .malformed }
    guard segment.parent.isLast(of: checkpoint) else { throw .wrongParent }
    progress(0, segment.blocks.count)
    var builder: SegmentBuilder =
      if let warm = self.builder.take() {
        warm
      } else {
        try SegmentBuilder(
          genesis: genesis, records: records, after: checkpoint, tip: segment.parent, period: period, scheme: scheme)
      }
    for (index, block) in segment.blocks.enumerated() {
      let isEnd: Bool = try builder.append(block) != nil
      guard isEnd == (index == segment.blocks.count - 1) else { throw .wrongBoundary(block.header.height) }
      progress(index + 1, segment.blocks.count)
    }
    if let field = claimed.firstDifference(from: builder.checkpoint) { throw .wrongField(field) }
    if Mutant.has(.replaySkipsRoot) { return try records.following(bytes, to: claimed) }
    guard claimed.stateRoot == builder.checkpoint.stateRoot else { throw .wrongRoot }
    // The blocks are the segment's own, so only the changes can differ.
    guard claimed == builder.checkpoint else { throw .wrongChanges }
    self.builder = builder
    return builder.records
  }
}

extension ShardCheckpoint {
  /// Leaves out the state root and the segment's hash.
  fileprivate func firstDifference(from other: ShardCheckpoint) -> SegmentFault.CheckpointField? {
    SegmentFault.CheckpointField.allCases.first { field in
      switch field {
      case .chain: chain != other.chain
      case .number: number != other.number
      case .header: header != other.header
      case .height: height != other.height
      case .time: time != other.time
      case .messages: messagesExecuted != other.messagesExecuted
      case .committee: committee != other.committee
      case .load: load != other.load
      }
    }
  }
}
