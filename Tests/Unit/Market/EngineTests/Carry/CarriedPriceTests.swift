// Which surface an expiry keeps when the validators report none, and how it gets a new one.

import Clearing
import Governance
import Ledger
import Pricing
import Primitives
import Testing

@testable import EngineFixtures

struct CarriedPriceTests: RiskSuite {
  private let call = Market.option(100_000)
  private var expiry: FeedKey { FeedKey(0, btc.expiry) }

  private func checkedMarket() -> RiskMarket { RiskMarket(listing: [call]) { $0.risk.surfaceMove = 150_000 } }

  /// The rounds of the last block's price events for the expiry of `btc`.
  private func publishedRounds(_ venue: RiskMarket) -> [Round] {
    venue.market.result.events.compactMap {
      if case .price(0, btc.expiry, let round, _) = $0.kind { round } else { nil }
    }
  }

  // MARK: Carrying

  @Test(arguments: [(200, 90_135), (-200, 89_865)] as [(Int64, Int64)])
  func `CARRY-2: the basis is a share of the index, and runs down towards expiry`(basis: Int64, forward: Int64) throws {
    let future = Market.future(expiry: start + 21 * Duration64.hour)
    let venue = RiskMarket(listing: [future])
    venue.bases = [FeedKey(0, future.expiry): basis]
    // The basis takes two rounds to get there (BASIS-1).
    venue.price(100_000, rounds: 2)
    venue.price(100_000, every: 3_597)
    let observed = try venue.feed(of: future)
    venue.loseSurfaces()
    venue.price(90_000, every: 5 * 3_600)

    let carried = try venue.feed(of: future)
    #expect(carried.price == usd(forward) && carried.volatilities == observed.volatilities)
    #expect(try venue.mark(future) == usd(forward))
    #expect(carried.origin == .carried && carried.round == observed.round)
    #expect(carried.time == venue.market.time && carried.observedAt == observed.time)
  }

  @Test
  func `CARRY-2: one missing round is no outage, and from the second the marks are those of an unchanged surface`()
    throws
  {
    let (venue, twin) = (checkedMarket(), checkedMarket())
    venue.loseSurfaces()
    for market in [venue, twin] { market.price(99_000) }
    #expect(try venue.feed(of: call).origin == .observed && venue.mark(btc) == usd(100_000))
    #expect(publishedRounds(venue) == [])
    for index in [98_000, 70_000, 120_000] as [Int64] {
      for market in [venue, twin] { market.price(index) }
      #expect(try venue.mark(call) == twin.mark(call) && venue.mark(btc) == usd(index))
      #expect(publishedRounds(venue) == [1])
    }
  }

  @Test func `CARRY-2: carried prices are usable exactly when the index is`() {
    let venue = RiskMarket()
    venue.carry(until: .carried)
    venue.disputed = [FeedKey(0)]
    venue.price(100_000)
    #expect(venue.order(bob, 1, btc) == .stalePrice)
    venue.disputed = []
    venue.price(100_000)
    #expect(venue.order(bob, 1, btc) == nil)
    venue.market.time += 4 * second
    #expect(venue.order(bob, 1, btc) == .stalePrice)
  }

  @Test func `CARRY-2: an expiry that is carried into its settlement settles like any other`() throws {
    let (future, put) = (Market.future(expiry: soon), Market.option(100_000, .put, expiry: soon))
    let equities = try [true, false].map { isCarried in
      // The expiry comes after 20 rounds.
      let venue = RiskMarket(listing: [future, put]) { $0.clockRate = 360 }
      venue.trade(bob, 1_000, future)
      venue.trade(bob, 2_000, put)
      if isCarried { venue.loseSurfaces() }
      venue.isReplayed = true
      for round in 2...19 as ClosedRange<Int64> { venue.price(100_000 - 200 * round) }
      let origin = try venue.feed(of: put).origin
      #expect(origin == (isCarried ? .carried : .observed))
      let inWindow = venue.equity(bob)
      venue.price(96_000, rounds: 2)
      #expect(venue.positions(bob).isEmpty)
      #expect(venue.market.state().count { $0[0] == 110 } == 2, "only the two later expiries are remembered")
      return [inWindow, venue.equity(bob)]
    }
    #expect(equities[0] == equities[1])
  }

