// Where the forward and the volatilities of an expiry come from (CARRY-2, CARRY-4).

public enum SurfaceOrigin: String, Sendable {
  /// A quorum of validators has reported them.
  case observed
  /// The validators report none, so the engine keeps the last ones on the live index. New option risk needs a reserve.
  case carried
  /// They have been carried for longer than the parameter `surfaceCarrySeconds`, and new option risk is refused.
  case overdue

  /// Whether the engine, and not a quorum, has brought them up to date.
  @inlinable public var isCarried: Bool { self != .observed }
}
