// Order lookups, paged trades, candles, the ticker and the figures of rejections, on a real node.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, TradingDevnetTrait(observers: 0)) struct MarketQueryTests {
    private let devnet: Devnet
    private let future: (name: String, mark: Int, low: String)
    private let openAPI: OpenAPI

    init() throws {
      devnet = try Devnet.current()
      future = try devnet.future()
      openAPI = try OpenAPI()
      // An earlier test may have restarted the node.
      try #require(Moment.wait { get("/v1/instruments/{name}", future.name)["instrument"]["state"].text == "open" })
    }

    private func ask(_ arguments: String...) throws -> JSON {
      let result = devnet.ask(arguments)
      try #require(result.code == 0, result.summary)
      return result.json
    }

    private func screen(_ arguments: String...) -> String {
      devnet.run(arguments + ["--socket", devnet.socket(0)]).output
    }

    /// Checks the answer against the description of `path`, whose parameter is `name`.
    @discardableResult private func get(_ path: String, _ name: String, _ query: String = "", is status: Int = 200)
      -> JSON
    {
      var answer = Answer()
      _ = Moment.wait {
        answer = devnet.api(0).get(path.replacing(/\{\w+\}/, with: name) + "?" + query)
        return answer.status != 503
      }
      #expect(answer.status == status && openAPI.problems("get", path, answer) == [], "\(query): \(answer.summary)")
      return answer.json
    }

    /// Returns the maker's receipt.
    @discardableResult private func trade(_ quantity: String, at offset: Int, _ more: [String] = []) throws -> JSON {
      let price = String(future.mark + offset)
      let maker = devnet.place("sell", future.name, quantity, at: price, by: "maker1", more)
      let taker = devnet.place("buy", future.name, quantity, at: price, by: "maker2")
      try #require(taker.json["fills"].list.count == 1, taker.summary)
      return maker.json
    }

    private func exportedTrades() throws -> [JSON] {
      try ask("export", "trades")["trades"].list.filter { $0["instrument"].text == future.name }
    }

    /// Open, high, low, close and volume.
    private func figures(of trades: [JSON]) -> [Decimal?] {
      let prices = trades.compactMap { $0["price"].decimal }
      let volume = trades.compactMap { $0["quantity"].decimal }.reduce(0, +)
      return [prices.first, prices.max(), prices.min(), prices.last, volume]
    }

    private func expectCandlesOfExportedTrades() throws {
      let trades = try exportedTrades()
      for (interval, length, rest) in [("1m", 16, ":00Z"), ("1h", 13, ":00:00Z"), ("1d", 10, "T00:00:00Z")] {
        let periods = Dictionary(grouping: trades) { $0["time"].text.prefix(length) + rest }.sorted { $0.key < $1.key }
        let answer = get("/v1/candles/{name}", future.name, "interval=\(interval)")
        let candles = answer["candles"].list
        #expect(
          candles.map { $0["time"].text } == periods.map { String($0.key) } && answer["coverage"]["complete"].flag)
        let found = candles.map { candle in ["open", "high", "low", "close", "volume"].map { candle[$0].decimal } }
        #expect(found == periods.map { figures(of: $0.value) })
      }
      let ticker = get("/v1/ticker/{name}", future.name)
      #expect(["open", "high", "low", "last", "volume"].map { ticker[$0].decimal } == figures(of: trades))
    }

    @Test func candlesEqualThoseOfExportedTradesAlsoAfterARestart() throws {
      for (quantity, offset) in [("0.01", 10), ("0.03", 40), ("0.02", -20)] { try trade(quantity, at: offset) }
      try expectCandlesOfExportedTrades()
      // The index may not have saved this one when it is killed.
      try trade("0.01", at: -50)
      for signal in [SIGKILL, SIGTERM] {
        #expect(devnet.signal(signal, 0))
        try #require(devnet.restart(0).code == 0, devnet.logs())
        try expectCandlesOfExportedTrades()
      }
      #expect(screen("query", "candles", future.name, "--interval", "1d").contains(String(future.mark - 50)))
      #expect(screen("query", "ticker", future.name).contains(/last +\d/))
      let index = try RemoteClient(devnet, from: 2).ask("/v1/candles/btc?limit=1").json["candles"]
      #expect(index.list.count == 1 && index[0]["volume"].decimal == 0 && index[0]["close"].decimal ?? 0 > 0)
      #expect(get("/v1/ticker/{name}", "BTC")["last"] != .null)
    }

    @Test func tradesArePagedAndFiltered() throws {
      for offset in 1...3 { try trade("0.01", at: offset) }
      let all = get("/v1/trades/{name}", future.name)["trades"].list
      #expect(try all.map { $0["sequence"] } == exportedTrades().map { $0["trade"] }.reversed())
      var page = try ask("trades", future.name, "--limit", "2")
      var paged = page["trades"].list
      while page["next"] != .null, paged.count <= all.count {
        page = try ask("trades", future.name, "--limit", "2", "--cursor", page["next"].text)
        paged += page["trades"].list
      }
      #expect(paged == all)
      let time = all[1]["time"].text
      #expect(get("/v1/trades/{name}", future.name, "since=\(time)&until=\(time)")["trades"].list == [all[1]])
      #expect(get("/v1/trades/{name}", future.name, "since=2200-01-01&limit=5000")["trades"] == .array([]))
      #expect(screen("trades", future.name, "--limit", "1").contains("older trades: --cursor"))
    }

    @Test func anOrderIsFoundByEitherIDInAnyState() throws {
      let filled = try trade("0.01", at: 0, ["--client-id", "18446744073709551615"])["orders"][0]
      #expect(filled["clientId"].text == "18446744073709551615")
      let placed = devnet.place("buy", future.name, "0.01", at: future.low, by: "maker1", ["--client-id", "42"])
      let id = placed.json["orders"][0]["id"].text
      #expect(get("/v1/orders/{id}/history", id)["order"]["state"].text == "open")
      _ = try ask("cancel", id, "--key", devnet.keyPath("maker1"))
      #expect(get("/v1/orders/{id}", id, is: 404)["error"]["hint"].text.contains("/v1/orders/\(id)/history"))
      for (order, state) in [(filled, "filled"), (placed.json["orders"][0], "cancelled")] {
        let found = try ask("order", "show", order["id"].text)["order"]
        #expect(found["state"].text == state && screen("order", "show", order["id"].text).contains(state))
        #expect(try ask("order", "history", "maker1", "--client-id", order["clientId"].text)["orders"].list == [found])
        #expect(try ask("order", "history", "maker1", "--id", order["id"].text)["orders"].list == [found])
      }
      #expect(get("/v1/accounts/{id}/orders", devnet.account("bob"), "clientId=42")["orders"] == .array([]))
      let uuid = devnet.place("buy", future.name, "0.01", at: future.low, ["--client-id", "0b1e-4c"])
      #expect(uuid.code == 2 && uuid.error.contains("from 0 to 18446744073709551615"), uuid.summary)
    }

    @Test func aRejectionHasItsFigures() throws {
      let terms = get("/v1/instruments/{name}", future.name)["instrument"]
      let offTick = devnet.place("buy", future.name, "0.01", at: future.low + ".3").json
      #expect(offTick["figures"]["tick"] == terms["tick"] && offTick["figures"]["lot"] == terms["lot"], "\(offTick)")
      let large = devnet.place("buy", future.name, "50", at: String(future.mark))
      let amounts = ["requiredMargin", "equity", "shortfall"].compactMap { large.json["figures"][$0].decimal }
      try #require(amounts.count == 3, large.summary)
      #expect(amounts[0] - amounts[1] == amounts[2] && amounts[2] > 0)
      #expect(large.error.contains("needs a margin of \(amounts[0]) USD"), large.summary)
      for receipt in [offTick, large.json] {
        #expect(openAPI.problems(receipt, openAPI.document["components"]["schemas"]["Receipt"], "receipt") == [])
      }
    }

    /// The server's list of each route's parameters must have those that are described.
    @Test func onlyUnknownParametersAreRefused() {
      let paths = openAPI.document["paths"]
      for path in paths.keys where path != "/" && path != "/account" {
        let isRead = paths[path]["get"] != .null
        let names = paths[path][isRead ? "get" : "post"]["parameters"].list.map(openAPI.resolve)
          .filter { $0["in"].text == "query" }.map { $0["name"].text }
        let target = path.replacing(/\{\w+\}/, with: "1") + "?" + (names + ["colour"]).map { $0 + "=x&" }.joined()
        let answer = isRead ? devnet.api(0).get(target) : devnet.api(0).post(target, [])
        #expect(answer.status == 400 && answer.json["error"]["message"].text.contains("\"colour\""), "\(target)")
      }
      let targets = [
        "/v1/trades/\(future.name)?limit=5&limit=6", "/v1/trades/\(future.name)?a\"%0d<=1",
        "/v1/accounts/\(devnet.account("bob"))?wait=final",
      ]
      for target in targets {
        let answer = devnet.api(0).get(target)
        #expect(answer.status == 400 && answer.json["error"]["code"].text == "badParameter", "\(target)")
      }
      #expect(devnet.api(0).get("/v1/trades/\(future.name)?limit=5&limit=5&").status == 200)
    }

    @Test func badRequestsAreRefusedAsDescribed() {
      for path in ["/v1/trades/{name}", "/v1/candles/{name}", "/v1/settlements/{name}"] {
        for query in ["limit=0", "cursor=x", "since=never", "since=2030-01-01&until=2020-01-01", "proof=true"] {
          get(path, future.name, query, is: 400)
        }
        get(path, future.name, "cursor=9223372036854775807-18446744073709551615&since=1700-01-01")
        get(path, future.name, "until=1700-01-01")
        get(path, "SALT", is: 404)
      }
      get("/v1/candles/{name}", "BTC", "interval=1M", is: 400)
      get("/v1/ticker/{name}", "BTC-1JAN70", is: 404)
      get("/v1/orders/{id}/history", "x", is: 400)
      get("/v1/orders/{id}/history", "4000000000", is: 404)
      get("/v1/accounts/{id}/orders", devnet.account("bob"), "clientId=-1", is: 400)
    }

    private func switchIndex(from old: String, to new: String) throws {
      #expect(devnet.signal(SIGTERM, 0))
      try devnet.configure(0, old, new)
      try #require(devnet.restart(0).code == 0, devnet.logs())
    }

    @Test func withoutAnIndexTheLatestTradesAreStillServed() throws {
      for offset in 1...2 { try trade("0.01", at: offset) }
      let latest = get("/v1/trades/{name}", future.name)["trades"]
      try switchIndex(from: "# account_history = \"auto\"", to: "account_history = \"off\"")
      let page = get("/v1/trades/{name}", future.name, "since=2020-01-01&limit=1")
      #expect(page["trades"].list == [latest[0]] && get("/v1/trades/{name}", future.name)["trades"] == latest)
      for (path, name, query) in [
        ("/v1/trades/{name}", future.name, "cursor=" + page["next"].text), ("/v1/candles/{name}", "BTC", ""),
        ("/v1/ticker/{name}", "BTC", ""), ("/v1/settlements/{name}", "BTC", ""), ("/v1/orders/{id}/history", "1", ""),
      ] { #expect(get(path, name, query, is: 404)["error"]["code"].text == "historyOff") }
      #expect(get("/v1/trades/{name}", "BTC-1JAN70", is: 404)["error"]["code"].text == "notFound")
      try switchIndex(from: "account_history = \"off\"", to: "")
      try expectCandlesOfExportedTrades()
    }
  }
}
