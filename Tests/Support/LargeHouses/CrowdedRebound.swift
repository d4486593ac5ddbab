// The adversary of STOP-15: hundreds of liquidations end at the same price, and each end costs a turn.

import Clearing
import Ledger
import Primitives

/// Returns a fault unless the block with the price leaves some of those turns to the next blocks.
package func crowdedRebound() -> String? {
  let market = LargeHouse(funds: Array(repeating: 2_100, count: 400))
  market.block(market.traders.flatMap { market.trade($0, [(100, market.contracts[22])]) })
  market.house.workLimits = WorkLimits(reviewsPerBlock: 1_000...1_000)
  market.prices[0] = 88_000_000_000
  for _ in 0..<2 { market.round() }
  guard market.house.defaults.liquidations.count == 400 else { return "the story has too few liquidations" }

  // With so few reviews, the turns are the first to see the recovery.
  market.house.workLimits = WorkLimits(reviewsPerBlock: 1...1)
  market.prices[0] = 100_000_000_000
  market.round()
  guard market.house.defaults.liquidations.count > 0 else { return "one block ends every liquidation" }
  market.time += 100 * Duration64.millisecond
  market.block()
  return market.house.defaults.liquidations.count == 0 ? nil : "the next block leaves a liquidation"
}
