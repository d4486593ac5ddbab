import Clearing
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct ComboTests: ComboFixture {
  // MARK: SPREAD-5

  /// They use up all attempts of a block, and come first.
  @Test func `SPREAD-5: orders that cannot trade keep nobody out`() {
    let (market, others) = surplus(9)
    for other in others {
      for ratio in 1...10 as ClosedRange<Int64> {
        create(market, [ComboLeg(instrument: low, ratio: 1), ComboLeg(instrument: other, ratio: -ratio)])
      }
    }
    let combos = market.house.combos().map(\.id)
    let bids = combos.map { Action.place(PlaceOrder(instrument: $0, side: .buy, quantity: 8, price: usd(2_099))) }
    market.submit(market.transaction(Market.alice, bids))
    #expect(market.account(Market.alice)?.orders.count == combos.count && combos.count == 240)
    create(market, [ComboLeg(instrument: others[0], ratio: 1), ComboLeg(instrument: others[1], ratio: -1)])
    market.order(Market.alice, .buy, InstrumentID(combo: 241, of: 0), 10, at: 1_000)
    market.order(Market.carol, .sell, others[0], 10, at: 900)
    for _ in 0..<9 where market.position(Market.alice, others[0]) == 0 { market.block([]) }
    #expect(market.position(Market.alice, others[0]) == 10)
  }
}
