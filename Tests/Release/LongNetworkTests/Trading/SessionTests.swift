// docs/spec/market/clearing/example.md, typed as it stands there: every kind of order, a liquidation, a
// default and an expiry on a devnet.

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct SessionTests {
    private let folder: TemporaryFolder

    init() throws { folder = try #require(TemporaryFolder()) }

    /// Types them one after the other into one shell, which stops at the first that fails.
    /// - Returns: what each block that was reached printed, errors among it, and the shell's exit code.
    private func type(_ blocks: [String], directory: String) -> (printed: [String], code: Int32) {
      let bin = URL(fileURLWithPath: Program.path ?? "").deletingLastPathComponent().path
      let setting = "set -eu; exec 2>&1; export PATH=\(bin):$PATH HOME=\(folder.directory) NO_COLOR=1 D=\(directory)\n"
      let mark = "<next block>"
      let script = blocks.map { "echo '\(mark)'\n\($0)\n" }.joined()
      let result = Program.runTool(["bash", "-c", setting + script], seconds: 4 * Timeout.hang)
      return (result.output.components(separatedBy: mark + "\n").dropFirst().map { $0 }, result.code)
    }

    @Test func theDayOfTheRulebook() throws {
      let directory = folder.path("d")
      defer {
        Program.run(["devnet", "down", "--dir", directory])
        folder.remove()
      }
      let blocks = Package.commands(in: "docs/spec/market/clearing/example.md", section: "## The session")
      try #require(blocks.count == 15, "the page has other commands than this test looks at")
      let (printed, code) = type(blocks, directory: directory)
      try #require(
        code == 0 && printed.count == blocks.count, "exit code \(code) in block \(printed.count): \(printed.last ?? "")"
      )

      // What the page says of each part is what was printed.
      let said: [(part: Int, text: Regex<Substring>)] = [
        (2, /BTC-28MAR26 +-1 +100200/), (2, /BTC +5s +\d of 10/),
        (3, /BTC-28MAR26 +-0\.794\s/), (3, /trade,BTC-28MAR26,0\.206,107000/),
        (4, /equity +0\n/),
        (5, /ETH-28MAR26 +buy +1 +0 +filled/), (5, /ETH-28MAR26 +buy +2 +0 +filled/),
        (5, /ETH-28MAR26 +mark <= +3100 +sell/), (5, /ETH-28MAR26 +buy +0 +1 +open +3649\.95/),
        (5, /ETH-28MAR26 +sell +0 +1 +open +3900\n/), (5, /ETH-2APR26-3500-P +buy +0 +1 +open +[\d.]+/),
        (6, /ETH-COMBO-1 +buy +2 +0 +filled/), (7, /ETH-2APR26-3500-P +buy +\d+\.5 +1 +\S+/),
        (8, /ETH-2APR26-3850-C +sell +0 +5 +open +300\n/), (9, /\nETH +\d\.\d+ +\d+\./), (9, /covered +yes/),
        (10, /withdrawal +1\n/), (10, /ETH-28MAR26 +1 +3\d{3}/),
        (11, /sell +3400 +2\s/), (12, /ETH-2APR26 +auction\s/), (12, /(?:buy|sell) +(?:3700|4000) +1\s/),
        (13, /house capital +0 of\s/), (13, /default fund +5000 of\s/), (13, /equity +0\n/),
        (13, /waterfall,,,,5000\.000000,.*,3\n/), (13, /waterfall,,,,35\d\d\.\d+,.*,4\n/),
        (13, /positionMoved,BTC-28MAR26-100000-C,1\.000/),
        (14, /"settlementPrice" : "\d{5,6}\.\d{6}"/),
        (14, /BTC-27MAR26-100000-C,\d+\.\d+,\w{64},1\.000,/),
      ]
      for (part, text) in said { #expect(printed[part].contains(text), "\(blocks[part])\n\(printed[part])") }
    }
  }
}
