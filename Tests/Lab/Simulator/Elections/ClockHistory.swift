// The jumps of the machines' wall clocks, so that a check of a reading allows for exactly those that came after it.

import Primitives

struct ClockHistory {
  /// By host number, in order of time: each skew that has ended.
  private var ended: [Int: [(at: Instant, skew: Instant)]] = [:]

  /// Before the host's clock is set.
  mutating func noteJump(of host: SimulatedHost, at now: Instant) {
    ended[host.number, default: []].append((now, host.clock.skew))
  }

  /// By how much the host's clock has been behind and ahead of its present setting.
  func offsets(of host: SimulatedHost, since start: Instant) -> (behind: Instant, ahead: Instant) {
    var (lowest, highest) = (host.clock.skew, host.clock.skew)
    for (at, skew) in (ended[host.number] ?? []).reversed() {
      guard at >= start else { break }
      (lowest, highest) = (min(lowest, skew), max(highest, skew))
    }
    return (host.clock.skew - lowest, highest - host.clock.skew)
  }
}
