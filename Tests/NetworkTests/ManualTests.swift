// The manual's tutorials, executed as written: all `sh` blocks of a page run in order in one shell.

import Foundation
import Testing

extension NetworkTests {
  @Suite(.serialized) struct ManualTests {
    private static let hasCurl: Bool = Program.runTool(["curl", "--version"]).code == 0

    @Test func theQuickStartTradesVerifiesAndSurvivesAKill() throws {
      let printed: [String: String] = try follow("docs/quick-start.md")
      try expect(printed, "Trade", /BTC-27MAR26-100000-C +1 +2000 +\d/)
      try expect(printed, "Verify the result", /positions\.0\.quantity/)
      try expect(printed, "Kill a validator", /BTC-27MAR26-100000-C +sell +0 +1 +open +2500/)
    }

    @Test func theTradingPageTradesASpread() throws {
      let printed: [String: String] = try follow("docs/trading.md")
      try expect(printed, "Orders", /BTC-22APR26 +buy +100500 +1\s/)
      try expect(printed, "Spreads and combos", /BTC-COMBO-1 +buy +1 +0 +filled/)
      try expect(printed, "Spreads and combos", /BTC-22APR26-100000-C +1 +7000\s/)
      try expect(printed, "Spreads and combos", /BTC-22APR26-110000-C +-1 +3000\s/)
      // Alice's spread comes from the request for quote.
      try expect(printed, "Positions, P&L and Greeks", /BTC-22APR26-110000-C +-2\s/)
      try expect(printed, "Portfolio margin", /BTC-22APR26 +-2\s/)
      try expect(printed, "Portfolio margin", /BTC-22APR26-100000-C +1 +7000\s/)
    }

    @Test(.enabled(if: hasCurl, "curl is not installed")) func theAPIPageSubmitsReadsAndVerifies() throws {
      let printed: [String: String] = try follow("docs/api-and-proofs.md")
      try expect(printed, "Submit transactions", /"status" *: *"final"/)
      try expect(printed, "Read state", /"price":"2500\.000000"/)
      try expect(printed, "Verify proofs", /orders\.0\.price/)
    }

    @Test func theReliabilityPageReportsOnANetworkAndAnAccount() throws {
      let printed: [String: String] = try follow("docs/reliability.md")
      try expect(printed, "Read the report", /were final within 200 ms in the last \d/)
      try expect(printed, "The outage add-on", /outage add-on +none/)
      try expect(printed, "Will an account survive?", /survival, stressed +\d/)
      try expect(printed, "Tuning", /mode +\w+/)
    }

    @Test func theSealedOrdersPageFillsAndCancelsInEnvelopes() throws {
      let printed: [String: String] = try follow("docs/sealed-orders.md")
      try expect(printed, "Send a sealed order", /sealed +queued at \d+, closed at \d+, opened at \d+/)
      try expect(printed, "Send a sealed order", /BTC-22APR26 +buy +2 +0 +filled/)
      try expect(printed, "Pin the group key", /BTC-22APR26 +2 +3 +cancelled/)
    }

    @Test func theRemoteTradingPageTradesThroughAURL() throws {
      let printed: [String: String] = try follow("docs/remote-trading.md")
      try expect(printed, "Trade through a URL", /BTC-22APR26 .*90000/)
      try expect(printed, "Pin the group key", /BTC-22APR26 .*cancelled/)
    }

    @Test func theReplayPageInfersUnitsAndTrades() throws {
      let printed: [String: String] = try follow("docs/replay.md")
      try expect(printed, "Run a replay", /mark_price in USD/)
      try expect(printed, "Run a replay", /BTC +70100\.00 +1 +2 +0\.5500 +6622\n/)
      try expect(printed, "Run a replay", /trades +[1-9]\d+, options [1-9]/)
      try expect(printed, "Run a replay", /liquidations +0\nbad debt +0 USD\n/)
    }

    private func expect(_ printed: [String: String], _ heading: String, _ pattern: Regex<Substring>) throws {
      let output: String = try #require(printed[heading], "the page has no section \(heading)")
      #expect(output.contains(pattern), "\(heading):\n\(output)")
    }

    /// Runs the page and requires every command to succeed.
    /// - Returns: what the commands of each `##` section printed, by its heading.
    private func follow(_ page: String) throws -> [String: String] {
      let folder: TemporaryFolder = try #require(TemporaryFolder())
      let directory: String = folder.path("d")
      defer {
        Program.run(["devnet", "down", "--dir", directory])
        folder.remove()
      }
      let bin: String = URL(fileURLWithPath: try #require(Program.path)).deletingLastPathComponent().path
      let sections: [String] = Package.text(page).components(separatedBy: "\n## ")
      let mark: String = "<next section>"
      var script: String = "set -euo pipefail; exec 2>&1\n"
      script += "export PATH=\(bin):$PATH HOME=\(folder.directory) NO_COLOR=1 D=\(directory)\n"
      for section in sections {
        script += "echo '\(mark)'\n"
        for block in section.components(separatedBy: "```sh\n").dropFirst() {
          script += block.components(separatedBy: "```")[0]
        }
      }
      let result: Program.Result = Program.runTool(["bash", "-c", script], seconds: 240)
      try #require(result.code == 0, "\(page) ended with \(result.code):\n\(result.output.suffix(3000))")
      let headings: [String] = sections.map { section in String(section.prefix { $0 != "\n" }) }
      let outputs: [String] = Array(result.output.components(separatedBy: mark + "\n").dropFirst())
      return Dictionary(zip(headings, outputs)) { first, _ in first }
    }
  }
}
