// A desk closes its day on a real node: P&L for a period, the statement's summary, and Greeks by expiry.

import Foundation
import NovationClient
import Testing

@testable import NetworkFixtures

/// A network whose minutes last a second, on which Alice has traded in two periods.
private struct TradedDay {
  let devnet: Devnet
  let future: String
  /// Between her two trades, and after the second.
  private(set) var middle: String = ""
  private(set) var end: String = ""
  /// By how much the price of her sale exceeds that of her purchase.
  private(set) var rise: Int = 0

  /// She buys 0.04 futures before `middle`. Then she sells 0.01, and pays Bob 12.50 USD.
  init(on devnet: Devnet) throws {
    self.devnet = devnet
    future = try devnet.future().name
    _ = try nextMinute()
    let bought = try trade("buy", "0.04")
    middle = try nextMinute()
    rise = try trade("sell", "0.01") - bought
    _ = try ask("transfer --to \(devnet.account("bob")) --amount 12.5 --key \(devnet.keyPath("alice"))")
    end = try nextMinute()
    // No period may include this trade.
    _ = try trade("buy", "0.5")
  }

  func ask(_ command: String) throws -> JSON {
    let result = devnet.ask(command.split(separator: " ").map(String.init))
    try #require(result.code == 0, result.summary)
    return result.json
  }

  func screen(_ command: String) throws -> String {
    let result = devnet.run(command.split(separator: " ").map(String.init) + ["--socket", devnet.socket(0)])
    try #require(result.code == 0, result.summary)
    return result.output
  }

  /// Returns the price.
  func trade(_ side: String, _ quantity: String, in instrument: String? = nil) throws -> Int {
    let name = instrument ?? future
    let mark = try #require(try ask("query instrument \(name)")["instrument"]["markPrice"].decimal)
    let price = NSDecimalNumber(decimal: mark).intValue
    for (side, key) in [(side == "buy" ? "sell" : "buy", "bob"), (side, "alice")] {
      let result = devnet.place(side, name, quantity, at: String(price), by: key)
      try #require(result.code == 0, result.summary)
    }
    return price
  }

  /// Waits for a block in a later minute than the latest, and returns the start of that minute.
  private func nextMinute() throws -> String {
    func minute() -> String {
      let path = "/v1/accounts/\(devnet.account("alice"))/pnl?since=2026-03-25"
      return String(devnet.api(0).get(path).json["period"]["closing"]["time"].text.prefix(16))
    }
    var (first, later) = ("", "")
    let hasPassed = Moment.wait {
      later = minute()
      if first.isEmpty { first = later }
      return later > first
    }
    try #require(hasPassed, devnet.logs())
    return later + ":00Z"
  }
}

extension NetworkTests {
  @Suite(.serialized) struct ClosingDayTests {
    @Test func aDeskClosesItsDay() async throws {
      let clock = ["--clock-start", "2026-03-25T23:59:00Z", "--clock-rate", "60"]
      let devnet = try Devnet(["--validators", "1"] + clock + Devnet.lively, nodes: 1)
      defer { devnet.tearDown() }
      let day = try TradedDay(on: devnet)
      let profit = try day.ask("pnl alice --from \(day.middle) --to \(day.end)")
      try expectReconciled(profit, day)
      try expectDaysAndNeighbours(of: profit, day)
      try expectStatement(of: profit, day)
      try expectRefusals(day)
      try expectGreeksByExpiry(day)
      try await expectLibrary(profit, day)

      #expect(devnet.signal(SIGTERM, 0))
      try #require(devnet.restart(0).code == 0, devnet.logs())
      let again = try day.ask("pnl alice --from \(day.middle) --to \(day.end)")
      for part in ["period", "positions", "totals", "reconciliation"] { #expect(again[part] == profit[part]) }
    }

    private func sum(_ values: JSON...) throws -> Decimal {
      try values.reduce(0) { try $0 + #require($1.decimal) }
    }

    private func expectReconciled(_ profit: JSON, _ day: TradedDay) throws {
      let (position, totals, period) = (profit["positions"][0], profit["totals"], profit["period"])
      #expect(profit["positions"].list.count == 1 && position["instrument"].text == day.future, "\(profit)")
      #expect(position["opening"]["quantity"].text == "0.040" && position["closing"]["quantity"].text == "0.030")
      #expect(period["opening"]["time"].text == day.middle && period["closing"]["time"].text == day.end)
      #expect(totals["realised"].decimal == Decimal(day.rise) / 100 && position["net"] == totals["net"])
      #expect(profit["reconciliation"]["transfers"].text == "-12.500000")
      let gained = try sum(period["closing"]["equity"]) - sum(period["opening"]["equity"])
      #expect(try gained == sum(totals["net"], profit["reconciliation"]["transfers"]))
      // The sale leaves the average price as it was.
      let cost = try sum(position["averagePrice"])
      for end in ["opening", "closing"] {
        let held = position[end]
        #expect(try sum(held["value"]) == (sum(held["markPrice"]) - cost) * sum(held["quantity"]))
        #expect(try sum(period[end]["equity"]) == sum(period[end]["cash"], held["value"]))
      }
      let screen = try day.screen("pnl alice --from \(day.middle) --to \(day.end)")
      #expect(
        screen.hasPrefix("P&L from \(day.middle) to \(day.end)") && screen.contains("closing equity"), "\(screen)")
    }

    private func expectDaysAndNeighbours(of profit: JSON, _ day: TradedDay) throws {
      let idle = try day.ask("pnl alice --from 2026-03-25 --to 2026-03-25")
      #expect(idle["period"]["opening"]["time"].text == "2026-03-25T23:59:00Z" && idle["positions"] == .array([]))
      #expect(idle["period"]["closing"]["time"].text == "2026-03-26T00:00:00Z" && idle["totals"]["net"].decimal == 0)
      let (before, after) = (try day.ask("pnl alice --to \(day.middle)"), try day.ask("pnl alice --from \(day.end)"))
      #expect(before["period"]["closing"] == profit["period"]["opening"])
      #expect(after["period"]["opening"] == profit["period"]["closing"])
      #expect(after["positions"][0]["closing"]["quantity"].text == "0.530")
      let whole = try day.ask("pnl alice")
      #expect(after["reconciliation"]["cash"] == whole["reconciliation"]["cash"] && !whole.keys.contains("period"))
      #expect(
        try sum(whole["totals"]["fees"])
          == sum(before["totals"]["fees"], profit["totals"]["fees"], after["totals"]["fees"]))
    }