  // MARK: The last trusted surface

  @Test(arguments: [0, Market.friday])
  func `CARRY-1: a round is not carried if it or its index is in doubt`(disputedExpiry: Timestamp) throws {
    let venue = RiskMarket(listing: [call])
    venue.volatility = 900_000
    venue.bases = [expiry: 500]
    venue.disputed = [FeedKey(0, disputedExpiry)]
    venue.price(100_000)
    venue.disputed = []
    venue.carry(until: .carried)
    let feed = try venue.feed(of: call)
    #expect(feed.origin == .carried && feed.price == usd(100_000) && feed.volatilities.allSatisfy { $0 == 400_000 })
  }

  @Test(arguments: [(1, 400_000), (2, 900_000)] as [(Int, Int64)])
  func `CARRY-1: a jump is carried only if a second round has confirmed it`(rounds: Int, carried: Int64) throws {
    let venue = checkedMarket()
    venue.volatility = 900_000
    venue.price(100_000, rounds: rounds)
    venue.carry(until: .carried)
    venue.price(100_000)
    let smile = try #require(venue.market.house.market.oracle.tables.smiles[expiry])
    #expect(smile.fault == .none && smile.smile.volatilities.allSatisfy { $0 == carried })
  }

  @Test func `CARRY-1: a spike that is still rising is carried as far as it was confirmed`() throws {
    let venue = checkedMarket()
    for volatility in [600_000, 800_000, 1_000_000, 1_200_000] as [Int64] {
      venue.volatility = volatility
      venue.price(100_000)
    }
    venue.carry(until: .carried)
    venue.price(100_000)
    let smile = try #require(venue.market.house.market.oracle.tables.smiles[expiry])
    #expect(smile.fault == .none && smile.smile.volatilities.allSatisfy { $0 == 1_000_000 })
  }

  @Test func `CARRY-1: a forward that is repeated while the index falls is no change of the basis`()
    throws
  {
    let venue = RiskMarket()
    for fall in [1_000, 2_000, 3_000] as [Int64] {
      venue.bases = [expiry: fall]
      venue.price(100_000 - fall)
    }
    venue.loseSurfaces()
    venue.price(97_000, rounds: 2)
    #expect(try venue.mark(btc) == usd(97_000))
  }

  @Test func `CARRY-1: surfaces that always come a round after the index are remembered too`() throws {
    let venue = RiskMarket(listing: [call])
    venue.loseSurfaces()
    venue.volatility = 900_000
    venue.price(100_000)
    for index in [99_000, 98_000, 97_000] as [Int64] {
      venue.price(index)
      venue.reportSurface(forward: index + 1_000, roundsLate: 1)
    }
    venue.price(97_000)
    let feed = try venue.feed(of: call)
    #expect(feed.origin == .carried && feed.price == usd(97_000) && feed.volatilities.allSatisfy { $0 == 900_000 })
  }

  @Test func `CARRY-1: an expiry without a trusted surface under version 5 is not carried`() throws {
    let venue = RiskMarket(version: 4)
    venue.loseSurfaces()
    venue.price(100_000, rounds: 4)
    venue.upgrade()
    venue.price(100_000, rounds: 2)
    #expect(try venue.feed(of: btc).origin == .observed && venue.order(bob, 1, btc) == .stalePrice)
    venue.dead = []
    venue.price(100_000)
    venue.carry(until: .carried)
    #expect(try venue.feed(of: btc).origin == .carried && venue.order(bob, 1, btc) == nil)
  }

  // MARK: The return

