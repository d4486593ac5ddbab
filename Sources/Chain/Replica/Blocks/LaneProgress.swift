// How far the blocks that a validator holds have taken its own lane.

/// Each field is the highest sequence number of the lane in the newest block of that kind.
public struct LaneProgress: Sendable, Equatable {
  public var proposed: UInt64
  public var notarized: UInt64
  public var executed: UInt64
  public var final: UInt64

  public init(proposed: UInt64 = 0, notarized: UInt64 = 0, executed: UInt64 = 0, final: UInt64 = 0) {
    self.proposed = proposed
    self.notarized = notarized
    self.executed = executed
    self.final = final
  }
}