    private func expectStatement(of profit: JSON, _ day: TradedDay) throws {
      let command = "export statement --account alice --summary --from \(day.middle) --to \(day.end)"
      let rows = try day.ask(command)["statement"].list
      try #require(
        rows.map { $0["type"].text } == [
          "openingPosition", "openingCash", "openingEquity", "deposits", "transfers", "collateral", "realised",
          "unrealisedChange", "funding", "fees", "liquidation", "closingPosition", "closingCash", "closingEquity",
        ])
      #expect(try rows[2...10].reduce(0) { try $0 + sum($1["amount"]) } == sum(rows[13]["amount"]))
      #expect(rows[13]["amount"] == profit["period"]["closing"]["equity"])
      let (held, height) = (profit["positions"][0]["opening"], profit["period"]["opening"]["height"].integer)
      let figures = "0.040,\(held["markPrice"].text),\(held["value"].text)"
      let lines = try day.screen(command).split(separator: "\n").map(String.init)
      #expect(lines.first == "height,time,type,instrument,quantity,markPrice,amount")
      #expect(lines.dropFirst().first == "\(height),\(day.middle),openingPosition,\(day.future),\(figures)")
    }

    private func expectRefusals(_ day: TradedDay) throws {
      let (openAPI, devnet) = (try OpenAPI(), day.devnet)
      let requests: [(query: String, status: Int, says: String)] = [
        ("since=\(day.middle)&until=\(day.end)", 200, "markPrice"),
        ("since=2026-03-26T00:00:30Z", 400, "such as 2026-03-26T00:00:00Z"),
        ("since=\(day.end)&until=\(day.middle)", 400, "start before it ends"),
        ("until=2026-03-24", 400, "began, at 2026-03-25T23:59:00Z"), ("since=2026-03-25&cursor=1", 400, "one page"),
        ("until=2027-01-01", 404, "is not over"), ("since=2027-01-01", 404, "has not begun"),
      ]
      for (query, status, says) in requests {
        let answer = devnet.api(0).get("/v1/accounts/\(devnet.account("alice"))/pnl?" + query)
        #expect(answer.status == status && answer.body.contains(says), answer.summary)
        #expect(openAPI.problems("get", "/v1/accounts/{id}/pnl", answer) == [], "\(query)")
      }
      let unfinished = devnet.ask(["pnl", "alice", "--from", "2026-03-26", "--to", "2027-01-01"])
      #expect(unfinished.code == 1 && unfinished.summary.description.contains("is not over"), unfinished.summary)
      #expect(devnet.ask(["pnl", "alice", "--from", day.end, "--to", day.middle]).code == 2)
      for range in [[], ["--from", "1"]] {
        #expect(devnet.ask(["export", "statement", "--account", "alice", "--summary"] + range).code == 2, "\(range)")
      }
    }

    private func expectGreeksByExpiry(_ day: TradedDay) throws {
      let futures = day.devnet.api(0).get("/v1/instruments?underlying=BTC&kind=future").json["instruments"].list
      let lastTwo = Array(futures.sorted { $0["expiry"].text < $1["expiry"].text }.suffix(2))
      try #require(lastTwo.last?["name"].text == day.future)
      _ = try day.trade("sell", "0.2", in: lastTwo[0]["name"].text)
      let greeks = try day.ask("query greeks alice")
      #expect(greeks["expiries"].list.map { $0["expiry"] } == lastTwo.map { $0["expiry"] }, "\(greeks)")
      #expect(greeks["expiries"].list.map { $0["delta"].text } == ["-0.200000000000", "0.530000000000"])
      #expect(greeks["totals"].list.map { $0["delta"].text } == ["0.330000000000"])
      let screen = try day.screen("query greeks alice")
      #expect(screen.contains("EXPIRY") && screen.contains("\n" + day.future.replacing("-", with: " ")), "\(screen)")
    }

    private func expectLibrary(_ expected: JSON, _ day: TradedDay) async throws {
      let (node, alice) = (try await NodeClient(.socket(day.devnet.socket(0))), day.devnet.account("alice"))
      let (since, until) = (try Date(day.middle, strategy: .iso8601), try Date(day.end, strategy: .iso8601))
      let profit = try await node.pnl(of: alice, since: since, until: until)
      #expect(profit.net == FixedDecimal(expected["totals"]["net"].text) && profit.opening.time == since)
      #expect(profit.opening.equity + profit.transfers + profit.net == profit.closing.equity)
      #expect(profit.lines.map(\.opening.quantity) == ["0.04"] && profit.lines.map(\.closing.quantity) == ["0.03"])
      await #expect(throws: NovationError.self) { try await node.pnl(of: alice, since: since + 1) }
      let greeks = try await node.greeks(of: alice)
      #expect(greeks.expiries?.map(\.delta) == [-0.2, 0.53] && greeks.totals.map(\.delta) == [0.33])
    }
  }
}
