// A combo in the views that any instrument has: its book, its Greeks and a what-if.

import Clearing
import Pricing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct ComboViewTests: ComboFixture {
  private let high: InstrumentID = Market.option(110_000)
  private let combo: InstrumentID = InstrumentID(combo: 1, of: 0)

  /// The combo buys one call and sells several of a higher strike.
  private func market(selling ratio: Int64) -> Market {
    let market = Market()
    create(market, [ComboLeg(instrument: low, ratio: 1), ComboLeg(instrument: high, ratio: -ratio)])
    return market
  }

  @Test func `SPREAD-5: a combo's book shows what an order would get from its legs`() throws {
    let market = market(selling: 2)
    market.order(Market.carol, .sell, low, 300, at: 2_100)
    market.order(Market.carol, .sell, low, 500, at: 2_200)
    market.order(Market.carol, .buy, high, 400, at: 300)
    market.order(Market.carol, .buy, high, 1_000, at: 250)
    market.order(Market.bob, .sell, combo, 100, at: 1_700)
    let book = try #require(market.house.tradableBook(combo, depth: 10))
    #expect(book.bids.isEmpty && book.asks.map(\.price) == [usd(1_500), usd(1_600), usd(1_700)])
    #expect(book.asks.map(\.quantity) == [200, 100, 500] && book.asks.map(\.implied) == [200, 100, 400])
    #expect(market.house.tradableBook(combo, depth: 2)?.asks == Array(book.asks.prefix(2)))
    #expect(market.house.book(combo, depth: 10)?.asks.map(\.quantity) == [100])

    #expect(market.order(Market.alice, .buy, combo, 1_000, at: 1_700, .ioc)?.filled == 800)
    #expect(market.house.tradableBook(combo, depth: 10)?.asks.isEmpty == true)
    #expect(market.house.combo(combo)?.lastPrice == usd(1_700))
  }

  @Test func `SPREAD-5: a leg that is not open implies nothing`() {
    let market = market(selling: 1)
    market.order(Market.carol, .buy, low, 300, at: 2_100)
    market.order(Market.carol, .sell, high, 200, at: 300)
    #expect(market.house.tradableBook(combo, depth: 1)?.bids.map(\.quantity) == [200])
    market.act(Market.authority, .setState(low, .halted))
    #expect(market.house.tradableBook(combo, depth: 1)?.bids.isEmpty == true)
  }

  @Test func `SPREAD-3: a combo's Greeks are the sums over its legs`() throws {
    let market = market(selling: 2)
    let all = [combo, low, high].compactMap { market.house.greeks($0)?.values }
    try #require(all.count == 3)
    for figure in [\TheoreticalPrice.price, \.delta, \.gamma, \.vega, \.vegaPerPoint, \.thetaPerYear, \.thetaPerDay] {
      let figures = all.map { $0[keyPath: figure] }
      #expect(figures[0] != 0 && figures[0] == figures[1] - 2 * figures[2])
    }
    #expect(market.house.greeks(InstrumentID(combo: 2, of: 0)) == nil)
  }

  @Test func `SPREAD-3: a what-if trades a combo as its legs, also at a negative mark`() throws {
    let market = market(selling: 10)
    try #require(market.house.combo(combo)?.markPrice ?? 0 < 0)
    func answer(_ trades: WhatIf.Trade...) throws -> WhatIfView {
      var question = WhatIf()
      question.trades = trades
      return try market.house.whatIf(AccountID(Market.alice), question, withVerdict: true)
    }
    let asCombo = try answer(.init(instrument: combo, lots: 100))
    let asLegs = try answer(.init(instrument: low, lots: 100), .init(instrument: high, lots: -1_000))
    #expect(asCombo.verdict == .accepted && asCombo.fees == asLegs.fees && asCombo.after.cash == asLegs.after.cash)
    #expect(asCombo.after.positions == asLegs.after.positions && asCombo.after.positions.count == 2)
    #expect(asCombo.after.margin.initial == asLegs.after.margin.initial)
    #expect(throws: WhatIfFault.badQuantity(combo)) { try answer(.init(instrument: combo, lots: 10_000_000)) }
    #expect(throws: WhatIfFault.badPrice(combo)) { try answer(.init(instrument: combo, lots: 100, price: .min)) }
  }

  @Test func `Only an option's price implies a volatility, and its mark implies the mark's`() throws {
    let market = market(selling: 1)
    let greeks = try #require(market.house.greeks(low))
    let implied = try #require(market.house.impliedVolatility(of: low, at: greeks.values.price))
    #expect(abs(implied - greeks.volatility) < 1_000)
    #expect(market.house.impliedVolatility(of: low, at: usd(100_000)) == nil)
    for id in [combo, Market.future()] { #expect(market.house.impliedVolatility(of: id, at: usd(2_000)) == nil) }
  }
}
