// DSR-6 to DSR-8: the horizon, the target and the pace.

import Outage
import Primitives
import Testing

@testable import OutageFixtures

@Suite struct ScheduleTests {
  /// The rate in force after each of so many reviews on a healthy feed.
  func rates(_ chain: inout Chain, reviews: Int) -> [Int64] {
    (0..<reviews).map { _ in
      chain.skip(through: chain.now + day)
      return chain.schedule?.addOnPpm ?? -1
    }
  }

  /// A chain whose target is the maximum, just after its first review.
  func afterLongHalt() -> Chain {
    var chain = Chain()
    chain.halt(for: day)
    return chain
  }

  @Test func `DSR-6: the horizon is the least deadline with at most 2,592 late seconds`() {
    for (length, horizon) in [(2_593, 1), (2_594, 2), (2_656, 64), (2_657, 128), (4_640, 2_048), (9_000, 2_048)] {
      var chain = Chain()
      chain.halt(for: UInt64(length))
      #expect(chain.report?.horizonSeconds == UInt64(horizon), "\(length) s")
    }
  }

  @Test func `DSR-7: the target is 0.22 percent at 64 s and 1.54 percent at 1,024 s`() {
    let targets = OutageLimits.deadlines.map { OutageHorizon.targetPpm(horizonSeconds: $0, mostPpm: 100_000) }
    #expect(targets == [0, 0, 0, 0, 0, 912, 2_201, 4_025, 6_603, 10_250, 15_407, 22_701])
    for (horizon, target) in zip(OutageLimits.deadlines, targets) where horizon > 16 {
      let exact = 3.09e6 * (Double(horizon).squareRoot() - 4) / Double(365 * day).squareRoot()
      #expect((0..<1).contains(Double(target) - exact))
    }
    #expect(OutageHorizon.targetPpm(horizonSeconds: 2_048, mostPpm: 20_000) == 20_000)
    #expect(OutageHorizon.targetPpm(horizonSeconds: .max, mostPpm: 0) == 0)
  }

  @Test func `DSR-8: an announced rate waits a full day, and a long halt is one step`() {
    var chain = Chain()
    chain.halt(for: 10 * day + 5)
    let due = Timestamp(11 * day + 5) * Duration64.second
    #expect(chain.schedule == AddOnSchedule(addOnPpm: 0, nextAddOnPpm: 1_000, nextAt: due))
    chain.skip(through: 11 * day + 4)
    #expect(chain.schedule?.addOnPpm == 0)
    chain.run(through: 11 * day + 5)
    #expect(chain.schedule?.addOnPpm == 1_000)
    chain.halt(for: 10 * day)
    #expect(chain.schedule?.addOnPpm == 2_000 && chain.announced.count == 3)
  }

  @Test func `DSR-8: backdated blocks hold no review inside an outage`() {
    var chain = afterLongHalt()
    for second in [2 * day, 3 * day, 4 * day] { chain.block(at: second, by: 0, completing: second) }
    #expect(chain.schedule?.addOnPpm == 0)
  }

  @Test func `DSR-8: rises are skipped while the range is over a point above that of a week ago`() {
    var chain = afterLongHalt()
    chain.rangePpm = 190_000
    #expect(rates(&chain, reviews: 2) == [1_000, 2_000], "exactly one point is not stress")
    chain.rangePpm = 200_001
    // The announced rise is cancelled. Seven reviews on, the higher range is itself a week old.
    #expect(rates(&chain, reviews: 10) == Array(repeating: 2_000, count: 8) + [3_000, 4_000])
  }

  @Test func `DSR-8: the add-on falls under stress too`() {
    var chain = afterLongHalt()
    #expect(rates(&chain, reviews: 30).suffix(2) == [20_000, 19_000])
    chain.rangePpm = 400_000
    #expect(rates(&chain, reviews: 2) == [18_000, 17_000])
  }

  @Test func `DSR-8: a lower maximum cuts at once, and a higher one is approached at the pace`() {
    var chain = afterLongHalt()
    #expect(rates(&chain, reviews: 5).last == 5_000)
    let due = chain.schedule?.nextAt ?? 0
    chain.mostPpm = 1_500
    chain.block(at: chain.now)
    #expect(chain.announced.last?.schedule == AddOnSchedule(addOnPpm: 1_500, nextAddOnPpm: 1_500, nextAt: due))
    let count = chain.announced.count
    #expect(rates(&chain, reviews: 1) == [1_500] && chain.announced.count == count)
    chain.mostPpm = 20_000
    #expect(rates(&chain, reviews: 3) == [1_500, 2_500, 3_500])
  }
}
