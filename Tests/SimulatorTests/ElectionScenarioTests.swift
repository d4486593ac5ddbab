// The fault table of elections. `novation simulate --elections` runs it with more seeds and sizes.

import Primitives
import Simulator
import TestSupport
import Testing

@Suite struct ElectionScenarioTests {
  private func check(_ options: SimulationOptions) {
    let report = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)\n\(report.command)")
    #expect(report.fallback.elections >= report.fallback.finalised && report.fallback.finalised >= 2)
  }

  /// Four validators in the quick suite; five, six or seven in the full one.
  @Test(arguments: ElectionScenario.allCases)
  func `ASYNC-1 to ASYNC-8: elections make blocks final under each fault`(scenario: ElectionScenario) {
    let run = TestVolume.choose(quick: 0, full: 1 + scenario.seed(run: 0) % 3)
    check(.elections(seed: scenario.seed(run: run), duration: 30 * Duration64.second))
  }

  @Test(arguments: TestVolume.choose(quick: [ElectionScenario.crashed], full: [.equivocatingCandidates]))
  func `ten validators elect despite three faulty ones`(scenario: ElectionScenario) {
    check(.elections(seed: scenario.seed(run: 0), validators: 10))
  }
}
