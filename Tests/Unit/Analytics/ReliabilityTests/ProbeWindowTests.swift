import Glibc
import Primitives
import Reliability
import Testing

@Suite struct ProbeWindowTests {
  static let start: UnixSecond = 1_800_000_000
  static let ms = Duration64.millisecond
  static let quick = ProbeResult(.measured, latency: 5 * ms)

  @Test(arguments: [(3_600, 939_000), (86_400, 997_000)] as [(Int, Int64)])
  func dsr2_aFlawlessWindowCountsAMinuteAsOneSample(seconds: Int, low: Int64) throws {
    let log = ProbeLog(first: Self.start, results: Array(repeating: Self.quick, count: 90_000))
    let share = try #require(log.window(last: seconds).share(within: 50 * Self.ms))
    #expect(share.effectiveSamples == Double(seconds / 60))
    #expect(share.interval.share == 1_000_000)
    #expect((low..<low + 1_000).contains(share.interval.low))
  }

  @Test func dsr2_aLongRunOfFailuresLeavesFewerSamples() throws {
    let results = (0..<3_600).map { (1_000..<1_100).contains($0) || $0 == 7 ? ProbeResult(.down) : Self.quick }
    let window = ProbeLog(first: Self.start, results: results).window(last: 3_600)
    let share = try #require(window.share(within: Duration64.second))
    #expect(share.within == 3_499 && share.longestFailure == 100 && share.effectiveSamples == 18)
    // Wilson's formula for p = 3,499 / 3,600 and n = 18.
    #expect(abs(share.interval.low - 780_838) <= 2 && abs(share.interval.high - 997_040) <= 2)
  }

  @Test func dsr1_aProbeIsJudgedOnlyOnceItIsASecondOld() {
    let young = ProbeResult(.measured, offset: 500 * Self.ms, latency: Self.ms)
    let window = ProbeLog(first: Self.start, results: [Self.quick, ProbeResult(.pending), young]).window(last: 60)
    for deadline in [10 * Self.ms, Duration64.minute] {
      #expect(window.share(within: deadline).map { [$0.within, $0.judged] } == [1, 2])
    }
  }

  @Test func dsr1_theShareNeverFallsAsTheDeadlineGrows() {
    for seed in 0..<300 as Range<UInt64> {
      var random = SeededRandom(seed: seed)
      let results = (0..<2 + random.below(60)).map { _ in
        ProbeResult(
          random.below(8) == 0 ? ProbeOutcome.allCases[Int(random.below(7))] : .measured,
          offset: Int64(random.below(1_000)) * Self.ms, latency: Self.ms << random.below(random.below(13) + 1))
      }
      let window = ProbeLog(first: Self.start, results: results).window(last: 3_600)
      let shares = (0..<17).compactMap { window.share(within: Self.ms << $0)?.interval.share }
      #expect(shares.count == 17 && shares == shares.sorted(), "seed \(seed)")
    }
  }

  @Test func dsr1_failuresAreInfiniteInQuantiles() {
    let failures = [ProbeOutcome.refused, .missed, .unfinished, .down, .pending].map { ProbeResult($0) }
    let successes = (1...95).map { ProbeResult(.measured, latency: $0 * Self.ms) }
    let latencies = ProbeLog(first: Self.start, results: failures + successes).window(last: 3_600).latencies
    #expect([0, 70, 500, 950].map(latencies.quantile) == [1, 7, 50, 95].map { $0 * Self.ms })
    #expect([960, 1_000, 2_000].allSatisfy { latencies.quantile(perMille: $0) == nil } && latencies.count == 100)
  }

  @Test func aFailedProbeLastsUntilALaterOneIsFinal() {
    let (down, late) = (ProbeResult(.down), ProbeResult(.measured, offset: 500 * Self.ms, latency: 5 * Self.ms))
    let log = ProbeLog(first: Self.start, results: [Self.quick, down, down, late, down, down])
    #expect(log.window(last: 60).waits == [5, 2_505, 1_505, 5, 2_000, 1_000].map { $0 * Self.ms })
    #expect(log.failingFor == 2 * Duration64.second)
  }

  @Test func theTimelineHasNoDataBeforeTheFirstProbe() {
    let results = (0..<2_000).map { $0 < 90 ? ProbeResult(.down) : Self.quick }
    let timeline = ProbeLog(first: Self.start, results: results).timeline(bucketSeconds: 900)
    #expect(timeline.count == 96 && timeline.dropLast(3).allSatisfy { $0.share(within: Duration64.second) == nil })
    #expect(timeline.suffix(3).map(\.count) == [900, 900, 200] && timeline[93].span.lowerBound == Self.start)
    #expect(timeline[93].share(within: Duration64.second)?.interval.share == 900_000)
  }
}
