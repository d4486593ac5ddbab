// Each named adversary, alone among three honest validators and at full volume twice among five, on a network with faults.

import TestSupport
import Primitives
import Simulator
import Sodium
import Testing

@Suite struct AdversaryTests {
  /// `ElectionScenarioTests` has the adversaries that need elections, and `ChangeScenarioTests` those that need a hand-over.
  @Test(
    arguments: AdversaryKind.allCases.filter { !(AdversaryKind.ofElections + AdversaryKind.ofHandovers).contains($0) })
  func isBorne(kind: AdversaryKind) {
    for (seed, validators) in TestVolume.first(1, of: [(901, 4), (902, 4), (903, 7)] as [(UInt64, Int)]) {
      var options = SimulationOptions.swarm(seed: seed, validators: validators, duration: 60 * Duration64.second)
      options.signatures = .standIn
      options.duration = 60 * Duration64.second
      options.faultPhase = 20 * Duration64.second
      options.adversaries = (0..<options.f).map { AdversaryAssignment(validator: 2 * $0 + 1, kind: kind) }
      let report = Simulation(options).run()
      #expect(report.violations.isEmpty, "\(report.violations)\n\(options)")
      #expect(report.healings > 0)
      #expect(report.height > 0)
    }
  }

  /// Each agrees with whatever it hears: where messages are doubled, their answers to answers once filled every queue.
  @Test func twoDoubleVotersSoonHaveNothingToSayToEachOther() {
    var options = SimulationOptions.calm(seed: 1, validators: 7, duration: 5 * Duration64.second)
    options.faultPhase = options.duration
    options.faultEvery = options.duration
    options.network.duplication = 100
    options.adversaries = [1, 3].map { AdversaryAssignment(validator: $0, kind: .doubleVoter) }
    let report = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.messages < 100_000)
  }
}
