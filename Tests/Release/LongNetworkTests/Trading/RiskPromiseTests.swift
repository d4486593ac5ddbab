// Ways in which version 3 lost the house's or bystanders' money, and their results from version 4, on real processes.

import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct RiskPromiseTests {
    private let today = "BTC-26MAR26", tomorrow = "BTC-27MAR26", ether = "ETH-27MAR26"

    @Test func `COVER-2 An offer that never fills does not free a hedge`() throws {
      let put = today + "-104500-P"
      try FedDevnet.run(listing: [today, put]) { net in
        try net.open("alice/1", with: 40_000)
        try net.buy("alice/1", 200, legs: [today: 1, put: 1], at: 104_500)
        try net.submit([net.order(100, today, at: 100_000)], by: "maker2")
        let actions = [
          net.order(-200, put, at: 900_000), net.order(-100, today, at: 100_000), #"{"type": "cancel", "all": true}"#,
        ]
        var result = JSON.null
        try net.wait {
          result = net.ask("submit -", by: "alice/1", input: net.transaction(actions, mode: "bestEffort")).json
          return !result.rendered.contains("stalePrice")
        }
        #expect(result.rendered.contains("insufficientMargin"))
        try net.move(btc: 101_000)
        #expect(net.positions("alice/1") == [today: 200, put: 200] && net.equity("alice/1") > 27_000 && net.cost == 0)
      }
    }

    @Test func `STOP-1 A fully collateralised spread loses the matching lot, and stays covered`() throws {
      let (long, short) = (today + "-102000-C", today + "-102010-C")
      try FedDevnet.run(listing: [today, ether, long, short]) { net in
        try net.open("alice/1", with: 30_000)
        try net.open("bob/1", with: 77_500)
        try net.must("account mode fullyCollateralised", by: "alice/1")
        try net.trade("alice/1", 0.01, long, at: 5, with: "bob/1")
        try net.trade("alice/1", 649.99, long, at: 5)
        try net.trade("alice/1", -650, short, at: 5)
        try net.must("transfer --to alice --amount \((net.equity("alice/1") - 200).rounded())", by: "alice/1")
        try net.trade("bob/1", 100, ether, at: 4_000)
        try net.move(eth: 3_220)
        try net.wait { net.positions("bob/1").isEmpty }
        #expect(net.positions("alice/1") == [long: 649.99, short: -649.99])

        let cost = net.cost
        try net.submit([net.order(645, long, at: 5)], by: "maker2")
        let sale = net.ask("order place --side sell --instrument \(long) --quantity 5 --price 5", by: "alice/1")
        #expect(sale.json["error"]["code"].text == "insufficientMargin", sale.summary)
        try net.move(btc: 100_400, eth: 3_220)
        #expect(net.liquidations["liquidations"] == .array([]) && net.cost == cost)
      }
    }

    @Test func `CHARGE-4 A gap in ETH costs BTC traders nothing`() throws {
      try FedDevnet.run(listing: [tomorrow, ether]) { net in
        try net.trade("maker2", 100, tomorrow, at: 100_000)
        for trader in ["alice/1", "bob/1"] { try net.open(trader, with: 842_000) }
        try net.trade("alice/1", 1_000, ether, at: 4_000, with: "bob/1")
        let (bystanders, pair) = (["maker1", "maker2"].map(net.equity), net.equity("alice/1") + net.equity("bob/1"))
        try net.move(eth: 2_000)
        try net.wait { net.positions("alice/1").isEmpty }
        let bid = net.ask("liquidation bid --account alice/1 --percent 100", by: "bob/1")
        #expect(bid.json["error"]["code"].text == "notInLiquidation", bid.summary)
        #expect(["maker1", "maker2"].map(net.equity) == bystanders)
        #expect(net.equity("alice/1") == 0 && net.equity("bob/1") == pair + 105_000 && net.cost == 105_000)
      }
    }

    /// Bob's hedge expires after 30 seconds. Alice's positions are so large for her equity that a repair from version 6 may pay
    /// only 350 for all of them (STOP-16).
    @Test(arguments: [("5", 99_995), ("7", 100_000)])
    func `STOP-6 A holder whose hedge is torn up sells at once`(version: String, bid: Int) throws {
      let (put, expiring) = (tomorrow + "-110000-P", today + "-110000-P")
      let options = ["--clock-rate", "240", "--protocol-version", version]
      try FedDevnet.run(options, listing: [tomorrow, put, expiring]) { net in
        try net.open("bob/1", with: 660_000)
        try net.buy("bob/1", 120, legs: [expiring: 1, put: -1], at: 0)
        try net.open("alice/1", with: 35_000)
        try net.buy("alice/1", 120, legs: [tomorrow: 1, put: 1], at: 110_000)
        try net.submit([net.order(120, tomorrow, at: bid)], by: "maker2")
        try net.wait { net.positions("bob/1")[expiring] == nil && net.positions("alice/1")[put] != 120 }
        let held = net.positions("alice/1")
        let (futures, puts) = (held[tomorrow] ?? 0, held[put] ?? 0)
        // Her equity carries the margin of less than two futures.
        #expect(puts < 100 && abs(futures - puts) < 2 && net.positions("maker1")[tomorrow] == -120, "\(held)")
        try net.move(btc: 99_000)
        #expect(net.equity("alice/1") > 20_000 && net.cost <= 0)
      }
    }

    @Test func `STOP-5 Orders fill in reduceOnly, and behind larger legs without quotes`() throws {
      let puts = (1...16).map { (name: "\(tomorrow)-\(110_000 + 500 * $0)-P", price: 10_000 + 500 * $0) }
      try FedDevnet.run(listing: [today, tomorrow] + puts.map(\.name)) { net in
        try net.open("alice/1", with: 20_000)
        try net.trade("alice/1", 1, today, at: 100_000)
        try net.open("bob/1", with: 345_000)
        try net.trade("bob/1", 0.5, tomorrow, at: 100_000)
        try net.submit(puts.map { net.order(1, $0.name, at: $0.price) }, by: "maker1")
        try net.submit(puts.map { net.order(-1, $0.name, at: $0.price) }, by: "bob/1")
        try net.submit([today, tomorrow].map { net.order(1, $0, at: 91_995) }, by: "maker2")
        try net.submit([#"{"type": "setState", "instrument": "\#(today)", "state": "reduceOnly"}"#], by: "authority")
        let bystander = net.positions("maker1")
        try net.move(btc: 92_000)
        try net.wait { net.positions("maker2").count == 2 }
        #expect(
          net.positions("bob/1")[tomorrow] == nil && bystander.count == 18 && net.positions("maker1") == bystander)
      }
    }
  }
}
