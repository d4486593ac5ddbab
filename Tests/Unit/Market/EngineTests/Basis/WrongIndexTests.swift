// What an index that is wrong, late or in doubt does to the forwards, and what is left of that once it is right again.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct WrongIndexTests: RiskSuite {
  private var near: FeedKey { FeedKey(0, btc.expiry) }

  private func price(_ venue: RiskMarket, index: Int64, forward: Int64, rounds: Int = 1, every seconds: Int64 = 1) {
    venue.bases = [near: forward - index]
    venue.price(index, rounds: rounds, every: seconds)
  }

  /// Alice is long ten futures, on little more than her initial margin. The custodian's key is the risk manager's.
  private func longMarket() -> RiskMarket {
    let venue = RiskMarket(funds: [195_001, 1_000_000, 1_000_000])
    venue.market.decide(.market(.role(.riskManager, Market.custodian)))
    venue.block()
    venue.trade(alice, 10_000, btc, with: bob)
    return venue
  }

  @Test func `BASIS-1: a forward that was moved with a disputed index is not usable when the index returns first`() {
    let venue = longMarket()
    venue.disputed = [FeedKey(0)]
    price(venue, index: 83_000, forward: 100_000, rounds: 7, every: 9)
    price(venue, index: 83_000, forward: 100_000)
    (venue.disputed, venue.dead) = ([], [near])
    venue.price(100_000)
    venue.reportSurface(forward: 100_000)
    #expect(venue.held(alice, btc) == 10_000 && venue.equity(alice) == usd(195_001))
  }

  @Test(arguments: [83_000, 100_000] as [Int64])
  func `BASIS-1, HALT-12: a wrong index under review leaves nothing in the marks`(forward: Int64) throws {
    let venue = longMarket()
    let sale = PlaceOrder(instrument: btc, side: .sell, quantity: 1_000, price: usd(80_000), reduceOnly: true)
    let stop = TriggerOrder(order: sale, source: .mark, condition: .atOrBelow, level: usd(95_000))
    #expect(venue.act(alice, .trigger(stop)) == nil)
    venue.act(Market.custodian, .measure(.impose(Measure(.doubtPrice, of: 0, reason: "review"), seconds: 74)))
    price(venue, index: 83_000, forward: forward, rounds: 8, every: 9)
    price(venue, index: 83_000, forward: forward)
    // The doubt lapses with the next round, whose index comes before its surface.
    venue.isReplayed = true
    venue.dead = [near]
    venue.price(100_000)
    venue.reportSurface(forward: 100_000)
    #expect(try venue.mark(btc) == usd(100_000) && venue.order(carol, 1, btc) == nil)
    #expect(venue.held(alice, btc) == 10_000 && venue.market.house.trading.tables.triggers.count == 1)
  }

  /// The marks have trailed a forward for twenty rounds, when the index makes up the difference at once.
  @Test(arguments: [90_000, 110_000] as [Int64])
  func `BASIS-2: an index that catches up takes no mark past its forward`(truth: Int64) throws {
    let venue = RiskMarket()
    price(venue, index: 100_000, forward: truth, rounds: 20)
    venue.isReplayed = true
    price(venue, index: truth, forward: truth)
    #expect(try venue.mark(btc) == usd(truth) && venue.order(carol, 1, btc) == nil)
  }

  @Test func `BASIS-2: an index that catches up with marks that have arrived moves none after the minute`() throws {
    let venue = RiskMarket()
    price(venue, index: 100_000, forward: 95_000, rounds: 50)
    price(venue, index: 95_000, forward: 95_000, rounds: 7, every: 9)
    #expect(try venue.mark(btc) == usd(95_000) && venue.order(carol, 1, btc) == nil)
  }

  /// The forward is ahead of the index, or behind it, by less than half of the gap.
  @Test(arguments: [(94_000, 96_000, 95_880), (106_000, 106_500, 108_120)] as [(Int64, Int64, Int64)])
  func `BASIS-2: a gap that a forward takes part in leaves its basis as it was`(
    index: Int64, forward: Int64, mark: Int64
  ) throws {
    let venue = RiskMarket()
    price(venue, index: 100_000, forward: 102_000, rounds: 21)
    price(venue, index: index, forward: forward)
    #expect(try abs(venue.mark(btc) - usd(mark)) < usd(1))
  }

  @Test func `BASIS-2: a forward that the marks still trail does not delay a cure if it gaps with the index`() {
    let venue = longMarket()
    price(venue, index: 100_000, forward: 112_000)
    price(venue, index: 83_000, forward: 93_000)
    #expect(venue.held(alice, btc) < 10_000)
  }

  @Test(arguments: [-2, -1, 1, 2])
  func `BASIS-2: a crash whose feeds are some rounds apart cures as soon as both show it`(lag: Int) throws {
    let venue = longMarket()
    price(venue, index: lag > 0 ? 83_000 : 100_000, forward: lag > 0 ? 100_000 : 83_000, rounds: abs(lag))
    price(venue, index: 83_000, forward: 83_000)
    #expect(try venue.mark(btc) == usd(83_000) && venue.held(alice, btc) < 10_000 && venue.debt == 0)
  }
}
