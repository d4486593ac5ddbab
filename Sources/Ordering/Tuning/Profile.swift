// The settings that a validator may change while it runs (TUNE-3 of docs/spec/protocol/tuning.md). They decide when it acts, never
// what it votes for.

public import Primitives

/// One setting of every knob. Every value is within its bounds, so no profile can break a limit of the protocol.
public struct Profile: Hashable, Sendable {
  /// What the proposal timer uses in place of D, before back-off.
  public enum Timeout: Hashable, Sendable {
    /// A multiple of the measured D.
    case scaled(percent: Int64)
    /// A constant, in nanoseconds.
    case fixed(Instant)
  }

  public static let timeoutPercents: ClosedRange<Int64> = 75...300
  public static let timeouts: ClosedRange<Instant> = (10 * Duration64.millisecond)...Duration64.second
  public static let batchDelays: ClosedRange<Instant> = Duration64.millisecond...(20 * Duration64.millisecond)
  public static let batchSizes: ClosedRange<Int> = (8 << 10)...(64 << 10)
  public static let pauses: ClosedRange<Instant> = 0...(100 * Duration64.millisecond)
  /// PACE-7: the longest that a leader waits once it holds a sealed batch. Voters' timers are running by then, and the shortest
  /// of them allows for this much. Lanes wait out the rest of a longer pause, before they seal.
  public static let leaderWaitMax: Instant = 5 * Duration64.millisecond

  /// Profile zero: what a validator does without tuning.
  public static let heuristic: Profile = Profile()

  public let timeout: Timeout
  /// The longest that an open batch waits. Nil follows the lane's ordering latency (D2).
  public let batchDelay: Instant?
  /// Whether a batch waits out its delay, even if the lane is idle or its owner votes.
  public let holdsBatches: Bool
  /// The size at which a batch is sealed.
  public let batchBytes: Int
  /// The minimum block interval (PACE-7): the time from the entry into a view until clients' transactions are proposed.
  public let pause: Instant
  /// Whether price observations skip the batch delay, the pause and, in a volatile market, the gathering of PACE-1.
  public let expeditesPrices: Bool

  /// Clamps each value to its bounds. Times are rounded down to the microseconds that a model's text holds.
  public init(
    timeout: Timeout = .scaled(percent: 100), batchDelay: Instant? = nil, holdsBatches: Bool = false,
    batchBytes: Int = Profile.batchSizes.upperBound, pause: Instant = 0, expeditesPrices: Bool = false
  ) {
    switch timeout {
    case .scaled(let percent): self.timeout = .scaled(percent: Self.timeoutPercents.clamping(percent))
    case .fixed(let time): self.timeout = .fixed(Self.time(time, within: Self.timeouts))
    }
    self.batchDelay = batchDelay.map { Self.time($0, within: Self.batchDelays) }
    self.holdsBatches = holdsBatches
    self.batchBytes = Self.batchSizes.clamping(batchBytes)
    self.pause = Self.time(pause, within: Self.pauses)
    self.expeditesPrices = expeditesPrices
  }

  /// This profile with a pause of at least `least`.
  func pausing(atLeast least: Instant) -> Profile {
    Profile(
      timeout: timeout, batchDelay: batchDelay, holdsBatches: holdsBatches, batchBytes: batchBytes,
      pause: max(pause, least), expeditesPrices: expeditesPrices)
  }

  private static func time(_ time: Instant, within bounds: ClosedRange<Instant>) -> Instant {
    bounds.clamping(time) / Duration64.microsecond * Duration64.microsecond
  }
}

extension ClosedRange {
  func clamping(_ value: Bound) -> Bound { Swift.min(Swift.max(value, lowerBound), upperBound) }
}
