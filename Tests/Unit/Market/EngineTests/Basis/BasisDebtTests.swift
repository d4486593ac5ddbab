// What a wrong or jumping forward costs the traders.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct BasisDebtTests: RiskSuite {
  private var near: FeedKey { FeedKey(0, btc.expiry) }
  private var later: FeedKey { FeedKey(0, laterBTC.expiry) }

  /// Alice is long forty futures of one expiry and short forty of the next day's, at her initial margin.
  private func calendarSpread() -> RiskMarket {
    let venue = RiskMarket.protected(funds: [1_000_000], listing: [laterBTC])
    venue.trade(alice, 40_000, btc)
    venue.trade(alice, -40_000, laterBTC)
    venue.setEquity(of: alice, to: 188_880)
    return venue
  }

  @Test func `BASIS-1: a forward that is a tenth too low for two rounds costs a calendar spread nothing`() {
    let venue = calendarSpread()
    venue.bases = [near: -10_000]
    venue.price(100_000, rounds: 2)
    venue.bases = [:]
    venue.price(100_000, rounds: 2)
    #expect(venue.equity(alice) == usd(188_880) && venue.debt == 0)
  }

  @Test func `BASIS-1: a forward that falls twice and stays there leaves no debt`() throws {
    let venue = calendarSpread()
    for fall in [3_400, 6_500] as [Int64] {
      venue.bases = [near: -fall]
      venue.price(100_000)
    }
    venue.price(100_000, rounds: 64)
    #expect(try venue.debt == 0 && venue.mark(btc) == usd(93_500))
  }

  @Test func `BASIS-1: forwards that part for good leave no debt, whether the index stands or moves`() {
    let venue = calendarSpread()
    var index: Int64 = 100_000
    for round in 0..<45 {
      if round % 3 == 2 { index += (round % 2 == 0 ? -index : index) / 25 }
      venue.bases = [near: -index / 10, later: index / 10]
      venue.price(index)
    }
    #expect(venue.debt == 0 && venue.held(alice, btc) < 40_000)
  }

  @Test func `BASIS-1: a forward that jumps about beside steps of the index leaves no debt for a spread with dust`() {
    let put = Market.option(100_000, .put)
    let venue = RiskMarket.protected(funds: [1_000_000], listing: [laterBTC, put])
    for (lots, id) in [(40_000, btc), (-40_000, laterBTC), (10, put)] as [(Quantity, InstrumentID)] {
      venue.trade(alice, lots, id)
    }
    venue.setEquity(of: alice, to: 190_000)
    var index: Int64 = 100_000
    for round in 0..<70 {
      index += round % 5 == 4 ? (round % 3 == 0 ? index : -index) / 25 : -37
      venue.bases = [near: round % 11 == 10 ? 2 * index : -index / 5]
      venue.price(index)
    }
    #expect(venue.debt == 0 && venue.held(alice, btc) < 40_000)
  }

  /// With a little more than her stop level, she can pay for a step of the index but for no move of a basis on top of it.
  @Test func `BASIS-1: a loss that takes the whole stop level leaves no debt with a calendar spread on top`() throws {
    let expiry = start + 2 * Duration64.hour
    let (sold, bought) = (Market.option(98_875, .put, expiry: expiry), Market.option(97_750, .put, expiry: expiry))
    let venue = RiskMarket(funds: [10_000_000], listing: [laterBTC, sold, bought])
    venue.trade(alice, 100_000, bought)
    venue.trade(alice, -100_000, sold)
    venue.trade(alice, 10_000, btc)
    venue.trade(alice, -10_000, laterBTC)
    let stopLevel = try #require(venue.margin(alice).stopLevel)
    // A crash of the other coin costs her 119,700, and leaves her just above her stop level.
    venue.trade(alice, 30_000, eth)
    venue.setEquity(of: alice, to: wholeDollars(stopLevel) + 119_800)
    venue.price(100_000, eth: 10)
    venue.bases = [near: -10_000, later: 10_000]
    venue.price(96_000, eth: 10)
    // A move of both bases would have cost her another 1,920.
    #expect(venue.debt == 0)
    #expect(venue.equity(alice) < usd(1_900))
  }

  @Test func `BASIS-1: a forward that misses a gap for three rounds costs a calendar spread nothing`() throws {
    let venue = calendarSpread()
    venue.bases = [later: 20_000]
    venue.price(80_000, rounds: 3)
    #expect(try venue.mark(btc) == usd(80_000) && venue.order(maker, 1, laterBTC) == nil)
    venue.bases = [:]
    venue.price(80_000, rounds: 2)
    #expect(try venue.mark(laterBTC) == usd(80_000))
    #expect(venue.equity(alice) == usd(188_880) && venue.held(alice, btc) == 40_000 && venue.debt == 0)
  }

  @Test func `BASIS-1: a forward that stands still does not split an ordinary step of the index`() throws {
    let venue = calendarSpread()
    venue.bases = [later: 4_000]
    venue.price(96_000)
    #expect(try venue.mark(laterBTC) == usd(96_000) && venue.order(maker, 1, laterBTC) == nil)
    #expect(venue.equity(alice) == usd(188_880))
  }
}
