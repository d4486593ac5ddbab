import Primitives
import Reliability
import Testing

@Suite struct ProbeWindowTests {
  static let start: UnixSecond = 1_800_000_000
  static let ms = Duration64.millisecond
  static let quick = ProbeResult(.measured, latency: 5 * ms)

  @Test(arguments: [(3_600, 939_000), (86_400, 997_000)] as [(Int, Int64)])
  func aFlawlessWindowCountsAMinuteAsOneSample(seconds: Int, low: Int64) throws {
    let log = ProbeLog(first: Self.start, results: Array(repeating: Self.quick, count: 90_000))
    let share = try #require(log.window(last: seconds).share(within: 50 * Self.ms))
    #expect(share.effectiveSamples == Double(seconds / 60))
    #expect(share.interval.share == 1_000_000)
    #expect((low..<low + 1_000).contains(share.interval.low))
  }
}
