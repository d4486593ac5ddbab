// The manual's tutorials, executed as written: all `sh` blocks of a page run in order in one shell.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ManualTests {
    /// Orders print to a terminal, as they do for a reader, because a pipe can get another layout.
    private static let onATerminal: String = #"""
      novation() {
        if [ "$1" = order ]; then COLUMNS=100 script -qec "novation $*" /dev/null </dev/null; else command novation "$@"; fi
      }
      """#

    @Test func theReadmeShowsTheReceiptThatItsTradePrints() throws {
      let page = try ManualPage(following: "README.md", before: Self.onATerminal)
      guard Package.hasTodaysManual else { return }
      let output = try page.output(of: "# Novation")
      let printed = try #require(output.components(separatedBy: "for test networks only").last)
      let block = try #require(Package.text("README.md").components(separatedBy: "```text\n").dropFirst().first)
      let shown = block.components(separatedBy: "```")[0]
      #expect(lastingWords(of: printed) == lastingWords(of: shown), "the command prints:\n\(printed)")
    }

    /// The words of each line of a receipt, without what differs between runs: hashes, the block, and a fee that follows the index.
    private func lastingWords(of receipt: String) -> [[Substring]] {
      receipt.replacing(/[0-9a-f]{8}\.\.\.[0-9a-f]{4}|[0-9a-f]{64}/, with: "HASH")
        .replacing(/height +\d+, index \d+/, with: "height N, index N")
        .replacing(/\s(?:29|30)(?:\.\d+)?(?=\s)/, with: " FEE")
        .split(whereSeparator: \.isNewline).map { $0.split(separator: " ") }
    }

    @Test func theQuickStartTradesVerifiesAndSurvivesAKill() throws {
      let page = try ManualPage(following: "docs/quick-start.md")
      try page.expect("Trade", /BTC-27MAR26-100000-C +buy +2000 +1 +\d/)
      try page.expect("Verify the result", /positions\.0\.quantity/)
      try page.expect("Kill a validator", /BTC-27MAR26-100000-C +sell +0 +1 +open +2500/)
    }
  }
}
