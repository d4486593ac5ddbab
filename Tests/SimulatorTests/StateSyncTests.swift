// Networks with pruned histories, in which nodes fetch and adopt a state under faults (S1 to S6).

import Primitives
import Simulator
import Testing

@Suite struct StateSyncSimulationTests {
  @Test func s1s4s5StatesAreAdoptedDespiteCrashesLiarsAndCommitteeChanges() {
    var marks: Marks = Marks()
    for seed in 1...8 as ClosedRange<UInt64> {
      let report: SimulationReport = Simulation(.stateSync(seed: seed, duration: 40 * Duration64.second)).run()
      #expect(report.violations.isEmpty, "\(report.violations)\n\(report.command)\n\(report.options)")
      marks.add(report.marks)
    }
    for mark in SimulationFamily.stateSync.marks { #expect(marks[mark] > 0, "never reached: \(mark)") }
  }
}
