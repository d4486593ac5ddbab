// Fully collateralised accounts (W1 to W4).

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct CollateralTests {
  let call = Market.option(100_000)
  let high = Market.option(110_000)
  let put = Market.option(90_000, .put)
  let market = Market()

  init() { market.act(Market.alice, .setMarginMode(collateralised: true)) }

  @Test func `W2, INV-4: whatever the settlement price is, nobody owes and nobody is called`() {
    var random = SeededRandom(seed: 5)
    for final in [100, 30_000, 89_999, 100_000, 104_321, 400_000] as [Int64] {
      let market = Market(rate: 3_600)
      market.act(Market.alice, .setMarginMode(collateralised: true))
      for _ in 0..<60 {
        let instrument = [call, high, put, Market.option(100_000, .put), Market.future()][Int(random.below(5))]
        let mark = (market.house.instrument(instrument)?.markPrice ?? usd(1)) / usd(1)
        let side: Side = random.below(2) == 0 ? .buy : .sell
        let lots = 100 * (1 + Int64(random.below(20)))
        market.order(Market.bob, side.opposite, instrument, lots, at: max(1, mark))
        market.order(Market.alice, side, instrument, lots, at: max(1, mark), random.below(4) == 0 ? .gtc : .ioc)
        market.act(Market.bob, .cancel(.all))
      }
      #expect((market.account(Market.alice)?.positions.count ?? 0) > 1)
      for _ in 0..<100 {
        market.price(final)
        #expect(market.account(Market.alice)?.margin.mode == .fullyCollateralised)
      }
      #expect(market.account(Market.alice)?.positions.isEmpty == true)
      #expect((market.account(Market.alice)?.cash ?? -1) >= 0, "settled near \(final)")
    }
  }
}
