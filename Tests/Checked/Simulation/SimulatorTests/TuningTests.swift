// Passing over slow leaders (docs/spec/protocol/tuning.md), and the waits of PACE-7 and PACE-11, in the simulator.

import Primitives
import Scenarios
import Simulator
import TestSupport
import Testing

@Suite struct TuningTests {
  private let ms = Duration64.millisecond

  private func run(_ options: SimulationOptions) -> SimulationReport {
    let report = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    return report
  }

  @Test(arguments: [false, true]) func `TUNE-9: without a slow leader the learner changes nothing`(isWorldwide: Bool) {
    var options = TuningScenario.options(seed: 1, validators: 4) { isWorldwide ? TuningScenario.continents($0, $1) : 1 }
    options.duration = 20_000 * ms
    let learning = run(options)
    options.tuning = TuningOptions(learns: [false])
    #expect(run(options).traceHash == learning.traceHash)
  }

  @Test func `TUNE-11: passing over a distant leader speeds up the near clients, and does not slow down its own`()
    throws
  {
    func medians(learns: Bool) throws -> [Instant] {
      try [0, 3].map { validator in
        var options = TuningScenario.options(seed: 1, validators: 4) { max($0, $1) == 3 ? 73 : 5 }
        (options.tuning, options.load.rate) = (TuningOptions(learns: [learns]), 20_000)
        let probed = ProbedRun(options, validator: validator, probes: 100, pause: 60 * ms)
        #expect(probed.violations.isEmpty, "\(probed.violations)")
        return try #require(probed.latencies.compactMap(\.self).sorted().quantile(perMille: 500))
      }
    }
    let (waiting, passing) = (try medians(learns: false), try medians(learns: true))
    #expect(passing[0] <= waiting[0] * 7 / 10 && passing[1] <= waiting[1], "\(passing) against \(waiting)")
  }

  @Test(arguments: TuningScenario.allCases) func `TUNE-9 to TUNE-13, PACE-7: the scenario holds`(
    scenario: TuningScenario
  ) {
    for seed in TestVolume.choose(quick: [0, 3], full: Array(0..<16 as Range<UInt64>)) {
      let report = scenario.run(seed: seed)
      #expect(report.violations.isEmpty, "seed \(seed): \(report.violations)")
      #expect(report.receipts > (scenario == .quietReads ? 20 : scenario == .mixedIntervals ? 100 : 50))
    }
  }

  @Test(arguments: BundleWaitScenario.allCases)
  func `PACE-11: a leader waits for bundles, but not for long`(scenario: BundleWaitScenario) {
    for seed in TestVolume.choose(quick: [0, 1], full: Array(0..<8 as Range<UInt64>)) {
      let report = scenario.run(seed: seed)
      #expect(report.violations.isEmpty, "seed \(seed): \(report.violations)")
    }
  }

  @Test func `PACE-7: an interval makes fewer blocks under load, and does not delay a lone order`() throws {
    func report(interval: Instant, rate: UInt64) -> SimulationReport {
      var options = SimulationOptions.calm(seed: 1, duration: 4 * Duration64.second)
      (options.network.latencyMin, options.network.latencyMean, options.clock.skew) = (ms / 5, ms / 100, 0)
      (options.load.rate, options.load.reads, options.load.oracleEvery) = (rate * 1_000, 0, 0)
      options.tuning = TuningOptions(intervals: [interval])
      return run(options)
    }
    #expect(report(interval: 5 * ms, rate: 400).height < report(interval: 0, rate: 400).height * 3 / 4)
    // These orders often come in groups, of which only the first finds the network idle.
    #expect(try #require(report(interval: 5 * ms, rate: 5).latency(perMille: 200)) < 2 * ms)
  }

  @Test func distantValidatorsAreSafeAndLiveUnderFaults() {
    let reports = cover(.tuned, seeds: TestVolume.choose(quick: 2, full: 24)) { .tuned(seed: $0) }
    #expect(reports.allSatisfy { $0.height > 0 })
  }
}
