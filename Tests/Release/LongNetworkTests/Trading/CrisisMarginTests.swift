// The bands of options on a protected genesis, and margin that rises at once, on real processes.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct CrisisMarginTests {
    private let future = "BTC-27MAR26", ether = "ETH-27MAR26"

    @Test func `BAND-1 A protected genesis stops option prices far from their value`() throws {
      // Marked near 60 and 1,800.
      let (cheap, dear) = (future + "-103400-C", future + "-98500-C")
      try FedDevnet.run(listing: [future, cheap, dear]) { net in
        try net.trade("alice", 1, cheap, at: 80)
        #expect(net.positions("alice") == [cheap: 1])
        for order in ["buy --instrument \(cheap) --price 2500", "sell --instrument \(dear) --price 5"] {
          let result = net.ask("order place --quantity 1 --side " + order, by: "alice")
          #expect(result.json["error"]["code"].text == "outsideBand", result.summary)
        }
        try net.trade("alice", 1, dear, at: 2_200)
        #expect(net.devnet.ask(["query", "instrument", dear]).json["instrument"]["state"].text == "auction")
      }
    }

    @Test func `RAISE-2 A higher price range binds at once, for one underlying or all`() throws {
      try FedDevnet.run(listing: [future, ether]) { net in
        func margin(_ trader: String, _ name: String) -> Double { net.account(trader)["margin"][name].amount.rounded() }
        try net.devnet.decide(["parameter", "governance.noticeSeconds", "1d"], change: 1, quorum: 1)
        try net.open("alice/1", with: 22_000)
        try net.trade("alice/1", 1, future, at: 100_000)
        try net.trade("bob", 25, ether, at: 4_000)
        try net.devnet.decide(["parameter", "risk.priceRangePpm.BTC", "30%"], change: 2, quorum: 1)
        try net.wait { margin("alice/1", "initial") == 31_050 }
        #expect(margin("alice/1", "maintenance") == 14_925 && margin("bob", "initial") == 19_050)
        let order = "order place --side buy --instrument \(future) --quantity 0.01 --price 100000"
        for line in ["transfer --to alice --amount 100", order] {
          let result = net.ask(line, by: "alice/1")
          #expect(result.json["error"]["code"].text == "insufficientMargin", result.summary)
        }
        try net.trade("alice/1", -0.01, future, at: 99_900)
        try net.devnet.decide(["parameter", "risk.priceRangePpm", "30%"], change: 3, quorum: 1)
        try net.wait { margin("bob", "initial") == 31_050 }
        #expect(net.positions("alice/1") == [future: 0.99] && net.liquidations["liquidations"] == .array([]))
      }
    }
  }
}
