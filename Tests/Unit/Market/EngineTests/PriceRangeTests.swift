// Z4: the price range follows the index.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct PriceRangeTests {
  func range(_ market: Market) -> (now: Int64, next: Int64) {
    market.house.oracle().feeds.first { $0.expiry == 0 }.map { ($0.priceRange, $0.nextPriceRange) } ?? (0, 0)
  }

  @Test func `Z4: a fall of the index widens the range an hour later, for positions that are there too`() throws {
    let market = Market()
    market.order(Market.alice, .sell, Market.future(), 1_000, at: 100_000)
    market.order(Market.bob, .buy, Market.future(), 1_000, at: 100_000)
    #expect(range(market) == (180_000, 180_000))
    market.price(85_000, after: Duration64.hour)
    #expect(range(market) == (180_000, 208_955))
    let before = try #require(market.account(Market.bob)?.margin.initial)
    market.price(85_000, after: 50 * Duration64.minute)
    #expect(range(market) == (180_000, 208_955) && market.account(Market.bob)?.margin.initial == before)
    market.price(85_000, after: 10 * Duration64.minute)
    #expect(range(market).now == 208_955)
    let after = try #require(market.account(Market.bob)?.margin.initial)
    #expect(after - before == 85_000 * 28_955)
    // The margin of orders counts with it at once, and after a restart.
    market.house.rebuildIndices()
    #expect(market.account(Market.bob)?.margin.initial == after)
    var question = WhatIf()
    question.trades = [.init(instrument: Market.future(), lots: -1_000)]
    #expect(try market.house.whatIf(AccountID(Market.bob), question).before.margin.initial == after)
  }

  @Test func `Z4: a range falls by less than a point a day, and stays within its limits`() {
    let market = Market()
    market.checks = false
    for hour in 0..<24 { market.price(hour % 2 == 0 ? 50_000 : 100_000, after: Duration64.hour) }
    #expect(range(market) == (400_000, 400_000))
    var last = range(market).now
    for _ in 0..<30 {
      for _ in 0..<24 { market.price(after: Duration64.hour) }
      #expect((0...10_000).contains(last - range(market).now))
      last = range(market).now
    }
    #expect((250_000...300_000).contains(last))
    // A month without prices is one without moves.
    market.price(after: 40 * Duration64.day)
    market.price(after: Duration64.hour)
    #expect(range(market).now == 180_000)
  }

  @Test func `Z4: it goes back with the block, and stays where the genesis fixes it`() {
    let market = Market()
    market.price(70_000, after: Duration64.hour)
    let (state, before) = (market.state(), range(market))
    market.time += Duration64.hour
    let inputs = Market.validators.map {
      market.input(market.transaction($0, [.observe(market.observation(90_000, 4_000))]))
    }
    market.block(inputs, release: false)
    #expect(range(market) != before)
    var changes: [RecordChange] = []
    market.house.rollbackBlock(into: &changes)
    #expect(range(market) == before && market.state() == state)
    var genesis = Market.genesis()
    genesis.risk.priceRangeMost = genesis.risk.priceRange
    let fixed = Market(genesis)
    fixed.price(70_000, after: Duration64.hour)
    fixed.price(70_000, after: Duration64.hour)
    #expect(range(fixed) == (180_000, 180_000))
  }

  @Test func `Z4, Y5: an index in doubt widens nothing`() {
    let market = Market()
    market.time += Duration64.hour
    let inputs = Market.validators.enumerated().map { place, validator in
      market.input(market.transaction(validator, [.observe(market.observation(place < 2 ? 50_000 : 100_000, 4_000))]))
    }
    market.block(inputs)
    #expect(range(market).next == 180_000)
    market.price()
    market.price(after: Duration64.hour)
    #expect(range(market) == (180_000, 180_000))
  }
}
