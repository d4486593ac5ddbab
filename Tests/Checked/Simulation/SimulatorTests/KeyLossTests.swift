// Simulated networks that lose their group key under faults.

import TestSupport
import Primitives
import Simulator
import Testing

@Suite struct KeyLossTests {
  /// Each run fails if certificates do not return, an epoch is too short, or a succession lacks its quorum.
  @Test func `EPOCH-1 REKEY-1 REKEY-2 certificates return after the key is lost`() {
    func isReplaced(_ reports: [SimulationReport]) -> Bool { reports.contains { $0.marks[.groupKeyReplaced] > 0 } }
    let reports = TestVolume.runs(1, of: 1...4 as ClosedRange<UInt64>, until: isReplaced) {
      Simulation(.rekey(seed: $0, validators: 4, duration: 40 * Duration64.second)).run()
    }
    for report in reports { #expect(report.violations.isEmpty, "\(report.violations.prefix(3))\n\(report.command)") }
    #expect(isReplaced(reports))
    #expect(reports.reduce(0) { $0 + $1.marks[.certificatesReturned] } == UInt64(reports.count))
  }
}
