// `novation report daily` on real nodes, with hledger as the auditor.

import TestSupport
import Foundation
import Glibc
import Primitives
import Testing

@testable import NetworkFixtures

private let hasHledger: Bool = access("/usr/bin/hledger", X_OK) == 0

extension NetworkTests {
  @Suite struct DailyReportTests {
    private func report(_ home: String, _ options: String..., into folder: String = "reports") -> Program.Result {
      Program.run(
        ["report", "daily", "--config", home + "/novation.toml", "--into", "\(home)/\(folder)", "--json"] + options)
    }

    private func files(of result: Program.Result) throws -> [String: String] {
      try #require(result.code == 0, result.summary)
      let path = result.json["path"].text
      let names = try FileManager.default.contentsOfDirectory(atPath: path)
      return Dictionary(uniqueKeysWithValues: names.map { ($0, TemporaryFolder.contents(of: "\(path)/\($0)")) })
    }

    private func document(_ files: [String: String]) throws -> JSON {
      try #require(JSON.parse(files["report.json"] ?? ""))
    }

    private func finishedDay(_ home: String, _ date: String) throws -> [String: String] {
      _ = Moment.wait(every: 0.5) { report(home, "--date", date).code == 0 }
      return try files(of: report(home, "--date", date))
    }

    /// Every command of hledger checks the assertions.
    @discardableResult private func hledger(_ journal: String, _ arguments: String...) throws -> String {
      let result = Program.runTool(["hledger", "-f", "-"] + arguments, input: journal)
      try #require(result.code == 0, result.summary)
      return result.output
    }

