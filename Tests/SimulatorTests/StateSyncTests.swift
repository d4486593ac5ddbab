// Networks with pruned histories, in which nodes fetch and adopt a state under faults (S1 to S6).

import Simulator
import Testing

@Suite struct StateSyncSimulationTests {
  @Test func s1s4s5StatesAreAdoptedDespiteCrashesLiarsAndCommitteeChanges() {
    let reports: [SimulationReport] = cover(.stateSync, seeds: 8) { .stateSync(seed: $0) }
    #expect(reports.count { $0.marks[.stateAdopted] > 0 } * 4 >= reports.count)
  }
}
