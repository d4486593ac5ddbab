// The adversary of WATCH-1: traders take out all that they may, and then prices, volatilities and time creep against them.

import Clearing
import Ledger
import Primitives

package struct CreepingMarket {
  private let market = LargeHouse(funds: Array(repeating: 100_000, count: 48))
  private var random: SeededRandom
  package private(set) var fault: String?
  package var marginCalls: UInt64 { market.house.statistics.marginCalls }

  package init(seed: UInt64, rounds: Int = 240) {
    random = SeededRandom(seed: seed)
    // Half of the runs pass an expiry.
    if seed.isMultiple(of: 2) { market.time = LargeHouse.expiries[0] - 150 * Duration64.second }
    market.block(market.traders.prefix(4).map { market.input($0, [.setMarginMode(collateralised: true)]) })
    for _ in 0..<4 { market.round() }
    for trader in market.traders { trade(as: trader) }
    var dice = SeededRandom(seed: ~seed)
    let twin = Twin(of: market) { dice.below(8) == 0 }
    var trends: [Int64] = []
    for round in 0..<rounds where twin.fault == nil {
      if round.isMultiple(of: 60) {
        trends = (0..<5).map { draw(1) * ($0 < 2 ? 1_500 : 15_000) }
        market.silent = random.below(3) == 0 ? FeedKey(0, LargeHouse.expiries[1]) : nil
      }
      let jump = random.below(100) == 0 ? draw(200_000) : 0
      for at in 0..<2 { market.prices[at] += market.prices[at] * (trends[at] * (1 + draw(2)) + jump) / 1_000_000 }
      for at in 0..<3 { market.volatilities[at] = max(100_000, market.volatilities[at] + trends[2 + at]) }
      market.round()
      let trader = market.traders[Int(random.below(48))]
      if round.isMultiple(of: 8) { trade(as: trader) } else { withdrawAll(of: trader) }
    }
    fault = twin.fault
  }

  private mutating func draw(_ limit: Int64) -> Int64 { Int64(random.below(UInt64(2 * limit + 1))) - limit }

  private mutating func trade(as trader: PublicKey) {
    let (choice, count) = (UInt64(random.below(3) == 0 ? 66 : 33), 1 + random.below(3))
    let legs = (0..<count).map { _ in (draw(1_000) | 1, market.contracts[Int(random.below(choice))]) }
    market.block([market.input(LargeHouse.maker, [.cancel(.all)])] + market.trade(trader, legs))
    if random.below(4) == 0 { market.block([market.input(trader, [market.order(draw(50) | 1, legs[0].1)])]) }
  }

  private func withdrawAll(of trader: PublicKey) {
    guard let view = market.house.account(AccountID(trader)) else { return }
    let free = min(view.cash, view.margin.excess - view.margin.outageAddOn)
    if free > 0 { market.block([market.input(trader, [.transfer(to: AccountID(LargeHouse.maker), amount: free)])]) }
  }
}
