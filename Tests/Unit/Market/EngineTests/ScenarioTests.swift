// Rule 21: the scenarios in which volatilities do not move as one.

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct ScenarioTests {
  static let (month, twoMonths) = (start + 30 * Duration64.day, start + 60 * Duration64.day)

  /// The worst scenario loss of these positions of one contract each, on prices at which the examples of the rulebook are.
  func worstLoss(skew: Int64 = 250_000, term: Int64 = 500_000, _ positions: KeyValuePairs<InstrumentID, Side>) throws
    -> Amount
  {
    var genesis = Market.genesis()
    (genesis.risk.skew, genesis.risk.term) = (skew, term)
    let known = Set(genesis.listings.map(\.instrument))
    genesis.listings += positions.filter { !known.contains($0.key) }.map {
      Listing(instrument: $0.key, tick: 10_000, lot: 100)
    }
    let market = Market(genesis, priced: false)
    var observation = market.observation(100_000, 4_000)
    for expiry in [Self.month, Self.twoMonths] { observation.surfaces.append(Market.surface(0, expiry, 100_000)) }
    market.block(Market.validators.map { market.input(market.transaction($0, [.observe(observation)])) })
    var losses = [Amount](repeating: 0, count: SeriesRisk.scenarios)
    for (id, side) in positions {
      let risk = try market.house.prices(of: [id]).series[0]
      let lots: Quantity = side == .buy ? 1_000 : -1_000
      for row in losses.indices { losses[row] += lots * (risk.mark - risk.values[row]) }
    }
    return losses.reduce(0, max)
  }

  @Test func `Rule 21: volatilities of short and long expiries move apart`() throws {
    let calendar: KeyValuePairs = [
      Market.option(100_000, expiry: Self.month): Side.buy, Market.option(100_000, expiry: Self.twoMonths): .sell,
    ]
    #expect(try abs(worstLoss(calendar) - usd(2_197)) < usd(1))
    #expect(try abs(worstLoss(term: 0, calendar) - usd(1_017)) < usd(1))
  }

  @Test func `Rule 21: a surface tilts between strikes`() throws {
    let skewed: KeyValuePairs = [
      Market.option(100_000, .put): Side.buy, Market.option(80_000, expiry: Self.month): .buy,
      Market.option(110_000, expiry: Self.month): .sell,
    ]
    #expect(try abs(worstLoss(skewed) - usd(876)) < usd(1))
    #expect(try abs(worstLoss(skew: 0, skewed) - usd(546)) < usd(1))
  }
}
