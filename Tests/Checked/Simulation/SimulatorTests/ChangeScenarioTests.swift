// The fault table of validator changes. `novation-lab simulate --succession` mixes the same faults at random.

import Primitives
import Scenarios
import Simulator
import TestSupport
import Testing

@Suite struct ChangeScenarioTests {
  @Test(arguments: ChangeScenario.all)
  func `CHANGE-1 to CHANGE-11, HEAL-2, RECONF-7, REKEY-4, REKEY-5, SHARE-9: every change ends as promised`(
    scenario: ChangeScenario
  ) {
    for seed in 1...TestVolume.choose(quick: 1, full: 4) as ClosedRange<UInt64> {
      let report = scenario.run(seed: seed)
      #expect(report.violations.isEmpty, "seed \(seed): \(report.violations.prefix(3))")
      #expect(report.marks[.blockCertified] > 0)
    }
  }

  @Test(arguments: TestVolume.choose(quick: MisfitScenario.sample, full: MisfitScenario.all))
  func `CHANGE-8: no change halts the chain, whatever is wrong with a member`(scenario: MisfitScenario) {
    let report = scenario.run(seed: 1)
    #expect(report.violations.isEmpty, "\(report.violations.prefix(3))")
  }
}
