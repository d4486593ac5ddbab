// Rule 21: the scenarios in which volatilities do not move as one. All that is charged beside the scenarios is left out here.

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct ScenarioTests {
  static let (month, twoMonths) = (start + 30 * Duration64.day, start + 60 * Duration64.day)

  /// Alice's initial margin with these positions of one contract each, on prices at which the examples of the rulebook are.
  func initial(skew: Int64 = 250_000, term: Int64 = 500_000, _ positions: KeyValuePairs<InstrumentID, Side>) -> Int64 {
    var genesis = Market.genesis()
    (genesis.risk.skew, genesis.risk.term) = (skew, term)
    (genesis.risk.shortOption, genesis.risk.delta, genesis.risk.haircut) = (0, 0, 0)
    (genesis.risk.basis, genesis.risk.vega) = (0, 0)
    let known = Set(genesis.listings.map(\.instrument))
    genesis.listings += positions.filter { !known.contains($0.key) }.map {
      Listing(instrument: $0.key, tick: 10_000, lot: 100)
    }
    // Without the floor of MARGIN-1, the margin is the worst scenario.
    let market = Market(genesis, priced: false, version: 2)
    var observation = market.observation(100_000, 4_000)
    for expiry in [Self.month, Self.twoMonths] { observation.surfaces.append(Market.surface(0, expiry, 100_000)) }
    market.block(Market.validators.map { market.input(market.transaction($0, [.observe(observation)])) })
    for (id, side) in positions {
      market.order(Market.bob, side.opposite, id, 1_000, at: 5_000)
      #expect(market.order(Market.alice, side, id, 1_000, at: 5_000)?.state == .filled)
    }
    return market.account(Market.alice)?.margin.initial ?? 0
  }

  @Test func `Rule 21: volatilities of short and long expiries move apart`() {
    let calendar: KeyValuePairs = [
      Market.option(100_000, expiry: Self.month): Side.buy, Market.option(100_000, expiry: Self.twoMonths): .sell,
    ]
    #expect(abs(initial(calendar) - usd(2_197)) < usd(1))
    #expect(abs(initial(term: 0, calendar) - usd(1_017)) < usd(1))
  }

  @Test func `Rule 21: a surface tilts between strikes`() {
    let skewed: KeyValuePairs = [
      Market.option(100_000, .put): Side.buy, Market.option(80_000, expiry: Self.month): .buy,
      Market.option(110_000, expiry: Self.month): .sell,
    ]
    #expect(abs(initial(skewed) - usd(878)) < usd(2))
    #expect(abs(initial(skew: 0, skewed) - usd(546)) < usd(1))
  }
}
