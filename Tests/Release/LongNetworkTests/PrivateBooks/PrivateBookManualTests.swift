// Private books on real processes: the manual's page, and the demonstration.

import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct PrivateBookManualTests {
    /// The script makes the checks, and fails unless all hold.
    @Test(.enabled(if: TestVolume.isFull, "runs in the full suite"))
    func theDemoRunsABookFromItsFirstTradeToItsClosure() throws {
      let result = Program.runTool(
        Laboratory.variables + [Package.path("deploy/dev/demo-private.py")], seconds: 4 * Timeout.hang)
      #expect(result.code == 0, "\(result.output.suffix(3000))\n\(result.error.suffix(2000))")
      #expect(result.output.contains("checked: the member has the rest, and the pool is empty"))
    }
  }
}
