// Which forward an expiry's marks use, in whatever order its rounds and those of the index complete.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct BasisRoundTests: RiskSuite {
  private var near: FeedKey { FeedKey(0, btc.expiry) }

  /// The marks of `btc` in whole USD, after a round at each of these indexes with this forward.
  private func marks(_ venue: RiskMarket, indexes: [Int64], forward: Int64) throws -> [Int64] {
    try indexes.map { index in
      venue.bases = [near: forward - index]
      venue.price(index)
      return wholeDollars(try venue.mark(btc))
    }
  }

  private func isCurrent(_ venue: RiskMarket) throws -> Bool {
    let market = venue.market.house.market
    return market.hasCurrentPrice(try #require(market.marks.numbers[btc]), for: .trade)
  }

  /// One round in which the index and the forward are given in 1e-6 USD.
  private func report(_ venue: RiskMarket, index: Price, forward: Price) {
    venue.market.time += second
    var surface = Market.surface(0, btc.expiry, 1)
    surface.forward = forward
    let observation = Observation(
      round: venue.market.house.round(at: venue.market.time), prices: [IndexQuote(underlying: 0, price: index)],
      surfaces: [surface])
    venue.block(Market.validators.map { venue.market.transaction($0, [.observe(observation)]) })
  }

  // MARK: The bound

  @Test(arguments: [1, -1] as [Int64])
  func `BASIS-1: a mark trails by a thousandth of the index a round, and the view says so until it has arrived`(
    sign: Int64
  ) throws {
    let venue = RiskMarket()
    venue.isReplayed = true
    let forward = 100_000 + sign * 250
    #expect(try marks(venue, indexes: [100_000, 100_000], forward: forward) == [100, 200].map { 100_000 + sign * $0 })
    #expect(try venue.feed(of: btc).reportedForward == usd(forward))
    venue.price(100_000)
    #expect(try venue.mark(btc) == usd(forward) && venue.feed(of: btc).reportedForward == nil)
  }

  @Test(arguments: [(100, 100), (101, 0)] as [(Int64, Int64)])
  func `BASIS-1: the basis holds still while the index moves by more than a thousandth`(rise: Int64, basis: Int64)
    throws
  {
    #expect(try marks(RiskMarket(), indexes: [100_000 + rise], forward: 110_000) == [100_000 + rise + basis])
  }

  @Test func `BASIS-1: a forward that is repeated beside a moving index follows that index`() throws {
    let indexes: [Int64] = [99_000, 99_010, 98_990]
    #expect(try marks(RiskMarket(), indexes: indexes, forward: 100_000) == indexes)
  }

  @Test func `BASIS-1: the bound grows with a fast clock`() throws {
    let venue = RiskMarket { $0.clockRate = 60 }
    #expect(try marks(venue, indexes: [95_000], forward: 99_000) == [99_000])
  }

  @Test func `BASIS-1: the rounding of a cheap coin's index is no move of the basis and no gap`() throws {
    let venue = RiskMarket()
    for price in [9_990, 10_001, 9_995, 10_020, 10_990, 11_000, 8_000, 8_999, 9_001] as [Price] {
      report(venue, index: price, forward: price)
      #expect(try venue.feed(of: btc).price == price && isCurrent(venue))
    }
  }

  @Test func `BASIS-1: the allowance for rounding does not add up`() throws {
    let venue = RiskMarket()
    report(venue, index: 100_000, forward: 100_000)
    for round in 1...10 as ClosedRange<Price> { report(venue, index: 100_000, forward: 100_000 + round * 1_500) }
    #expect(try venue.feed(of: btc).price <= 101_000)
  }

  @Test func `BASIS-1: a bounded forward stays within the limits of a price`() throws {
    let venue = RiskMarket()
    let (lowest, highest) = (Limits.observedPrices.lowerBound, Limits.observedPrices.upperBound)
    for index in [lowest, lowest, highest, highest, lowest] {
      for forward in [highest, lowest] {
        report(venue, index: index, forward: forward)
        #expect(try Limits.observedPrices.contains(venue.feed(of: btc).price))
      }
    }
  }

  // MARK: The order of the feeds

  @Test func `BASIS-1: a gap in the index and the forwards reaches all marks at once`() throws {
    let venue = RiskMarket(listing: [laterBTC])
    venue.price(80_000)
    #expect(try venue.mark(btc) == usd(80_000) && venue.mark(laterBTC) == usd(80_000) && isCurrent(venue))
  }

  @Test func `BASIS-1: a surface that comes before its index waits for it, also through a restart`() throws {
    let venue = RiskMarket()
    venue.isReplayed = true
    venue.market.time += second
    venue.reportSurface(forward: 80_000)
    #expect(try venue.mark(btc) == usd(100_000))
    venue.loseSurfaces()
    venue.price(80_000, every: 0)
    #expect(try venue.mark(btc) == usd(80_000) && venue.feed(of: btc).origin == .observed && isCurrent(venue))
  }

  @Test func `BASIS-1: a surface that comes after its index lags until it has the gap`() throws {
    let venue = RiskMarket()
    venue.loseSurfaces()
    venue.price(80_000)
    #expect(try venue.mark(btc) == usd(100_000) && !isCurrent(venue))
    venue.reportSurface(forward: 80_000)
    #expect(try venue.mark(btc) == usd(80_000) && isCurrent(venue))
  }

  @Test func `BASIS-1: a late round is measured against the index of its own round`() throws {
    let venue = RiskMarket()
    venue.loseSurfaces()
    venue.price(100_000)
    venue.price(80_000)
    venue.reportSurface(forward: 100_000, roundsLate: 1)
    #expect(try venue.mark(btc) == usd(100_000) && !isCurrent(venue))
    venue.reportSurface(forward: 80_000)
    #expect(try venue.mark(btc) == usd(80_000) && isCurrent(venue))
  }

  @Test func `BASIS-1: a forward that shows a gap a round before the index is right a round after the index`() throws {
    let venue = RiskMarket()
    #expect(try marks(venue, indexes: [100_000, 80_000, 80_000], forward: 80_000) == [99_900, 79_920, 80_000])
    #expect(try isCurrent(venue))
  }

  // MARK: Doubt and outages

  @Test(arguments: [0, Market.friday])
  func `BASIS-1: rounds in doubt leave the basis as it was`(disputedExpiry: Timestamp) throws {
    let venue = RiskMarket()
    venue.disputed = [FeedKey(0, disputedExpiry)]
    venue.bases = [near: -3_000]
    venue.price(100_000, rounds: 10)
    venue.disputed = []
    venue.price(100_000)
    #expect(try venue.mark(btc) == usd(99_900))
  }

  @Test func `BASIS-1: forwards that come during an outage of the index leave the basis as it was`() throws {
    let venue = RiskMarket()
    venue.dead = [FeedKey(0)]
    venue.price(80_000, rounds: 12)
    #expect(try venue.mark(btc) == usd(100_000))
    venue.dead = []
    venue.price(80_000)
    #expect(try venue.mark(btc) == usd(80_000) && isCurrent(venue))
  }

  @Test func `BASIS-1, CARRY-1: the bounded forward is carried, and the return trails from there`() throws {
    let venue = RiskMarket()
    #expect(try marks(venue, indexes: [100_000], forward: 90_000) == [99_900])
    venue.carry(until: .carried)
    #expect(try wholeDollars(venue.mark(btc)) == 99_900 && venue.feed(of: btc).reportedForward == nil)
    venue.dead = []
    #expect(try marks(venue, indexes: [100_000], forward: 110_000) == [100_000])
  }

  // MARK: An expiry's first and last rounds

  @Test(arguments: [(false, 105_000), (true, 100_100)] as [(Bool, Int64)])
  func `BASIS-1: an expiry starts at its reported basis, unless somebody holds it on the index`(
    isHeld: Bool, mark: Int64
  ) throws {
    let venue = RiskMarket()
    let future = Market.future(expiry: btc.expiry + 270 * Duration64.day)
    #expect(venue.act(Market.authority, .list([Listing(instrument: future, tick: 1_000, lot: 1)])) == nil)
    venue.price(100_000)
    if isHeld { venue.trade(bob, -1_000, future) }
    var observation = venue.market.observation(100_000, 4_000)
    observation.surfaces = [Market.surface(0, future.expiry, 105_000)]
    venue.isReplayed = true
    venue.block(Market.validators.map { venue.market.transaction($0, [.observe(observation)]) })
    #expect(try venue.mark(future) == usd(mark))
  }

  @Test func `BASIS-3: a wrong basis is gone when the settlement window opens, without a jump`() throws {
    let future = Market.future(expiry: start + Duration64.hour)
    let venue = RiskMarket(listing: [future])
    venue.bases = [FeedKey(0, future.expiry): -10_000]
    venue.price(100_000, rounds: 20)
    #expect(try venue.mark(future) == usd(100_000 - 1_779))
    venue.price(100_000, every: 1_776)
    var marks = [try venue.mark(future)]
    for _ in 0..<5 {
      venue.price(100_000)
      marks.append(try venue.mark(future))
    }
    #expect(marks == [99_997, 99_998, 99_999, 100_000, 100_000, 100_000].map(usd))
  }

  @Test(arguments: [SurfaceOrigin.observed, .carried])
  func `BASIS-1: the first round after the upgrade trails from the basis that version 5 left`(origin: SurfaceOrigin)
    throws
  {
    let venue = RiskMarket(version: 5)
    #expect(try marks(venue, indexes: [100_000], forward: 105_000) == [105_000])
    if origin == .carried { venue.carry(until: .carried) }
    #expect(!venue.market.state().contains { $0[0] == 132 })
    venue.upgrade()
    venue.dead = []
    #expect(try marks(venue, indexes: [100_000], forward: 95_000) == [104_900])
  }
}
