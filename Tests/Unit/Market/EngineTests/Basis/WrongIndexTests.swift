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

  /// The index truly falls by 5 %, and then by 0.6 % a round, while the feeders repeat their last forward.
  @Test(arguments: [6, newestProtocolVersion])
  func `BASIS-1: a forward that is repeated through a crash holds up neither the marks nor a stop`(
    version: ProtocolVersion
  ) throws {
    let venue = RiskMarket(version: version)
    venue.trade(alice, 1_000, btc, with: bob)
    let sale = PlaceOrder(instrument: btc, side: .sell, quantity: 1_000, price: usd(94_000), reduceOnly: true)
    #expect(
      venue.act(alice, .trigger(TriggerOrder(order: sale, source: .mark, condition: .atOrBelow, level: usd(96_000))))
        == nil)
    #expect(venue.order(maker, 1_000, btc, at: 94_900) == nil)
    var index: Int64 = 95_000
    for _ in 0..<40 {
      price(venue, index: index, forward: 100_000)
      #expect(try venue.mark(btc) == usd(version == 6 ? 100_000 : index))
      index -= index * 6 / 1_000
    }
    #expect(venue.held(alice, btc) == (version == 6 ? 1_000 : 0))
    price(venue, index: index, forward: index)
    #expect((venue.debt > 0) == (version == 6))
  }

  /// The forward is ahead of the index, or behind it.
  @Test(
    arguments: [(94_000, 96_000, 95_880), (106_000, 106_500, 108_120), (94_000, 102_000, 95_880)]
      as [(Int64, Int64, Int64)])
  func `BASIS-1: a gap of the index leaves the basis as it was`(index: Int64, forward: Int64, mark: Int64) throws {
    let venue = RiskMarket()
    price(venue, index: 100_000, forward: 102_000, rounds: 21)
    price(venue, index: index, forward: forward)
    #expect(try abs(venue.mark(btc) - usd(mark)) < usd(1))
  }

  @Test func `BASIS-1: a forward that the marks still trail does not delay a cure`() {
    let venue = longMarket()
    price(venue, index: 100_000, forward: 112_000)
    price(venue, index: 83_000, forward: 93_000)
    #expect(venue.held(alice, btc) < 10_000)
  }

  @Test(arguments: [-2, -1, 1, 2])
  func `BASIS-1: a crash whose feeds are some rounds apart leaves no debt`(lag: Int) throws {
    let venue = longMarket()
    price(venue, index: lag > 0 ? 83_000 : 100_000, forward: lag > 0 ? 100_000 : 83_000, rounds: abs(lag))
    price(venue, index: 83_000, forward: 83_000)
    // A forward that is early has moved the basis by 0.1 % in each of those rounds.
    #expect(try abs(venue.mark(btc) - usd(83_000)) <= usd(83) * Int64(max(0, -lag)))
    #expect(venue.held(alice, btc) < 10_000 && venue.debt == 0)
  }

  // MARK: Version 6, in which a gap needed both feeds

  /// The marks have trailed a forward for twenty rounds, when the index makes up the difference at once.
  @Test(arguments: [90_000, 110_000] as [Int64])
  func `in version 6, an index that catches up takes no mark past its forward`(truth: Int64) throws {
    let venue = RiskMarket(version: 6)
    price(venue, index: 100_000, forward: truth, rounds: 20)
    venue.isReplayed = true
    price(venue, index: truth, forward: truth)
    #expect(try venue.mark(btc) == usd(truth) && venue.order(carol, 1, btc) == nil)
  }

  @Test func `in version 6, a forward contradicts a gap for a minute, and then the index prevails`() throws {
    let venue = RiskMarket(version: 6)
    price(venue, index: 80_000, forward: 100_000, rounds: 60)
    #expect(try venue.mark(btc) == usd(100_000) && venue.order(carol, 1, btc) == .stalePrice)
    price(venue, index: 80_000, forward: 100_000)
    #expect(try venue.mark(btc) == usd(80_000) && venue.order(carol, 1, btc) == nil)
  }
}
