// Coins that cost a few steps of the index, or less than one.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct CheapCoinTests {
  private func confidence(of prices: [Price], in market: Market) -> Int64 {
    market.time += second
    let round = market.house.round(at: market.time)
    market.block(
      zip(Market.validators, prices).map { validator, price in
        let observation = Observation(round: round, prices: [IndexQuote(underlying: 1, price: price)], surfaces: [])
        return market.input(market.transaction(validator, [.observe(observation)]))
      })
    return market.house.market.oracle.tables.feeds[FeedKey(1)]?.confidence ?? -1
  }

  @Test func `COIN-1: rounding the index raises no doubt, but disagreement does`() {
    let market = Market(Market.genesis(), priced: false)
    let found = stride(from: Price(80_000), to: 81_000, by: 40).map { confidence(of: [$0, $0, $0, $0], in: market) }
    #expect(found.min() == 1_000_000)
    #expect(market.house.market.oracle.tables.feeds[FeedKey(1)]?.price == 80_000)
    #expect(confidence(of: [80_000, 80_000, 80_800, 80_800], in: market) == 0)
  }

  @Test func `COIN-2: the symbol states the contract size`() {
    let terms = ["BTC", "DOGE1K", "SHIB1M", "X1B", "ATOM"].map(UnderlyingTerms.init(symbol:))
    #expect(terms.map(\.contractSize) == [1, 1_000, 1_000_000, 1_000_000_000, 1])
    #expect(terms.map(\.coin) == ["BTC", "DOGE", "SHIB", "X", "ATOM"])
  }
}
