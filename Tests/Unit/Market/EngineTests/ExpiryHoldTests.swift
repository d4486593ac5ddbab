// CLOCK-2: an expiry inside a long gap between two blocks.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct ExpiryHoldTests {
  private let key = FeedKey(0, Market.friday)
  private let future = Market.future()

  private func price(in market: Market) -> Price? {
    market.house.trading.tables.instruments[future].flatMap { $0.state == .settled ? $0.settlementPrice : nil }
  }

  @Test func `CLOCK-2: a clock that is days ahead for seconds settles nothing`() {
    let market = Market(Market.genesis())
    market.price(after: 4 * Duration64.day + Duration64.hour)
    for _ in 0..<10 { market.price() }
    #expect(price(in: market) == nil)
  }

  @Test func `CLOCK-2: after downtime it settles unattended, at the price from before`() {
    // On this clock the index history moves past the expiry during the wait.
    let market = Market(rate: 60)
    market.price(after: 2 * Duration64.hour)
    #expect(market.house.settlementHold(of: key) == market.time + 15 * Duration64.minute)
    for _ in 0..<89 { market.price(120_000, after: 10 * second) }
    market.house.rebuildIndices()
    #expect(price(in: market) == nil)
    market.price(120_000, after: 10 * second)
    // The house forgets the instrument in the same block.
    let prices = market.result.events.compactMap { event -> Price? in
      if case .expirySettled(0, _, let price, _, _) = event.kind { price } else { nil }
    }
    #expect(prices == [usd(100_000)] && market.house.settlementHold(of: key) == nil)
  }

  @Test func `CLOCK-2: the wait is no longer than the gap, and a second gap does not use it up`() {
    let market = Market()
    market.price(after: Market.friday - 30 * second - market.time)
    market.price(after: 100 * second)
    market.price(after: Duration64.hour)
    market.price(after: 60 * second)
    #expect(price(in: market) == nil)
    market.price(after: 40 * second)
    #expect(price(in: market) == usd(100_000))
  }

  @Test func `CLOCK-2: a gap of a minute holds nothing`() {
    let market = Market()
    market.price(after: Market.friday - 30 * second - market.time)
    market.price(after: 60 * second)
    #expect(price(in: market) == usd(100_000))
  }

  @Test func `DOUBT-1: a held future that follows the index frees no cash`() {
    let expiry = Market.friday - Duration64.day
    let unquoted = Market.future(expiry: expiry)
    var genesis = Market.genesis()
    genesis.listings.append(Listing(instrument: unquoted, tick: 500_000, lot: 1))
    let market = Market(genesis)
    market.order(Market.bob, .sell, unquoted, 1_000, at: 100_000)
    market.order(Market.alice, .buy, unquoted, 1_000, at: 100_000)
    market.price(after: expiry + Duration64.hour - market.time)
    for _ in 0..<7 { market.price(150_000, after: 10 * second) }
    #expect(market.house.pricesPermit(.irreversible, for: future))
    #expect(market.act(Market.alice, .withdraw(amount: usd(1), destination: [])).rejection == .stalePrice)
  }
}
