// Private books on real processes: the manual's page, and the demonstration.

import TestSupport
import Testing

extension NetworkTests {
  @Suite(.serialized, .enabled(if: TestVolume.isFull, "runs in the full suite")) struct PrivateBookManualTests {
    @Test func thePageCommitsATradeAndClaimsFromAClosedBook() throws {
      let page = try ManualPage(following: "docs/private-books.md")
      try page.expect("Prove", /status +committed/)
      try page.expect("Prove", /BTC-22APR26-100000-C +2\b/)
      try page.expect("Prove", /proven +batch at height/)
      try page.expect("Leave without the member", /closed \(notice\)/)
      // Her deposit, less the withdrawal and the premium, plus the mark of the calls.
      try page.expect("Leave without the member", /0 +opened +2 +50000 +1000 +4[89]\d{3}/)
    }

    /// The script makes the checks, and fails unless all hold. Its first term must outlast a proof on shared cores.
    @Test func theDemoRunsABookFromItsFirstTradeToItsClosure() throws {
      let executable = try #require(Program.path)
      let result = Program.runTool(
        [
          "NOVATION_EXECUTABLE=\(executable)", "EXPIRY_SECONDS=240", Program.assertions,
          Package.path("deploy/dev/demo-private.py"),
        ], seconds: 700)
      #expect(result.code == 0, "\(result.output.suffix(3000))\n\(result.error.suffix(2000))")
      #expect(result.output.contains("checked: the member has the rest, and the pool is empty"))
    }
  }
}
