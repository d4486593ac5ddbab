// Orders priced in volatility (X1 to X4).

import Clearing
import Pricing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct VolatilityOrderTests {
  let call = Market.option(100_000)
  let market = Market()

  @discardableResult func place(
    _ signer: PublicKey, _ side: Side, _ volatility: Int64, _ lots: Quantity = 100, _ instrument: InstrumentID? = nil,
    _ force: TimeInForce = .gtc
  ) -> TransactionOutcome {
    let order = PlaceOrder(instrument: instrument ?? call, side: side, quantity: lots, price: 0, timeInForce: force)
    return market.act(signer, .placeInVolatility(VolatilityOrder(order: order, volatility: volatility)))
  }

  func order(_ signer: PublicKey) -> OrderView? { market.account(signer)?.orders.first }

  /// Black-76 at the prices of the last round, to the tick below.
  func price(_ volatility: Int64) throws -> Price {
    let greeks = try #require(market.house.greeks(call))
    let value = TheoreticalPrice.evaluate(
      .call, forward: greeks.forward, strike: usd(100_000), nanoseconds: greeks.remaining,
      volatility: volatility * 1_000)
    return value.price / 10_000 * 10_000
  }

  @Test func `X1: priced by Black-76, cut to the tick for its owner, and takes like any order`() throws {
    place(Market.bob, .buy, 600_000)
    let bid = try #require(order(Market.bob))
    #expect(try bid.price == price(600_000) && bid.volatility == 600_000)
    place(Market.carol, .sell, 700_000)
    #expect(try order(Market.carol)?.price == price(700_000) + 10_000)
    #expect(place(Market.alice, .sell, 500_000, 100, nil, .ioc).orders.first?.state == .filled)
    #expect(place(Market.alice, .buy, 600_000, 100, Market.future()).rejection == .badPrice)
    #expect(place(Market.alice, .buy, 1).rejection == .badPrice)
  }

  @Test func `X2: it follows its volatility when the forward moves, and keeps its place when nothing does`() throws {
    place(Market.bob, .buy, 600_000)
    let before = try #require(order(Market.bob))
    market.price(101_000)
    let after = try #require(order(Market.bob))
    #expect(after.id == before.id && after.volatility == 600_000)
    #expect(try after.price == price(600_000) && after.price > before.price + usd(400))
    market.house.rebuildIndices()
    market.price(99_000)
    #expect(try order(Market.bob)?.price == price(600_000))
  }

  @Test func `X3: by following it takes nothing, and stays a tick behind`() throws {
    market.order(Market.carol, .sell, call, 100, at: 2_700)
    place(Market.bob, .buy, 600_000)
    market.price(101_000)
    #expect(order(Market.bob)?.price == usd(2_700) - 10_000 && order(Market.carol)?.remaining == 100)
    // Once the other side is gone it goes where it belongs.
    market.act(Market.carol, .cancel(.all))
    market.price(101_000)
    #expect(try order(Market.bob)?.price == price(600_000))
  }

  @Test func `X3: an amend to another price ends it, and so does a margin that no longer holds`() throws {
    place(Market.bob, .buy, 600_000)
    let id = try #require(order(Market.bob)?.id)
    market.act(Market.bob, .amend(AmendOrder(order: .order(id), quantity: 100, price: usd(1_000))))
    #expect(order(Market.bob)?.volatility == nil)
    market.price(101_000)
    #expect(order(Market.bob)?.price == usd(1_000))
    // Nor does it begin again when it comes back to its old price before the next round.
    place(Market.alice, .buy, 600_000)
    let (other, old) = try (#require(order(Market.alice)?.id), #require(order(Market.alice)?.price))
    for price in [usd(1_000), old] {
      market.act(Market.alice, .amend(AmendOrder(order: .order(other), quantity: 100, price: price)))
    }
    market.price(100_000)
    #expect(order(Market.alice)?.price == old && order(Market.alice)?.volatility == nil)
    // 390 contracts at about 2,500 are nearly all that Carol has.
    market.price(100_000)
    market.act(Market.carol, .setMarginMode(collateralised: true))
    place(Market.carol, .buy, 600_000, 390_000)
    #expect(order(Market.carol) != nil)
    market.price(110_000)
    #expect(order(Market.carol) == nil)
  }

  @Test func `X4: so many for an owner, whichever account they are of`() {
    let sub = AccountID(subAccount: 1, of: AccountID(Market.bob))
    market.act(Market.bob, .openSubAccount(1), .transfer(to: sub, amount: usd(500_000)))
    func placeInSub() -> RejectionCode? {
      let order = PlaceOrder(instrument: call, side: .buy, quantity: 100, price: 0)
      var transaction = market.transaction(
        Market.bob, [.placeInVolatility(VolatilityOrder(order: order, volatility: 600_000))])
      transaction.account = sub
      market.submit(transaction)
      return market.result.outcomes.first?.rejection
    }
    #expect(placeInSub() == nil)
    for _ in 1..<Limits.maxVolatilityOrdersOfOwner { place(Market.bob, .buy, 600_000) }
    #expect(place(Market.bob, .buy, 600_000).rejection == .limitReached && placeInSub() == .limitReached)
    market.price(101_000)
    #expect(market.house.account(sub)?.orders.first?.volatility == 600_000)
    market.act(Market.bob, .cancel(.all))
    #expect(place(Market.bob, .buy, 600_000).status == .executed)
  }
}
