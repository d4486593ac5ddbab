// Only a gap's winners pay for it, and no debt outlives its step.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct ChargeTests: RiskSuite {
  @Test func `CHARGE-1, CHARGE-2: a winner cannot leave with its gain during doubt, whatever restarts`() {
    let venue = RiskMarket(funds: [20_000, 30_000, 100_000])
    venue.trade(alice, 1_000, btc, with: bob)
    venue.trade(carol, 1_000, btc)
    (venue.isReplayed, venue.disputed) = (true, [FeedKey(0)])
    venue.price(60_000)
    #expect(venue.order(bob, 1_000, btc) == .stalePrice && venue.layers.isEmpty)
    #expect(venue.withdraw(bob, 1) == .stalePrice)
    for exit in [Action.transfer(to: AccountID(carol), amount: 1), .fund(amount: 1)] {
      #expect(venue.act(bob, exit) == .stalePrice)
    }
    // Nor by losing it to an accomplice in another underlying.
    #expect(venue.order(carol, -1_000, eth, at: 40_000) == nil)
    venue.order(bob, 1_000, eth, at: 40_000)
    #expect(venue.held(bob, eth) == 0)

    venue.disputed = []
    venue.price(60_000, every: 3)
    #expect([bob, carol, maker].map(venue.paid) == [10_000, 0, 10_000].map(usd))
    #expect(venue.equity(alice) == 0 && venue.withdraw(bob, 20_000) == nil)
  }

  @Test func `in version 6, an account that lacks margin cannot give its open gain away for one lot`() {
    let venue = RiskMarket(version: 6)
    venue.trade(alice, 1_000, btc, with: bob)
    venue.price(95_000)
    venue.disputed = [FeedKey(0)]
    venue.price(96_000)

    // One lot frees about 18 USD of margin, and this price costs about 95.
    #expect(venue.order(bob, 1, btc, at: 1_000) == nil)
    venue.order(alice, -1, btc, at: 1_000)
    #expect(venue.held(alice, btc) == 1_000)

    #expect(venue.order(bob, 500, btc, at: 95_000) == nil)
    #expect(venue.order(alice, -500, btc, at: 95_000) == nil && venue.held(alice, btc) == 500)
  }

  @Test func `in version 6, an account can close at the firm mark, however far the doubted one lies above it`() {
    let venue = RiskMarket(version: 6)
    venue.trade(alice, 1_000, btc, with: bob)
    venue.price(95_000)
    venue.disputed = [FeedKey(0)]
    venue.price(112_000)
    #expect(venue.order(bob, 1_000, btc, at: 95_000) == nil && venue.order(alice, -1_000, btc, at: 95_000) == nil)
    #expect(venue.held(alice, btc) == 0 && venue.equity(alice) == usd(15_000))
  }

  @Test func `in version 6, a fully collateralised account cannot spend an open gain on a closing fill`() throws {
    let call = Market.option(100_000)
    let (short, long) = (Market.option(4_000, .put, underlying: 1), Market.option(3_000, .put, underlying: 1))
    let venue = RiskMarket(funds: [1_000_000, 20_000], listing: [call, short, long], version: 6)
    venue.act(bob, .setMarginMode(collateralised: true))
    venue.trade(bob, 1_000, call)
    venue.trade(bob, 10_000, long)
    venue.trade(bob, -10_000, short)

    // Bob sells his call with a gain of more than 15,000 USD, while the price of BTC is in doubt.
    venue.disputed = [FeedKey(0)]
    venue.price(120_000)
    venue.trade(bob, -1_000, call)
    let cash = try #require(venue.market.account(bob)).cash / usd(1)
    #expect(cash > 35_000)

    // He could pay an accomplice all of his cash for the short puts, and still be fully collateralised.
    #expect(venue.order(alice, -10_000, short, at: cash / 10) == nil)
    venue.order(bob, 10_000, short, at: cash / 10)
    #expect(venue.held(bob, short) == -10_000)

    // The money that he had before the step is his to spend.
    #expect(venue.order(alice, -10_000, short, at: 1_900) == nil)
    #expect(venue.order(bob, 10_000, short, at: 1_900) == nil && venue.held(bob, short) == 0)
  }

  @Test func `CHARGE-1, STOP-10: a winner is charged in the grace, before it can trade or leave`() {
    let venue = RiskMarket(funds: [20_000, 30_000, 100_000])
    venue.trade(alice, 1_000, btc, with: bob)
    venue.trade(carol, 1_000, btc)
    venue.isReplayed = true
    let exit = venue.market.transaction(bob, [.withdraw(amount: usd(30_000), destination: [1])])
    venue.price(60_000, every: 11, with: [exit])
    #expect([bob, carol, maker].map(venue.paid) == [10_000, 0, 10_000].map(usd) && venue.equity(bob) == usd(60_000))
    #expect(venue.equity(alice) == 0 && venue.held(alice, btc) == 0)
    #expect(venue.withdraw(bob, 20_000) == .stalePrice)
    venue.price(60_000, every: 3)
    #expect(venue.withdraw(bob, 20_000) == nil)
  }

  /// A forward in doubt keeps the step open until the settlement.
  @Test func `CHARGE-1: a settlement ends its step, and its winners pay`() {
    let future = Market.future(expiry: soon)
    let venue = RiskMarket(listing: [future]) {
      ($0.clockRate, $0.liquidation.grace) = (360, Duration64.minute)
    }
    venue.trade(alice, 1_000, future, with: bob)
    venue.spoilPrices(of: future)
    venue.price(60_000, every: 11)
    venue.price(60_000, rounds: 7)
    #expect(venue.layers.isEmpty)
    venue.isReplayed = true
    venue.price(60_000)
    #expect(venue.held(bob, future) == 0 && venue.paid(by: bob) == usd(20_000))
    #expect(venue.equity(alice) == 0 && venue.stage(alice) == nil)
  }

  @Test func `CHARGE-3: the layers pay in order, before any payout of that block`() {
    let venue = RiskMarket(funds: [21_000, 30_000, 100_000], insurance: 3_000) {
      $0.liquidation.houseCapital = usd(2_000)
    }
    venue.act(alice, .fund(amount: usd(1_000)))
    venue.act(carol, .fund(amount: usd(4_000)))
    venue.trade(alice, 1_000, btc, with: bob)
    venue.price(60_000, with: [venue.market.transaction(carol, [.withdraw(amount: usd(96_000), destination: [1])])])
    #expect(venue.layers == [2: 1_000, 3: 2_000, 4: 3_000, 5: 4_000, 6: 4_000, 7: 6_000].mapValues(usd))
    #expect([alice, bob, carol].map(venue.equity) == [0, 64_000, 92_000].map(usd))
    #expect(venue.stage(alice) == nil && venue.market.house.funds().claims == 0)
  }

  @Test func `CHARGE-4: winners in the debtor's underlying pay pro-rata, and other winners nothing`() {
    let venue = RiskMarket(funds: [20_000, 100_000, 100_000, 100_000])
    venue.trade(alice, 20_000, eth, with: bob)
    venue.trade(alice, 5_000, eth, with: carol)
    venue.trade(key(13), 1_000, btc)
    venue.price(110_000, eth: 2_000)
    #expect([bob, carol, key(13), maker].map(venue.paid) == [24_000, 6_000, 0, 0].map(usd))
  }

  @Test func `CHARGE-4: nobody pays beyond its net gain, so passing the gain on saves nothing`() {
    let venue = RiskMarket()
    venue.trade(alice, 25_000, eth, with: bob)
    venue.trade(bob, 900, btc, with: carol)
    venue.price(50_000, eth: 2_000)
    #expect([bob, carol].map(venue.paid) == [5_000, 25_000].map(usd) && venue.equity(alice) == 0)
  }

  @Test(arguments: [(79_600, 400, 0), (82_000, 0, 2_000)] as [(Int64, Int64, Int64)])
  func `CHARGE-5: a sale above the mark repays the fund before the debtor`(bid: Int64, cost: Int64, kept: Int64) {
    let venue = RiskMarket(insurance: 5_000)
    venue.trade(alice, 1_000, btc)
    venue.order(bob, 1_000, btc, at: bid)
    venue.price(79_000)
    #expect(venue.layers == [4: usd(1_000)] && venue.insurance == usd(5_000 - cost) && venue.equity(alice) == usd(kept))
  }

  @Test func `CHARGE-6: a debt that a missing price hides is paid by the winners of its own step`() {
    let venue = RiskMarket(funds: [20_000, 30_000, 100_000], listing: [laterBTC])
    venue.trade(alice, 1_000, btc, with: bob)
    venue.trade(alice, -250, laterBTC)
    venue.trade(carol, 1_000, eth)
    (venue.isReplayed, venue.dead) = (true, [FeedKey(0, laterBTC.expiry)])
    venue.price(60_000)
    // Her hedge has gained 10,000, but she is credited with more.
    #expect(venue.held(alice, btc) == 0 && (1..<usd(10_000)).contains(venue.paid(by: bob)))
    #expect(venue.withdraw(bob, 50_001) == .stalePrice && venue.withdraw(bob, 50_000) == nil)
    venue.dead = []
    venue.price(60_000, eth: 4_100)
    #expect([bob, carol, maker].map(venue.paid) == [10_000, 0, 0].map(usd) && venue.equity(alice) == 0)
    #expect(venue.withdraw(bob, 10_000) == nil)
  }

  /// A price can be only one round late, because it is then carried.
  @Test func `CHARGE-6: a hedge whose price is late costs nobody anything`() {
    let venue = RiskMarket(funds: [100_000, 1_000_000], insurance: 50_000, listing: [laterBTC])
    venue.hedgeBobAgainstAlice()
    venue.dead = [FeedKey(0, laterBTC.expiry)]
    venue.price(130_000)
    #expect(venue.equity(bob) == usd(-24_000) && venue.withdraw(alice, 100_000) == .stalePrice)
    venue.dead = []
    venue.price(130_000)
    #expect(venue.turns.isEmpty && venue.equity(bob) == usd(6_000) && venue.withdraw(alice, 100_000) == nil)
  }

  @Test func `CHARGE-6: gains are free again once the hidden debt has gone`() {
    let venue = RiskMarket(funds: [100_000, 1_000_000], listing: [laterBTC])
    venue.hedgeBobAgainstAlice()
    (venue.isReplayed, venue.dead) = (true, [FeedKey(0, laterBTC.expiry)])
    venue.price(130_000)
    venue.price(100_000)
    #expect(venue.withdraw(alice, 75_000) == nil && venue.market.house.market.portfolios.tables.steps.isEmpty)
  }

  @Test func `CHARGE-6: a deferred debt stays in its underlying`() {
    let venue = RiskMarket(funds: [30_000, 100_000, 1_000_000], listing: [laterBTC])
    venue.trade(alice, 1_000, btc)
    venue.trade(alice, -1_000, laterBTC)
    venue.trade(alice, 25_000, eth, with: bob)
    venue.trade(carol, -10_000, laterBTC)
    venue.dead = [FeedKey(0, laterBTC.expiry)]
    venue.price(97_000, eth: 2_000)
    #expect(venue.layers.isEmpty)
    venue.dead = []
    venue.price(97_000, eth: 2_000)
    #expect([bob, carol].map(venue.paid) == [20_000, 0].map(usd))
  }
}
