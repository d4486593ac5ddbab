// Ways in which version 4 was unfair to honest traders, and their results from version 5, on real processes.
//
// The gap allowance is the funds of 105,000 USD, as on a real network. It lets ten futures be held on 230,000, or three on a little.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct BystanderPromiseTests {
    private let tomorrow = "BTC-27MAR26", april = "BTC-22APR26", ether = "ETH-27MAR26"

    /// The two allowances are changes 1 and 2.
    private func run(listing names: [String], _ body: (FedDevnet) throws -> Void) throws {
      try FedDevnet.run(listing: names) { net in
        try net.limitGapsToFunds()
        try body(net)
      }
    }

    /// Alice's sub-account buys ten futures from Bob, who hedges them with April's, and has this equity after the fee of 300.
    private func openLongAgainstHedge(_ net: FedDevnet, equity: Int) throws {
      try net.open("alice/1", with: equity + 300)
      try net.trade("alice/1", 10, tomorrow, at: 100_000, with: "bob")
      try net.trade("bob", 10, april, at: 100_000)
    }

    // MARK: The gap allowance

    @Test func `GAP-4 The same equity does not stand behind two coins`() throws {
      try run(listing: [tomorrow, ether]) { net in
        try net.must("transfer --to alice --amount 2000000", by: "maker2")
        try net.open("alice/1", with: 2_160_000)
        try net.trade("alice/1", 50, tomorrow, at: 100_000)
        try net.submit([net.order(-1_250, ether, at: 4_000)], by: "maker1")
        let all = net.ask("order place --side buy --instrument \(ether) --quantity 1250 --price 4000", by: "alice/1")
        #expect(all.json["error"]["code"].text == "insufficientMargin", all.summary)
        try net.submit([net.order(450, ether, at: 4_000)], by: "alice/1")
        try net.submit([#"{"type": "cancel", "all": true}"#], by: "maker1")
        let short = net.equity("maker1")
        try net.move(btc: 70_000, eth: 2_800)
        #expect(abs(net.equity("maker1") - short - 2_040_000) < 1 && net.equity("alice/1") > 100_000 && net.cost == 0)
      }
    }

    @Test func `GAP-6 A full allowance stops neither a long from hedging nor a straddle seller from closing`() throws {
      let (call, put, hedge) = (tomorrow + "-100000-C", tomorrow + "-100000-P", tomorrow + "-94000-P")
      try run(listing: [april, call, put, hedge]) { net in
        try net.open("alice/1", with: 78_000)
        try net.trade("alice/1", 4, april, at: 100_000)
        // With his straddles, Bob reserves about 48,000 of the allowance in both directions.
        try net.open("bob/1", with: 102_500)
        for name in [call, put] { try net.trade("bob/1", -4, name, at: net.mark(name)) }
        // The fall takes these two beyond the allowance.
        try net.move(btc: 94_000)
        try net.wait { net.gaps.first?["exposure"].amount ?? 0 > 105_000 }
        let before = net.account("alice/1")["margin"]
        #expect(before["equity"].amount < before["maintenance"].amount)
        try net.trade("alice/1", 4, hedge, at: net.mark(hedge))
        #expect(net.positions("alice/1") == [april: 4, hedge: 4])
        #expect(net.account("alice/1")["margin"]["maintenance"].amount < before["maintenance"].amount / 2)

        // Bob will owe more after a rise without his puts, and a short now takes all the room that he has not reserved.
        try net.must("transfer --to alice/1 --amount 100000", by: "alice")
        try net.open("maker2/1", with: 630_000)
        try net.trade("maker2/1", -20, april, at: 94_000)
        let short = net.account("maker2/1")["margin"]
        #expect(short["withdrawableLimitedBy"].text == "gapAllowance")
        try net.must(
          "transfer --to maker2 --amount \(Int(short["withdrawable"].amount) - 5) --subaccount 1", by: "maker2")
        #expect(net.account("bob/1")["margin"]["gaps"][0]["riseRoom"].amount < 100)
        try net.trade("bob/1", 4, put, at: net.mark(put))
        #expect(net.positions("bob/1") == [call: -4])
      }
    }

    // MARK: Who pays

    /// The gap leaves a debt of 220,019, and the bid is 230,000 above the mark.
    @Test func `CHARGE-8 Nobody stays charged for a debt that a resting bid recovers`() throws {
      try run(listing: [tomorrow]) { net in
        try net.must("transfer --to alice --amount 3000000", by: "maker2")
        try net.open("alice/1", with: 3_242_981)
        try net.trade("alice/1", 100, tomorrow, at: 100_000)
        try net.submit([net.order(100, tomorrow, at: 67_700)], by: "maker2")
        let winner = net.equity("maker1")
        try net.move(btc: 65_400)
        try net.wait { net.positions("alice/1").isEmpty }
        #expect(net.positions("maker2") == [tomorrow: 100] && abs(net.equity("maker1") - winner - 3_460_000) < 1)
        #expect(net.cost == 0 && net.equity("alice/1") == 9_981)
      }
    }

    /// Each of the three keeps 69,910 beside three futures, so the gap leaves each 50,090 short.
    @Test func `CHARGE-7 A waiting withdrawal and a free bond pay first, and a locked bond stays`() throws {
      try run(listing: [tomorrow]) { net in
        let validator = ["--key", net.devnet.home(0) + "/identity.key"]
        let purchase = "order place --side buy --instrument \(tomorrow) --quantity 3 --price 100000"
        try net.must("withdraw --amount 930000 --destination bank", by: "alice")
        try net.must("validator bond post 930000", by: "bob")
        try net.submit([net.order(-9, tomorrow, at: 100_000)], by: "maker1")
        for trader in ["alice", "bob"] { try net.must(purchase, by: trader) }
        for line in ["validator bond post 930000", purchase] {
          let result = net.devnet.ask(line.components(separatedBy: " ") + validator)
          try #require(result.code == 0, result.summary)
        }
        let winner = net.equity("maker1")
        try net.move(btc: 60_000)
        try net.wait { net.positions("bob")[tomorrow] ?? 0 < 1 && net.liquidations["liquidations"] == .array([]) }
        #expect(net.equity("alice") == 879_910 && net.positions("alice") == [tomorrow: 3])
        #expect((0..<500).contains(net.equity("bob")))
        #expect(net.cost == 50_090 && abs(net.equity("maker1") - winner - 360_000) < 1)
      }
    }

    // MARK: Hedged accounts

    @Test func `STOP-16 A conversion that loses its futures keeps its equity`() throws {
      let (call, put) = (tomorrow + "-100000-C", tomorrow + "-100000-P")
      try run(listing: [tomorrow, call, put]) { net in
        try net.open("alice/1", with: 231_000)
        try net.open("bob/1", with: 500_000)
        try net.trade("alice/1", 10, tomorrow, at: 100_000, with: "bob/1")
        let premium = try net.mark(call)
        try net.trade("bob/1", 10, call, at: premium)
        try net.trade("bob/1", -10, put, at: premium)
        try net.must("transfer --to bob --amount 400000", by: "bob/1")
        let equity = net.equity("bob/1")
        for index in [80_000, 77_000, 74_000, 71_000] { try net.move(btc: index) }
        let held = net.positions("bob/1")
        let futures = held[tomorrow] ?? 0
        #expect(futures > -3 && abs((held[put] ?? 0) - futures) < 0.1, "\(held)")
        #expect(net.equity("bob/1") > equity * 0.99 && net.cost == 0)
      }
    }

    @Test func `HALT-11 A deep bid just under the mark fills in a margin raise`() throws {
      try run(listing: [tomorrow, april]) { net in
        try openLongAgainstHedge(net, equity: 240_000)
        try net.devnet.decide(["risk-manager", net.devnet.account("maker1")], change: 3, quorum: 1)
        try net.wait { net.ask("risk margin BTC 50% --reason storm", by: "maker1").code == 0 }
        try net.submit([net.order(10, tomorrow, at: 78_765)], by: "maker2")
        try net.move(btc: 79_000)
        try net.wait { net.positions("alice/1")[tomorrow] != 10 }
        #expect(net.positions("bob") == [tomorrow: -10, april: 10] && net.positions("maker2")[tomorrow] ?? 0 > 7)
      }
    }

    @Test func `STOP-11 A debt of 199 does not pass over a deep bid 10 under the mark`() throws {
      try run(listing: [tomorrow, april]) { net in
        try openLongAgainstHedge(net, equity: 239_801)
        try net.submit([net.order(10, tomorrow, at: 75_990)], by: "maker2")
        try net.move(btc: 76_000)
        try net.wait { net.positions("alice/1").isEmpty }
        #expect(net.positions("bob") == [tomorrow: -10, april: 10] && net.positions("maker2") == [tomorrow: 10])
        #expect(net.cost == 299)
      }
    }

    // MARK: Prices

    @Test func `STOP-10 A slide in the grace after an outage leaves no debt`() throws {
      try run(listing: [tomorrow]) { net in
        try net.open("alice/1", with: 231_000)
        try net.trade("alice/1", 10, tomorrow, at: 100_000)
        try net.publish(prices: [], surfaces: [])
        Thread.sleep(forTimeInterval: 12)
        for index in [96_000, 92_500, 89_000, 85_500, 82_500, 79_500, 76_500, 73_500] { try net.move(btc: index) }
        #expect(net.equity("alice/1") > 0 && net.positions("alice/1")[tomorrow] ?? 0 < 3 && net.cost == 0)

        // The grace is still running, so nothing leaves. `ask` would wait for its end.
        let payout = ["transfer", "--to", "bob", "--amount", "1", "--key", net.devnet.keyPath("maker1"), "--json"]
        let result = Program.run(payout + ["--socket", net.devnet.socket(0)], home: net.devnet.folder.directory)
        #expect(result.json["error"]["code"].text == "stalePrice", result.summary)
      }
    }

    /// The put is worth about 9,700 at the old volatility, and 11,000 at the new one.
    @Test func `STOP-12 No option is torn up at a mark that ignores a jump of its smile`() throws {
      let put = april + "-85000-P"
      try run(listing: [april, put]) { net in
        try net.open("alice/1", with: 130_000)
        let premium = try net.mark(put)
        try net.trade("alice/1", -10, put, at: premium, with: "bob")
        let (equity, opening) = (net.equity("bob"), try net.mark(put))
        try net.publish(btc: 76_000, volatility: "0.6")
        try net.wait { (try? net.mark(put)) ?? 0 > 10_300 && net.positions("bob")[put] != 10 }
        let gain = 10 * (try net.mark(put) - opening)
        #expect(abs(net.equity("bob") - equity - Double(gain)) < 200 && net.cost == 0)
      }
    }
  }
}
