// CLOCK-1 (docs/spec/protocol/liveness.md): which time a running node goes by when the system clock jumps.

public import Primitives

/// Turns readings of a machine's clocks into the `Moment` that a replica is given.
///
/// CONS-14 protects the chain from f wrong clocks, but not from an error that all of them share. So after a large jump the node
/// keeps its own time, counted by the boot clock, until there is a reason to believe the system clock.
public struct ClockGuard: Sendable {
  /// The largest jump that is followed at once.
  public static let jumpMax: Int64 = Duration64.minute

  /// The node's time minus the boot clock.
  private var offset: Int64
  /// The lowest offset under which the node did not start before its last block.
  private let offsetMin: Int64
  /// The jump, and since when by the boot clock; nil while the node follows the system clock.
  private var ignored: (jump: Int64, since: Instant)?
  /// The time of the newest final block.
  public private(set) var blockTime: Timestamp

  /// A node that starts takes the system clock as it is, however long ago `blockTime` was.
  public init(system: Timestamp, sinceBoot: Instant, blockTime: Timestamp) {
    offset = system - sinceBoot
    offsetMin = blockTime - sinceBoot
    self.blockTime = blockTime
  }

  public var isIgnoringJump: Bool { ignored != nil }

  public mutating func noteFinalBlock(at time: Timestamp) { blockTime = time }

  /// `sinceBoot` is a monotonic clock that also runs while the machine is suspended.
  public mutating func read(system: Timestamp, sinceBoot: Instant, monotonic: Instant) -> Moment {
    let own = sinceBoot + offset
    // A second jump starts its own wait.
    var wait = ignored ?? (jump: system - own, since: sinceBoot)
    if abs(system - own - wait.jump) > Self.jumpMax { wait = (system - own, sinceBoot) }
    guard believes(system, over: own, ignoredFor: sinceBoot - wait.since) else {
      ignored = wait
      return Moment(monotonic: monotonic, wall: own, ignoredJump: system - own)
    }
    (offset, ignored) = (system - sinceBoot, nil)
    return Moment(monotonic: monotonic, wall: system)
  }

  private func believes(_ system: Timestamp, over own: Timestamp, ignoredFor duration: Int64) -> Bool {
    let jump = system - own
    // A jump that lasts may be real: all machines were paused together. The more harm it can do, the longer it has to last.
    if abs(jump) <= max(Self.jumpMax, duration) || Mutant.has(.clockJumpFollowed) { return true }
    // A quorum agrees with the system clock: this machine alone was paused, or started with a wrong clock.
    if abs(Int128(system) - Int128(blockTime)) < abs(Int128(own) - Int128(blockTime)) { return true }
    // What looked like downtime at the start may have been a clock that was ahead, also on every other machine.
    return jump < 0 && offset + jump + Self.jumpMax >= offsetMin
  }
}
