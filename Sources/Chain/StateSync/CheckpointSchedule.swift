// Decides when a node cuts a checkpoint for others (CKPT-2, SYNC-2 and SYNC-3).

public import Ledger
public import Primitives

/// A request makes a checkpoint wanted. A later commit then ends at a suitable block, and the host cuts the state there.
public struct CheckpointSchedule {
  public private(set) var isWanted: Bool = false
  /// The last checkpoint made or begun.
  private var made: (height: Height, at: Instant)?
  private var renewal: CheckpointRenewal = CheckpointRenewal()
  /// The commit under way ends with the block of a checkpoint.
  private var making: (height: Height, manifest: StateManifest)?

  public init() {}

  /// CKPT-2: somebody wants a checkpoint.
  public mutating func request(committed: Height, at now: Instant) {
    isWanted = made.map { committed > $0.height + Checkpoint.renewal && now - $0.at >= Checkpoint.pause } ?? true
  }

  /// SYNC-3: every block is a candidate, for one faulty leader can arrange to lead all those of a schedule. Only as long as the
  /// group signs at all.
  public func needsSignedBlock(highestCertified: Height, finalHeight: Height) -> Bool {
    renewal.needsSignature && highestCertified + 4 * Checkpoint.interval > finalHeight
  }

  /// CKPT-2: whether the last block of `history` is one at which all nodes may cut.
  public static func isScheduled(_ history: HistoryTree) -> Bool { history.count % Checkpoint.interval == 1 }

  /// The same for the block that follows the last one of `history`.
  public static func isNextScheduled(_ history: HistoryTree) -> Bool { history.count % Checkpoint.interval == 0 }

  /// A commit up to `height` begins. `manifest` is nil unless a checkpoint is to follow it.
  public mutating func beginCommit(through height: Height, manifest: StateManifest?) {
    invariant(manifest == nil || isWanted, "a checkpoint is planned only while one is wanted")
    making = manifest.map { (height, $0) }
  }

  /// The ledger has reached `height`. Returns the manifest of the checkpoint to cut now, if there is one.
  public mutating func finishCommit(through height: Height, at now: Instant) -> StateManifest? {
    guard let planned = making, planned.height == height else { return nil }
    making = nil
    beginCut(at: height, now: now)
    return planned.manifest
  }

  /// The host answered a request for the newest checkpoint with `offer`. Returns whether a checkpoint has been wanted at this
  /// height for so long that no further commit is to be expected (SYNC-2).
  public mutating func isStalled(
    offering offer: [UInt8]?, committed: Height, highestCertified: Height, at now: Instant
  ) -> Bool {
    if let last = made, renewal.replaces(last, offering: offer, highestCertified: highestCertified, at: now) {
      (made, isWanted) = (nil, true)
    }
    return isWanted && renewal.isStalled(at: committed, now: now)
  }

  /// The host begins to cut the state after the block at `height`.
  public mutating func beginCut(at height: Height, now: Instant) {
    (made, isWanted, renewal) = ((height, now), false, CheckpointRenewal())
  }

  /// Another committee takes over. Its invitations may not vouch for an earlier checkpoint, so the next request makes a new one.
  public mutating func changeCommittee() { self = CheckpointSchedule() }
}
