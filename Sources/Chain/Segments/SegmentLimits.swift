// The bounds that keep storing and replaying a segment affordable (SEG-2 and SEG-3 of docs/spec/networks/shards.md).

import Consensus
import Gossip

public enum SegmentLimits {
  // A segment ends with the first block that reaches one of these.

  public static let blocks: Int = 32_768
  /// Of its blocks and of the records that they touched.
  public static let bytes: Int = 64 << 20
  /// See `SegmentWork`.
  public static let work: Int = 400_000_000

  // Nobody stores more than these.

  public static let stateRecordsMax: Int = 1_500_000
  public static let stateBytesMax: Int = 256 << 20
  /// The block that ends a segment may rewrite the whole state.
  public static let segmentBytesMax: Int = blocksBytesMax + stateBytesMax

  /// Of a segment's parent and blocks, the last of which may be the largest possible.
  static let blocksBytesMax: Int = bytes + blockBytesMax + 2 * (ConsensusLimits.cutBytes + 512)
  /// BOUND-1 counts a proven batch without its signature.
  static let blockBytesMax: Int = BlockLoad.bytesMax + 64 * BlockLoad.batchesMax
}
