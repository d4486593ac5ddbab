public import Primitives

/// What stands for a validator, and against it.
public struct StandingView: Hashable, Sendable {
  public var bond: Amount
  /// G3
  public var isBondLocked: Bool
  public var isJailed: Bool
  /// The last block in which it is barred; nil: not at all, or for ever.
  public var jailedThrough: Height?
  /// Remembered ones, with lane forks.
  public var offences: Int
}
