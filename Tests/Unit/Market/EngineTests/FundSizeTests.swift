// LIQ-12: how large the default fund should be.

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct FundSizeTests {
  let call = Market.option(100_000)

  /// Alice and Bob have 20,000 each, and Carol, who has a million, buys a call of each.
  func market() -> Market {
    var genesis = Market.genesis(funds: 20_000, liquidation: LiquidationParameters())
    genesis.accounts[2].amount = usd(1_000_000)
    return Market(genesis)
  }

  func sell(_ market: Market, _ seller: PublicKey) {
    market.order(seller, .sell, call, 1_000, at: 2_500)
    #expect(market.order(Market.carol, .buy, call, 1_000, at: 2_500)?.state == .filled)
  }

  @Test func `LIQ-12: the fund should cover the two who lose most in the same tail`() {
    let market = market()
    #expect(market.house.funds().required == 0 && market.house.funds().coverage == nil)
    sell(market, Market.alice)
    let one = market.house.funds().required
    // +500 % counts for a fifteenth: 33,166 of the 497,495 that the call gains, against an equity of 19,985 after the fee.
    #expect(abs(one - usd(13_181)) < usd(1))
    sell(market, Market.bob)
    let two = market.house.funds()
    #expect(abs(two.required - 2 * one) <= 1)
    #expect(two.houseRequired == (two.required + 3) / 4 && two.coverage == 0)
    // A third one who loses less changes nothing.
    market.order(Market.carol, .buy, Market.option(110_000), 100, at: 300)
    #expect(market.house.funds().required == two.required)
    #expect(market.act(Market.carol, .fund(amount: two.required / 2)).status == .executed)
    #expect(abs((market.house.funds().coverage ?? 0) - 500_000) <= 1)
  }

  @Test func `LIQ-12: accounts of an owner count together, and none pays for another`() {
    let market = market()
    #expect(market.act(Market.carol, .transfer(to: AccountID(Market.alice), amount: usd(500_000))).status == .executed)
    var required: [Int64] = []
    for number in [1, 2] as [SubAccountNumber] {
      let account = AccountID(subAccount: number, of: AccountID(Market.alice))
      market.act(Market.alice, .openSubAccount(number), .transfer(to: account, amount: usd(20_000)))
      market.order(Market.carol, .buy, call, 1_000, at: 2_500)
      var sale = market.transaction(
        Market.alice, [.place(PlaceOrder(instrument: call, side: .sell, quantity: 1_000, price: usd(2_500)))])
      sale.account = account
      market.submit(sale)
      required.append(market.house.funds().required)
    }
    // Bob is the second one to be hit.
    sell(market, Market.bob)
    required.append(market.house.funds().required)
    #expect(
      required[0] > usd(13_000) && required[1] == 2 * required[0] && abs(required[2] - 3 * required[0]) < usd(100))
  }
}
