// Restores under an adversary that edits snapshots.

import Simulator
import Testing

@Suite struct SnapshotTests {
  @Test(arguments: [1, 2, 3, 4] as [UInt64]) func backup1_nothingVouchesForAnEditedSnapshot(seed: UInt64) {
    let report = SnapshotAttack.run(seed: seed)
    #expect(report.violations.isEmpty, "\(report.violations)")
  }
}
