// Private books on real processes: the manual's page, and the demonstration.

import TestSupport
import Testing

@testable import NetworkFixtures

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
  }
}
