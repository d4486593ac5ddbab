import Glibc
import Primitives
import Reliability
import Testing

@Suite struct ProbeWindowTests {
  static let start: UnixSecond = 1_800_000_000
  static let ms = Duration64.millisecond
  static let quick = ProbeResult(.measured, latency: 5 * ms)

  /// Outages of exponential length, 30 s on average, that take the given share of the time in the long run.
  @Test(arguments: [0.01, 0.05]) func dsr2_dailyIntervalsCoverClusteredOutages(unavailability: Double) throws {
    var random = SeededRandom(seed: 30)
    func exponential(mean: Double) -> Double { -mean * Glibc.log(Double(random.below(1 << 52) + 1) / Double(1 << 52)) }
    let truth = Int64((1 - unavailability) * 1e6)
    let days = 40
    var (covered, coveredIfIndependent) = (0, 0)
    for _ in 0..<days {
      var results: [ProbeResult?] = []
      var time = 0.0
      while results.count < 86_400 {
        for (result, mean) in [(Self.quick, 30 * (1 - unavailability) / unavailability), (ProbeResult(.down), 30)] {
          time += exponential(mean: mean)
          results += repeatElement(Optional(result), count: min(Int(time), 86_400) - results.count)
        }
      }
      let share = try #require(
        ProbeLog(first: Self.start, results: results).window(last: 86_400).share(within: Self.ms * 10))
      let independent = try #require(BinomialInterval(share.within, of: share.judged))
      if (share.interval.low...share.interval.high).contains(truth) { covered += 1 }
      if (independent.low...independent.high).contains(truth) { coveredIfIndependent += 1 }
    }
    #expect(covered * 100 >= days * 95)
    #expect(coveredIfIndependent * 100 <= days * 40)
  }
}
