// Pauses between attempts. The caller sleeps, and adds any jitter.

public import Primitives

/// Exponential back-off: the pause doubles with each failure in a row.
public struct Backoff: Sendable {
  private var failures: Int = 0

  public init() {}

  /// Counts a failure and returns the pause after it. Pauses start at the lower bound, which must be positive, and stop
  /// growing at the upper bound.
  public mutating func next(in pauses: ClosedRange<Instant>) -> Instant {
    defer { failures += 1 }
    return pauses.lowerBound > pauses.upperBound >> failures ? pauses.upperBound : pauses.lowerBound << failures
  }

  public mutating func reset() { failures = 0 }
}
