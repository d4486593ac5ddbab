// How large a step leaves no debt on a steep smile (promise 2).
//
// A smile is given by distance from the forward, so a step moves every strike to another volatility. The stop level keeps each
// strike's volatility. The portfolios here are those that lose most of their stop level that way, as a linear programme over the
// rules of margin finds them.

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

struct SmileStepTests: RiskSuite {
  struct Portfolio: Sendable, CustomTestStringConvertible {
    let testDescription: String
    /// The volatility at each pillar, in tenths of a point.
    let smile: [Int64]
    /// A strike below the index of 100,000 is a put, any other a call, and 0 the future.
    let legs: [(hours: Int64, strike: Int64, lots: Quantity)]
    /// The promised step, and a larger one that is not covered, in USD.
    let covered: Int64
    let uncovered: Int64
  }

  private static let portfolios: [Portfolio] = [
    Portfolio(
      testDescription: "a hedged risk reversal of a week", smile: [600, 560, 520, 470, 420, 405, 410, 455, 530],
      legs: [(168, 90_000, 3_657), (168, 98_000, -18_066), (168, 110_000, 56_320), (168, 0, -11_975)],
      covered: 1_500, uncovered: 3_900),
    Portfolio(
      testDescription: "a put spread of a week", smile: [600, 560, 520, 470, 420, 405, 410, 455, 530],
      legs: [(168, 94_000, 30_645), (168, 100_000, -11_551), (168, 0, 13_979)], covered: -1_500, uncovered: -3_900),
    Portfolio(
      testDescription: "options of two expiries", smile: [400, 350, 315, 285, 250, 240, 250, 260, 295],
      legs: [
        (4, 100_000, 46_594), (4, 101_000, 8_450), (4, 102_000, 8_685), (4, 104_000, 33_061), (4, 105_000, 300_000),
        (4, 106_000, 300_000), (4, 0, -41_764), (52, 100_000, -49_614), (52, 0, 24_820),
      ], covered: 750, uncovered: 1_500),
  ]

  private static let ethAfterLoss: Int64 = 4

  /// Alice holds the portfolio with 2 % more equity than its stop level. Nobody can withdraw that far, so she loses the rest on ETH.
  private func atStopLevel(_ portfolio: Portfolio) throws -> RiskMarket {
    let ids = portfolio.legs.map { leg in
      let expiry = start + leg.hours * Duration64.hour
      if leg.strike == 0 { return Market.future(expiry: expiry) }
      return Market.option(leg.strike, leg.strike < 100_000 ? .put : .call, expiry: expiry)
    }
    let venue = RiskMarket(funds: [10_000_000], listing: ids) { $0.risk = RiskParameters(forNewNetworkUnder: .newest) }
    venue.volatility = 0
    venue.smile = portfolio.smile.map { $0 * 1_000 }
    venue.price(100_000)
    for (id, leg) in zip(ids, portfolio.legs) { venue.trade(alice, leg.lots, id) }
    let stopLevel = try #require(try venue.margin(alice).stopLevel)

    let contracts: Int64 = 100
    venue.trade(alice, contracts * 1_000, eth)
    let kept = stopLevel / 100 * 102 + usd(contracts * (4_000 - Self.ethAfterLoss))
    #expect(venue.withdraw(alice, (venue.equity(alice) - kept) / usd(1)) == nil)
    venue.price(100_000, eth: Self.ethAfterLoss)
    let margin = try venue.margin(alice)
    #expect(margin.equity >= margin.stopLevel ?? .max && margin.equity < stopLevel / 100 * 103)
    #expect(zip(ids, portfolio.legs).allSatisfy { venue.held(alice, $0) == $1.lots })
    return venue
  }

  private func leavesDebt(_ portfolio: Portfolio, step: Int64) throws -> Bool {
    let venue = try atStopLevel(portfolio)
    venue.price(100_000 + step, eth: Self.ethAfterLoss)
    return venue.turns.contains { $0.equity < 0 } || !venue.layers.isEmpty
  }

  @Test(arguments: portfolios) func `STOP-1: the promised step leaves no debt on a steep smile`(portfolio: Portfolio)
    throws
  {
    for step in [portfolio.covered, -portfolio.covered] { #expect(try !leavesDebt(portfolio, step: step), "\(step)") }
  }

  @Test(arguments: portfolios)
  func `STOP-1: a larger step can leave a debt at unchanged volatilities, although it is within the stop level's range`(
    portfolio: Portfolio
  ) throws {
    #expect(try leavesDebt(portfolio, step: portfolio.uncovered))
  }
}
