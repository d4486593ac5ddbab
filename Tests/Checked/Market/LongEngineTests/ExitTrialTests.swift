import Primitives
import TestSupport
import Testing

@testable import EngineFixtures

@Suite struct ExitTrialTests {
  @Test(arguments: 4...TestVolume.choose(quick: 40, full: 400) as ClosedRange<UInt64>)
  func `REDUCE-2 to REDUCE-6, Q3: exits do what their traders mean in many random markets`(seed: UInt64) {
    let trial = ExitTrial(seed: seed)
    trial.run(rounds: 200)
    #expect(trial.exits.faults == [:])
  }
}
