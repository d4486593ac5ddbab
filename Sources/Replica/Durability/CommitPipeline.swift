// How far the ledger is, and when the next commit may begin.

import Primitives

/// At most one commit is under way. It holds either blocks or only group certificates of earlier blocks.
struct CommitPipeline {
  private static let certificatePause: Instant = 50 * Duration64.millisecond

  /// Height of the ledger's last block.
  private(set) var committed: Height
  /// Highest height handed to `.commit`.
  private(set) var committing: Height
  /// Before it no commit begins.
  private(set) var commitAfter: Instant = .min
  private var commitBegan: Instant = 0
  /// Before it certificates are not committed without a block.
  private var certificatesAfter: Instant = .min
  private var isCommittingCertificates: Bool = false

  init(committed: Height) {
    self.committed = committed
    committing = committed
  }

  var isCommittingBlocks: Bool { committing != committed }
  private var isIdle: Bool { !isCommittingBlocks && !isCommittingCertificates }

  /// An urgent commit does not wait for the pause after the last one.
  func mayBegin(isUrgent: Bool, at now: Instant) -> Bool { isIdle && (isUrgent || now >= commitAfter) }

  mutating func beginBlocks(through height: Height, at now: Instant) {
    invariant(isIdle, "one commit at a time")
    invariant(height > committed, "a commit of blocks extends the ledger")
    committing = height
    commitBegan = now
  }

  /// Begins a commit without blocks; false if the last such commit was too recent.
  mutating func beginCertificates(at now: Instant) -> Bool {
    invariant(isIdle, "one commit at a time")
    guard now >= certificatesAfter else { return false }
    certificatesAfter = now.saturatingAdding(Self.certificatePause)
    commitBegan = now
    isCommittingCertificates = true
    return true
  }

  /// The ledger is durable up to `height`. The next commit begins no earlier than `pauseFactor` times this one's duration
  /// after this one began, and `pauseMax` caps that wait.
  mutating func finish(through height: Height, pauseFactor: Int64, pauseMax: Instant, at now: Instant) {
    isCommittingCertificates = false
    committed = max(committed, height)
    committing = committed
    let took: Instant = max(0, now.subtracting(commitBegan) ?? 0)
    commitAfter = commitBegan.saturatingAdding(min(took.multiplied(by: pauseFactor) ?? .max, pauseMax))
  }
}
