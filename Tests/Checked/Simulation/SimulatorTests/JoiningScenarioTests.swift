// Nodes that join after all founders were replaced, while the founders' disks continue the chain.

import Scenarios
import Simulator
import TestSupport
import Testing

@Suite struct JoiningScenarioTests {
  @Test(arguments: JoiningScenario.all)
  func `JOIN-1 to JOIN-4: an invited node joins the true chain, and never serves that of retired validators`(
    scenario: JoiningScenario
  ) {
    for seed in 1...TestVolume.choose(quick: 2, full: 8) as ClosedRange<UInt64> {
      let violations = scenario.run(seed: seed)
      #expect(violations.isEmpty, "seed \(seed): \(violations.prefix(3))")
    }
  }
}
