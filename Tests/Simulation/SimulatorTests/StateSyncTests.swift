// Networks with pruned histories, in which nodes fetch and adopt a state under faults (CKPT-1 to CKPT-6).

import Primitives
import Simulator
import Testing

@Suite struct StateSyncSimulationTests {
  @Test func s1s4s5StatesAreAdoptedDespiteCrashesLiarsAndCommitteeChanges() {
    let reports: [SimulationReport] = cover(.stateSync, seeds: 8) { seed in
      // A change of the validators takes two epochs.
      .stateSync(seed: seed, validators: 4, duration: (seed % 4 == 3 ? 120 : 40) * Duration64.second)
    }
    #expect(reports.count { $0.marks[.stateAdopted] > 0 } * 4 >= reports.count)
  }
}
