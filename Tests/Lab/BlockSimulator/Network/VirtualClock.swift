// The time that all simulated networks of one run share.

public import Primitives

public final class VirtualClock {
  /// 2026-01-05 08:00 UTC, a whole hour.
  public static let start: Timestamp = 1_767_600_000 * Duration64.second
  /// The longest gap between two blocks that always counts fully as running time.
  public static let stride: Timestamp = 2 * Duration64.second

  /// A network that makes no block while this advances is halted.
  public var now: Timestamp

  public init(now: Timestamp = VirtualClock.start) { self.now = now }

  /// Lets `span` pass while every network makes blocks, so that their running time advances by as much.
  public func advance(by span: Timestamp, _ networks: [SimulatedNetwork]) {
    let blockTimes: Timestamp = Int64(networks.count) * SimulatedNetwork.blockTime
    var left: Timestamp = span
    while left > 0 {
      let step: Timestamp = min(left, Self.stride)
      now += max(0, step - blockTimes)
      for network in networks { network.makeBlock() }
      left -= step
    }
  }
}
