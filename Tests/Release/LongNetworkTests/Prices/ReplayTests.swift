// `novation replay` as a user runs it: large files under a memory cap, and a crash on the devnet that it suggests.

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ReplayTests {
    private static let header =
      "exchange,symbol,timestamp,local_timestamp,type,strike_price,expiration,bid_price,ask_price,mark_price,mark_iv,"
      + "underlying_price\n"
    /// 2026-04-07 10:00 and 2026-04-24 08:00, in seconds.
    private static let start = 1_775_556_000
    private static let expiry = 1_777_017_600

    private let folder: TemporaryFolder

    init() throws { folder = try #require(TemporaryFolder()) }

    /// Tardis rows for five strikes at their Black-76 prices.
    private static func chain(after seconds: Int, forward: Double) -> String {
      let total = 0.55 * sqrt(Double(expiry - start - seconds) / 31_536_000)
      var text = ""
      for strike in [40_000.0, 50_000, 60_000, 65_000, 70_000] {
        let d1 = log(forward / strike) / total + total / 2
        let call = forward * erfc(-d1 / sqrt(2)) / 2 - strike * erfc((total - d1) / sqrt(2)) / 2
        for (kind, value) in [("call", call), ("put", max(0, call - forward + strike))] {
          let prices = [0.98, 1.02, 1].map { String(format: "%.8f", value * $0 / forward) }.joined(separator: ",")
          let (name, time) = ("BTC-24APR26-\(Int(strike))-\(kind.prefix(1).uppercased())", "\(start + seconds)000000")
          text += "deribit,\(name),\(time),\(time),\(kind),\(strike),\(expiry)000000,\(prices),55,\(forward)\n"
        }
      }
      return text
    }

    private func gzip(_ text: String) throws -> Data {
      folder.write("member", text)
      try #require(Program.runTool(["gzip", "-f", folder.path("member")]).code == 0)
      return try Data(contentsOf: URL(fileURLWithPath: folder.path("member.gz")))
    }

    /// Checks a file of `start` and then `piece` repeated to `megabytes`, with 1 GB of address space.
    private func check(_ start: String, _ piece: String, megabytes: Int) throws -> Program.Result {
      let member = try gzip(String(repeating: piece, count: 10_000_000 / piece.utf8.count + 1))
      folder.write("large.csv.gz", Array(try gzip(start) + repeatElement(member, count: megabytes / 10).joined()))
      let command = "ulimit -v 1000000; exec \"$0\" replay --check --json \"$1\""
      return Program.runTool(
        ["bash", "-c", command, try #require(Program.path), folder.path("large.csv.gz")])
    }

    @Test func filesLargerThanTheMemoryAreStreamed() throws {
      defer { folder.remove() }
      let rows = Self.chain(after: 0, forward: 70_000)
      let endless = try check(Self.header, "x", megabytes: 1_500)
      #expect(endless.code == 1 && endless.error.contains(":2: the row is longer than the limit of 1MiB"))
      let blank = try check(Self.header + rows, "\n", megabytes: 1_500)
      #expect(JSON.parse(blank.output)?["snapshots"].integer == 1, "\(blank.error)")
      let hour = (0..<3_600).map { Self.chain(after: $0, forward: 70_000 + Double($0)) }.joined()
      let valid = try check(Self.header, hour, megabytes: TestVolume.choose(quick: 100, full: 1_500))
      let result = try #require(JSON.parse(valid.output), "\(valid.error)")
      #expect(result["snapshots"].integer == 13 && result["underlyings"][0]["index"].text == "70005.00")
    }

    /// The index falls by 40 % between two snapshots, so the takers that are long 4.6 times their equity go bankrupt.
    @Test(.enabled(if: TestVolume.isFull, "takes 45 s")) func aCrashIsReportedWithLiquidationsAndBadDebt()
      throws
    {
      let directory = folder.path("d")
      defer {
        Program.run(["devnet", "down", "--dir", directory])
        folder.remove()
      }
      let chains = [(0, 70_000.0), (5, 70_000), (8, 42_000), (10, 42_000)].map { (round, forward) in
        Self.chain(after: round * 60, forward: forward)
      }
      folder.write("crash.csv", Self.header + chains.joined())
      let replay = ["replay", folder.path("crash.csv"), "--dir", directory, "--duration", "10", "--json"]
      let suggested = try #require(JSON.parse(Program.run(replay + ["--check"]).output))["devnet"].text
      #expect(suggested.hasSuffix("--no-instruments --clock-start 2026-04-07T09:35:00Z --clock-rate 60"))
      let up = suggested.split(separator: " ").dropFirst().map { String($0) }
      try #require(Program.run(up + ["--validators", "1"]).code == 0)
      let provider = ["--key", directory + "/keys/backstop.key", "--socket", directory + "/node0/novation.sock"]
      try #require(Program.run(["liquidation", "backstop", "--limit", "0"] + provider).code == 0)
      let result = Program.run(replay)
      let report = try #require(JSON.parse(result.output), "\(result.error)")

      let bankrupt = try #require(
        report["liquidations"].list.first { $0["name"].text == "trader1" }, "\(result.output)")
      func amount(_ value: JSON) -> Double { Double(value.text) ?? .nan }
      // At most 0.4 x 4.6 x 250,000 - 250,000 and its other trades. The first round that shows a debt closes it.
      let debt = -amount(bankrupt["lowestEquity"])
      #expect(debt > 0 && debt < 260_000)
      #expect(bankrupt["stage"].text == "tearUp" && bankrupt["ended"].flag)
      #expect(amount(report["badDebt"]) >= debt && amount(report["badDebtOutstanding"]) == 0)
    }
  }
}
