// Values typed as people write them reach the chain as the values that they meant, or are refused with the cause.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct TypedFormTests {
    private static let put = "BTC-1APR26-100000-P"

    private func withMarket(_ body: (Devnet) throws -> Void) throws {
      let devnet = try Devnet(["--validators", "1", "--clock-start", "25 March 2026 9am"], nodes: 1)
      defer { devnet.tearDown() }
      try #require(
        Moment.wait {
          devnet.api(0).get("/v1/instruments").json["instruments"].list.allSatisfy { $0["markPrice"].decimal != nil }
        })
      try body(devnet)
    }

    @Test func typedValuesKeepTheirMeaning() throws {
      try withMarket { devnet in
        orders(devnet)
        documents(devnet)
        pricesInCoin(devnet)
      }
    }

    private func orders(_ devnet: Devnet) {
      let key = ["--key", devnet.keyPath("alice")]
      func place(_ options: String...) -> Program.Result {
        devnet.ask(["orders", "place", "--side", "Buy", "--instrument", "btc-01apr26-100k-put"] + options + key)
      }
      func order(_ placed: Program.Result) -> JSON {
        #expect(placed.code == 0, placed.summary)
        return devnet.ask(["query", "order", placed.json["orders"][0]["id"].text]).json["order"]
      }
      let percentage = place("--quantity", "1", "--volatility", "15")
      #expect(percentage.code == 2 && percentage.error.contains("0.15 or 15%"), percentage.summary)
      let comma = place("--quantity", "1", "--price", "2,500")
      #expect(comma.code == 2 && comma.error.contains("comma") && comma.error.contains("2500"), comma.summary)
      #expect(devnet.ask(["query", "orders", devnet.account("alice")]).json["orders"].list.isEmpty)

      let pegged = order(place("--quantity", ".5", "--volatility", "15%"))
      #expect(pegged["instrument"].text == Self.put && pegged["remaining"].text == "0.500")
      #expect(pegged["volatility"].text == "0.150000")
      let dated = order(
        place("--quantity", "+1", "--price", "$1,000.00", "--time-in-force", "gtt", "--good-till", "2099-03-26"))
      #expect(dated["price"].text == "1000.000000" && dated["goodTill"].text == "2099-03-26T23:59:59.999999999Z")
      let past = place("--quantity", "1", "--price", "5", "--time-in-force", "gtt", "--good-till", "2020-03-26")
      #expect(past.code == 2 && past.error.contains("time of day"), past.summary)

      let cancelled = devnet.ask(["cancel", "--underlying", "btc", "--expiry", "2026-04-01"] + key)
      #expect(cancelled.json["orders"].list.count == 2, cancelled.summary)
      let unlisted = devnet.ask(["query", "instrument", "BTC-1APR26-100001-P"])
      #expect(unlisted.code == 1 && unlisted.error.contains("nearest listed one is \(Self.put)"), unlisted.summary)
    }

    private func documents(_ devnet: Devnet) {
      func submit(_ members: String) -> Program.Result {
        let action = #"{"type": "Place", "side": "BUY", "instrument": "BTC-01APR26-100000-P", \#(members)}"#
        return devnet.ask(["submit", "-", "--key", devnet.keyPath("bob")], input: #"{"actions": [\#(action)]}"#)
      }
      let refused = submit(#""quantity": "1", "volatility": 15"#)
      #expect(refused.code == 1 && refused.error.contains("0.15 or 15%"), refused.summary)
      #expect(submit(#""quantity": ".25", "volatility": "20 %""#).code == 0)
      let orders = devnet.ask(["order", "list", devnet.account("bob")]).json["orders"].list
      #expect(orders.map { [$0["remaining"].text, $0["volatility"].text] } == [["0.250", "0.200000"]])

      func equity(after move: String) -> Program.Result {
        let position = #"{"instrument": "btc-1apr26", "quantity": "1", "price": "100k"}"#
        return devnet.ask(
          ["query", "margin", devnet.account("alice"), "--what-if", "-"],
          input: #"{"positions": [\#(position)], "moves": [{"underlying": "btc", \#(move)}]}"#)
      }
      let fallen = equity(after: #""spot": "-10%", "days": "12h""#)
      // A long future loses a tenth of about 100,000 USD.
      #expect((988_000...992_000).contains(fallen.json["after"]["equity"].decimal ?? 0), fallen.summary)
      for move in [#""spot": 5"#, #""volatility": "5""#] {
        let bare = equity(after: move)
        #expect(bare.code == 0 && bare.error.contains("5 is read as 500%; write 5%"), bare.summary)
        #expect(bare.json["after"]["equity"].decimal != nil)
      }
      #expect(!fallen.error.contains("is read as"))
    }

    private func pricesInCoin(_ devnet: Devnet) {
      // Worth about 350 USD, or 0.1 ETH.
      let name = "ETH-24JUN26-3850-C"
      let refused = devnet.place("sell", name, "1", at: "0.1", by: "maker1")
      #expect(refused.code == 1 && refused.error.contains("in USD, not ETH"), refused.summary)
      let key = ["--key", devnet.keyPath("maker1")]
      #expect(
        devnet.ask(["quote", "set", "--instrument", name, "--ask", "0.1", "--ask-quantity", "1"] + key).code == 1)
      let firm = ["rfq", "quote", "--taker", devnet.account("bob"), "--leg", name, "--side", "sell", "--quantity", "1"]
      let unsigned = devnet.run(firm + ["--price", "0.095", "--socket", devnet.socket(0)] + key)
      #expect(unsigned.code == 1 && unsigned.output.isEmpty && unsigned.error.contains("not ETH"), unsigned.summary)
      let id = devnet.place("sell", name, "1", at: "900", by: "maker1").json["orders"][0]["id"].text
      #expect(devnet.ask(["order", "amend", id, "--price", "0.1"] + key).code == 1)
      #expect(devnet.ask(["query", "instrument", name]).json["instrument"]["bestAsk"].text == "900.000000")
      #expect(devnet.place("sell", name, "1", at: "0.2", by: "maker1", ["--allow-far-price"]).code == 0)
      let bid = devnet.place("buy", name, "1", at: "0.1", by: "maker2")
      #expect(bid.code == 0, bid.summary)
    }

    @Test func thePriceCalculatorReadsPercentagesAndDurations() {
      func price(_ forward: String, _ days: String, _ volatility: String) -> Program.Result {
        Program.run([
          "price", "--kind", "CALL", "--forward", forward, "--strike", "100000", "--days", days, "--volatility",
          volatility, "--json",
        ])
      }
      let plain = price("100000", "0.5", "0.65")
      #expect(plain.code == 0 && price("1e5", "12h", "65%").output == plain.output)
      // 100,000 x (2 N(15 sqrt(1 / 365) / 2) - 1)
      #expect(price("100000", "1", "1500%").json["price"].text.hasPrefix("30536."))
      let bare = price("100000", "1", "15")
      #expect(bare.json["price"].text.hasPrefix("30536.") && bare.error.contains("15 is read as 1500%"), bare.summary)
      #expect(bare.code == 0 && plain.error.isEmpty)
    }

    @Test func aSlipInACommandIsNamed() {
      for (typed, meant) in [
        ("query postion alice", "query position"), ("ordr", "order"), ("balance", "query account"),
        ("positions", "query position"), ("deposit", "attest deposit"), ("halt", "instrument halt"),
        ("account alice", "query account alice"), ("query pnl alice", "pnl"), ("account balances", "query account"),
      ] {
        let slip = Program.run(typed.components(separatedBy: " "))
        #expect(slip.code == 2 && slip.error.contains("`novation \(meant)`"), slip.summary)
      }
      #expect(Program.run(["help", "keys", "list"]).output == Program.run(["help", "key", "list"]).output)
    }

    @Test func listsTakeFilters() throws {
      try withMarket { devnet in
        let all = devnet.ask(["query", "instrument"]).json["instruments"].list
        func check(_ options: [String], _ isWanted: (JSON) -> Bool) {
          let names = devnet.ask(["query", "instruments"] + options).json["instruments"].list.map { $0["name"].text }
          #expect(!names.isEmpty && names == all.filter(isWanted).map { $0["name"].text }, "\(options)")
        }
        check(["eth"]) { $0["underlying"].text == "ETH" }
        check(["--expiry", "2026-03-27", "--kind", "futures,put"]) {
          $0["expiry"].text == "2026-03-27T08:00:00Z" && $0["kind"].text != "call"
        }
        check(["--min-strike", "95k", "--max-strike", "105000", "--state", "OPEN"]) {
          (95_000...105_000).contains($0["strike"].decimal ?? 0)
        }
        #expect(devnet.ask(["query", "instruments", "--state", "halted"]).json["instruments"].list.isEmpty)
        #expect(devnet.ask(["query", "instruments", "--kind", "cal"]).code == 2)
        let api = devnet.api(0)
        let one = api.get("/v1/instruments?underlying=btc&expiry=1APR26&kind=put&strike=100000").json
        #expect(one["instruments"].list.map { $0["name"].text } == [Self.put])
        for query in ["underlying=SOL", "expiry=soon", "minStrike=2&maxStrike=1", "state=", "kind=%ff"] {
          #expect(api.get("/v1/instruments?" + query).status == 400, "\(query)")
        }

        for (name, price) in [(Self.put, "3300"), ("ETH-1APR26", "3500")] {
          #expect(devnet.place("sell", name, "2", at: price, by: "bob").code == 0)
          #expect(devnet.place("buy", name, "1", at: price, by: "alice").code == 0)
        }
        func instruments(_ command: [String], _ key: String, _ filter: String...) -> [String] {
          devnet.ask(command + [devnet.account("bob")] + filter).json[key].list.map { $0["instrument"].text }
        }
        #expect(instruments(["query", "positions"], "positions", "--underlying", "eth") == ["ETH-1APR26"])
        #expect(instruments(["query", "positions"], "positions", "--instrument", "btc-01apr26-100000-p") == [Self.put])
        #expect(instruments(["order", "list"], "orders", "--kind", "option") == [Self.put])
        #expect(instruments(["query", "orders"], "orders", "--expiry", "27MAR26").isEmpty)
      }
    }
  }
}
