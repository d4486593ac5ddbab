// Networks with pruned histories, in which nodes fetch and adopt a state under faults (CKPT-1 to CKPT-6).

import TestSupport
import Primitives
import Simulator
import Testing

@Suite struct StateSyncSimulationTests {
  @Test func s1s4s5StatesAreAdoptedDespiteCrashesLiarsAndCommitteeChanges() {
    let seeds: UInt64 = TestVolume.choose(quick: 3, full: 8)
    let reports: [SimulationReport] = cover(.stateSync, seeds: seeds, reaching: [.stateAdopted]) { seed in
      // A change of the validators takes two epochs.
      .stateSync(seed: seed, validators: 4, duration: (seed % 4 == 3 ? 120 : 40) * Duration64.second)
    }
    if TestVolume.isFull { #expect(reports.count { $0.marks[.stateAdopted] > 0 } * 4 >= reports.count) }
  }
}
