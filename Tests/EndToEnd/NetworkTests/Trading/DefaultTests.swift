// Attempts to take the insurance fund, and a default against a hedged holder, on real processes.

import Foundation
import Testing

extension NetworkTests {
  @Suite(.serialized) struct DefaultTests {
    /// It expires two hours after the start.
    private let future: String = "BTC-26MAR26"
    private let devnet: Devnet

    init() throws {
      devnet = try Devnet(["--protected", "--validators", "1", "--clock-start", "2026-03-26T06:00:00Z"], nodes: 1)
    }

    /// Publishes the price in the file `index`, at a volatility of 40 %, until the file says `stop`.
    private func feed() {
      while case let price = devnet.folder.read("index"), price != "stop" {
        let common = #""underlying": "BTC", "time": \#(Int(Date().timeIntervalSince1970 * 1_000))"#
        let lines = """
          {\(common), "price": "\(price)"}
          {\(common), "expiry": "2026-03-26T08:00:00Z", "forward": "\(price)", \
          "volatilities": \(Array(repeating: "0.4", count: 9))}

          """
        _ = devnet.api(0).post("/v1/oracle/lines", type: "application/x-ndjson", Array(lines.utf8))
        Thread.sleep(forTimeInterval: 0.3)
      }
    }

    private func ask(_ line: String, by key: String? = nil, input: String? = nil) -> Program.Result {
      devnet.ask(line.components(separatedBy: " ") + (key.map { ["--key", devnet.keyPath($0)] } ?? []), input: input)
    }

    /// Retries, because a busy machine can let prices go stale.
    private func must(_ line: String, by key: String, input: String? = nil) throws {
      var result: Program.Result?
      let isDone = Moment.wait(every: 0.5) {
        result = ask(line, by: key, input: input)
        return result?.code == 0
      }
      try #require(isDone, result?.summary)
    }

    private func trade(_ name: String, _ size: Int, at price: Int, buyer: String, seller: String, _ more: String = "")
      throws
    {
      let order = "order place --instrument \(name) --quantity \(size) --price \(price) --side"
      try must("\(order) sell", by: seller)
      try must("\(order) buy\(more)", by: buyer)
    }

    private func number(_ json: JSON) -> Double { Double(json.text) ?? .nan }
    private func account(_ name: String) -> JSON { devnet.api(0).get("/v1/accounts/\(devnet.account(name))").json }
    private var liquidations: JSON { devnet.api(0).get("/v1/liquidations").json }

    private func move(to price: Int) throws {
      devnet.folder.write("index", String(price))
      let isMarked = Moment.wait {
        devnet.api(0).get("/v1/instruments").json["instruments"].list.contains {
          $0["name"].text == future && number($0["markPrice"]) == Double(price)
        }
      }
      try #require(isMarked, devnet.logs())
    }

    @Test func `DEFAULT-1, DEFAULT-2 A default costs little more than its debt, and spares a hedged holder`() throws {
      let waitForFeed = Thread.detached { feed() }
      defer {
        devnet.folder.write("index", "stop")
        waitForFeed()
        devnet.tearDown()
      }
      let (wing, call, put) = (future + "-97750-P", future + "-100000-C", future + "-100000-P")
      let listings = [future, wing, call, put].map { #"{"instrument": "\#($0)", "tick": "5", "lot": "0.01"}"# }
      try must(
        "submit -", by: "authority",
        input: #"{"actions": [{"type": "list", "instruments": [\#(listings.joined(separator: ","))]}]}"#)
      try move(to: 100_000)

      // These positions lose 148,700 between two scenarios, so that much cannot leave the account.
      try trade(future, 100, at: 100_000, buyer: "maker2", seller: "maker1")
      try trade(wing, 400, at: 5, buyer: "maker2", seller: "maker1")
      try #require(Moment.wait { account("maker2")["positions"].list.count == 2 })
      #expect(number(account("maker2")["margin"]["initial"]) > 148_700)

      // Bob holds a conversion. The gap leaves each of Alice's two sub-accounts a debt of 1,000.
      for (sub, seller) in [(1, "bob"), (2, "maker1")] {
        try must("account sub open \(sub)", by: "alice")
        try must("transfer --to alice/\(sub) --amount 196300", by: "alice")
        try trade(future, 10, at: 100_000, buyer: "alice", seller: seller, " --subaccount \(sub)")
      }
      try trade(call, 10, at: 240, buyer: "bob", seller: "maker1")
      try trade(put, 10, at: 240, buyer: "maker1", seller: "bob")
      try must("transfer --to maker1 --amount 970000", by: "bob")
      try must("order place --instrument \(future) --quantity 10 --price 80290 --side buy", by: "maker1")
      try move(to: 80_300)

      // One is sold to the bid, for 100 of slippage and 241 of fees. Alice bids for the other, and gets at most 1,213.
      var debtors: [JSON] = []
      let isOneLeft = Moment.wait {
        debtors = liquidations["liquidations"].list
        return debtors.count == 1 && number(debtors[0]["reward"]) > 200
      }
      try #require(isOneLeft, "\(liquidations.rendered)")
      try must("liquidation bid --account \(debtors[0]["account"].text) --percent 100", by: "alice")
      try #require(Moment.wait { liquidations["liquidations"] == .array([]) })
      let funds = liquidations["funds"]
      let cost = 105_000 - number(funds["insurance"]) - number(funds["houseCapital"])
      #expect(cost > 2_500 && cost < 3_555, "\(funds.rendered)")
      let bob = account("bob")
      #expect(bob["positions"].list.map { abs(number($0["quantity"])) } == [10, 10, 10], "\(bob.rendered)")
      #expect(number(bob["margin"]["equity"]) > 29_000)
    }
  }
}