    @Test(.enabled(if: hasHledger, "hledger is not installed"))
    func `REPORT-3 hledger accepts the demo's days, which end at the ledger's balances on every node`() throws {
      let devnet = try Devnet(["--no-instruments", "--clock-start", "2026-01-05T00:00:00Z", "--clock-rate", "7200"])
      defer { devnet.tearDown() }
      let replay = devnet.run(["replay", "--tape", "1", "--dir", devnet.directory], seconds: 4 * Timeout.hang)
      try #require(replay.code == 0, replay.summary)
      // A late liquidation or expiry may still move cash between the two readings.
      var (today, cash): ([String: String], [String: JSON]) = ([:], [:])
      let isAtRest = Moment.wait(every: 0.5) {
        today = (try? files(of: report(devnet.home(0), "--cut-off", "now"))) ?? [:]
        let books = JSON.parse(today["report.json"] ?? "") ?? .null
        for id in books["accounts"].list.map({ $0["account"].text }) {
          cash[id] = devnet.api(0).get("/v1/accounts/\(id)").json["balances"]["USD"]
        }
        return !cash.isEmpty && books["accounts"].list.allSatisfy { cash[$0["account"].text] == $0["closing"] }
      }
      try #require(isAtRest, "\(cash)")
      let last = try document(today)["date"].text
      let dates = (5...31).map { String(format: "2026-01-%02d", $0) }.filter { $0 < last }
      let days = try dates.map { try finishedDay(devnet.home(0), $0) } + [today]
      for (date, day) in zip(dates, days) { #expect(try finishedDay(devnet.home(1), date) == day) }
      for day in days { try hledger(#require(day["books.journal"]), "check") }

      let journal = days.compactMap { $0["books.journal"] }.joined()
      try hledger(journal, "check")
      let reopened = try hledger(journal, "balance", "-N", "desc:opening", "-b", "2026-01-06")
      #expect(reopened.allSatisfy { $0.isWhitespace }, "\(reopened)")
      let balances = try hledger(journal, "balance", "--flat", "--invert", "-E", "-O", "csv")
      for (id, amount) in cash {
        #expect(
          balances.contains("\(id)\",\"\(amount.decimal == 0 ? "0" : amount.text + " USD")\""), "\(id): \(balances)")
      }
      let documents = try days.map(document)
      for line in ["premiums", "fees", "settlements", "liquidation", "maintenanceMargin"] {
        #expect(documents.flatMap { $0["accounts"].list }.contains { abs($0[line].amount) > 0 }, "\(line)")
      }
      for day in documents {
        let block = devnet.api(0).get("/v1/blocks/\(day["height"].integer)?consistency=local")
        #expect(block.body.contains(day["stateRoot"].text), block.summary)
      }
    }

    @Test func `REPORT-1 A day is whole or refused, also after pruning and a restore`() throws {
      let clock = ["--clock-start", "2026-03-25T12:00:00Z", "--clock-rate", "14400"]
      let devnet = try Devnet(["--validators", "1"] + clock + Devnet.brisk, nodes: 1)
      defer { devnet.tearDown() }
      let (home, backup) = (devnet.home(0), devnet.folder.path("backup"))
      func expectRefusal(_ result: Program.Result, _ text: String) {
        #expect(result.code != 0 && (result.output + result.error).contains(text), result.summary)
      }
      expectRefusal(report(home, "--date", "2036-03-25"), "is not finished")
      expectRefusal(report(home, "--date", "2026-03-24"), "the chain began")
      expectRefusal(report(home, "--cut-off", "17:00:30"), "whole minute")
      let deposit = devnet.ask([
        "attest", "deposit", "--number", "1", "--account", devnet.account("bob"), "--amount", "12.000001", "--key",
        devnet.keyPath("custodian"),
      ])
      try #require(deposit.code == 0, deposit.summary)
      var days = [try finishedDay(home, "2026-03-25")]
      while try days.count < 2 || document(days[days.count - 1])["height"].integer < deposit.json["height"].integer {
        days.append(try finishedDay(home, "2026-03-\(25 + days.count)"))
      }
      #expect(try days.map { try document($0)["deposits"].text }.filter { $0 != "0.000000" } == ["12.000001"])
      #expect(days.contains { $0["custody.csv"]?.contains(",12.000001,1\n") == true })
      let opening = try document(days[1])["openingHeight"].integer
      try devnet.grow(beyond: opening + 110, on: 0)
      devnet.signal(SIGTERM, 0)
      try devnet.configure(0, "history = \"full\"", "history = \"pruned\"")
      let needed = report(home, "--cut-off", "now").json["summary"]["height"].integer - opening + 1
      func care(_ arguments: String...) throws {
        let result = devnet.run(arguments + ["--config", home + "/novation.toml"])
        try #require(result.code == 0, result.summary)
      }
      try care("prune", "--keep-blocks", "\(needed)")
      try care("backup", "--into", backup)
      let name = try FileManager.default.contentsOfDirectory(atPath: backup).first { $0.hasPrefix("novation-") }
      try care("restore", "--from", "\(backup)/\(name ?? "")")
      #expect(try files(of: report(home, "--date", "2026-03-26", into: "restored")) == days[1])
      try care("prune", "--keep-blocks", "\(needed - 1)")
      expectRefusal(report(home, "--date", "2026-03-26", into: "short"), "pruned")
      #expect(!FileManager.default.fileExists(atPath: home + "/short"))
    }

    /// These ledgers have no cut-off states, so their blocks are executed again.
    @Test(arguments: FrozenRelease.versions) func `REPORT-2 A release's ledger has its books`(version: ProtocolVersion)
      throws
    {
      let release = try FrozenRelease(version)
      for network in [release.market] + (version >= 2 ? [release.anchor] : []) {
        let today = try document(files(of: report(network.path("node0"), "--cut-off", "now")))
        #expect(today["stateRoot"].text == network.head(of: "node0").stateRoot)
        let minute = String(today["cutOff"].text.prefix(16)) + ":00Z"
        let earlier = try document(files(of: report(network.path("node0"), "--cut-off", minute)))
        #expect((1..<today["height"].integer).contains(earlier["height"].integer) && !earlier["accounts"].list.isEmpty)
      }
    }
  }
}