  @Test(arguments: [SurfaceOrigin.carried, .overdue])
  func `CARRY-2: a surface that returns with the index replaces the carried one`(origin: SurfaceOrigin) throws {
    let venue = RiskMarket(listing: [call])
    venue.carry(until: origin)
    venue.dead = []
    venue.bases = [expiry: 50]
    venue.price(100_000)
    let feed = try venue.feed(of: call)
    #expect(feed.origin == .observed && feed.price == usd(100_050) && feed.observedAt == feed.time)
    #expect(publishedRounds(venue) == [venue.market.house.round(at: venue.market.time)])
    #expect(venue.order(bob, -1_000, call) == nil)
  }

  @Test func `CARRY-1, CARRY-2: a surface that returns a block after its index is used, and is carried next`() throws {
    let venue = RiskMarket()
    venue.carry(until: .carried)
    venue.reportSurface(forward: 100_050)
    #expect(try venue.feed(of: btc).origin == .observed && venue.mark(btc) == usd(100_050))
    venue.price(100_000, rounds: 2)
    #expect(try venue.feed(of: btc).origin == .carried && wholeDollars(venue.mark(btc)) == 100_050)
  }

  @Test func `CARRY-2: volatilities that have jumped meanwhile need a second round`() throws {
    let venue = checkedMarket()
    venue.carry(until: .carried)
    let carried = try venue.mark(call)
    venue.dead = []
    venue.volatility = 900_000
    venue.price(100_000)
    #expect(try abs(venue.mark(call) - carried) < usd(1))
    venue.price(100_000)
    #expect(try venue.mark(call) > 2 * carried)
  }

  @Test(arguments: [(1, SurfaceOrigin.observed), (2, .carried)] as [(Round, SurfaceOrigin)])
  func `CARRY-2: a late round counts unless it is two seconds older than the carried prices`(
    roundsLate: Round, origin: SurfaceOrigin
  ) throws {
    let venue = RiskMarket()
    venue.carry(until: .carried)
    venue.price(100_000, rounds: 3)
    venue.reportSurface(forward: 100_050, roundsLate: roundsLate)
    #expect(try venue.feed(of: btc).origin == origin)
  }

  @Test func `CARRY-2: a returning validator does not bring back a round from before the outage`() throws {
    let venue = RiskMarket()
    venue.loseSurfaces()
    venue.price(100_000)
    venue.reportSurface(forward: 100_000, by: 0..<2)
    venue.price(90_000, rounds: 20)
    venue.reportSurface(forward: 90_000, by: 2..<3)
    #expect(try venue.mark(btc) == usd(90_000) && venue.order(bob, 1, btc) == nil)
    venue.reportSurface(forward: 90_000, by: 0..<2)
    #expect(try venue.feed(of: btc).origin == .observed)
  }

  // MARK: Age

  @Test func `CARRY-4: a surface is overdue after six hours, and not at six hours`() throws {
    let venue = RiskMarket()
    venue.loseSurfaces()
    venue.price(100_000, every: 6 * 3_600)
    #expect(try venue.feed(of: btc).origin == .carried)
    venue.price(100_000)
    #expect(try venue.feed(of: btc).origin == .overdue)
  }

  @Test func `CARRY-4: a new limit counts from the next round, and restarts and rollbacks change nothing`() throws {
    let venue = checkedMarket()
    venue.trade(bob, -1_000, call)
    venue.isReplayed = true
    venue.carry(until: .carried)
    for (seconds, origin) in [(2, .overdue), (60, .carried), (0, .overdue)] as [(Int64, SurfaceOrigin)] {
      venue.market.decide(.parameter(ParameterValue(.surfaceCarrySeconds, seconds)))
      venue.block()
      #expect(try venue.feed(of: call).origin != origin)
      venue.price(99_000)
      #expect(try venue.feed(of: call).origin == origin)
      #expect(venue.order(bob, -100, call) == (origin == .overdue ? .degradedSurface : nil))
    }
    venue.dead = []
    venue.price(99_000)
    #expect(venue.order(bob, -100, call) == nil)
  }
}
