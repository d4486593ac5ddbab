// Stops a validator from naming slow leaders when passing them over goes wrong (TUNE-13 of docs/spec/protocol/tuning.md).

public import Primitives

/// Watches how views end while leaders are passed over.
public struct TuningGuards: Sendable {
  public enum Reason: String, CaseIterable, Sendable {
    /// f+2 views in a row were nullified. The f faulty or slow leaders and one unlucky correct one cannot cause that.
    case nullifiedViews
    /// Leaders that this validator passed over got their blocks all the same, so its early votes only delayed finality.
    case leaderKeepsUp
  }

  private static let pause: Instant = Duration64.minute
  private static let viewsRemembered: Int = 8
  private static let blocksToTrip: Int = 3

  /// How often a guard has taken over.
  public private(set) var trips: UInt64 = 0
  private var latest: (reason: Reason, until: Instant)?
  /// Whether each of the latest passed-over views had a block, oldest first.
  private var outcomes: [Bool] = []

  /// Nil unless a guard is in force.
  public func state(at now: Instant) -> (reason: Reason, until: Instant)? {
    latest.flatMap { now < $0.until ? $0 : nil }
  }

  mutating func notePassedOverView(hadBlock: Bool, at now: Instant) {
    if outcomes.count == Self.viewsRemembered { outcomes.removeFirst() }
    outcomes.append(hadBlock)
    if outcomes.count(where: \.self) >= Self.blocksToTrip { trip(.leaderKeepsUp, at: now) }
  }

  mutating func noteNullified(inARow count: Int, faults: Int, at now: Instant) {
    if count >= faults + 2 { trip(.nullifiedViews, at: now) }
  }

  /// Nobody is slow any more. A leader that recovers gets its blocks before the names against it lapse, which is no reason to
  /// wait for the next slow one.
  mutating func lift() { (latest, outcomes) = (nil, []) }

  private mutating func trip(_ reason: Reason, at now: Instant) {
    if state(at: now) == nil { trips &+= 1 }
    latest = (reason, now.saturatingAdding(Self.pause))
    outcomes = []
  }
}
