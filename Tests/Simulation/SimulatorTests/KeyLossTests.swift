// Simulated networks that lose their group key under faults.

import Primitives
import Simulator
import Testing

@Suite struct KeyLossTests {
  /// Each run fails if certificates do not return, an epoch is too short, or a succession lacks its quorum.
  @Test func `EPOCH-1 REKEY-1 REKEY-2 certificates return after the key is lost`() {
    var marks: Marks = Marks()
    for seed in 1...4 as ClosedRange<UInt64> {
      let report: SimulationReport = Simulation(.rekey(seed: seed, validators: 4, duration: 40 * Duration64.second))
        .run()
      #expect(report.violations.isEmpty, "seed \(seed): \(report.violations.prefix(3))")
      marks.add(report.marks)
    }
    #expect(marks[.groupKeyReplaced] > 0 && marks[.certificatesReturned] == 4)
  }
}
