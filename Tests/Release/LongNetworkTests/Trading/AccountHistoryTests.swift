// Order history, P&L, the account stream and exports by date, on real nodes.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .devnet) struct AccountHistoryTests {
    private let devnet: Devnet
    private let future: (name: String, mark: Int, low: String)

    init() throws {
      devnet = try Devnet.current()
      future = try devnet.future()
    }

    @discardableResult private func ask(_ arguments: [String], node: Int = 0) throws -> JSON {
      let result = devnet.ask(arguments, node: node)
      try #require(result.code == 0, result.summary)
      return result.json
    }

    @discardableResult private func place(
      _ side: String, _ quantity: String, at price: Int, by key: String, in instrument: String? = nil,
      _ more: [String] = []
    ) throws -> JSON {
      let result = devnet.place(side, instrument ?? future.name, quantity, at: String(price), by: key, more)
      try #require(result.code == 0, result.summary)
      return result.json
    }

    private func watch(_ name: String, count: Int, node: Int, _ start: [String]) throws -> [JSON] {
      let result = devnet.ask(["order", "watch", name, "--count", String(count)] + start, node: node)
      try #require(result.code == 0, result.summary)
      return result.output.split(separator: "\n").compactMap { JSON.parse(String($0)) }
    }

    private func screen(_ arguments: [String]) throws -> String {
      let result = devnet.run(arguments + ["--socket", devnet.socket(0)], columns: 80)
      try #require(result.code == 0, result.summary)
      #expect(result.output.split(separator: "\n").allSatisfy { $0.count <= 80 }, result.summary)
      return result.output
    }

    private func number(_ value: JSON) throws -> Decimal { try #require(value.decimal, "\(value)") }

    @Test func anOrderIsFollowedThroughItsLifeOnEveryNode() throws {
      let (maker, mark) = (devnet.keyPath("maker1"), future.mark)
      let rested = try place("sell", "0.05", at: mark + 10, by: "maker1", ["--client-id", "7", "--iceberg", "0.02"])
      #expect(rested["orders"][0]["side"].text == "sell" && rested["fee"].decimal == 0)
      let id = rested["orders"][0]["id"].text
      let taken = try place("buy", "0.01", at: mark + 10, by: "maker2")
      try ask(["order", "amend", id, "--quantity", "0.03", "--price", String(mark + 20), "--key", maker])
      try place("buy", "0.01", at: mark + 20, by: "maker2")
      try ask(["cancel", id, "--key", maker])
      let last = String(devnet.api(0).height + 12)
      let timed = try place("buy", "0.01", at: mark / 2, by: "maker1", ["--until-height", last])

      let events = try watch("maker1", count: 9, node: 1, ["--from", "1"])
      #expect(
        events.map { $0["event"].text == "fill" ? "fill" : $0["changes"].list.map(\.text).joined(separator: "+") } == [
          "placed", "fill", "filled", "amended", "fill", "filled", "closed", "placed", "closed",
        ])
      #expect(
        events[1]["role"].text == "maker" && events[1]["side"].text == "sell" && events[1]["clientId"].text == "7")
      #expect(events[1]["trade"] == taken["fills"][0]["trade"] && events[4]["position"].text == "-0.020")
      #expect([2, 3, 5].map { events[$0]["remaining"].text } == ["0.040", "0.030", "0.020"])
      #expect(events[8]["id"] == timed["orders"][0]["id"] && events[8]["state"].text == "expired")
      for (node, place) in [(0, 0), (2, 1), (3, 4)] {
        let rest = try watch("maker1", count: 8 - place, node: node, ["--after", events[place]["eventId"].text])
        #expect(rest == Array(events[(place + 1)...]))
      }
      let openAPI = try OpenAPI()
      for event in events {
        let schema = openAPI.document["components"]["schemas"][
          event["event"].text == "fill" ? "AccountFill" : "AccountOrder"]
        let data = JSON.object(event.members.filter { !$0.key.hasPrefix("event") })
        #expect(openAPI.problems(data, schema, "event") == [])
      }

      let orders = try ask(["order", "history", "maker1"], node: 2)["orders"].list
      #expect(orders.map { $0["state"].text } == ["expired", "cancelled"])
      let order = try #require(orders.last)
      #expect(order["filled"].text == "0.020" && order["averagePrice"].decimal == Decimal(mark + 15))
      #expect(try number(order["fee"]) == number(events[1]["fee"]) + number(events[4]["fee"]))
      let first = try ask(["order", "history", "maker1", "--limit", "1"])
      #expect(try ask(["order", "history", "maker1", "--cursor", first["next"].text])["orders"].list == [order])
      #expect(try ask(["order", "history", "maker1", "--state", "cancelled"])["orders"].list == [order])
      #expect(try ask(["order", "history", "maker1", "--to", order["placed"].text])["orders"].list == [order])
      #expect(try ask(["order", "history", "maker1", "--kind", "put"])["orders"].list == [])
      #expect(try screen(["order", "history", "maker1"]).contains("0.02/0.04"))
      #expect(try screen(["order", "watch", "maker1", "--from", "1", "--count", "9"]).contains("fill sell 0.01"))
    }

    @Test func profitReconcilesWithEquity() throws {
      var fees: Decimal = 0
      // Alice buys 0.04 at an average of +10, sells 0.01 at +100, and sells 0.05 at -40, which leaves her short.
      for (side, quantity, offset) in [
        ("buy", "0.02", 0), ("buy", "0.02", 20), ("sell", "0.01", 100), ("sell", "0.05", -40),
      ] {
        try place(side == "buy" ? "sell" : "buy", quantity, at: future.mark + offset, by: "bob")
        let receipt = try place(side, quantity, at: future.mark + offset, by: "alice")
        #expect(receipt["fills"][0]["side"].text == side && receipt["fills"][0]["fee"] == receipt["fee"])
        fees += try number(receipt["fee"])
      }
      try ask(["transfer", "--to", devnet.account("bob"), "--amount", "12.5", "--key", devnet.keyPath("alice")])
      let profit = try ask(["pnl", "alice"], node: 3)
      let (position, totals, parts) = (profit["positions"][0], profit["totals"], profit["reconciliation"])
      #expect(position["quantity"].text == "-0.020" && position["averagePrice"].decimal == Decimal(future.mark - 40))
      #expect(totals["realised"].text == "-0.600000" && totals["fees"].decimal == fees && fees > 0)
      let unrealised = try (Decimal(future.mark - 40) - number(position["markPrice"])) / 50
      #expect(totals["unrealised"].decimal == unrealised && position["net"] == totals["net"])
      #expect(parts["transfers"].text == "-12.500000" && profit["coverage"]["complete"].flag)
      #expect(
        try number(parts["opening"]) + number(parts["transfers"]) + number(totals["net"]) == number(parts["equity"]))
      let agrees = Moment.wait {
        let (account, profit) = (devnet.api(0).get("/v1/accounts/\(devnet.account("alice"))"), pnl("alice"))
        return account.json["margin"]["equity"] == profit.json["reconciliation"]["equity"]
      }
      #expect(agrees)
      #expect(try ask(["pnl", "bob"])["totals"]["realised"].text == "0.600000")
      #expect(try screen(["pnl", "alice"]).contains("-0.60"))
    }

    private func pnl(_ name: String, node: Int = 0) -> Answer {
      devnet.api(node).get("/v1/accounts/\(devnet.account(name))/pnl")
    }

    @Test func theSideAndFeeOfAReceiptAreProven() throws {
      try place("sell", "0.01", at: future.mark, by: "maker2")
      let hash = try place("buy", "0.02", at: future.mark, by: "bob", ["--time-in-force", "ioc"])["transaction"].text
      let resting = try place("buy", "0.01", at: future.mark / 2, by: "bob")["transaction"].text
      func verify(_ text: String) -> Program.Result {
        devnet.run(["verify", "-", "--chain", devnet.chain, "--group-key", devnet.groupKey, "--json"], input: text)
      }
      for (hash, forgeries) in [
        (hash, ["\"side\":\"buy\"", "\"fee\":\"0."]), (resting, ["\"side\":\"buy\"", "\"signed\":\"01"]),
      ] {
        let receipt = try ask(["query", "transaction", hash, "--proof"], node: 1).rendered
        let honest = verify(receipt)
        #expect(
          honest.code == 0 && honest.json["unproven"].list.map { $0["field"].text } == ["consistency"], honest.summary)
        for text in forgeries {
          try #require(receipt.contains(text))
          #expect(
            verify(receipt.replacing(text, with: text.replacing("buy", with: "sell").replacing("0", with: "1"))).code
              == 1)
        }
      }
      #expect(try screen(["query", "transaction", hash]).contains("trading fee"))
    }

    @Test func comboLegsAreTradesAndFills() throws {
      let all = devnet.api(0).get("/v1/instruments?underlying=ETH&kind=future").json["instruments"].list
      let legs = all.sorted { $0["expiry"].text < $1["expiry"].text }.suffix(2).map { $0["name"].text }
      let created = try ask([
        "combo", "create", "--leg", "\(legs[0]):1", "--leg", "\(legs[1]):-1", "--key", devnet.keyPath("bob"),
      ])
      let combo = created["combos"][0].text
      try place("sell", "1", at: 0, by: "maker2", in: combo, ["--allow-far-price"])
      let receipt = try place("buy", "1", at: 0, by: "bob", in: combo, ["--allow-far-price"])
      #expect(receipt["fills"].list.map { $0["side"].text } == ["buy", "sell"])
      let height = receipt["height"].integer
      for (leg, fill) in zip(legs, receipt["fills"].list) {
        let trade = try ask(["trades", leg])["trades"][0]
        #expect(trade["combo"].text == combo && trade["price"] == fill["price"] && trade["sequence"] == fill["trade"])
      }
      let stream = try #require(Socket(unix: devnet.socket(1)))
      stream.send("GET /v1/stream?topics=trades&instruments=\(legs[1])&from=\(height) HTTP/1.1\r\nHost: node\r\n\r\n")
      let heard = stream.receive { String(decoding: $0, as: UTF8.self).contains("takerSide") }
      let text = String(decoding: heard.bytes, as: UTF8.self)
      #expect(
        text.contains("event: trade\ndata: {\"combo\":\"\(combo)\"") && text.contains("\"takerSide\":\"sell\""),
        "\(text)")
      // A client of all trades has the legs in the combo's event, and must not get them again.
      let whole = try #require(Socket(unix: devnet.socket(1)))
      whole.send("GET /v1/stream?topics=trades,blocks&from=\(height) HTTP/1.1\r\nHost: node\r\n\r\n")
      let block = whole.receive { String(decoding: $0, as: UTF8.self).contains("event: block") }
      let kinds = String(decoding: block.bytes, as: UTF8.self).matches(of: /event: (\w+)/).map(\.1)
      #expect(Array(kinds.prefix(2)) == ["comboTrade", "block"])
      let events = try watch("maker2", count: 3, node: 3, ["--from", String(height)])
      #expect(events.map { $0["kind"].text } == ["comboLeg", "comboLeg", ""])
      #expect(
        events[2]["instrument"].text == combo && events[2]["state"].text == "filled"
          && events[2]["filled"].text == "1.000")
    }

    @Test func exportsSelectByDateAndTime() throws {
      for _ in 0..<2 {
        try place("sell", "0.01", at: future.mark, by: "maker2")
        try place("buy", "0.01", at: future.mark, by: "bob")
      }
      func trades(_ range: String...) throws -> [JSON] { try ask(["export", "trades"] + range)["trades"].list }
      let all = try trades()
      let (before, last) = (all[all.count - 2], all[all.count - 1])
      #expect(try trades("--from", last["time"].text) == [last])
      #expect(try trades("--to", before["time"].text) == all.dropLast())
      #expect(try trades("--from", String(before["height"].integer), "--to", before["time"].text) == [before])
      #expect(try trades("--from", "2020-01-01", "--to", String(last["time"].text.prefix(10))) == all)
      #expect(try trades("--to", "2020-01-01") == [] && trades("--from", "2200-01-01") == [])
      for range in [
        ["--from", "2026-03-27", "--to", "2026-03-26"], ["--from", "2026-02-30"], ["--from", "03/04/2026"],
      ] {
        #expect(devnet.ask(["export", "trades"] + range).code == 2, "\(range)")
      }
    }

    @Test func routesAnswerAsDescribed() throws {
      let (openAPI, account) = (try OpenAPI(), "/v1/accounts/\(devnet.account("bob"))")
      let unknown = "/v1/accounts/" + String(repeating: "ab", count: 32)
      let bad = ["limit=0", "cursor=x", "cursor=1-", "state=done", "since=never", "instrument=X", "proof=true"]
      let requests =
        [("/v1/accounts/{id}/orders", account + "/orders?cursor=9223372036854775807-0&since=1700-01-01", 200)]
        + bad.map { ("/v1/accounts/{id}/orders", account + "/orders?" + $0, 400) } + [
          ("/v1/accounts/{id}/orders", unknown + "/orders", 404), ("/v1/accounts/{id}/pnl", account + "/pnl", 200),
          ("/v1/accounts/{id}/pnl", account + "/pnl?cursor=-1", 400), ("/v1/accounts/{id}/pnl", unknown + "/pnl", 404),
          ("/v1/heights", "/v1/heights?time=2026-03-25", 200), ("/v1/heights", "/v1/heights", 400),
          ("/v1/stream", "/v1/stream?topics=account", 400),
        ]
      for (path, target, status) in requests {
        let answer = devnet.api(0).get(target)
        #expect(answer.status == status && openAPI.problems("get", path, answer) == [], "\(target): \(answer.summary)")
      }
    }

    @Test func theIndexSurvivesACrashAndDamage() throws {
      let expected = try ask(["order", "history", "bob"], node: 3)["orders"]
      let totals = pnl("bob", node: 3).json["totals"]
      for isDamaged in [false, true] {
        #expect(devnet.signal(SIGKILL, 3))
        let path = devnet.home(3) + "/ledger/state/accounts.mdb"
        if isDamaged { try Data(repeating: 7, count: 65_536).write(to: URL(fileURLWithPath: path)) }
        try #require(devnet.restart(3).code == 0, devnet.logs())
        #expect(try ask(["order", "history", "bob"], node: 3)["orders"] == expected)
        let found = try ask(["pnl", "bob"], node: 3)["totals"]
        #expect(found["realised"] == totals["realised"] && found["fees"] == totals["fees"])
      }
    }
  }

  @Suite(.serialized) struct PrunedHistoryTests {
    @Test func aPrunedNodeSaysWhatItLacks() throws {
      let devnet = try Devnet(["--validators", "1", "--heartbeat", "100ms"], nodes: 1)
      defer { devnet.tearDown() }
      let future = try devnet.future()
      #expect(devnet.place("sell", future.name, "0.03", at: String(future.mark), by: "alice").code == 0)
      #expect(devnet.place("buy", future.name, "0.02", at: String(future.mark), by: "bob").code == 0)
      let traded = devnet.api(0).height
      #expect(devnet.signal(SIGTERM, 0))
      try devnet.configure(0, "history = \"full\"", "history = \"pruned\"")
      try devnet.configure(0, "keep_blocks = 1000000", "keep_blocks = 100")
      try #require(devnet.restart(0).code == 0, devnet.logs())
      try #require(Moment.wait { devnet.api(0).get("/v1/heights?time=2020-01-01").json["first"].integer > traded })

      let open = devnet.ask(["order", "history", "alice"]).json
      #expect(open["coverage"]["complete"] == .bool(false) && open["coverage"]["fromHeight"].integer > traded)
      #expect(open["orders"][0]["remaining"].text == "0.010" && open["orders"][0]["fee"] == .null)
      #expect(devnet.ask(["order", "history", "bob"]).json["orders"] == .array([]))
      #expect(devnet.place("buy", future.name, "0.01", at: String(future.mark - 100), by: "maker1").code == 0)
      #expect(devnet.place("sell", future.name, "0.01", at: String(future.mark - 100), by: "bob").code == 0)
      let profit = devnet.ask(["pnl", "bob"]).json
      #expect(profit["coverage"]["complete"] == .bool(false) && profit["totals"]["realised"].text == "-1.000000")
      let parts = [profit["reconciliation"]["opening"], profit["totals"]["net"]].compactMap(\.decimal)
      #expect(parts.reduce(0, +) == profit["reconciliation"]["equity"].decimal)
      #expect(devnet.run(["pnl", "bob", "--socket", devnet.socket(0)]).output.contains("incomplete:"))
      let period = devnet.ask(["pnl", "bob", "--from", "2020-01-01"])
      #expect(period.code == 1 && period.summary.description.contains("periods that start at 2"), period.summary)
      #expect(devnet.api(0).get("/v1/stream?topics=account&account=\(devnet.account("bob"))&from=1").status == 410)
      let candles = devnet.ask(["query", "candles", future.name]).json
      #expect(candles["candles"].list.map { $0["volume"].text } == ["0.010"])
      #expect(candles["coverage"]["complete"] == .bool(false) && candles["coverage"]["fromHeight"].integer > traded)
      let export = devnet.ask(["export", "trades", "--from", "2020-01-01"])
      #expect(export.code == 1 && export.summary.description.contains("pruned"), export.summary)
      // HISTORY-4, although these reads keep saving the index.
      var page = JSON.null
      let isPruned = Moment.wait {
        page = devnet.api(0).get("/v1/trades/\(future.name)?limit=1000").json
        return page["trades"] == .array([]) && page["coverage"] != .null
      }
      #expect(isPruned && page["coverage"]["fromHeight"].integer > candles["coverage"]["fromHeight"].integer, "\(page)")
      #expect(devnet.ask(["query", "candles", future.name]).json["candles"] == candles["candles"])
    }
  }
}
