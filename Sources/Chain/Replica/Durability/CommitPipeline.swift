// How far the ledger is, and when the next commit may begin.

import Primitives

/// At most one commit is under way. It holds either blocks or only group certificates of earlier blocks.
struct CommitPipeline {
  /// STORE-3: how soon a commit is needed.
  enum Pace {
    /// After the commit interval, so that many blocks share its pages and syncs.
    case grouped
    /// After the pause that follows every commit.
    case prompt
    case urgent
  }

  /// So many commits may follow each other promptly after a quiet time.
  private static let burst: Int64 = 3
  /// How long commits stay prompt after a peer has asked for blocks.
  private static let catchUpTime: Instant = 2 * Duration64.second
  private static let certificatePause: Instant = 50 * Duration64.millisecond
  /// STORE-10: a busy network signs a block at least this often (TSS-11).
  private static let signatureWait: Instant = 200 * Duration64.millisecond

  /// Height of the ledger's last block.
  private(set) var committed: Height
  /// Highest height handed to `.commit`.
  private(set) var committing: Height
  /// Commits begun since the start.
  private(set) var begun: UInt64 = 0
  /// The final blocks above `committing`.
  var backlog: CommitBacklog
  /// Before it no commit begins, at the pace last given to `mayBegin`.
  private(set) var commitAfter: Instant = .min
  private var pauseEnd: Instant = .min
  /// Each commit of blocks moves this on by one interval, from the present at the earliest.
  private var paidUntil: Instant = .min
  private var promptUntil: Instant = .min
  private var isHurried: Bool = false
  /// Since when the next commit could have begun, but for a signature.
  private var unsignedSince: Instant?
  private var commitBegan: Instant = 0
  /// Before it certificates are not committed without a block.
  private var certificatesAfter: Instant = .min
  private var isCommittingCertificates: Bool = false

  init(committed: Height) {
    self.committed = committed
    committing = committed
    backlog = CommitBacklog(above: committed)
  }

  var isCommittingBlocks: Bool { committing != committed }
  private var isIdle: Bool { !isCommittingBlocks && !isCommittingCertificates }

  /// A reader waits for the next commit.
  mutating func hurry() { isHurried = true }

  /// A peer catches up from the ledger, and can only join the others if that is close to their last block.
  mutating func noteCatchUp(at now: Instant) { promptUntil = now.saturatingAdding(Self.catchUpTime) }

  /// Whether a reader or a peer waits for the ledger.
  func isAwaited(at now: Instant) -> Bool { isHurried || now < promptUntil }

  /// STORE-10: whether a commit that is due, and has no signed block to end with, should still wait for one.
  mutating func awaitsSignature(at now: Instant) -> Bool {
    let since = unsignedSince ?? now
    unsignedSince = since
    return now < since.saturatingAdding(Self.signatureWait)
  }

  mutating func mayBegin(_ pace: Pace, interval: Instant, at now: Instant) -> Bool {
    let isGrouped: Bool = pace == .grouped && !isAwaited(at: now)
    commitAfter = isGrouped ? max(pauseEnd, paidUntil.subtracting(Self.burst * interval) ?? .min) : pauseEnd
    return isIdle && (pace == .urgent || now >= commitAfter)
  }

  /// `slot` is the latest time, within the last interval, that was this node's turn for a grouped commit.
  mutating func beginBlocks(through height: Height, interval: Instant, slot: Instant, at now: Instant) {
    invariant(isIdle, "one commit at a time")
    invariant(height > committed, "a commit of blocks extends the ledger")
    committing = height
    unsignedSince = nil
    backlog = CommitBacklog(above: height)
    // Early commits are not charged beyond the burst, so that no block waits beyond the next slot.
    paidUntil = min(max(paidUntil, now), slot.saturatingAdding(Self.burst * interval)).saturatingAdding(interval)
    begin(at: now)
  }

  /// Begins a commit without blocks; false if the last such commit was too recent.
  mutating func beginCertificates(at now: Instant) -> Bool {
    invariant(isIdle, "one commit at a time")
    guard now >= certificatesAfter || isHurried else { return false }
    certificatesAfter = now.saturatingAdding(Self.certificatePause)
    isCommittingCertificates = true
    begin(at: now)
    return true
  }

  private mutating func begin(at now: Instant) {
    commitBegan = now
    begun += 1
    isHurried = false
  }

  /// The ledger is durable up to `height`. The next commit begins no earlier than `pauseFactor` times this one's duration
  /// after this one began, and `pauseMax` caps that wait.
  mutating func finish(through height: Height, pauseFactor: Int64, pauseMax: Instant, at now: Instant) {
    isCommittingCertificates = false
    committed = max(committed, height)
    committing = committed
    let took: Instant = max(0, now.subtracting(commitBegan) ?? 0)
    pauseEnd = commitBegan.saturatingAdding(min(took.multiplied(by: pauseFactor) ?? .max, pauseMax))
  }
}
