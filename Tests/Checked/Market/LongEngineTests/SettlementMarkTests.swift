// Marks, margin and bands while the settlement price is being averaged: MARK-1.

import Clearing
import Ledger
import Pricing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct SettlementMarkTests: SettlementMarkFixture {
  @Test func `MARK-1: a late fall that costs little liquidates nobody`() {
    let market: Market = market(left: 61)
    for _ in 0..<5 { market.price(88_000) }
    #expect(!wasLiquidated(market))
    #expect(mark(market, future) == usd(99_600))
    while market.time < Market.friday { market.price(88_000) }
    // The fall of 12,000 lasted a thirtieth of the window.
    #expect(market.house.instrument(future)?.settlementPrice == usd(99_600))
  }

  @Test(arguments: [(1_800, 19_050), (900, 9_512), (180, 1_900), (90, 950)] as [(Int64, Int64)])
  func `MARK-1: margin covers the open share`(left: Int64, dollars: Int64) {
    let initial: Amount? = market(left: left).account(Market.alice)?.margin.initial
    #expect(initial.map { $0 / usd(1) } == dollars)
  }

  /// The mark is a promise about the settlement price, so it must hold at any clock rate and across gaps in prices.
  @Test(arguments: [1, 7, 60, 400] as [Int64], [1, 2, 3] as [UInt64])
  func `MARK-1: an expiry settles at its mark if the index stays`(rate: Int64, seed: UInt64) throws {
    var random: SeededRandom = SeededRandom(seed: seed)
    let market: Market = Market(rate: rate)
    market.checks = false
    let end: Timestamp = start + (4 * 86_400 + rate - 1) / rate * second
    let stop: Timestamp = end - Int64(2 + random.below(UInt64(min(20, 1_800 / rate - 1)))) * second
    market.time = max(market.time, end - 2_500 * second)
    var index: Int64 = 100_000
    while market.time < stop {
      index += Int64(random.below(2_001)) - 1_000
      let gap: Int64 = random.below(8) == 0 ? Int64(1 + random.below(UInt64(400 / min(rate, 100)))) : 1
      market.price(index, after: min(gap * second, stop - market.time))
    }
    let expected: Price = try #require(mark(market, future))
    #expect(expected != usd(index))
    while market.time < end { market.price(index) }
    #expect(market.house.instrument(future)?.settlementPrice == expected)
  }
}
