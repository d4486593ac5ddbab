// The fault table of elections. `novation-lab simulate --elections` runs it with more seeds and sizes.

import Primitives
import Simulator
import TestSupport
import Testing

@Suite struct ElectionScenarioTests {
  static let quick: [ElectionScenario] = [.equivocatingCandidates, .flood, .restartBeforeReady, .sealedOrders]
  /// The others have four validators.
  private static let sizes: [ElectionScenario: Int] = [
    .falseShares: 5, .falseAnswers: 6, .earlyNullify: 7, .crashed: 10,
  ]

  @Test(arguments: TestVolume.choose(quick: quick, full: ElectionScenario.allCases))
  func `ASYNC-1 to ASYNC-8: elections make blocks final under each fault`(scenario: ElectionScenario) {
    let options = SimulationOptions.elections(
      seed: scenario.seed(run: 0), validators: Self.sizes[scenario], duration: 30 * Duration64.second)
    let report = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)\n\(report.command)")
    #expect(report.fallback.elections > 2 && report.fallback.finalised > 2)
  }

  /// The table above has both scenarios under the newest version, and only at full volume.
  @Test(
    arguments: TestVolume.choose(
      quick: [(.lastBlock, newestProtocolVersion)], full: [(.validatorChange, 4), (.lastBlock, 4)])
      as [(ElectionScenario, ProtocolVersion)])
  func `ASYNC-10, CHANGE-4: a committee hands over during elections`(
    scenario: ElectionScenario, version: ProtocolVersion
  ) {
    var options = SimulationOptions.elections(seed: scenario.seed(run: 0))
    options.version = version
    let report = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.successions == 1)
  }

  /// The new key may also arrive in a reserved view, which has no coin.
  @Test func `ASYNC-5: validators agree although they elect under different keys`() {
    let isReached = (21...32 as ClosedRange<UInt64>).contains { run in
      let report = Simulation(.elections(seed: ElectionScenario.renewal.seed(run: run), validators: 4)).run()
      #expect(report.violations.isEmpty, "\(report.violations)\n\(report.command)")
      return report.marks[.twoCoinsInView] > 0
    }
    #expect(isReached)
  }
}
