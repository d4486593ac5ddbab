// The profiles and guards of docs/spec/protocol/tuning.md in the simulator.

import Scenarios
import Primitives
import Simulator
import TestSupport
import Testing
import Tuning

@Suite struct TuningTests {
  private let ms = Duration64.millisecond

  /// Three seconds of load, without reads or prices, where every node has `profile`.
  private func run(_ profile: Profile, latency: Instant, rate: UInt64, absent: Set<Int> = []) -> SimulationReport {
    var options = SimulationOptions.calm(seed: 1, duration: 4 * Duration64.second)
    (options.network.latencyMin, options.network.latencyMean) = (latency, latency / 20)
    (options.load.rate, options.load.reads, options.load.oracleEvery) = (rate * 1_000, 0, 0)
    (options.clock.skew, options.absent) = (0, absent)
    options.tuning = TuningOptions(models: [.fixed(profile)])
    let report = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    return report
  }

  private func median(_ report: SimulationReport) throws -> Instant { try #require(report.latency(perMille: 500)) }

  @Test(arguments: TestVolume.first(1, of: [1, 2] as [UInt64])) func `TUNE-3: profile zero is the untuned replica`(
    seed: UInt64
  ) {
    var options = SimulationOptions.storm(seed: seed, duration: 15 * Duration64.second)
    options.measuresLinks = true
    let untuned = Simulation(options).run()
    options.tuning = TuningOptions(models: [.fixed(.heuristic)])
    #expect(Simulation(options).run().traceHash == untuned.traceHash)
  }

  @Test func `TUNE-3: a pause makes fewer blocks under load, and does not delay a lone order`() throws {
    let paused = Profile(pause: 5 * ms)
    #expect(run(paused, latency: ms / 5, rate: 400).height < run(.heuristic, latency: ms / 5, rate: 400).height * 3 / 4)
    // These orders often come in groups, of which only the first finds the network idle.
    #expect(try #require(run(paused, latency: ms / 5, rate: 5).latency(perMille: 200)) < 2 * ms)
  }

  @Test func `TUNE-3: a short batch delay is faster on long links, and a held batch waits`() throws {
    let heuristic = try median(run(.heuristic, latency: 30 * ms, rate: 100))
    #expect(try median(run(Profile(batchDelay: ms), latency: 30 * ms, rate: 100)) < heuristic - 2 * ms)
    let held = try median(run(Profile(batchDelay: 20 * ms, holdsBatches: true), latency: ms, rate: 5))
    #expect(try held > median(run(.heuristic, latency: ms, rate: 5)) + 15 * ms)
  }

  @Test func `TUNE-3: the timeout decides how long a dead leader costs`() throws {
    let slowest = try [75, 100, 300].map { percent in
      try #require(
        run(Profile(timeout: .scaled(percent: percent)), latency: 10 * ms, rate: 50, absent: [3]).latencies.last)
    }
    #expect(slowest[0] < slowest[1] && slowest[1] < slowest[2], "\(slowest)")
  }

  @Test func `TUNE-3: back-off overcomes a fixed timeout that is far too short`() {
    let report = run(Profile(timeout: .fixed(10 * ms)), latency: 100 * ms, rate: 20)
    #expect(report.nullifiedViews > 0 && report.receipts > 0)
  }

  @Test(arguments: [TuningScenario.mixedProfiles, .mixedIntervals])
  func `TUNE-3, PACE-7: no profile gives up on a correct leader`(scenario: TuningScenario) {
    for seed in TestVolume.choose(quick: [0, 13], full: Array(0..<16 as Range<UInt64>)) {
      let report = scenario.run(seed: seed)
      #expect(report.violations.isEmpty, "seed \(seed): \(report.violations)")
      #expect(report.receipts > 100)
    }
  }

  @Test(
    arguments: [
      TuningScenario.calmMarket, .smallBatches, .forgedFeatures, .badModel, .handOver, .forgedContexts, .badChallenger,
    ],
    TestVolume.first(1, of: [1, 2] as [UInt64]))
  func `TUNE-3, TUNE-5: limits and guards hold`(scenario: TuningScenario, seed: UInt64) {
    let report = scenario.run(seed: seed)
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.height > 5)
  }

  @Test func `TUNE-7: validators learn from their finality to stop holding batches`() throws {
    let held = Profile(batchDelay: 20 * ms, holdsBatches: true)
    let model = try TuningModel(name: "held", profiles: [.heuristic, held], tree: .learn([1, 0]))
    let site = Environment(latencies: Array(repeating: [ms, ms, ms, ms], count: 4), orders: OrderFlow(rate: 20))
    let samples = Trial(stages: [Stage(site, for: 16_000 * ms)], warmUp: 32_000 * ms, model: model, seed: 1).run()
      .samples
    // A challenger is in force for at most half of the time.
    #expect(samples.count { $0.profile == 0 && !$0.isGuarded } > samples.count * 5 / 8, "\(samples.map(\.profile))")
  }

  @Test func mixedAndWorstCaseProfilesAreSafeAndLiveUnderFaults() {
    let reports = cover(.tuned, seeds: TestVolume.choose(quick: 2, full: 24)) { .tuned(seed: $0) }
    #expect(reports.allSatisfy { $0.height > 0 })
  }
}
