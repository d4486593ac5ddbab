// Share repair on a whole network with restarts and a helper that lies.

import TestSupport
import Primitives
import Simulator
import Testing

@Suite struct ShareRepairNetworkTests {
  /// No resharing takes effect in the run, so only repair can end a lockout.
  @Test(arguments: TestVolume.first(1, of: [1, 2] as [UInt64]))
  func `SHARE-3 and SHARE-4 lost shares return despite a lying helper`(
    seed: UInt64
  ) {
    let report = Simulation(.lostShares(seed: seed)).run()
    #expect(report.violations.isEmpty, "\(report.violations.prefix(3))")
    #expect(report.keyEpochs == 1 && report.certified > 0)
    #expect(report.longestLockout > 0 && report.longestLockout < report.height / 2, "\(report.height)")
  }
}
