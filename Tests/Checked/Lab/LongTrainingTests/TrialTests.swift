// What a trial measures, on networks whose behaviour can be worked out by hand.

import Primitives
import Simulator
import Testing
import Training
import Tuning

@Suite struct TrialTests {
  private static let millisecond = Duration64.millisecond

  private func environment(apart: Instant = 20 * millisecond, _ adjust: (inout Environment) -> Void = { _ in })
    -> Environment
  {
    var environment = Environment(
      latencies: Array(repeating: Array(repeating: apart, count: 4), count: 4), orders: OrderFlow(rate: 20))
    adjust(&environment)
    return environment
  }

  private func run(_ stages: Environment..., seconds: Instant = 3, profile: Profile = .heuristic) -> TrialResult {
    Trial(
      stages: stages.map { Stage($0, for: seconds * Duration64.second) }, warmUp: 2 * Duration64.second,
      model: .fixed(profile), seed: 5
    ).run()
  }

  @Test func ordersTakeAFewMessageDelaysAndCostProcessorTime() throws {
    let result = run(environment())
    #expect((40...80).contains(result.latencies.count))
    #expect(try #require(result.latencies.first) >= 40 * Self.millisecond)
    #expect(try #require(result.latencies.last) <= 200 * Self.millisecond)
    #expect(result.processorTime > 0)
    #expect(result.samples.count == 3 * 4)
    #expect(result.samples.allSatisfy { (40_000...46_000).contains($0.features[.roundTrip]) })
  }

  @Test func everyProfileMeetsTheSameOrders() {
    let (plain, held) = (
      run(environment()), run(environment(), profile: Profile(batchDelay: 20 * Self.millisecond, holdsBatches: true))
    )
    #expect(plain.latencies.count == held.latencies.count)
    #expect(plain.latencies.reduce(0, +) < held.latencies.reduce(0, +))
  }

  @Test func unfinishedOrdersCountAsTenSecondsAndDoNotSlowTheArrivals() {
    let cut = run(environment(), environment(apart: Duration64.minute), seconds: 2)
    #expect(cut.latencies.count == run(environment(), environment(), seconds: 2).latencies.count)
    let failed = cut.latencies.count { $0 == 10 * Duration64.second }
    #expect(failed > cut.latencies.count / 3 && failed < cut.latencies.count * 2 / 3)
  }

  @Test func aLaterStageChangesTheMachines() throws {
    let slow = environment {
      ($0.sync, $0.slowdownPercent, $0.disturbance) = (10 * Self.millisecond, 400, .crashed)
    }
    let samples = run(environment(), slow).samples
    let (first, last) = (try #require(samples.first).features, try #require(samples.last).features)
    #expect(first[.reached] == 100 && last[.reached] == 75)
    #expect(last[.journalSync] > 5 * first[.journalSync])
    #expect(last[.verification] > first[.verification])
  }

  @Test func eachFaultLengthensTheTailButLosesNoOrder() throws {
    let episodes = Episodes(length: 500 * Self.millisecond, every: Duration64.second)
    let calm = try #require(run(environment()).latencies.last)
    let faults = [.pausing(episodes), .flapping(episodes), .late(200 * Self.millisecond)].map { (fault: Disturbance) in
      environment { $0.disturbance = fault }
    }
    for faulty in faults + [environment { $0.retransmitEvery = Duration64.second }] {
      let slowest = try #require(run(faulty).latencies.last)
      #expect(slowest > calm && slowest < 2 * Duration64.second, "\(faulty)")
    }
  }

  @Test func theMarketDayShowsInV() {
    func volatility(_ percent: Int64) -> Int64? {
      let market = environment { ($0.dailyVolatilityPercent, $0.orders.rate) = (percent, 0) }
      return run(market, seconds: 8).samples.last?.features[.volatility]
    }
    #expect(volatility(1) == 100)
    #expect(volatility(40) == 400)
  }
}
