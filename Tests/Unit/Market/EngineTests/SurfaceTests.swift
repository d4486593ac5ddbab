// Degraded surfaces (Y4), and the rounds that `SurfaceRepairTests` shares.

import Clearing
import Pricing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct SurfaceTests {
  static let friday = Market.friday
  static let monday = Market.friday + 3 * Duration64.day

  static func fitting(rate: Int64 = 1, version: ProtocolVersion = newestProtocolVersion) -> Market {
    var genesis = Market.genesis(funds: 20_000, rate: rate)
    genesis.risk.surfaceMove = 150_000
    genesis.listings += [95_000, 120_000].map {
      Listing(instrument: Market.option($0, expiry: monday), tick: 10_000, lot: 100)
    }
    return Market(genesis, priced: false, version: version)
  }

  /// One second later, a round with these middle volatilities on Friday and Monday; the smile is that of `Market`.
  func round(_ market: Market, _ first: Int64, _ second: Int64? = nil, smile: [Int64]? = nil) {
    market.time += Duration64.second
    var surfaces = [
      Market.surface(0, Self.friday, 100_000, first), Market.surface(0, Self.monday, 100_000, second ?? first),
    ]
    if let smile { surfaces[0].volatilities = smile }
    let observation = Observation(
      round: market.house.round(at: market.time), prices: [IndexQuote(underlying: 0, price: usd(100_000))],
      surfaces: surfaces)
    market.block(Market.validators.map { market.input(market.transaction($0, [.observe(observation)])) })
  }

  func surface(_ market: Market, _ expiry: Timestamp = friday) -> SurfaceRecord? {
    market.house.oracle().feeds.first { $0.expiry == expiry }?.surface
  }

  func volatility(_ market: Market, _ id: InstrumentID) -> Int64 { (market.house.greeks(id)?.volatility ?? 0) / 1_000 }

  @Test func `Y4: while an expiry is degraded more risk needs a quarter more`() throws {
    let market = Self.fitting()
    let call = Market.option(100_000)
    round(market, 600_000)
    market.order(Market.alice, .sell, call, 1_000, at: 2_500)
    let margin = try #require(market.account(Market.alice)?.margin)
    #expect(margin.excess > 0 && margin.equity < margin.initial * 5 / 4)
    market.act(Market.alice, .cancel(.all))
    round(market, 900_000)
    #expect(market.order(Market.alice, .sell, call, 1_000, at: 2_500)?.error == .degradedSurface)
    #expect(market.order(Market.alice, .sell, call, 500, at: 2_500)?.state == .open)
    // The other expiry and futures are as they were; so is an account that needs no surface.
    market.act(Market.bob, .setMarginMode(collateralised: true))
    #expect(market.order(Market.bob, .buy, call, 1_000, at: 2_500, .ioc)?.filled == 500)
    #expect(market.order(Market.alice, .buy, call, 500, at: 2_500)?.state == .open)
    #expect(market.order(Market.alice, .sell, Market.future(), 200, at: 101_000)?.state == .open)
    round(market, 900_000)
    #expect(market.order(Market.carol, .sell, call, 1_000, at: 3_800)?.state == .open)
  }

  /// A trade with a quarter more than the margin, and then the quarter withdrawn.
  @Test func `Y4: the quarter may not leave either, as money or by positions`() throws {
    let market = Self.fitting()
    let call = Market.option(100_000)
    round(market, 600_000)
    market.order(Market.alice, .sell, call, 500, at: 2_500)
    market.order(Market.bob, .buy, call, 500, at: 2_500)
    let sub = AccountID(subAccount: 1, of: AccountID(Market.alice))
    market.act(Market.alice, .openSubAccount(1))
    round(market, 900_000)
    let margin = try #require(market.account(Market.alice)?.margin)
    let spare = margin.equity - margin.initial * 5 / 4
    #expect(market.act(Market.alice, .transfer(to: sub, amount: margin.excess)).rejection == .degradedSurface)
    #expect(
      market.act(Market.alice, .withdraw(amount: margin.excess, destination: [1])).rejection == .degradedSurface)
    func give(_ cash: Amount) -> RejectionCode? {
      let transfer = PositionTransfer(
        account: sub, positions: [MovedPosition(instrument: call, quantity: -500)], cash: cash)
      return market.act(Market.alice, .transferPositions(transfer)).rejection
    }
    // The mark goes along with the position.
    #expect(give(margin.initial * 11 / 10) == .degradedSurface)
    #expect(market.act(Market.alice, .transfer(to: sub, amount: spare - 1)).rejection == nil)
    // Somebody who holds nothing there needs no reserve.
    #expect(market.act(Market.carol, .transfer(to: sub, amount: usd(20_000))).rejection == nil)
    round(market, 900_000)
    let now = try #require(market.account(Market.alice)?.margin)
    #expect(market.act(Market.alice, .transfer(to: sub, amount: now.excess)).rejection == nil)
  }

  @Test func `SURF-3: what-if makes a surface of the moved volatilities`() throws {
    let market = Self.fitting()
    round(market, 600_000)
    market.order(Market.alice, .sell, Market.option(100_000), 500, at: 2_500)
    market.order(Market.bob, .buy, Market.option(100_000), 500, at: 2_500)
    var question = WhatIf()
    question.moves = [.init(underlying: 0, volatility: 100_000, time: Duration64.second)]
    let answer = try market.house.whatIf(AccountID(Market.alice), question)
    round(market, 700_000)
    #expect(answer.after.margin == market.account(Market.alice)?.margin)
    #expect(answer.after.margin != answer.before.margin)
  }
}
