// Scenarios of two views with one identity run twice: all of them at full volume.
// `novation-lab simulate --twins 3` runs those of three.

import Primitives
import Simulator
import TestSupport
import Testing

@Suite struct TwinsTests {
  @Test(arguments: TestVolume.choose(quick: [0, 5], full: Array(0..<8))) func everyScenarioOfTwoViewsAgrees(part: Int) {
    // A view has 60 splits, so steps of 61 meet each of them in both views.
    let step = TestVolume.choose(quick: 61, full: 8)
    for number in stride(from: part, to: TwinsScenario.count(rounds: 2), by: step) {
      let scenario = TwinsScenario(number, rounds: 2)
      let report = scenario.run()
      #expect(report.violations.isEmpty, "scenario \(number) (\(scenario)): \(report.violations)")
    }
  }
}
