// The house goes on liquidating while the surfaces are carried, and tears up their options only where it must.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct CarriedDefaultTests: RiskSuite {
  private let call = Market.option(100_000), put = Market.option(100_000, .put)

  /// The index falls by 0.5 % a round, to 30 % lower.
  private func fall(_ venue: RiskMarket) {
    var index: Int64 = 100_000
    while index > 70_000 {
      index = index * 995 / 1_000
      venue.price(index)
    }
  }

  @Test(arguments: [SurfaceOrigin.carried, .overdue])
  func `CARRY-2, CARRY-4: a slow fall without surfaces leaves no debt`(origin: SurfaceOrigin) throws {
    let venue = RiskMarket(funds: [100_000], insurance: 100_000)
    venue.trade(alice, 5_000, btc)
    let initial = try venue.margin(alice).initial / usd(1) + 1
    venue.setEquity(of: alice, to: initial)
    venue.carry(until: origin)
    fall(venue)
    #expect(!venue.turns.isEmpty)
    venue.dead = []
    venue.price(70_000, rounds: 3)
    #expect(venue.debt == 0 && venue.equity(alice) >= 0)
  }

  @Test(arguments: [SurfaceOrigin.carried, .overdue])
  func `CARRY-5: a short option is torn up below the stop level, before it causes a debt`(origin: SurfaceOrigin) {
    let venue = RiskMarket(funds: [100_000], insurance: 100_000, listing: [put])
    venue.trade(alice, -5_000, put)
    venue.carry(until: origin)
    fall(venue)
    #expect(venue.held(alice, put) > -2_500 && venue.equity(alice) >= 0 && venue.debt == 0)
  }

  @Test func `CARRY-2: a hedge across expiries holds while one of them is carried`() {
    let venue = RiskMarket(funds: [100_000, 1_000_000], insurance: 50_000, listing: [laterBTC])
    venue.hedgeBobAgainstAlice()
    venue.dead = [FeedKey(0, laterBTC.expiry)]
    venue.price(130_000, rounds: 2)
    #expect(venue.turns.isEmpty && venue.equity(bob) == usd(6_000) && venue.withdraw(alice, 100_000) == nil)
  }

  @Test func `CARRY-5: a debtor's carried options are torn up`() {
    let venue = RiskMarket(insurance: 100_000, listing: [put])
    venue.trade(alice, -1_000, put)
    venue.carry(until: .carried)
    venue.price(60_000)
    #expect(venue.positions(alice).isEmpty && venue.positions(maker).isEmpty && venue.debt > 0)
  }

  /// Bob is short Alice's future, and hedges it with calls and puts of a later expiry. A gap then tears up the future.
  private func victim(equity: Int64, isCarried: Bool, bid: Bool = false) -> (venue: RiskMarket, put: InstrumentID) {
    let (call, put) = (
      Market.option(100_000, expiry: laterBTC.expiry), Market.option(100_000, .put, expiry: laterBTC.expiry)
    )
    let venue = RiskMarket(insurance: 50_000, listing: [call, put])
    venue.trade(alice, 1_000, btc, with: bob)
    venue.trade(bob, 1_000, call)
    venue.trade(bob, -1_000, put)
    venue.setEquity(of: bob, to: equity)
    if isCarried { venue.carry(until: .carried) }
    if bid { #expect(venue.order(carol, -1_000, put, at: 21_000) == nil) }
    venue.isReplayed = true
    venue.price(79_000)
    #expect(venue.held(bob, btc) == 0)
    return (venue, put)
  }

  @Test(arguments: [true, false])
  func `CARRY-5: a victim above its stop level keeps its carried options, and gets gradual turns`(isCarried: Bool)
    throws
  {
    let (venue, put) = victim(equity: 9_000, isCarried: isCarried)
    let margin = try venue.margin(bob)
    #expect((venue.held(bob, put) == -1_000) == isCarried && (margin.equity < margin.maintenance) == isCarried)
    guard isCarried else { return }
    venue.price(79_000, rounds: 3)
    #expect(venue.held(bob, put) == -1_000 && venue.stage(bob) != nil)
    // A further fall takes him below his stop level.
    venue.price(73_000)
    #expect(venue.held(bob, put) > -1_000 && venue.equity(bob) >= 0)
  }

  @Test func `CARRY-5: a victim's carried options still go to the book`() throws {
    let (venue, put) = victim(equity: 9_000, isCarried: true, bid: true)
    let margin = try venue.margin(bob)
    #expect(venue.held(carol, put) < 0 && venue.held(maker, put) == 1_000 && margin.equity >= margin.maintenance)
  }

  @Test func `CARRY-5: the house tears up no carried option to repair a lost hedge`() {
    // This equity covers the maintenance margin without the future, so Bob is no victim.
    for isCarried in [true, false] {
      let (venue, put) = victim(equity: 50_000, isCarried: isCarried)
      #expect((venue.held(bob, put) == -1_000) == isCarried && venue.stage(bob) == nil)
    }
  }
}
