public import Primitives

/// What stands for a validator, and against it.
public struct StandingView: Hashable, Sendable {
  public var bond: Amount
  /// G3
  public var isBondLocked: Bool
  public var isJailed: Bool
  /// The last block of its term, which also has a minimum in time (PERIOD-1); nil: not at all, or for ever.
  public var jailedThrough: Height?
  /// Remembered ones, with lane forks.
  public var offences: Int
}
