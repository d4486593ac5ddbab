import Clearing
import Ledger
import Primitives
import Testing
import Wire

/// The helpers that `ComboTests` uses in both the quick and the checked tier.
protocol ComboFixture {}

extension ComboFixture {
  var low: InstrumentID { Market.option(100_000) }

  @discardableResult func create(_ market: Market, _ legs: [ComboLeg]) -> RejectionCode? {
    market.act(Market.carol, .createCombo(legs)).rejection
  }

  /// Bob offers a lot that he holds, and behind it so many orders of one lot for a position that he has no more.
  func surplus(_ count: Int) -> (market: Market, others: [InstrumentID]) {
    let strikes = (0..<25).map { 100_000 + 500 * Int64($0) }
    var genesis = Market.genesis()
    genesis.listings = strikes.map { Listing(instrument: Market.option($0), tick: 10_000, lot: 1) }
    let market = Market(genesis)
    market.checks = false
    let held = Quantity(count + 1)
    market.order(Market.carol, .sell, low, held, at: 2_000)
    market.order(Market.bob, .buy, low, held, at: 2_000)
    let ask = PlaceOrder(instrument: low, side: .sell, quantity: 1, price: usd(2_100), reduceOnly: true)
    market.submit(market.transaction(Market.bob, Array(repeating: .place(ask), count: count + 1)))
    market.order(Market.carol, .buy, low, held - 1, at: 1_900)
    market.order(Market.bob, .sell, low, held - 1, at: 1_900)
    #expect(market.position(Market.bob, low) == 1 && market.account(Market.bob)?.orders.count == count + 1)
    let others = strikes.dropFirst().map { Market.option($0) }
    for other in others { market.order(Market.carol, .buy, other, 1_000, at: 10) }
    return (market, others)
  }
}
