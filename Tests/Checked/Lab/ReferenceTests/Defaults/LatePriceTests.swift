// Gaps during which some expiries have no price, on the engine and the model together.

import Clearing
import Primitives
import RandomMarkets
import Testing

struct LatePriceTests {
  @Test(arguments: 1...12 as ClosedRange<UInt64>)
  func `CHARGE-6: every debt is paid once the prices are back, whatever the winners take out`(seed: UInt64) {
    var random = SeededRandom(seed: seed)
    func below(_ bound: Int64) -> Int64 { Int64(random.below(UInt64(bound))) }
    let market = DefaultMarket { ($0.insurance, $0.grace) = (0, 2 * Duration64.second) }
    let futures = (0..<3).map { market.instrument(.future, day: $0) }
    for trader in 1..<6 {
      market.trade(trader, 1_000, futures[trader % 3], with: DefaultMarket.bank)
      market.trade(
        trader, -600 - below(800), futures[(trader + 1) % 3], with: trader > 3 ? trader - 3 : DefaultMarket.bank)
    }
    for trader in 1..<6 { market.withdraw(trader) }

    var hasDeferred = false
    // A price is late for one round and is then carried, so other expiries fall silent in each round (CARRY-2).
    for _ in 0..<12 {
      market.silentDays = [below(3), below(3)]
      market.run(1, at: (60_000 + below(80_000)) * DefaultMarket.usd)
      hasDeferred = hasDeferred || !market.engine.market.portfolios.deferrals.isEmpty
      for trader in 1..<6 {
        market.order(trader, below(1_000) - 500, futures[Int(below(3))])
        market.act(trader, .transfer(to: DefaultMarket.id(DefaultMarket.bank), amount: market.equity(trader) / 2))
      }
    }
    market.silentDays = []
    market.run(4)
    #expect(hasDeferred)
    #expect(market.fault == nil)
    #expect((0..<6).allSatisfy { market.equity($0) >= 0 } && market.engine.market.portfolios.tables.steps.isEmpty)
  }
}
