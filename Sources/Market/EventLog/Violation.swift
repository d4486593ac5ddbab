// What a part reports when it checks its own invariants. Those checks walk whole tables, and are for tests and audits.

/// A broken invariant: which one, and where.
public struct Violation: Hashable, Sendable {
  /// The number in "INV-n".
  public var invariant: Int
  public var detail: String

  public init(invariant: Int, detail: String) {
    self.invariant = invariant
    self.detail = detail
  }
}
