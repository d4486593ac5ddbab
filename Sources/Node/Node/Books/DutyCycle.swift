import Primitives

/// Divides a thread's work into short slices with long rests, so that it never holds a core for long.
public struct DutyCycle {
  private static let sliceMin: Int64 = Duration64.millisecond / 2
  private static let restFactor: Int64 = 12
  /// Also the longest that a resting thread can delay one that needs its result.
  private static let restMax: Int64 = 25 * Duration64.millisecond

  private var sliceStart: Int64

  /// Both times are the processor time that the thread has used, in nanoseconds.
  public init(threadTime: Int64) { sliceStart = threadTime }

  /// How long to rest now, or nil to go on.
  public mutating func rest(threadTime: Int64) -> Int64? {
    let slice: Int64 = threadTime - sliceStart
    guard slice >= Self.sliceMin else { return nil }
    sliceStart = threadTime
    return min(slice * Self.restFactor, Self.restMax)
  }
}
