// The gap allowance holds when all coins move together, and never keeps an account from getting safer.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct JointGapTests: RiskSuite {
  private let dave = key(13)

  /// Alice buys from her second key, Bob. Carol is an honest short of twice the size.
  @Test func `GAP-4: the same equity does not stand behind two coins`() {
    let venue = RiskMarket.protected(funds: [2_160_000, 5_000_000, 10_000_000], limitsGaps: true)
    venue.trade(carol, -100_000, btc)
    venue.trade(carol, -2_500_000, eth)
    venue.trade(alice, 50_000, btc, with: bob)
    venue.order(bob, -1_250_000, eth)
    let refusals = (0..<25).map { _ in venue.order(alice, 50_000, eth) }
    let exposures = venue.market.house.gapExposures().map { wholeDollars($0.fall) }
    let bought = venue.held(alice, eth)
    venue.price(70_000, eth: 2_800)
    #expect(bought == 450_000 && refusals.last == .insufficientMargin)
    #expect(exposures.allSatisfy { (1...105_000).contains($0) } && venue.debt == 0)
  }

  @Test func `GAP-4: equity is divided by the losses, and the exposures add up to the debt of a joint fall`() {
    let venue = RiskMarket(funds: [90_000], insurance: 50_000)
    venue.isReplayed = true
    venue.trade(alice, 3_000, btc)
    venue.trade(alice, 37_500, eth)
    // She would lose 100,000 and 50,000, so 60,000 of her equity count for BTC and 30,000 for ETH.
    #expect(venue.market.house.gapExposures().map { wholeDollars($0.fall) } == [40_000, 20_000])
    venue.price(66_667, eth: 2_667)
    #expect(abs(venue.debt - usd(60_000)) < usd(20))
  }

  /// Dave trades twenty futures, and keeps so little equity that the allowance has 10 USD left in his direction.
  private func fillAllowance(of venue: RiskMarket, isLong: Bool) {
    venue.trade(dave, isLong ? 20_000 : -20_000, btc)
    let gapLoss = 20 * wholeDollars(venue.market.house.instrument(btc)?.markPrice ?? 0) / 3
    let exposure = venue.market.house.gapExposures()[0]
    let room = wholeDollars(exposure.allowance - (isLong ? exposure.fall : exposure.rise))
    venue.setEquity(of: dave, to: gapLoss - room + 10)
  }

  private func market(funds: Int64, listing: [InstrumentID]) -> RiskMarket {
    .protected(funds: [funds, 1, 1, 1_000_000], listing: listing, limitsGaps: true)
  }

  /// Without her puts she would owe nothing after a fall, but a little more after a rise.
  @Test func `GAP-6: a straddle seller can buy back her puts in a full allowance`() {
    let (call, put) = (Market.option(100_000), Market.option(100_000, .put))
    let venue = market(funds: 80_000, listing: [call, put])
    for id in [call, put] { venue.trade(alice, -4_000, id) }
    venue.price(94_000)
    fillAllowance(of: venue, isLong: false)
    venue.order(maker, -4_000, put)
    #expect(venue.order(alice, 4_000, put) == nil)
    #expect(venue.held(alice, put) == 0)
  }

  @Test func `GAP-6: a long in a margin call can buy tomorrow's put in a full allowance`() throws {
    let put = Market.option(94_000, .put, expiry: start + Duration64.day)
    let venue = market(funds: 78_000, listing: [put])
    venue.trade(alice, 4_000, btc)
    fillAllowance(of: venue, isLong: true)
    venue.price(94_000)
    let before = try venue.margin(alice)
    #expect(before.equity < before.maintenance && wholeDollars(before.maintenance) == 56_377)
    venue.order(maker, -4_000, put)
    let refusal = venue.order(alice, 4_000, put)
    #expect(try wholeDollars(venue.margin(alice).maintenance) == 9_343)
    #expect(refusal == nil)
    #expect(venue.held(alice, put) == 4_000)
  }

  /// The future expires before the calls, so it does not lower her gap debt in a rise, and it gives her one in a fall.
  @Test func `GAP-6: a call seller can hedge with an earlier future although a rise has no room`() throws {
    let call = Market.option(95_000, expiry: Market.friday + 30 * Duration64.day)
    let venue = market(funds: 50_000, listing: [call])
    venue.trade(alice, -2_000, call)
    fillAllowance(of: venue, isLong: false)
    venue.price(111_000)
    let before = try venue.margin(alice)
    venue.order(maker, -2_000, btc)
    #expect(venue.order(alice, 2_000, btc) == nil && venue.held(alice, btc) == 2_000)
    #expect(try venue.margin(alice).maintenance < before.maintenance)
    let limits = venue.market.house.limits(of: AccountID(alice))
    let gap = try #require(limits?.gaps.first)
    #expect(gap.fallDebt > 0 && gap.riseRoom == 0)
  }

  @Test func `GAP-6: a full allowance still refuses new risk and payouts`() {
    let venue = market(funds: 100_000, listing: [])
    venue.trade(alice, 4_000, btc)
    fillAllowance(of: venue, isLong: true)
    venue.price(99_000)
    #expect(venue.order(alice, 100, btc) == .insufficientMargin && venue.withdraw(alice, 100) == .insufficientMargin)
  }

  /// Each trader buys futures while a fall has room, and then sells twice as many, which leaves its gap debt as large as it was.
  @Test func `GAP-6: turning debt from one direction to the other stops at the allowance`() {
    let venue = RiskMarket(funds: Array(repeating: 20_000, count: 6), insurance: 14_000) {
      $0.network = "main"
    }
    var turned = 0
    for trader in (10..<16).map({ key($0) }) {
      venue.order(maker, -1_000, btc)
      guard venue.order(trader, 1_000, btc) == nil else { break }
      venue.order(maker, 1_999, btc)
      venue.order(trader, -1_999, btc)
      if venue.held(trader, btc) == -999 { turned += 1 }
      let exposure = venue.market.house.gapExposures()[0]
      #expect(max(exposure.fall, exposure.rise) <= exposure.allowance)
    }
    // After a rise of a third, one trader would owe 33,300 less its 20,000. There is no room for a second.
    #expect(turned == 1 && wholeDollars(venue.market.house.gapExposures()[0].rise) == 13_300)
  }
}
