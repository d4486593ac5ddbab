import Clearing
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

/// Alice is short one call of Bob's on 30,000 USD; a rise of the index brings her below her maintenance margin.
@Suite struct LiquidationTests: LiquidationFixture {
  // MARK: Book

  @Test func `LIQ-3: nobody hides behind as many orders and triggers as there can be`() {
    let market = short(rules(), funds: 40_000)
    let ether = [4_000, 5_000].map { Market.option($0, underlying: 1) }
    market.act(Market.authority, .list([Listing(instrument: ether[1], tick: 10_000, lot: 1)]))
    market.price()
    market.checks = false
    for instrument in ether {
      let bid = Action.place(PlaceOrder(instrument: instrument, side: .buy, quantity: 1, price: 10_000))
      for _ in 0..<10 { market.submit(market.transaction(Market.alice, Array(repeating: bid, count: 1_000))) }
    }
    #expect(market.account(Market.alice)?.orders.count == Limits.maxOpenOrders)
    let stop = TriggerMarket.stop(.buy, 1, at: 300_000, level: 200_000)
    #expect(market.act(Market.alice, .trigger(stop)).status == .executed)
    market.checks = true
    market.price(160_000)
    #expect(market.position(Market.alice, call) == 0 && market.account(Market.alice)?.cash == 0)
    #expect(market.account(Market.alice)?.orders.isEmpty == true && market.house.triggers(of: alice).isEmpty)
  }
}
