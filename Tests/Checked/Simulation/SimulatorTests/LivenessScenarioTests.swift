// The attacks of docs/spec/protocol/liveness.md in the simulator.

import TestSupport
import Scenarios
import Primitives
import Simulator
import Testing

@Suite struct LivenessScenarioTests {
  @Test(arguments: TestVolume.first(1, of: [18, 0] as [UInt64]), [4, newestProtocolVersion])
  func `ASYNC-10: a last block that is not final is no dead end`(seed: UInt64, version: ProtocolVersion) {
    let report: SimulationReport = LivenessScenario.deadEnd.run(seed: seed, version: version)
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.successions == 1)
  }

  @Test(arguments: [LivenessScenario.withheldVotes, .missedFinality])
  func `CONS-16, PACE-2: an order waits for no heartbeat`(scenario: LivenessScenario) {
    let report: SimulationReport = scenario.run(seed: 1)
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.height > 12)
  }

  @Test(arguments: TestVolume.first(1, of: 0..<6 as Range<UInt64>)) func `TUNE-5: late voters do not inflate D`(
    seed: UInt64
  ) {
    let report: SimulationReport = LivenessScenario.lateVoters.run(seed: seed)
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.height > 30)
  }

  @Test(arguments: TestVolume.first(1, of: 0..<6 as Range<UInt64>)) func `TIME-1: no backdated block is notarised`(
    seed: UInt64
  ) {
    let report: SimulationReport = LivenessScenario.backdating.run(seed: seed)
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.height > 10 && report.nullifiedViews > 0)
  }

  @Test(arguments: TestVolume.first(2, of: 0..<6 as Range<UInt64>))
  func `PACE-1, PACE-2: a round of prices takes one prompt block`(seed: UInt64) {
    let report: SimulationReport = LivenessScenario.withheldPrices.run(seed: seed)
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.height > 40 && report.nullifiedViews == 0)
  }
}
