// No action raises the debts that a gap would leave above the allowance.

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

struct GapAllowanceTests: RiskSuite {
  /// The funds are 14,000, and a fall of a third would leave Alice a debt of 13,333.
  private func nearlyFull() -> RiskMarket {
    let venue = RiskMarket(funds: [20_000, 20_000, 40_000], insurance: 14_000) { $0.network = "main" }
    venue.trade(alice, 1_000, btc)
    return venue
  }

  /// In USD: after a fall and a rise of BTC, then of ETH.
  private func exposures(_ venue: RiskMarket) -> [Int64] {
    venue.market.house.gapExposures().flatMap { [$0.fall / usd(1), $0.rise / usd(1)] }
  }

  @Test func `GAP-1: each underlying and direction has its exposure, which follows trades, cash and prices`() {
    let venue = nearlyFull()
    venue.isReplayed = true
    venue.trade(bob, -25_000, eth)
    #expect(exposures(venue) == [13_333, 0, 0, 13_333])
    venue.act(maker, .transfer(to: AccountID(bob), amount: usd(10_000)))
    #expect(exposures(venue) == [13_333, 0, 0, 3_333])
    venue.price(97_000)
    #expect(exposures(venue) == [15_333, 0, 0, 3_333])
  }

  @Test func `GAP-1: a hedge that expires first hides no exposure`() {
    let venue = RiskMarket(listing: [laterBTC])
    venue.hedgeBobAgainstAlice()
    #expect(exposures(venue) == [13_333 + 27_333, 0, 0, 0])
  }

  @Test func `GAP-2: a second key gains no room, and a larger insurance fund makes some`() {
    let venue = nearlyFull()
    #expect(venue.order(bob, 1_000, btc) == .insufficientMargin)
    venue.act(maker, .transfer(to: SystemAccount.insurance.id, amount: usd(13_000)), .fund(amount: usd(5_000)))
    #expect(venue.market.house.gapExposures().map(\.allowance) == [27_000, 27_000].map(usd))
    venue.trade(bob, 1_000, btc)
  }

  @Test func `GAP-3: beyond the allowance, new risk and payouts cover the gap, and closing can pay a spread`() {
    let venue = nearlyFull()
    #expect(venue.order(bob, 610, btc, at: 99_000) == nil)
    venue.price(96_000)
    venue.trade(carol, 1_000, btc)
    #expect(venue.held(bob, btc) == 0 && venue.market.account(bob)?.orders == [])
    #expect(venue.withdraw(carol, 8_001) == .insufficientMargin && venue.withdraw(carol, 7_999) == nil)
    venue.order(maker, 10, btc, at: 95_500)
    #expect(venue.order(alice, -10, btc, at: 95_500) == nil && venue.held(alice, btc) == 990)
  }
}
