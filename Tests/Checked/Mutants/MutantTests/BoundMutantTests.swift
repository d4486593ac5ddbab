// The mutants of docs/spec/protocol/bounds.md break the checker's rule that is meant for them. These tests belong to the serialized suite,
// because one mutant is active for the whole process.

import Primitives
import Simulator
import Testing

extension MutantTests {
  private func violations(_ options: SimulationOptions, with mutant: Mutant?) -> [String] {
    Mutant.active = mutant
    defer { Mutant.active = nil }
    return Simulation(options).run().violations.map(\.description)
  }

  @Test func bound1_anOversizedBlockBecomesFinalOnlyWithoutTheRule() {
    var options = SimulationOptions.calm(seed: 1, duration: 10 * Duration64.second)
    options.adversaries = [AdversaryAssignment(validator: 1, kind: .blockStuffer)]
    let broken = violations(options, with: .blockSizeUnchecked)
    #expect(broken.first?.contains("BOUND-1") == true, "\(broken)")
    #expect(violations(options, with: nil) == [])
  }

  @Test func answer1_refusingWhatIsSealedAgainIsNoticed() throws {
    let runs = (1...8 as ClosedRange<UInt64>).lazy.map {
      SimulationOptions.succession(seed: $0, validators: 4, duration: Duration64.minute)
    }
    let found = runs.first { options in
      violations(options, with: .resealedTransactionRefused).contains {
        $0.contains("rejected transactions are not executed")
      }
    }
    let options = try #require(found)
    #expect(violations(options, with: nil) == [])
  }
}
