// A perpetual's funding on a real node: the two history routes, P&L, the statement and the daily report tell the same.

import Foundation
import NovationClient
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct FundingHistoryTests {
    private let name: String = "BTC-PERP"

    /// The market clock is fast, so that each period's carry is a few cents.
    @Test func fundingIsTheSameInEveryBook() async throws {
      let clock = ["--clock-start", "2026-03-25T00:00:00Z", "--clock-rate", "60"]
      let devnet = try Devnet(["--validators", "1"] + clock + Devnet.lively, nodes: 1)
      defer { devnet.tearDown() }
      try holdAndClose(on: devnet)

      // Alice's main account holds nothing now, so its figures stand still.
      let profit = try ask("pnl alice", devnet)
      let funding = try #require(profit["totals"]["funding"].decimal)
      #expect(funding < 0 && profit["positions"][0]["funding"].decimal == funding, "\(profit)")
      try expectReconciled(profit, devnet)
      try expectRoutes(funding, devnet)
      try expectReport(funding, devnet)
      try await expectLibrary(profit["totals"]["funding"].text, devnet)

      #expect(devnet.signal(SIGTERM, 0))
      try #require(devnet.restart(0).code == 0, devnet.logs())
      #expect(try ask("pnl alice", devnet)["totals"] == profit["totals"])
      try expectRoutes(funding, devnet)
    }

    /// Alice buys a contract, and pays funding on it. Then she moves a quarter to her sub-account, and sells the rest.
    private func holdAndClose(on devnet: Devnet) throws {
      _ = try devnet.future()
      try trade("buy", "1", on: devnet)
      try #require(Moment.wait { !payments(on: devnet).json["payments"].list.isEmpty }, devnet.logs())
      let key = " --key \(devnet.keyPath("alice"))"
      _ = try ask("account sub open 1" + key, devnet)
      _ = try ask("transfer --to alice/1 --amount 50000 --position \(name):0.25" + key, devnet)
      try trade("sell", "0.75", on: devnet)
    }

    private func trade(_ side: String, _ quantity: String, on devnet: Devnet) throws {
      let mark = try #require(try ask("query instrument \(name)", devnet)["instrument"]["markPrice"].decimal)
      let price = String(NSDecimalNumber(decimal: mark).intValue)
      for (side, key) in [(side == "buy" ? "sell" : "buy", "bob"), (side, "alice")] {
        let result = devnet.place(side, name, quantity, at: price, by: key)
        try #require(result.code == 0, result.summary)
      }
    }

    private func ask(_ command: String, _ devnet: Devnet) throws -> JSON {
      let result = devnet.ask(command.split(separator: " ").map(String.init))
      try #require(result.code == 0, result.summary)
      return result.json
    }

    private func payments(on devnet: Devnet, _ query: String = "") -> Answer {
      devnet.api(0).get("/v1/accounts/\(devnet.account("alice"))/funding" + query)
    }

    private func sum(_ values: [JSON]) -> Decimal { values.reduce(0) { $0 + ($1.decimal ?? 0) } }

    private func expectReconciled(_ profit: JSON, _ devnet: Devnet) throws {
      let (totals, flows) = (profit["totals"], profit["reconciliation"])
      #expect(sum([totals["realised"], totals["funding"]]) - sum([totals["fees"]]) == totals["net"].decimal)
      #expect(sum([flows["opening"], flows["deposits"], flows["transfers"], totals["net"]]) == flows["cash"].decimal)
      #expect(try ask("pnl alice --from 2026-03-25", devnet)["totals"] == totals)
      let rows = try ask("export statement --account alice", devnet)["statement"].list
      let moved = sum(rows.map { $0["amount"] }) - sum(rows.map { $0["fee"] })
      #expect(sum([flows["opening"]]) + moved == flows["cash"].decimal, "\(rows)")
      #expect(devnet.run(["pnl", "alice", "--socket", devnet.socket(0)], columns: 200).output.contains("FUNDING"))
    }

    private func expectRoutes(_ funding: Decimal, _ devnet: Devnet) throws {
      let openAPI = try OpenAPI()
      let all = payments(on: devnet, "?instrument=" + name)
      #expect(sum(all.json["payments"].list.map { $0["amount"] }) == funding, all.summary)
      #expect(payments(on: devnet, "?until=2020-01-01").json["payments"] == .array([]))
      let dated = try devnet.future().name
      for (query, status) in [("", 200), ("?instrument=" + dated, 400), ("?instrument=x", 400), ("?cursor=x", 400)] {
        let answer = payments(on: devnet, query)
        #expect(answer.status == status, answer.summary)
        #expect(openAPI.problems("get", "/v1/accounts/{id}/funding", answer) == [])
      }

      let history = devnet.api(0).get("/v1/instruments/\(name)/funding")
      let hours = history.json["hours"].list
      let latest = try #require(hours.first, history.summary)
      #expect(sum(hours.map { $0["amount"] }) == latest["total"].decimal && latest["time"].text.hasSuffix(":00:00Z"))
      let error = sum([latest["rate"]]) * sum([latest["markPrice"]]) - sum([latest["amount"]])
      #expect(abs(error) * 1_000_000 < 1, history.summary)
      let refused = devnet.api(0).get("/v1/instruments/\(dated)/funding")
      #expect(refused.status == 400 && refused.body.contains("is no perpetual"), refused.summary)
      for answer in [history, refused] {
        #expect(openAPI.problems("get", "/v1/instruments/{name}/funding", answer) == [])
      }
    }

    private func expectReport(_ funding: Decimal, _ devnet: Devnet) throws {
      let height = devnet.api(0).height
      try #require(Moment.wait { devnet.api(0).status["storedHeight"].integer >= height }, devnet.logs())
      let home = devnet.home(0)
      let result = devnet.run([
        "report", "daily", "--config", home + "/novation.toml", "--cut-off", "now", "--into", home + "/books", "--json",
      ])
      try #require(result.code == 0, result.summary)
      let report = try #require(JSON.parse(TemporaryFolder.contents(of: result.json["path"].text + "/report.json")))
      let accounts = report["accounts"].list
      #expect(accounts.first { $0["account"].text == devnet.account("alice") }?["funding"].decimal == funding)
      #expect(sum(accounts.map { $0["funding"] }) == 0)
      let bob = try #require(accounts.first { $0["account"].text == devnet.account("bob") })
      #expect(sum([bob["closing"], bob["positions"][0]["value"]]) == bob["equity"].decimal, "\(bob)")
    }

    private func expectLibrary(_ funding: String, _ devnet: Devnet) async throws {
      let (node, since) = (try await NodeClient(.socket(devnet.socket(0))), Date() - 3_600)
      let payments = try await node.fundingPayments(of: devnet.account("alice"), in: name, since: since)
      #expect(payments.records.reduce(0) { $0 + $1.amount } == FixedDecimal(funding) && payments.knownSince == nil)
      let hours = try await node.fundingHistory(of: name, since: since).records
      #expect(hours.reduce(0) { $0 + $1.amount } == hours.last?.total && hours.allSatisfy { $0.rate > 0 })
      let candles = try await node.markCandles(of: name, since: since).records
      let hour = try #require(hours.first)
      let candle = try #require(candles.first { $0.time == hour.time })
      #expect((candle.low...candle.high).contains(hour.markPrice))
      await #expect(throws: NovationError.self) { try await node.markCandles(of: "BTC-27MAR26", since: since) }
    }
  }
}
