// Reduce-only orders in a combo. The fixture's audit also checks that none of their fills opens or flips a leg (INV-10).

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct ReducingComboTests: ComboFixture {
  private let high: InstrumentID = Market.option(110_000)
  private let combo: InstrumentID = InstrumentID(combo: 1, of: 0)

  /// Alice has bought 0.5 of a call spread from Bob.
  private func holding(version: ProtocolVersion = newestProtocolVersion) -> Market {
    let market = Market(Market.genesis(), version: version)
    create(market, [ComboLeg(instrument: low, ratio: 1), ComboLeg(instrument: high, ratio: -1)])
    market.order(Market.bob, .sell, combo, 500, at: 2_300)
    market.order(Market.alice, .buy, combo, 500, at: 2_300)
    #expect(legs(in: market) == [500, -500])
    return market
  }

  /// She offers all of it, and then sells 0.2 of the long leg by itself.
  private func offeringTooMuch() -> Market {
    let market = holding()
    #expect(reduce(.sell, 500, in: market) == nil)
    market.order(Market.carol, .buy, low, 200, at: 2_000)
    market.order(Market.alice, .sell, low, 200, at: 2_000)
    #expect(legs(in: market) == [300, -500])
    return market
  }

  private func legs(in market: Market) -> [Quantity] { [low, high].map { market.position(Market.alice, $0) } }

  private func reduce(_ side: Side, _ lots: Quantity, in market: Market) -> RejectionCode? {
    let order = PlaceOrder(instrument: combo, side: side, quantity: lots, price: usd(2_300), reduceOnly: true)
    return market.act(Market.alice, .place(order)).rejection
  }

  @Test func `SPREAD-7: a reduce-only order closes the legs, and no more`() {
    let market = holding()
    market.order(Market.carol, .buy, combo, 1_000, at: 2_300)
    #expect(reduce(.sell, 600, in: market) == .notReducing && reduce(.buy, 100, in: market) == .notReducing)
    #expect(reduce(.sell, 500, in: market) == nil && legs(in: market) == [0, 0])
    #expect(reduce(.sell, 100, in: market) == .notReducing)
  }

  @Test func `SPREAD-7: orders that close a leg already count, in the combo and in the leg`() {
    let market = holding()
    market.order(Market.alice, .buy, high, 200, at: 10)
    #expect(reduce(.sell, 400, in: market) == .notReducing && reduce(.sell, 300, in: market) == nil)
    #expect(reduce(.sell, 100, in: market) == .notReducing)
  }

  @Test func `SPREAD-7: a resting order gives a taker only what its legs still close`() {
    let market = offeringTooMuch()
    #expect(market.order(Market.bob, .buy, combo, 500, at: 2_300)?.filled == 300)
    #expect(legs(in: market) == [0, -200] && market.account(Market.alice)?.orders.isEmpty == true)
  }

  @Test func `SPREAD-5, SPREAD-7: a resting order takes no more from the books of its legs`() {
    let market = offeringTooMuch()
    market.order(Market.carol, .buy, low, 1_000, at: 2_600)
    market.order(Market.carol, .sell, high, 1_000, at: 200)
    #expect(legs(in: market) == [0, -200] && market.account(Market.alice)?.orders.isEmpty == true)
  }

  @Test func `SPREAD-7: before version 7 no combo order is reduce-only`() {
    #expect(reduce(.sell, 500, in: holding(version: 6)) == .notReducing)
  }
}
