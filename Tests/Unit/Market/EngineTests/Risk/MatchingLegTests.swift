// How version 5 unwinds a hedged holder. RepairTests has today's rule. Alice is long ten futures of Bob's, and nobody bids for them.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct MatchingLegTests: RiskSuite {
  private let dave = key(13)
  private let call = Market.option(100_000), put = Market.option(100_000, .put)
  private let highCall = Market.option(110_000), highPut = Market.option(110_000, .put)

  private func long(configure: (inout MarketGenesis) -> Void = { _ in }) -> RiskMarket {
    let venue = RiskMarket(
      funds: [200_000, 1_000_000, 1_000_000, 1_000_000], insurance: 100_000,
      listing: [call, put, highCall, highPut, laterBTC], version: 5, configure: configure)
    venue.trade(alice, 10_000, btc, with: bob)
    return venue
  }

  /// Whether a further fall and a rise leave the equity of these traders as it is, but for the rounding of marks.
  private func areRiskless(_ traders: [PublicKey], in venue: RiskMarket) -> Bool {
    let before = traders.map(venue.equity)
    return [81_000, 86_000].allSatisfy { (index: Int64) in
      venue.price(index)
      return zip(traders.map(venue.equity), before).allSatisfy { abs($0 - $1) < usd(1) }
    }
  }

  @Test(arguments: [4, 5] as [ProtocolVersion])
  func `STOP-13: a conversion that loses futures to a solvent long stays riskless`(version: ProtocolVersion) {
    let venue = RiskMarket.protected(funds: [201_000, 1_000_000], listing: [call, put], version: version)
    venue.trade(alice, 10_000, btc, with: bob)
    venue.tradeSynthetic(bob, 10_000)
    venue.setEquity(of: alice, to: 200_000)
    venue.setEquity(of: bob, to: 100_000)
    var index: Int64 = 84_000
    venue.price(index)
    #expect(venue.held(bob, btc) > -3_000)
    for _ in 0..<12 {
      index = index * 99 / 100
      venue.price(index)
    }
    let loss = wholeDollars(usd(100_000) - venue.equity(bob))
    #expect(loss == (version == 4 ? 69_058 : 0) && venue.debt == 0)
  }

  @Test func `STOP-13: the matching legs meet the book only at the mark or better`() throws {
    let venue = long()
    venue.tradeSynthetic(bob, 10_000)
    venue.order(bob, -1, eth, at: 5_000)
    // At 79,000 the put is worth its payoff of 21,000.
    venue.order(carol, -4_000, put, at: 20_990)
    venue.order(dave, -4_000, put, at: 21_010)
    venue.isReplayed = true
    venue.price(79_000)
    #expect(venue.positions(bob).isEmpty && venue.held(carol, put) == -4_000 && venue.held(dave, put) == 0)
    #expect(wholeDollars(venue.equity(bob)) == 1_000_040 && venue.market.account(bob)?.orders.count == 1)
    #expect(venue.turns.filter { $0.account == AccountID(bob) }.map(\.stage) == [.tearUp] && venue.stage(bob) == nil)
  }

  /// Bob has a conversion, Carol a box, and Dave is the one who is really short.
  @Test func `STOP-13: a chain of riskless holders ends at somebody who held the opposite risk`() {
    let venue = long()
    venue.tradeSynthetic(bob, 10_000, with: carol)
    venue.tradeSynthetic(carol, 10_000, strike: 110_000, with: dave)
    venue.isReplayed = true
    venue.price(84_000)
    let left = venue.held(alice, btc)
    #expect((1..<3_000).contains(left) && venue.positions(bob) == [btc: -left, call: left, put: -left])
    #expect(venue.positions(carol) == [call: -left, put: left, highCall: left, highPut: -left])
    #expect(venue.positions(dave) == [highCall: -left, highPut: left] && areRiskless([bob, carol], in: venue))
  }

  /// Carol's reversal and Dave's conversion are larger than any other position, so they stand first in every queue.
  @Test func `STOP-13: a circle of riskless holders ends within the block`() {
    let venue = long()
    venue.trade(carol, 20_000, btc, with: dave)
    venue.tradeSynthetic(dave, 20_000, with: carol)
    venue.tradeSynthetic(bob, 10_000)
    venue.isReplayed = true
    venue.price(84_000)
    #expect(venue.held(alice, btc) < 3_000 && venue.market.house.liquidations().isEmpty)
    #expect(areRiskless([bob, carol, dave], in: venue))
  }

  /// Options trade in whole contracts, and futures in thousandths.
  @Test func `STOP-13: unequal lot sizes leave no unmatched leg`() {
    let venue = long { genesis in
      genesis.listings = genesis.listings.map {
        Listing(instrument: $0.instrument, tick: $0.tick, lot: $0.instrument.kind == .future ? 1 : 1_000)
      }
    }
    venue.tradeSynthetic(bob, 10_000)
    venue.trade(carol, 10_000, btc, with: dave)
    venue.tradeSynthetic(dave, 10_000)
    venue.isReplayed = true
    venue.price(84_000)
    #expect(venue.held(alice, btc) == 2_000 && areRiskless([bob, dave], in: venue))
  }

  @Test func `STOP-13: another hedge is closed until its margin is no higher than before`() throws {
    let venue = long()
    venue.trade(bob, 10_000, laterBTC)
    venue.setEquity(of: bob, to: 200_000)
    let before = try venue.margin(bob).maintenance
    venue.isReplayed = true
    venue.price(79_000)
    #expect(try venue.margin(bob).maintenance <= before && venue.equity(bob) == usd(200_000))
    #expect(venue.positions(bob).isEmpty)
  }

  /// The fall leaves Alice and Bob in debt, and her tear-up takes his hedge before his own turn.
  @Test func `STOP-13: a debtor that loses a hedge is closed at a debtor's limit`() {
    let venue = long()
    venue.trade(bob, 14_000, laterBTC, with: carol)
    venue.setEquity(of: bob, to: 110_000)
    venue.order(dave, 14_000, laterBTC, at: 71_990)
    venue.isReplayed = true
    venue.price(72_000)
    #expect(venue.positions(bob).isEmpty)
    #expect(venue.held(dave, laterBTC) == 14_000 && venue.held(carol, laterBTC) == -14_000)
  }

  @Test func `STOP-13: a holder whose margin stays small beside its equity keeps its other legs`() {
    let venue = long()
    venue.trade(bob, 10_000, laterBTC)
    venue.setEquity(of: bob, to: 2_000_000)
    venue.price(79_000)
    #expect(venue.positions(bob) == [laterBTC: 10_000])
  }
}
