// Ways in which version 5 left debts or cost honest traders money, and their results from version 6, on real processes.
//
// Only the tests of the gap allowance lower it to the funds. The others keep a test network's 10 million, so that the margin
// alone has to protect the house.

import Foundation
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct RiskOutcomeTests {
    private let tomorrow = "BTC-27MAR26", april = "BTC-22APR26", december = "BTC-25DEC26"

    // MARK: Margin

    /// The losses of these legs cancel when all volatilities move together.
    @Test func `MARGIN-8 A butterfly leaves no debt when the middle of its smile rises`() throws {
      let middle = december + "-100000-C"
      let legs = [(december, 22.8), (december + "-60000-P", 36), (middle, -40.5), (december + "-170000-C", 23.1)]
      try FedDevnet.run(listing: legs.map(\.0)) { net in
        // At the middle strike, a volatility of 65 % gives a mark near 22,200, and 70 % one near 23,800.
        try net.publish(decemberSmile: ["0.7", "0.7", "0.7", "0.69", "0.65", "0.69", "0.7", "0.7", "0.7"])
        try net.wait { (try? net.mark(middle)) ?? 0 > 22_000 }
        try net.open("alice/1", with: 900_000)
        for (name, size) in legs { try net.trade("alice/1", size, name, at: net.mark(name)) }
        try net.takeExcess(of: "alice/1")
        let before = net.equity("alice/1")

        try net.publish(decemberSmile: Array(repeating: "0.7", count: 9))
        try net.wait { (try? net.mark(middle)) ?? 0 > 23_700 }
        try net.wait(rounds: 2)
        let after = net.equity("alice/1")
        #expect(after > 0 && before - after > 60_000, "from \(before) to \(after)")
        #expect(net.positions("alice/1").count == 4 && net.cost == 0)
      }
    }

    // MARK: The gap allowance

    /// Six futures on 117,000 would owe 83,000 after a fall of a third, so the allowance has room for one such account.
    @Test func `GAP-6 Moving futures through eight sub-accounts keeps the exposure within the allowance`() throws {
      try FedDevnet.run(listing: [tomorrow]) { net in
        try net.limitGapsToFunds()
        try net.must("transfer --to alice --amount 4000000", by: "maker2")
        try net.trade("alice", 140, tomorrow, at: 100_000)
        let all = "--position \(tomorrow):92 --amount 3067000"
        for number in 1...8 {
          let sub = "alice/\(number)"
          try net.must("account sub open \(number)", by: "alice")
          try net.must("transfer --to \(sub) \(all)", by: "alice")
          let back = net.ask("transfer --to alice --position \(tomorrow):86 --amount 2950000", by: sub)
          #expect(number == 1 ? back.code == 0 : back.json["error"]["rule"].text == "gapAllowance", back.summary)
          if back.code != 0 { try net.must("transfer --to alice \(all)", by: sub) }
        }
        #expect(try #require(net.gaps.first)["exposure"].amount <= 105_000)

        let short = net.equity("maker1")
        try net.move(btc: 70_000)
        try net.wait { net.positions("alice/1").isEmpty }
        #expect(abs(net.equity("maker1") - short - 4_200_000) < 1 && net.cost == 63_000)
      }
    }

    @Test func `GAP-6 A trader rolls at the marks although others have filled the allowance`() throws {
      try FedDevnet.run(listing: [tomorrow, april]) { net in
        try net.limitGapsToFunds()
        try net.publish(aprilBasis: 100)
        try net.open("alice/1", with: 46_060)
        try net.trade("alice/1", 2, tomorrow, at: 100_000)
        try net.open("bob/1", with: 700_000)
        try net.trade("bob/1", 20, tomorrow, at: 100_000)
        let most = net.account("bob/1")["margin"]["withdrawable"].text
        try net.must("transfer --to bob --amount \(most)", by: "bob/1")
        let payout = net.ask("transfer --to alice --amount 1", by: "alice/1")
        try #require(payout.json["error"]["rule"].text == "gapAllowance", payout.summary)

        try net.wait { (try? net.mark(april)) == 100_100 }
        try net.must("combo create --leg \(tomorrow):1 --leg \(april):-1", by: "maker1")
        for (side, trader) in [("buy", "maker1"), ("sell", "alice/1")] {
          try net.must("combo place --instrument BTC-COMBO-1 --side \(side) --quantity 2 --price -100", by: trader)
        }
        #expect(net.positions("alice/1") == [april: 2])
      }
    }

    // MARK: Bystanders

    /// Each long has 500 more than the one before it, so the slide cures them in different blocks.
    @Test func `STOP-16 A maker with conversions and dust keeps nine tenths through twelve cures`() throws {
      let (call, put, dust) = (tomorrow + "-100000-C", tomorrow + "-100000-P", tomorrow + "-110000-C")
      try FedDevnet.run(listing: [tomorrow, call, put, dust]) { net in
        try net.must("transfer --to bob --amount 3000000", by: "maker2")
        try net.open("bob/1", with: 3_000_000)
        try net.submit([net.order(-100, tomorrow, at: 100_000)], by: "bob/1")
        let longs = (1...12).map { "alice/\($0)" }
        for (place, trader) in longs.enumerated() {
          try net.open(trader, with: 19_530 + 500 * place)
          try net.submit([net.order(1, tomorrow, at: 100_000)], by: trader)
        }
        try net.submit([net.order(88, tomorrow, at: 100_000)], by: "maker1")
        let premium = try net.mark(call)
        try net.trade("bob/1", 100, call, at: premium)
        try net.trade("bob/1", -100, put, at: premium)
        try net.trade("bob/1", 0.01, dust, at: 5)
        try net.must("transfer --to bob --amount \(Int(net.equity("bob/1")) - 300_000)", by: "bob/1")

        for index in [96_500, 93_000, 89_500, 86_000] + stride(from: 84_500, through: 72_500, by: -1_000) {
          try net.move(btc: index)
        }
        #expect(longs.allSatisfy { net.positions($0)[tomorrow] ?? 0 < 1 })
        #expect(net.positions("bob/1")[tomorrow] ?? 0 > -93 && net.equity("bob/1") >= 270_000 && net.cost == 0)
      }
    }

    /// At 84,000 the put is worth about 4,200 at the old volatility, and 6,900 at the new one.
    @Test func `STOP-12 A cure against a conversion takes no option at a price that the house doubts`() throws {
      let (call, put) = (april + "-85000-C", april + "-85000-P")
      try FedDevnet.run(listing: [april, call, put]) { net in
        try net.open("alice/1", with: 500_000)
        try net.open("bob/1", with: 900_000)
        try net.trade("alice/1", 20, april, at: 100_000, with: "bob/1")
        try net.takeExcess(of: "alice/1")
        try net.trade("bob/1", 20, call, at: net.mark(call))
        try net.trade("bob/1", -20, put, at: net.mark(put), with: "maker2")
        let (holder, hedged, opening) = (net.equity("maker2"), net.equity("bob/1"), try net.mark(put))

        try net.publish(btc: 84_000, volatility: "0.7")
        try net.wait { (try? net.mark(put)) ?? 0 > 6_700 && net.positions("maker2")[put] != 20 }
        // The holder has gained as much on the puts that it lost as on those that it keeps.
        let gain = 20 * (try net.mark(put) - opening)
        #expect(abs(net.equity("maker2") - holder - Double(gain)) < 200)
        #expect(net.equity("bob/1") > hedged * 0.99 && net.cost == 0)
      }
    }

    // MARK: Wrong prices

    /// Alice's sub-account is long April's futures and short tomorrow's, at its initial margin.
    private func openCalendarSpread(_ net: FedDevnet, size: Double) throws {
      try net.open("alice/1", with: 950_000)
      try net.trade("alice/1", size, april, at: 100_000)
      try net.trade("alice/1", -size, tomorrow, at: 100_000)
      try net.takeExcess(of: "alice/1")
    }

    /// Returns once a round has reported April's forward this far above the index.
    private func report(aprilBasis: Int, on net: FedDevnet) throws {
      try net.publish(aprilBasis: aprilBasis)
      try net.wait {
        net.oracle["expiries"].list.contains { $0["reportedForward"].amount == Double(100_000 + aprilBasis) }
      }
    }

    @Test func `BASIS-1 A forward that is a tenth too low for two rounds costs a calendar spread nothing`() throws {
      try FedDevnet.run(listing: [tomorrow, april]) { net in
        try openCalendarSpread(net, size: 20)
        let equity = net.equity("alice/1")
        try report(aprilBasis: -10_000, on: net)
        try net.wait(rounds: 1)
        try net.move()
        #expect(net.positions("alice/1") == [april: 20, tomorrow: -20])
        #expect(net.equity("alice/1") == equity && net.cost == 0)
      }
    }

    /// The mark trails by 100 a round, so it takes 70 seconds to arrive.
    @Test func `BASIS-1 A basis trade leaves no debt while one forward falls twice by 3,500`() throws {
      try FedDevnet.run(listing: [tomorrow, april]) { net in
        try openCalendarSpread(net, size: 40)
        for basis in [-3_500, -7_000] { try report(aprilBasis: basis, on: net) }
        try net.wait { (try? net.mark(april)) == 93_000 }
        #expect(net.positions("alice/1")[april] ?? 0 < 40 && net.equity("alice/1") >= 0 && net.cost == 0)
      }
    }

    /// The forwards are as wrong as the index, so only the doubt protects her.
    @Test func `HALT-12 A long at her initial margin loses nothing to a wrong index that is in doubt`() throws {
      try FedDevnet.run(listing: [tomorrow]) { net in
        try net.open("alice/1", with: 195_301)
        try net.trade("alice/1", 10, tomorrow, at: 100_000, with: "bob")
        try net.devnet.decide(["risk-manager", net.devnet.account("maker1")], change: 1, quorum: 1)
        try net.wait { net.ask("risk halt BTC --doubt-price --reason review", by: "maker1").code == 0 }

        try net.move(btc: 83_000)
        try net.wait(rounds: 2)
        let margin = net.account("alice/1")["margin"]
        #expect(margin["equity"].amount < margin["stopLevel"].amount, "\(margin)")
        try net.move()

        try net.devnet.decide(["lift", "BTC"], change: 2, quorum: 1)
        try net.wait { net.oracle["confidence"].amount == 1 }
        try net.wait(rounds: 2)
        #expect(net.positions("alice/1") == [tomorrow: 10] && net.equity("alice/1") == 195_001)
        #expect(net.liquidations["liquidations"] == .array([]) && net.cost == 0)
      }
    }
  }
}
