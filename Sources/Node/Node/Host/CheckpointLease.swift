// Decides how long a node keeps its checkpoints (SYNC-4 of docs/spec/protocol/blocks.md).

public import Primitives

/// A checkpoint takes as much disk as the state, and stops the pruning of the blocks after it. So checkpoints are kept only
/// while a peer uses them. Times are monotonic nanoseconds.
public struct CheckpointLease: Sendable {
  /// No shorter than the minute after which a replica that has nothing to offer cuts again (SYNC-2).
  public static let termMin: Instant = Duration64.minute
  /// A peer is silent while it builds and opens a ledger from the chunks. One second per MB is several times what that takes.
  private static let termPerByte: Instant = 1_000

  private var term: Instant = termMin
  private var renewedAt: Instant = 0
  /// Retention alone would prune the blocks below this height.
  private var retentionStart: Height = 0

  public init() {}

  /// When the checkpoints are deleted, unless a peer uses them before.
  public var expiry: Instant { renewedAt + term }

  /// Starts a term for a checkpoint of this size.
  public mutating func begin(checkpointBytes: Int64, at now: Instant) {
    term = Self.termMin + min(max(0, checkpointBytes), Duration64.day / Self.termPerByte) * Self.termPerByte
    renewedAt = now
  }

  /// A peer was sent a checkpoint or one of its chunks.
  public mutating func renew(at now: Instant) { renewedAt = now }

  public mutating func noteRetention(startingAt height: Height) { retentionStart = height }

  /// A peer asked for the blocks from `height` on. That renews the lease if only the checkpoint at `checkpoint` keeps them.
  public mutating func noteBlockRequest(from height: Height, checkpoint: Height, at now: Instant) {
    if height >= checkpoint, height < retentionStart { renew(at: now) }
  }
}
