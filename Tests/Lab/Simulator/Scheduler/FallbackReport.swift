// What elections achieved in a run.

public import Primitives

public struct FallbackReport: Sendable, Hashable {
  /// Views in which an honest validator proposed a candidate, and candidates that became final.
  public var elections: UInt64 = 0
  public var finalised: UInt64 = 0
  /// How long the scheduler attacked, including the views that failed before the first election.
  public var attackTime: Instant = 0
  /// Elections and final blocks of any kind during that time, in views that began during it.
  public var attackElections: UInt64 = 0
  public var attackBlocks: UInt64 = 0

  public init() {}
}
