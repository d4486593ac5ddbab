// Ordinary moves leave no debt, and closing an account is cheap. Alice is long one future of the maker's, unless a test says otherwise.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct StopTests: RiskSuite {
  private func long(insurance: Int64 = 0, configure: (inout MarketGenesis) -> Void = { _ in }) -> RiskMarket {
    let venue = RiskMarket(insurance: insurance, configure: configure)
    venue.trade(alice, 1_000, btc)
    return venue
  }

  @Test(arguments: [96, 104] as [Int64]) func `STOP-1: steps of four percent leave no debt, even with empty books`(
    percent: Int64
  ) throws {
    let (venue, lots) = (RiskMarket(), Quantity(percent < 100 ? 1_000 : -1_000))
    venue.trade(alice, lots, btc)
    #expect(try venue.margin(alice).stopLevel == usd(4_975))
    var index: Int64 = 100_000
    for _ in 0..<12 {
      index = index * percent / 100
      venue.price(index)
      let margin = try venue.margin(alice)
      #expect(margin.equity >= margin.stopLevel ?? .max)
    }
    #expect(venue.layers.isEmpty && abs(venue.held(alice, btc)) < 100)
  }

  @Test func `STOP-2: a price in doubt liquidates nobody`() {
    let venue = long()
    venue.trade(alice, 100, eth)
    venue.order(bob, 1_000, btc, at: 60_000)
    venue.disputed = [FeedKey(0)]
    venue.price(60_000, rounds: 3)
    #expect(venue.equity(alice) == usd(-20_000))
    venue.disputed = []
    venue.price(100_000)
    #expect(venue.turns.isEmpty && venue.layers.isEmpty && venue.stage(alice) == nil)
    #expect(venue.held(alice, btc) == 1_000 && venue.equity(alice) == usd(20_000))
  }

  @Test(
    arguments: [Market.future(underlying: 1), Market.option(100_000, expiry: Market.friday + Duration64.day)],
    [83_000, 70_000] as [Int64])
  func `STOP-2: dust without a price shields nobody`(dust: InstrumentID, index: Int64) {
    let venue = RiskMarket(insurance: 50_000, listing: dust == eth ? [] : [dust])
    venue.trade(alice, 1_000, btc)
    venue.trade(alice, 1, dust)
    if dust == eth { venue.dead = [FeedKey(1), FeedKey(1, eth.expiry)] } else { venue.spoilPrices(of: dust) }
    venue.price(100_000, every: 4)
    venue.price(index)
    #expect(venue.held(alice, btc) < 250 && venue.held(alice, dust) == 1)
    // The credits of one lot are less than the price range of 18 USD.
    #expect(venue.equity(alice) > usd(-18))
    venue.dead = []
    venue.disputed = []
    venue.price(index)
    #expect(venue.equity(alice) >= 0)
  }

  @Test func `STOP-2: options without a price get no credit for a move that they do not hedge`() {
    let call = Market.option(110_000, expiry: soon)
    let venue = RiskMarket(listing: [call])
    venue.trade(alice, 25_000, eth)
    venue.trade(alice, 1, btc)
    venue.trade(alice, 3_000, call)
    venue.spoilPrices(of: call)
    for price in stride(from: Int64(3_900), through: 3_000, by: -100) { venue.price(100_000, eth: price) }
    #expect(venue.held(alice, eth) < 25_000 && venue.equity(alice) >= 0 && venue.layers.isEmpty)
  }

  @Test func `STOP-3, STOP-5: liquidation needs two rounds, has no deadline, and sells only what restores the buffer`()
    throws
  {
    let venue = long()
    venue.order(alice, -1, btc, at: 120_000)
    venue.price(93_000)
    #expect(venue.stage(alice) == .warned)
    venue.price(94_100)
    #expect(venue.stage(alice) == nil && venue.market.account(alice)?.orders.count == 1)
    venue.price(93_000, rounds: 14)
    #expect(venue.turns.count == 13 && venue.held(alice, btc) == 1_000 && venue.market.account(alice)?.orders == [])
    let offers = venue.turns.map { ($0.reward + 1) * 100 / $0.maintenance }
    #expect(offers.starts(with: [2, 2, 2, 9, 16, 23, 30, 30]))
    venue.order(bob, 1_000, btc, at: 94_100)
    venue.price(94_100)
    let margin = try venue.margin(alice)
    #expect(venue.stage(alice) == nil && margin.equity * 100 / margin.maintenance == 115)
    #expect(venue.insurance == venue.held(bob, btc) * 470_500, "a fee of 0.5 %")
  }

  /// The limits are 30 % of the margin, the equity, the debt, 10 % of the margin, and the rest of the funds.
  @Test(
    arguments: [
      (84_000, 0, 3_760), (81_000, 0, 1_000), (79_500, 50_000, 500), (70_000, 50_000, 1_044), (70_000, 10_200, 200),
    ] as [(Int64, Int64, Int64)], [true, false])
  func `STOP-4: a bid fills if it is within the limit, and only otherwise is anybody torn up`(
    sale: (index: Int64, insurance: Int64, limit: Int64), isAffordable: Bool
  ) {
    let venue = long(insurance: sale.insurance)
    venue.order(bob, 1_000, btc, at: sale.index - sale.limit + (isAffordable ? 15 : -15))
    venue.price(sale.index)
    #expect((venue.held(bob, btc) > 0) == isAffordable && (venue.held(maker, btc) == -1_000) == isAffordable)
    #expect(venue.stage(alice) == nil && venue.equity(alice) >= 0 && venue.paid(by: maker) == 0)
    #expect(usd(sale.insurance) - venue.insurance <= 2 * usd(max(0, 80_000 - sale.index)))
  }

  @Test(arguments: [(.open, 88_200), (.reduceOnly, 88_200), (.auction, 84_000)] as [(InstrumentState, Int64)])
  func `STOP-5: an earlier bid fills at the edge of the band, or at the mark plus the fee in an auction`(
    state: InstrumentState, price: Int64
  ) {
    let venue = long { ($0.trading.bandOfMark, $0.trading.volatilityAuction) = (50_000, 3 * second) }
    venue.order(bob, 1_000, btc, at: 99_000)
    if state == .reduceOnly { venue.act(Market.authority, .setState(btc, state)) }
    if state == .auction {
      venue.order(maker, -1, btc, at: 110_000)
      venue.act(carol, venue.place(1, btc, at: 110_000), .cancel(.all))
    }
    venue.price(84_000)
    #expect(venue.market.account(bob)?.positions.map(\.averagePrice) == [usd(price)])
    #expect(venue.market.house.instrument(btc)?.state == state)
    #expect(venue.stage(alice) == nil && venue.held(maker, btc) == -1_000)
  }

  @Test func `STOP-6: a tear-up spares a hedge while others hold the position outright`() {
    let (call, put) = (Market.option(100_000), Market.option(100_000, .put))
    let venue = RiskMarket(insurance: 50_000, listing: [call, put])
    venue.trade(alice, 1_000, btc, with: bob)
    venue.trade(bob, 1_000, call)
    venue.trade(bob, -1_000, put)
    venue.trade(carol, -1_000, btc)
    venue.price(79_000)
    #expect(venue.held(bob, btc) == -1_000 && venue.held(carol, btc) == 0 && venue.equity(carol) == usd(1_021_000))
  }

  /// A repair may cost 1 % of Bob's equity, which is 60 (STOP-16).
  @Test(arguments: [(55, true), (65, false)] as [(Int64, Bool)])
  func `STOP-4, STOP-6: who loses a hedge is cured in that block, for at most one percent of its equity`(
    discount: Int64, fills: Bool
  ) throws {
    let venue = RiskMarket(insurance: 50_000, listing: [laterBTC])
    venue.hedgeBobAgainstAlice()
    venue.order(carol, 1_000, laterBTC, at: 79_000 - discount)
    venue.isReplayed = true
    venue.price(79_000)
    let (margin, sold) = (try venue.margin(bob), venue.held(carol, laterBTC))
    #expect(venue.held(bob, btc) == 0 && (sold > 0) == fills)
    #expect(margin.equity >= margin.maintenance && margin.equity == usd(6_000) - sold * discount * 1_000)
  }

  @Test(arguments: [(.call, 100_010), (.put, 99_990)] as [(InstrumentKind, Int64)])
  func `W4, STOP-1, STOP-6: a fully collateralised spread loses only the matching lots`(
    kind: InstrumentKind, strike: Int64
  ) {
    let (near, far) = (Market.option(100_000, kind), Market.option(strike, kind))
    let venue = RiskMarket(funds: [20_000, 1_700], insurance: 50_000, listing: [near, far])
    venue.act(bob, .setMarginMode(collateralised: true))
    venue.trade(bob, 10, near, with: alice)
    venue.trade(bob, 990, near)
    venue.trade(bob, -1_000, far)
    #expect(venue.withdraw(bob, 1_680) == nil)
    venue.trade(alice, 25_000, eth)
    venue.price(100_000, eth: 3_000)
    #expect(venue.held(bob, near) == 990 && venue.held(bob, far) == -990 && venue.stage(bob) == nil)
    #expect(venue.order(bob, -5, near) == .insufficientMargin)
  }

  @Test func `STOP-7: backstop providers share a cure by their capacity, and spare the other side`() {
    let venue = long()
    venue.act(bob, .backstop(limit: usd(30_000)))
    venue.act(carol, .backstop(limit: usd(10_000)))
    venue.price(84_000)
    #expect(venue.held(carol, btc) > 200 && abs(venue.held(bob, btc) - 3 * venue.held(carol, btc)) <= 6)
    #expect(venue.held(maker, btc) == -1_000 && venue.stage(alice) == nil)
    #expect((usd(4_000 - 3_760)..<usd(4_000)).contains(venue.equity(alice)))
  }
}
