// Who is served at a price (M1 to M4).

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct AllocationTests {
  let call = Market.option(100_000)

  static func market(first: Int64, least: Quantity = 0) -> Market {
    var rules = TradingRules()
    rules.firstShare = first
    rules.leastAllocation = least
    return Market(trading: rules)
  }

  /// Offers of Bob and Carol in turn at one price; what each of them sold when Alice bought `lots`.
  func sold(_ offers: [Quantity], buying lots: Quantity, _ market: Market) -> [Quantity] {
    var ids: [OrderID] = []
    for (place, offer) in offers.enumerated() {
      ids.append(market.order(place % 2 == 0 ? Market.bob : Market.carol, .sell, call, offer, at: 2_000)?.id ?? 0)
    }
    #expect(market.order(Market.alice, .buy, call, lots, at: 2_000)?.filled == lots)
    let fills = market.result.outcomes.first?.fills ?? []
    return ids.map { id in fills.reduce(0) { $1.makerOrder == id ? $0 + $1.quantity : $0 } }
  }

  @Test func `M1, INV-7: the first gets its share, the others the rest in proportion`() {
    // 40 % of 1,000 for the first; 600 over the 600, 1,000 and 2,400 that are still offered: 90, 150 and 360.
    #expect(sold([1_000, 1_000, 2_400], buying: 1_000, Self.market(first: 400_000)) == [500, 100, 400])
    // By time alone.
    #expect(sold([1_000, 1_000, 2_400], buying: 1_000, Self.market(first: 1_000_000)) == [1_000, 0, 0])
    #expect(sold([1_000, 1_000, 2_400], buying: 4_400, Self.market(first: 0)) == [1_000, 1_000, 2_400])
  }

  @Test func `M2: whole lots; what rounding leaves goes to the largest remainders, the older first`() {
    // A third each of 1,000 is 333.3: three times 300, and one lot for the first.
    #expect(sold([1_000, 1_000, 1_000], buying: 1_000, Self.market(first: 0)) == [400, 300, 300])
    // 500 over 300, 400 and 700: 107, 143 and 250.
    #expect(sold([300, 400, 700], buying: 500, Self.market(first: 0)) == [100, 100, 300])
  }

  @Test func `M3: a part below the least goes by time`() {
    #expect(sold([500, 500, 4_000], buying: 1_000, Self.market(first: 0, least: 200)) == [200, 0, 800])
    #expect(sold([500, 500, 4_000], buying: 300, Self.market(first: 0, least: 400)) == [300, 0, 0])
  }

  @Test func `M4: what somebody may not trade is shared again`() {
    let market = Self.market(first: 0)
    market.order(Market.alice, .sell, call, 1_000, at: 2_000)
    // Alice meets herself: her offer goes, and the others serve all of it.
    #expect(sold([500, 1_500], buying: 1_000, market) == [300, 700])
    #expect(market.account(Market.alice)?.orders.isEmpty == true)
  }

  @Test func `M4: where orders that may not trade stand in a row, it goes by time after sixteen`() {
    for (own, seller) in [(15, Market.carol), (16, Market.bob)] {
      let market = Self.market(first: 0)
      // Each of hers gets the one lot that she buys, until they are gone; then the larger offer would, but for the time.
      for _ in 0..<own { market.order(Market.alice, .sell, call, 300, at: 2_000) }
      market.order(Market.bob, .sell, call, 100, at: 2_000)
      market.order(Market.carol, .sell, call, 200, at: 2_000)
      #expect(market.order(Market.alice, .buy, call, 100, at: 2_000)?.filled == 100)
      #expect(market.position(seller, call) == -100 && market.account(Market.alice)?.orders.isEmpty == true)
    }
  }

  @Test func `M4: the share of nobody is lost, for any sizes`() {
    var random = SeededRandom(seed: 3)
    for _ in 0..<60 {
      let market = Self.market(first: Int64(random.below(5)) * 200_000, least: Int64(random.below(4)) * 100)
      let offers = (0..<1 + random.below(7)).map { _ in 100 * (1 + Int64(random.below(30))) }
      let lots = 100 * (1 + Int64(random.below(UInt64(offers.reduce(0, +) / 100))))
      let sold = sold(offers, buying: lots, market)
      let served = market.result.outcomes.first?.fills.map(\.makerOrder) ?? []
      #expect(served == served.sorted(), "in the order of time")
      #expect(sold.reduce(0, +) == lots && zip(sold, offers).allSatisfy { $0 >= 0 && $0 <= $1 })
    }
  }
}
