// The manual's tutorials, executed as written: all `sh` blocks of a page run in order in one shell.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ManualTests {
    @Test func theQuickStartTradesVerifiesAndSurvivesAKill() throws {
      let page = try ManualPage(following: "docs/quick-start.md")
      try page.expect("Trade", /BTC-27MAR26-100000-C +1 +2000 +\d/)
      try page.expect("Verify the result", /positions\.0\.quantity/)
      try page.expect("Kill a validator", /BTC-27MAR26-100000-C +0 +1 +open +2500 +sell/)
    }
  }
}
