// SURF-2 to SURF-4 with real replicas.

import Scenarios
import Simulator
import TestSupport
import Testing

@Suite struct SurfaceScenarioTests {
  @Test(arguments: TestVolume.first(1, of: [4, 7]))
  func `SURF-3: marks follow a crash without arbitrage while f validators lie`(validators: Int) {
    for seed: UInt64 in 1...TestVolume.choose(quick: 1, full: 10) {
      var scenario = SurfaceScenario(seed: seed, validators: validators)
      let report = scenario.run()
      #expect(report.violations.isEmpty, "seed \(seed): \(report.violations)")
      #expect(scenario.audited > 400 && scenario.repaired > scenario.audited / 5)
    }
  }
}
