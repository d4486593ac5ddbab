// The decisions of the barrier between closing and opening a batch (SEAL-6 to SEAL-10 of docs/spec/protocol/sealing.md). It holds
// no state and checks no proof, so the model check can drive exactly what the block executor and the replica use.

import Primitives

public enum BarrierRule {
  /// SEAL-10: the block time after a close before which no batch is abandoned.
  public static let patience: Int64 = 10 * Duration64.second

  /// What a block on a locked state is.
  public enum Decision: Hashable, Sendable {
    case wait, open, abandon
  }

  /// What the chain says about the locked batch, up to and including the entries of the block being decided.
  public struct Tally: Hashable, Sendable {
    /// f+1 of the members of the key under which the batch closed.
    public var threshold: Int
    /// Distinct members of that key with a valid bundle.
    public var bundles: Int
    /// Distinct members of that key that reported a lost share.
    public var denials: Int
    /// This block's time minus the closing block's.
    public var elapsed: Int64
    /// Distinct leaders of the current members that made an earlier waiting block for which `isLate` held.
    public var lateLeaders: Int
    /// f of the committee that ordered this block.
    public var faults: Int
    /// Whether that committee has other members than the key.
    public var membersChanged: Bool

    public init(
      threshold: Int, bundles: Int, denials: Int, elapsed: Int64, lateLeaders: Int, faults: Int, membersChanged: Bool
    ) {
      self.threshold = threshold
      self.bundles = bundles
      self.denials = denials
      self.elapsed = elapsed
      self.lateLeaders = lateLeaders
      self.faults = faults
      self.membersChanged = membersChanged
    }
  }

  /// SEAL-8 and SEAL-10. Bundles take precedence over abandonment.
  public static func decide(_ tally: Tally) -> Decision {
    if tally.bundles >= tally.threshold { return .open }
    guard isLate(elapsed: tally.elapsed), tally.lateLeaders > tally.faults else { return .wait }
    let sharesAreLost: Bool = tally.denials >= tally.threshold || tally.membersChanged
    return sharesAreLost || Mutant.has(.abandonedWithoutDenials) ? .abandon : .wait
  }

  /// Whether the leader of a waiting block with this age of the lock counts towards abandonment.
  public static func isLate(elapsed: Int64) -> Bool { elapsed >= patience }

  /// SEAL-6: whether a block may close a batch. `blocksToHandOver` is the number of blocks that follow it up to and
  /// including the last one before other members or another version take over; nil if nothing is scheduled.
  public static func mayClose(blocksToHandOver: UInt64?, faults: Int) -> Bool {
    blocksToHandOver.map { $0 >= noticeBlocks(faults: faults) } ?? true
  }

  /// SEAL-11: the blocks that a batch gets to open before other members or another version take over.
  static func noticeBlocks(faults: Int) -> UInt64 { UInt64(clamping: faults) + 8 }

  /// SEAL-7: whether a holder may release its bundle for a closing block that it has executed.
  public static func mayRelease(isFinal: Bool, ownVotesAreDurable: Bool) -> Bool {
    Mutant.has(.bundleReleasedOnNotarization) || (isFinal && ownVotesAreDurable)
  }
}
