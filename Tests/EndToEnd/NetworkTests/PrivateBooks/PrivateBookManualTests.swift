// Private books on real processes: the manual's page, and the demonstration.

import TestSupport
import Testing

extension NetworkTests {
  @Suite(.serialized) struct PrivateBookManualTests {
    private static let withOneValidator: String = #"""
      novation() {
        if [ "$1 ${2:-}" = 'devnet up' ]; then set -- "$@" --validators 1; fi
        command novation "$@"
      }
      """#

    @Test func thePageCommitsATradeAndClaimsFromAClosedBook() throws {
      let page = try ManualPage(
        following: "docs/private-books.md", before: TestVolume.choose(quick: Self.withOneValidator, full: ""))
      try page.expect("Prove", /status +committed/)
      try page.expect("Prove", /BTC-22APR26-100000-C +2\b/)
      try page.expect("Prove", /proven +batch at height/)
      try page.expect("Leave without the member", /closed \(notice\)/)
      // Her deposit, less the withdrawal and the premium, plus the mark of the calls.
      try page.expect("Leave without the member", /0 +opened +2 +50000 +1000 +4[89]\d{3}/)
    }

    /// The script makes the checks, and fails unless all hold.
    @Test(.enabled(if: TestVolume.isFull, "runs in the full suite"))
    func theDemoRunsABookFromItsFirstTradeToItsClosure() throws {
      let executable = try #require(Program.path)
      let result = Program.runTool(
        [
          "NOVATION_EXECUTABLE=\(executable)", Program.assertions,
          Package.path("deploy/dev/demo-private.py"),
        ], seconds: 4 * Timeout.hang)
      #expect(result.code == 0, "\(result.output.suffix(3000))\n\(result.error.suffix(2000))")
      #expect(result.output.contains("checked: the member has the rest, and the pool is empty"))
    }
  }
}
