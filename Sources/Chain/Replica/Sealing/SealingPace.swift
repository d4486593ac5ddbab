// The blocks that sealed orders need, and when they are due (PACE-4, PACE-5 and PACE-11 of docs/spec/protocol/blocks.md).

import CommitteeKey
import Consensus
import Execution
import Gossip
import Primitives
import SealQueue
import Threshold

/// The state after the next block's parent, as far as it bears on when that block is due.
struct SealingPace {
  /// PACE-11: bundles that have not come after this long are not about to.
  private static let freshLockAge: Timestamp = Duration64.second

  let status: SealingStatus
  /// The parent's timestamp.
  let parentTime: Timestamp

  /// PACE-4: when a block is due to close the queue. Nil if it is locked, or the parent was late enough and could not close it.
  ///
  /// A leader goes by its clock, which becomes the block's time. A voter's clock may be ahead, so it counts the whole rest of the
  /// window from its entry into the view, and no leader waits longer than that.
  func closeTime(isLeader: Bool, viewEntry: Instant, at now: Moment) -> Instant? {
    guard let due = status.dueTime, due > parentTime else { return nil }
    let latest: Instant = viewEntry.saturatingAdding(due.subtracting(parentTime) ?? .max)
    return isLeader ? min(latest, now.monotonic.saturatingAdding(due.subtracting(now.wall) ?? .max)) : latest
  }

  /// PACE-5: nil unless the unordered batches hold nothing but bundles for the locked batch.
  func bundleWork(in lanes: borrowing Lanes, beyond cut: LaneCut, isLeader: Bool) -> BlockPacer.Work? {
    guard let height = status.batch?.lock.height else { return nil }
    let count: Int? = lanes.countLanes(
      beyond: cut, holdingOnly: { $0.transactions.allSatisfy { BundleEntry.isOne($0, forBatchClosedAt: height) } })
    return count.map { .bundles(isComplete: isLeader && $0 >= status.bundlesMissing) }
  }

  /// PACE-11: whether a batch is locked, a block of the unordered batches would not open it, and more bundles may be on their way.
  func expectsBundles(in lanes: borrowing Lanes, beyond cut: LaneCut, at wall: Timestamp) -> Bool {
    guard let lock = status.batch?.lock, (wall.subtracting(lock.time) ?? .max) < Self.freshLockAge else { return false }
    // The next cut cannot name the newest batches of a lane that needs proofs (D5).
    let unordered = lanes.countLanes(
      beyond: cut,
      holdingAny: { batch in
        lanes.isInGoodStanding(batch.lane)
          && batch.transactions.contains { BundleEntry.isOne($0, forBatchClosedAt: lock.height) }
      })
    return unordered < status.bundlesMissing
  }

  /// PACE-3: whether only a number of blocks is missing, either until a hand-over that keeps the queue from closing, or from
  /// enough leaders to abandon the batch.
  func countsBlocks(members: [PublicKey], at wall: Timestamp) -> Bool {
    guard let batch = status.batch else { return status.dueTime.map { $0 <= parentTime } ?? false }
    return BarrierRule.isLate(elapsed: wall.subtracting(batch.lock.time) ?? 0)
      && (batch.key.isLost || batch.key.members != members)
  }
}
