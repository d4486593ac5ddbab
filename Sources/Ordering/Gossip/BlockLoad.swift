// The size of a block as voters count it (BOUND-1 of docs/spec/protocol/bounds.md).

/// Batches that a cut adds to its parent's, and their bytes.
///
/// A voter need not hold the data of a proven tip, so each batch behind a proof counts as the largest possible one, whether or
/// not it is held. Every honest node therefore computes the same load from the same cut.
public struct BlockLoad: Hashable, Sendable {
  /// Together with the largest proposal and certificates, this fits the smallest message limit that a node may configure.
  public static let bytesMax: Int = 6 << 20
  public static let batchesMax: Int = 4096
  /// How far beyond its ordered sequence a lane is acknowledged, so that any proof fits into a block.
  public static let provenBatchesMax: UInt64 = 16

  private var batches: Int = 0
  private var bytes: Int = 0

  static let zero: BlockLoad = BlockLoad()

  /// Of batches that voters need not hold.
  static func proven(batches count: UInt64) -> BlockLoad {
    let count: Int = Int(min(count, UInt64(batchesMax) + 1))
    return BlockLoad(batches: count, bytes: count * LaneLimits.batchBytes)
  }

  static func held(_ batch: HeldBatch) -> BlockLoad { BlockLoad(batches: 1, bytes: batch.bytes) }

  static func + (left: BlockLoad, right: BlockLoad) -> BlockLoad {
    BlockLoad(batches: left.batches + right.batches, bytes: left.bytes + right.bytes)
  }

  var fits: Bool { batches <= Self.batchesMax && bytes <= Self.bytesMax }

  /// D7: an honest leader may have left a lane out of this block for lack of room. It reserves room for one proven tip, and
  /// skips a lane whose next batch does not fit beside that.
  var isCrowded: Bool { !(self + .proven(batches: Self.provenBatchesMax + 1)).fits }
}
