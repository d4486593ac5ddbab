// The opening sentence of the reliability report never claims more than was measured.

import Primitives
import Reliability
import Server
import Testing

@Suite struct ReliabilityTextTests {
  private static func probes(_ count: Int, milliseconds: Int64) -> [ProbeResult?] {
    Array(repeating: ProbeResult(.measured, latency: milliseconds * Duration64.millisecond), count: count)
  }

  private static func failures(_ count: Int, _ outcome: ProbeOutcome = .down) -> [ProbeResult?] {
    Array(repeating: ProbeResult(outcome), count: count)
  }

  private func summary(_ results: [ProbeResult?], _ period: ReliabilityPeriod = .hour, target: Int64? = nil) -> String {
    ProbeDigest(ProbeLog(first: 1_800_000_000, results: results), period: period).summary(target: target)
  }

  @Test func percentagesAreNeverRoundedUp() throws {
    var random = SeededRandom(seed: 1)
    let shares =
      [0, 1, 998_999, 999_000, 999_899, 999_900, 999_999, 1_000_000] + (0..<500).map { _ in random.below(1_000_001) }
    for share in shares.map({ Int64($0) }) {
      let shown = try #require(Decimal.parse(ReliabilityText.percent(share).dropLast(2), scale: 4))
      #expect(shown <= share && share - shown < 1_000)
      #expect(try #require(Decimal.parse(ReliabilityText.cell(share), scale: 4)) <= share)
      #expect(try #require(Decimal.parse(ReliabilityText.cell(share, roundingUp: true), scale: 4)) >= share)
    }
  }

  @Test func oneFailureInADayShows() {
    let results = Self.failures(1) + Self.probes(86_399, milliseconds: 3)
    #expect(summary(results, .day) == "99.998 % of orders were final within 10 ms in the last 24 hours.")
    #expect(summary(results) == "100 % of orders were final within 10 ms in the last hour.")
  }

  @Test func theDeadlineIsTheOneThatOrdersMeetWhileTheNetworkIsUp() {
    let results = Self.failures(10) + Self.probes(1_000, milliseconds: 30) + Self.probes(2_590, milliseconds: 3)
    #expect(summary(results) == "99.7 % of orders were final within 50 ms in the last hour.")
    #expect(summary(results, target: 7) == "71.9 % of orders were final within 7 ms in the last hour.")
    #expect(summary(Self.probes(3_600, milliseconds: 1_500)) == "0 % of orders were final within 1 s in the last hour.")
  }

  @Test func aYoungNodeNamesWhatItCovers() {
    #expect(
      summary(Self.probes(725, milliseconds: 200), .day)
        == "100 % of orders were final within 250 ms in the last 12 min 5 s.")
    #expect(summary([]).hasPrefix("There is no result yet"))
    let young = ProbeResult(.measured, offset: 500 * Duration64.millisecond)
    #expect(summary([young]).hasPrefix("There is no result yet"))
  }

  @Test func dsr10_aHaltComesBeforeFlawlessFinality() {
    let rejected = ProbeResult(.measured, latency: 3 * Duration64.millisecond, isMarketClosed: true)
    let results = Self.probes(3_528, milliseconds: 3) + Array(repeating: rejected, count: 72)
    let past =
      "Trading was possible for 98 % of the last hour. 100 % of orders were final within 10 ms in the last hour."
    #expect(summary(results) == past)
    let digest = ProbeDigest(ProbeLog(first: 1_800_000_000, results: results), period: .hour)
    #expect(digest.summary(target: nil, closure: "BTC is halted") == "BTC is halted. " + past)
    #expect(digest.totals.tradableShare == "0.980000")
  }

  @Test func anOutageComesFirst() {
    let before = Self.probes(3_600, milliseconds: 3)
    #expect(
      summary(before + Self.failures(4, .pending) + Self.failures(8, .refused))
        == "Orders have been failing for 12 s; 99.6 % were final within 10 ms in the last hour.")
    #expect(summary(before + Self.failures(2, .pending)).hasPrefix("99.94 % of orders"))
  }

  @Test func theTimelineTellsDowntimeFromNoData() {
    let log = ProbeLog(first: 1_800_000_000, results: Self.failures(900) + Self.probes(900, milliseconds: 3))
    let intervals = ReliabilityDocument.Timeline(log).intervals
    #expect(intervals.count == 96)
    #expect(intervals.suffix(3).map { [$0.samples, $0.within] } == [[0, 0], [900, 0], [900, 900]])
  }
}
