// SHARD-10: when a shard may be closed for a halt, and whether its committee owes the penalty. Times are the anchor's running time.

import Primitives
import Shards

struct HaltBounds {
  private let periods: ShardPeriods
  private var anchorKey: PublicKey
  /// By the number of the message.
  private var sentAt: [Timestamp] = []
  private var messagesBeforeRekey: Int?
  /// When the shard was last unable to follow its anchor's key, through no fault of its own.
  private(set) var cutOffAt: Timestamp?
  /// When undecided checkpoints last paused the halt clock.
  private var pausedAt: Timestamp?

  init(periods: ShardPeriods, anchorKey: PublicKey) { (self.periods, self.anchorKey) = (periods, anchorKey) }

  mutating func noteMessage(at now: Timestamp) { sentAt.append(now) }

  mutating func noteCutOff(at now: Timestamp) { cutOffAt = now }

  mutating func notePause(at now: Timestamp) { pausedAt = now }

  mutating func follow(anchorKey key: PublicKey) {
    if key != anchorKey { (anchorKey, messagesBeforeRekey) = (key, sentAt.count) }
  }

  /// Whether a notice that was given while the shard was cut off can run out now. Its deadline is rounded up, and a pause adds
  /// at most a verdict period, which is rounded up again.
  func excusesClosure(at now: Timestamp) -> Bool {
    guard let cutOffAt else { return false }
    var longest = periods.halt + periods.halt / 32
    if let pausedAt, pausedAt >= cutOffAt { longest += periods.verdict + (longest + periods.verdict) / 32 }
    return now - cutOffAt <= longest + VirtualClock.stride
  }

  /// How long the oldest message that is not among the `executed` has waited.
  func wait(after executed: UInt64, at now: Timestamp) -> Timestamp {
    now - (sentAt.dropFirst(Int(executed)).first ?? now)
  }

  func owesPenalty(after executed: UInt64) -> Bool { messagesBeforeRekey.map { Int(executed) > $0 } ?? true }
}
