// The lanes' part of the minimum block interval (PACE-7 of docs/spec/protocol/blocks.md).
//
// A leader cannot simply wait: a voter starts its proposal timer when it holds a sealed batch, and gives up 20 ms later on a fast
// network. An open batch is known only to its owner and starts no timer, so that is where transactions wait. All validators
// enter a view at about the same time. If they count from there, they seal together, and one block orders all their batches.

public import Primitives

/// How long clients' transactions gather in an open batch.
public struct BlockInterval: Hashable, Sendable {
  /// The longest that a leader waits once it holds a sealed batch. Voters' timers are running by then, and the shortest of them
  /// allows for this much. Lanes wait out the rest of a longer interval, before they seal.
  public static let leaderWaitMax: Instant = 5 * Duration64.millisecond
  /// The longest interval that an operator may set.
  public static let intervalMax: Instant = 100 * Duration64.millisecond

  /// The time from the entry into a view until the batch is sealed.
  let afterEntry: Instant
  /// The longest that a batch stays open, however quickly the views follow each other.
  let longest: Instant

  /// Nil if the leader's own wait covers the whole `interval`.
  public init?(_ interval: Instant) {
    guard interval > Self.leaderWaitMax else { return nil }
    afterEntry = interval - Self.leaderWaitMax
    longest = interval.saturatingAdding(interval)
  }
}

/// Decides when an open batch has waited long enough. On a quiet network that time is long past, so nothing waits.
struct IntervalGate: Sendable {
  private var opensAt: Instant = .min

  mutating func noteViewEntered(_ interval: BlockInterval, at now: Instant) {
    opensAt = now.saturatingAdding(interval.afterEntry)
  }

  /// Some lane has sealed a batch while this one had none open, so a block is on its way. A batch that is begun now would
  /// just miss it and cause another, and therefore waits for the next view.
  mutating func noteBlockComing(_ interval: BlockInterval, at now: Instant) {
    opensAt = now.saturatingAdding(interval.longest)
  }

  /// When a batch that was begun at `openSince` may be sealed.
  func release(_ interval: BlockInterval, openSince: Instant) -> Instant {
    min(opensAt, openSince.saturatingAdding(interval.longest))
  }
}

extension Lanes {
  /// Whether the open batch is to be sealed with its owner's first vote.
  public func sealsWithVote(at now: Instant) -> Bool { hasOpenBatch && intervalEnd <= now }

  /// The earliest time at which D2 may seal the open batch; `Instant.min` if the interval does not hold it.
  var intervalEnd: Instant {
    // Under load a batch is ordered in about two views. If those take two intervals anyway, holding it would save nothing.
    guard let interval, own.mayOpenBatchWait, own.pace < interval.longest else { return .min }
    return own.gate.release(interval, openSince: own.openSince)
  }

  /// A batch of any lane was sealed or has arrived.
  mutating func noteNewBatch(at now: Instant) {
    if let interval, own.open.isEmpty { own.gate.noteBlockComing(interval, at: now) }
  }
}
