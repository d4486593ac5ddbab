import Primitives
import ServiceRuntime
import Testing

@Suite struct ChainClockTests {
  private static let second = Duration64.second
  private static let start = 1_800_000_000 * second

  /// Probes twice a second. A block is made every `heartbeat` seconds, and is seen `delay` later.
  private func follow(_ clock: inout ChainClock, seconds: Range<Int64>, heartbeat: Int64 = 1, delay: Int64 = 0) {
    for half in 2 * seconds.lowerBound..<2 * seconds.upperBound {
      let made = (half / 2 - delay) / heartbeat * heartbeat
      clock.note(blockTime: Self.start + made * Self.second, at: half * Self.second / 2)
    }
  }

  @Test(arguments: [-3_600, -7, 7, 3_600] as [Int64]) func aWrongClockIsReplaced(error: Int64) {
    var clock = ChainClock()
    follow(&clock, seconds: 0..<5)
    let (now, wall) = (5 * Self.second, Self.start + (5 + error) * Self.second)
    #expect(clock.error(wall: wall, at: now) == error * Self.second)
    #expect(clock.time(wall: wall, at: now) == Self.start + now)
    #expect(clock.signingTime(wall: wall, at: now) == Self.start + now + min(max(0, error), 25) * Self.second)
  }

  @Test func anIdleChainDoesNotMakeTheClockSeemFast() {
    var clock = ChainClock()
    for second in 50..<300 as Range<Int64> {
      follow(&clock, seconds: second..<second + 1, heartbeat: 60)
      #expect(clock.error(wall: Self.start + (second + 1) * Self.second, at: (second + 1) * Self.second) == nil)
    }
    #expect(clock.isCalibrated)
  }

  @Test func neitherAHaltNorSlowFinalityMovesTheTime() {
    var clock = ChainClock()
    follow(&clock, seconds: 0..<10)
    #expect(clock.skew(wall: Self.start + 3_600 * Self.second, at: 3_600 * Self.second) == 0)
    follow(&clock, seconds: 10..<200, delay: 8)
    #expect(clock.skew(wall: Self.start + 200 * Self.second, at: 200 * Self.second) == 0)
  }

  @Test(arguments: [Int64.min, -1, .max]) func noBlockTimeTraps(blockTime: Int64) {
    var clock = ChainClock()
    clock.note(blockTime: blockTime, at: Self.second)
    #expect(clock.time(wall: Self.start, at: 2 * Self.second) >= Self.start)
  }
}
