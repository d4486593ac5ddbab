// The prediction on networks that are small enough to work out by hand. `SimulatorTests` holds it against real replicas.

import Primitives
import Reliability
import Testing

@Suite struct FinalityForecastTests {
  private static let ms = Duration64.millisecond

  /// Sixteen equal seconds of one-way delays in milliseconds, seen from validator 0.
  private func input(_ count: Int = 4, delay: (Int, Int) -> Int64) -> ForecastInput {
    let second: [[Instant?]] = (0..<count).map { from in (0..<count).map { 2 * delay(from, $0) * Self.ms } }
    return ForecastInput(
      names: (0..<count).map { "v\($0)" }, own: 0, leaders: Array(0..<count),
      seconds: Array(repeating: second, count: 16))
  }

  private func now(_ input: ForecastInput) throws -> PredictedLatency {
    try #require(FinalityForecast(input, kinds: [.now])?.now?.latency)
  }

  @Test func `PREDICT-4: an order takes three delays, or two if its node leads`() throws {
    let latency = try now(input { _, _ in 5 })
    #expect(latency.share(within: 10 * Self.ms) == 0)
    #expect((150_000...350_000).contains(latency.share(within: 11 * Self.ms)))
    #expect(latency.median.map { $0 / Self.ms } == 15)
  }

  @Test func `PREDICT-4: the slow path takes one delay more`() throws {
    var seven = input(7) { _, _ in 10 }
    seven.down = [1]
    #expect(try now(seven).median.map { $0 / Self.ms } == 30)
    seven.down = [1, 4]
    #expect(try now(seven).median.map { $0 / Self.ms } == 42, "and a Finalize waits 2 ms for a journal write")
  }

  @Test func `PREDICT-4: under load an order waits for the view in progress`() throws {
    var loaded = input { _, _ in 50 }
    let idle = try #require(try now(loaded).median)
    loaded.traffic = Array(repeating: .init(ordersPerSecond: 1_000), count: 4)
    let busy = try #require(try now(loaded).median)
    #expect(idle / Self.ms == 150)
    #expect((180...230).contains(busy / Self.ms))
  }

  @Test func `PACE-7: a block interval delays orders under load by about half of itself, and no lone order`() throws {
    func added(ordersPerSecond: Double) throws -> Instant {
      var network = input { _, _ in 1 }
      network.traffic = Array(repeating: .init(ordersPerSecond: ordersPerSecond), count: 4)
      let without = try #require(try now(network).median)
      network.pacing.pause = 25 * Self.ms
      return try #require(try now(network).median) - without
    }
    #expect(try added(ordersPerSecond: 0) == 0)
    #expect((10...18).contains(try added(ordersPerSecond: 25) / Self.ms))
  }

  @Test func `PREDICT-2: journal waits count once`() throws {
    var slow = input { _, _ in 12 }
    (slow.local.echoWait, slow.local.vote, slow.local.execution) = ([4 * Self.ms], [3 * Self.ms], [Self.ms])
    // Three links of 10 ms, three writes and one execution.
    #expect(try now(slow).median == 40 * Self.ms)
  }

  @Test func `PREDICT-5: a second without a quorum fails its share of the draws`() throws {
    var flaky = input { _, _ in 5 }
    for second in [3, 4, 9, 15] {
      for silent in [2, 3] {
        for other in 0..<4 {
          (flaky.seconds[second][silent][other], flaky.seconds[second][other][silent]) = (.max, .max)
        }
      }
    }
    let latency = try now(flaky)
    #expect(abs(latency.share(within: Duration64.minute) - 750_000) <= 2_000)
    #expect(latency.median != nil && latency.p90 == nil)
  }

  @Test func aNodesOwnStartIsNoOutage() throws {
    var restarted = input { _, _ in 5 }
    for second in [0, 1, 8] {
      for other in 1..<4 { (restarted.seconds[second][0][other], restarted.seconds[second][other][0]) = (.max, .max) }
    }
    var early = restarted
    early.seconds.removeLast(14)
    early.dropSecondsOfStart()
    #expect(FinalityForecast(early) == nil)
    restarted.dropSecondsOfStart()
    #expect(restarted.seconds.count == 14)
    #expect(try abs(now(restarted).share(within: Duration64.minute) - 928_571) <= 2_000, "a later outage counts")
  }

  @Test func oneBrokenLinkIsNoOutage() throws {
    var broken = input { _, _ in 5 }
    for second in 0..<16 { (broken.seconds[second][0][1], broken.seconds[second][1][0]) = (.max, .max) }
    #expect(try now(broken).share(within: 2 * Duration64.second) == 1_000_000)
  }

  @Test func `PREDICT-6: the scenarios take down whoever is missed most`() throws {
    var near = input { $0 == 3 || $1 == 3 ? 100 : 1 }
    let scenarios = try #require(FinalityForecast(near)).scenarios
    #expect(scenarios.map(\.kind) == [.now, .oneDown, .faultyDown])
    #expect(scenarios.map(\.down) == [[], ["v1"], ["v1"]])
    // The means of 2, 3, 3, 201 and of 200, 300, 201, 201.
    #expect(scenarios.map(\.paths) == [52_250_000, 225_500_000, 225_500_000])
    #expect(scenarios[0].latency.share(within: 50 * Self.ms) > 950_000, "the far leader's view times out")
    #expect(scenarios[1].latency.share(within: 190 * Self.ms) == 0)

    near.down = [3]
    let degraded = try #require(FinalityForecast(near)).scenarios
    #expect(degraded.map(\.down) == [["v3"], ["v1", "v3"], ["v3"]])
    #expect(degraded[1].paths == nil && degraded[1].latency.share(within: .max) == 0)
    near.down = [2, 3]
    #expect(FinalityForecast(near)?.scenarios.isEmpty == true)
  }

  @Test func whatDescribesNoCommitteeGivesNoForecast() throws {
    let good = input { _, _ in 5 }
    let changes: [(inout ForecastInput) -> Void] = [
      { $0.seconds = [] }, { $0.seconds = [[[nil]]] }, { $0.own = 4 }, { $0.leaders = [0, 1, 1, 3] }, { $0.names = [] },
    ]
    for change in changes {
      var bad = good
      change(&bad)
      #expect(FinalityForecast(bad) == nil)
    }
    #expect(FinalityForecast(input(FinalityForecast.validatorsMax + 1) { _, _ in 5 }) == nil)
    let alone = try #require(FinalityForecast(ForecastInput(names: ["a"], own: 0, leaders: [0], seconds: [])))
    #expect(alone.scenarios.map(\.kind) == [.now, .faultyDown])
    #expect(alone.now?.latency.share(within: Self.ms) == 1_000_000)
  }

  @Test func equalSeedsGiveEqualForecasts() {
    var loaded = input { _, _ in 20 }
    loaded.traffic = Array(repeating: .init(ordersPerSecond: 5, carriesPrices: true), count: 4)
    let forecasts = [1, 1, 2].map { FinalityForecast(loaded, seed: $0, kinds: [.now]) }
    #expect(forecasts[0] == forecasts[1] && forecasts[0] != forecasts[2])
  }
}
