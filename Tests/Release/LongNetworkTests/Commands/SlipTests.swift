// What a trader does wrong once, and what the program says to it.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .devnet) struct SlipTests {
    private let devnet: Devnet
    private let future: (name: String, mark: Int, low: String)

    init() throws {
      devnet = try Devnet.current()
      future = try devnet.future()
    }

    @Test func ordersThatCannotBeMeantAreNotSent() {
      let order = ["order", "place", "--side", "buy", "--instrument", future.name, "--quantity", "0.01"]
      let key = ["--key", devnet.keyPath("alice")]
      #expect(devnet.ask(order + ["--volatility", "60"] + key).code == 2)
      #expect(devnet.ask(order + ["--price", future.low, "--post-only", "--time-in-force", "ioc"] + key).code == 2)
      // 0.05 could be a part or per cent.
      for protection in ["0.05", "100%"] {
        let refused = devnet.ask(order + ["--market", "--protection", protection] + key)
        #expect(refused.code == 2 && refused.error.contains("1%"), refused.summary)
      }
      let limit = devnet.ask(["quote", "protect", "--underlying", "BTC", "--vega=-1"] + key)
      #expect(limit.code == 2 && limit.error.contains("--vega must be above zero"), limit.summary)
      let swapped = ["--bid", "3000", "--bid-quantity", "1", "--ask", "2000", "--ask-quantity", "1"]
      #expect(devnet.ask(["quote", "set", "--instrument", future.name] + swapped + key).code == 2)
      let price = ["price", "--kind", "call", "--forward", "100", "--strike", "100", "--days", "1", "--volatility"]
      #expect(devnet.run(price + ["60"]).code == 2 && devnet.run(price + ["0.6"]).code == 0)
    }

    @Test func wordsAndNamesMayHaveAnyCase() {
      let placed = devnet.place(
        "BUY", future.name.lowercased(), "0.01", at: future.low, by: "alice", node: 0, ["--time-in-force", "GTC"])
      #expect(placed.json["orders"][0]["state"].text == "open", placed.summary)
      #expect(devnet.ask(["query", "instrument", future.name.lowercased()]).code == 0)
      #expect(devnet.ask(["cancel", placed.json["orders"][0]["id"].text, "--key", devnet.keyPath("alice")]).code == 0)
    }

    @Test func aNumberThatIsTakenNamesItsOrder() {
      let number = ["--client-id", "770077"]
      let first = devnet.place("buy", future.name, "0.02", at: future.low, by: "bob", node: 0, number)
      let id = first.json["orders"][0]["id"].text
      let again = devnet.place("buy", future.name, "0.02", at: future.low, by: "bob", node: 0, number)
      #expect(again.code == 1 && again.json["orders"][0]["id"].text == id, again.summary)
      // Either of both can be changed alone.
      let key = ["--key", devnet.keyPath("bob")]
      let smaller = devnet.ask(["order", "amend", "--client-id", "770077", "--quantity", "0.01"] + key)
      #expect(smaller.json["orders"][0]["remaining"].text == "0.010", smaller.summary)
      let lower = devnet.ask(["order", "amend", id, "--price", "1000"] + key)
      #expect(lower.json["orders"][0]["remaining"].text == "0.010", lower.summary)
      #expect(devnet.ask(["query", "order", id]).json["order"]["price"].text.hasPrefix("1000"))
      #expect(devnet.ask(["cancel", id] + key).code == 0)
      let gone = devnet.ask(["query", "order", id])
      #expect(gone.code == 1 && gone.error.contains("novation order show \(id)"), gone.summary)
    }

    @Test func aMarketOrderLooksPastOrdersOfItsOwner() {
      let others = devnet.place("buy", future.name, "0.01", at: String(future.mark - 50), by: "bob")
      let own = devnet.place("buy", future.name, "0.01", at: String(future.mark), by: "alice")
      #expect(others.code == 0 && own.code == 0, "\(others.summary) \(own.summary)")
      let sold = devnet.ask([
        "order", "place", "--side", "sell", "--instrument", future.name, "--quantity", "0.01", "--market",
        "--protection", "0.01%", "--key", devnet.keyPath("alice"),
      ])
      #expect(sold.json["orders"][0]["state"].text == "filled", sold.summary)
    }

    @Test func anOrderThatMeetsItsOwnersFailsOnlyIfItIsRefused() {
      let price = String(future.mark)
      func sell(_ key: String, _ rule: String) -> Program.Result {
        devnet.place(
          "sell", future.name, "0.01", at: price, by: key, ["--time-in-force", "ioc", "--self-trade", rule])
      }
      for (rule, error) in [("cancelBoth", "selfTrade"), ("cancelMaker", "cannotFill")] {
        // Partly filled, which says nothing about the order that meets it.
        #expect(devnet.place("buy", future.name, "0.02", at: price, by: "alice").code == 0)
        #expect(sell("bob", "cancelMaker").json["orders"][0]["state"].text == "filled")
        let met = sell("alice", rule)
        let orders = met.json["orders"].list
        #expect(
          met.code == (rule == "cancelBoth" ? 1 : 0) && orders.map { $0["error"].text } == [error, "selfTrade"],
          met.summary)
      }
    }

    @Test func aCancelThatFindsNothingSaysSo() {
      let answer = devnet.ask(["cancel", "--label", "770078", "--key", devnet.keyPath("alice")])
      #expect(answer.code == 0 && answer.json["note"].text == "no orders to cancel", answer.summary)
    }

    @Test func whatIsWrongIsSaid() {
      let key = ["--key", devnet.keyPath("alice")]
      let own = devnet.ask(["transfer", "--to", devnet.account("alice"), "--amount", "1"] + key)
      #expect(own.code == 1 && own.json["error"]["code"].text == "sameAccount", own.summary)
      for (legs, sentence) in [
        (["\(future.name):2", "\(future.name)-100000-C:-11"], "from 1 to 10"),
        (["\(future.name):1", "ETH-1JAN30:1"], "underlying"),
      ] {
        let answer = devnet.ask(["combo", "create"] + legs.flatMap { ["--leg", $0] } + key)
        #expect(answer.code == 1 && answer.error.contains(sentence), answer.summary)
      }
      let question = devnet.ask(
        ["query", "margin", devnet.account("alice"), "--what-if", "-"],
        input: #"{"trades": [{"instrument": "\#(future.name)", "quantity": "5"}]}"#)
      #expect(question.code == 1 && question.error.contains("trades: unknown key"), question.summary)
    }
  }
}
