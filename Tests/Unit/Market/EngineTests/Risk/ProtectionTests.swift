// A grace, a margin raise, a fee or a doubted smile does not make a default worse, and a basis is covered only for small steps.
// Alice is long ten futures of Bob's, unless a test says otherwise.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct ProtectionTests: RiskSuite {
  /// Bob hedges with a later future, so any tear-up takes a hedge.
  private func long(equity: Int64) -> RiskMarket {
    let venue = RiskMarket.protected(
      funds: [equity + 1_000, 1_000_000, 1_000_000], listing: [laterBTC])
    venue.trade(alice, 10_000, btc, with: bob)
    venue.trade(bob, 10_000, laterBTC)
    venue.setEquity(of: alice, to: equity)
    return venue
  }

  // MARK: The grace

  @Test(arguments: [false, true])
  func `STOP-10: a slide after an outage of 12 seconds leaves no debt`(hasOutage: Bool) {
    let venue = long(equity: 203_581)
    venue.price(100_000, every: hasOutage ? 12 : 1)
    for round in 1...60 as ClosedRange<Int64> { venue.price(100_000 - 500 * round) }
    #expect(venue.debt == 0)
  }

  @Test func `STOP-10: above the stop level the grace still leaves time to top up`() {
    let venue = long(equity: 200_000)
    venue.order(maker, 10_000, btc, at: 90_000)
    venue.isReplayed = true
    venue.price(90_000, every: 12)
    venue.price(90_000, rounds: 5)
    let bid = LiquidationBid(account: AccountID(alice), share: 1_000_000, leastReward: 0)
    #expect(venue.stage(alice) == .warned && venue.act(carol, .bid(bid)) != nil && venue.turns.isEmpty)
    #expect(venue.withdraw(bob, 100) == .stalePrice)
    venue.isReplayed = false
    venue.price(90_000, rounds: 27, every: 2)
    #expect(venue.held(alice, btc) == 10_000)
    venue.price(90_000, rounds: 2)
    #expect(venue.held(alice, btc) < 10_000)
  }

  @Test func `STOP-10: a grace in ETH does not hold up the sale of BTC`() {
    let venue = long(equity: 200_000)
    venue.trade(alice, 1_000, eth)
    venue.dead = [FeedKey(1), FeedKey(1, eth.expiry)]
    venue.price(100_000, rounds: 4, every: 3)
    venue.dead = []
    venue.price(100_000)
    venue.act(maker, venue.place(10_000, btc, at: 90_000), venue.place(1_000, eth))
    venue.price(90_000, rounds: 3)
    #expect(venue.held(alice, btc) < 10_000 && venue.held(alice, eth) == 1_000)
  }

  @Test func `STOP-10: a debt that the first price after an outage reveals is paid at once`() {
    let venue = long(equity: 200_000)
    venue.isReplayed = true
    venue.price(75_000, every: 12)
    #expect(venue.debt == usd(50_000) && venue.held(alice, btc) == 0 && venue.stage(alice) == nil)
  }

  // MARK: A margin raise

  @Test(arguments: [false, true])
  func `HALT-11: a deep bid just under the mark fills in a margin raise`(isRaised: Bool) {
    let venue = long(equity: 200_000)
    if isRaised { venue.raiseMargin(percent: 50) }
    for index in stride(from: Int64(99_000), through: 83_000, by: -1_000) {
      venue.act(maker, .cancel(.all), venue.place(10_000, btc, at: index * 997 / 1_000))
      venue.price(index)
    }
    let tornUp = 10_000 + venue.held(bob, btc)
    #expect(tornUp == 0 && venue.held(maker, btc) > 4_000)
  }

  // MARK: Costs

  @Test func `STOP-11: a small debt does not pass over a deep bid 10 under the mark`() {
    let venue = long(equity: 199_801)
    venue.order(maker, 10_000, btc, at: 79_990)
    venue.price(80_000)
    #expect(venue.held(bob, btc) == -10_000 && venue.held(alice, btc) == 0)
    #expect(venue.ownFunds == usd(105_000 - 299))
  }

  @Test(arguments: [true, false])
  func `STOP-11: a small debtor's sale may cost one percent of its margin, and pays no fee`(isAffordable: Bool) throws {
    let twin = long(equity: 199_801)
    twin.price(80_000)
    let limitPerFuture = try #require(twin.turns.first).maintenance / 100 / usd(10)
    let venue = long(equity: 199_801)
    venue.order(maker, 10_000, btc, at: 80_000 - limitPerFuture - (isAffordable ? 0 : 10))
    let earlier = venue.events.count
    venue.price(80_000)
    #expect(venue.held(maker, btc) == (isAffordable ? 10_000 : 0))
    for case .trade(let trade) in venue.events[earlier...] { #expect(trade.takerFee == 0 && trade.makerFee >= 0) }
  }

  // MARK: A smile that jumps

  /// Alice is short ten puts, and a fall takes her below her stop level in the round in which volatility doubles.
  @Test func `STOP-12: no option is closed at a mark that ignores a jump of its smile`() throws {
    let put = Market.option(85_000, .put, expiry: start + 27 * Duration64.day)
    let venue = RiskMarket.protected(funds: [130_000, 1_000_000], listing: [put])
    venue.trade(alice, -10_000, put, with: bob)
    (venue.isReplayed, venue.volatility) = (true, 800_000)
    venue.price(76_000)
    let doubted = try #require(venue.market.house.instrument(put)?.markPrice)
    let heldInDoubt = venue.held(bob, put)
    venue.price(76_000)
    let confirmed = try #require(venue.market.house.instrument(put)?.markPrice)
    var prices: Set<Price> = []
    for case .positionMoved(_, _, put, _, let price, _) in venue.events { prices.insert(price) }
    #expect(confirmed - doubted > usd(2_000) && venue.held(bob, put) < 10_000)
    #expect(prices == [confirmed] && heldInDoubt == 10_000)
    #expect(wholeDollars(venue.equity(bob)) == 1_120_641)
  }

  /// The short futures hedge her puts, so the house leaves them until she has bought the puts back herself.
  @Test func `STOP-12: a cure goes on as soon as the owner has closed the options that held it up`() {
    let put = Market.option(100_000, .put)
    let venue = RiskMarket.protected(funds: [211_000, 5_000_000], listing: [put])
    venue.trade(alice, -10_000, put, with: bob)
    venue.trade(alice, -2_000, btc, with: bob)
    venue.volatility = 800_000
    venue.price(72_000)
    #expect(venue.stage(alice) == .backstop && venue.held(alice, btc) == -2_000)
    let turns = venue.turns.count
    venue.block()
    #expect(venue.turns.count == turns)
    venue.trade(alice, 10_000, put, with: bob)
    venue.block()
    #expect(venue.held(alice, btc) > -2_000 && venue.equity(alice) >= 0)
  }

  @Test func `STOP-12: an option that waits for its smile shields no future, and its holder is not taken over`() {
    let call = Market.option(130_000)
    let venue = RiskMarket.protected(funds: [200_000, 1_000_000, 1_000_000], listing: [call])
    venue.trade(alice, 10_000, btc, with: bob)
    venue.trade(alice, 1_000, call)
    venue.act(carol, .backstop(limit: usd(500_000)))
    venue.volatility = 800_000
    venue.price(83_000)
    #expect(venue.held(alice, btc) < 3_000 && venue.held(alice, call) == 1_000 && venue.positions(carol).isEmpty)
  }
}
