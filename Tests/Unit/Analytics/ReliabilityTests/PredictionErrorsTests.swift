// PREDICT-7 of docs/spec/operations/reliability.md.

import Primitives
import Reliability
import Testing

@Suite struct PredictionErrorsTests {
  private static let ms = Duration64.millisecond

  /// A lone validator that takes `milliseconds` for every order.
  private func prediction(_ milliseconds: Int64) throws -> PredictedLatency {
    var input = ForecastInput(names: ["a"], own: 0, leaders: [0], seconds: [])
    (input.local.vote, input.local.execution) = ([milliseconds * Self.ms / 2], [milliseconds * Self.ms / 2])
    return try #require(FinalityForecast(input, kinds: [.now])?.now?.latency)
  }

  private func probes(_ milliseconds: Int64, failed: Int = 0) -> LatencyDistribution {
    LatencyDistribution(finite: Array(repeating: milliseconds * Self.ms, count: 60 - failed), infinite: failed)
  }

  @Test func aPredictionIsHeldAgainstTheFollowingMinute() throws {
    var errors = PredictionErrors()
    var asked: [Range<UnixSecond>] = []
    let (first, later) = (try prediction(11), try prediction(5))
    for second in 100..<225 as Range<UnixSecond> {
      errors.judge(at: second) { minute in
        asked.append(minute)
        #expect(second > minute.upperBound)
        return probes(10)
      }
      if errors.wantsPrediction(at: second) { errors.freeze(second == 100 ? first : later, at: second) }
    }
    #expect(asked == [101..<161, 161..<221])
    #expect(errors.comparisons.map(\.median.errorPpm) == [100_000, -500_000])
    #expect(errors.comparisons.map(\.endedAt) == [161, 221].map { $0 * Duration64.second })
    let summary = try #require(errors.summary)
    #expect(summary.minutes == 2 && summary.minutesWithinTolerance == 1 && summary.medianErrorPpm == 300_000)
  }

  @Test func anUnpredictedOutageIsAMiss() throws {
    var errors = PredictionErrors()
    errors.freeze(try prediction(10), at: 0)
    errors.judge(at: 70) { _ in probes(10, failed: 7) }
    errors.freeze(nil, at: 70)
    errors.judge(at: 140) { _ in probes(10, failed: 60) }
    #expect(errors.comparisons.map(\.p90.errorPpm) == [nil, nil])
    #expect(errors.comparisons.map(\.p90.isWithinTolerance) == [false, true])
    #expect(errors.summary?.medianErrorPpm == 0 && errors.summary?.p90ErrorPpm == nil)
  }

  @Test func onlyTheLastHourOfMinutesWithProbesIsKept() {
    var errors = PredictionErrors()
    errors.freeze(nil, at: 0)
    errors.judge(at: 100) { _ in LatencyDistribution(finite: [], infinite: 0) }
    #expect(errors.summary == nil)
    for minute in 1...70 as ClosedRange<UnixSecond> {
      errors.freeze(nil, at: 100 * minute)
      errors.judge(at: 100 * minute + 99) { _ in probes(1) }
    }
    #expect(errors.comparisons.count == 60 && errors.comparisons.last?.endedAt == 7_061 * Duration64.second)
  }

  @Test func aClockThatIsSetBackStartsANewMinute() {
    var errors = PredictionErrors()
    for now in [UnixSecond.max, .min, 5_000] { errors.freeze(nil, at: now) }
    #expect(!errors.wantsPrediction(at: 5_030) && errors.wantsPrediction(at: 1_000))
    errors.freeze(nil, at: 1_000)
    errors.judge(at: .max) { _ in probes(1) }
    #expect(errors.comparisons.last?.endedAt == 1_061 * Duration64.second)
    #expect(!errors.comparisons.contains { $0.endedAt == 5_061 * Duration64.second })
  }
}
