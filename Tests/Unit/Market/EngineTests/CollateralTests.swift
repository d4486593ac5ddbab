// Fully collateralised accounts (W1 to W4).

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct CollateralTests {
  let call = Market.option(100_000)
  let high = Market.option(110_000)
  let put = Market.option(90_000, .put)
  let market = Market()

  init() { market.act(Market.alice, .setMarginMode(collateralised: true)) }

  var margin: MarginView? { market.account(Market.alice)?.margin }

  /// Alice trades with Bob, who makes any price.
  @discardableResult func trade(
    _ side: Side, _ instrument: InstrumentID, _ lots: Quantity, at dollars: Int64
  ) -> OrderOutcome? {
    market.order(Market.bob, side.opposite, instrument, lots, at: dollars)
    let outcome = market.order(Market.alice, side, instrument, lots, at: dollars, .ioc)
    market.act(Market.bob, .cancel(.all))
    return outcome
  }

  @Test func `W1: chosen by an account that holds and orders nothing, and seen by everybody`() {
    #expect(margin?.mode == .fullyCollateralised && margin?.excess == usd(1_000_000))
    market.order(Market.alice, .buy, call, 100, at: 1_000)
    #expect(market.act(Market.alice, .setMarginMode(collateralised: false)).rejection == .notFlat)
    market.act(Market.alice, .cancel(.all))
    #expect(market.act(Market.alice, .setMarginMode(collateralised: false)).status == .executed)
    #expect(margin?.mode == .standard)
    trade(.buy, call, 100, at: 2_000)
    #expect(market.act(Market.alice, .setMarginMode(collateralised: true)).rejection == .notFlat)
  }

  @Test func `W2: what can be lost at settlement is held, and nothing else`() {
    // A put sold for 1,000 can cost 90,000; the fee of 30 is paid.
    trade(.sell, put, 1_000, at: 1_000)
    #expect(margin?.initial == usd(90_000) && margin?.equity == usd(1_000_970) && margin?.maintenance == 0)
    // A call that is held makes the same of another one sold above it: nothing.
    trade(.buy, call, 1_000, at: 2_000)
    #expect(margin?.initial == usd(90_000))
    trade(.sell, high, 1_000, at: 500)
    #expect(margin?.initial == usd(90_000))
    // The put's loss needs prices at which calls are worth nothing; a future bought loses there as well.
    trade(.buy, Market.future(), 1_000, at: 100_000)
    #expect(margin?.initial == usd(190_000))
  }

  @Test func `W2: what has no limit is refused`() {
    #expect(market.order(Market.alice, .sell, call, 100, at: 2_000)?.error == .insufficientMargin)
    #expect(market.order(Market.alice, .sell, Market.future(), 100, at: 100_000)?.error == .insufficientMargin)
    trade(.buy, call, 100, at: 2_000)
    #expect(market.order(Market.alice, .sell, high, 200, at: 500)?.error == .insufficientMargin)
    #expect(market.order(Market.alice, .sell, high, 100, at: 500)?.state == .open)
    // COVER-3: the call that covers the offer can be sold, and then the offer cannot fill.
    #expect(trade(.sell, call, 100, at: 2_000)?.state == .filled)
    #expect(
      market.order(Market.bob, .buy, high, 100, at: 500)?.filled == 0 && market.account(Market.alice)?.orders == [])
  }

  @Test func `W2: an order counts with what it could lose, to the last unit`() {
    // A million less the fee for 11 puts that can each cost 90,000 less the 1,000 that they bring.
    #expect(market.order(Market.alice, .sell, put, 11_200, at: 1_000)?.state == .open)
    #expect(margin?.initial == usd(89_000 * 112 / 10) + usd(30 * 112 / 10))
    #expect(market.order(Market.alice, .sell, put, 100, at: 1_000)?.error == .insufficientMargin)
  }

  @Test func `W2, INV-9: what contracts bring at settlement does not pay for others now`() throws {
    // Wherever it settles, these two are worth 20,000.
    trade(.buy, Market.option(90_000), 1_000, at: 12_000)
    trade(.buy, Market.option(110_000, .put), 1_000, at: 12_000)
    let spare = try #require(margin?.excess) - usd(5_000)
    #expect(market.act(Market.alice, .transfer(to: AccountID(Market.carol), amount: spare)).status == .executed)
    #expect(market.order(Market.alice, .buy, high, 1_000, at: 5_000)?.error == .insufficientMargin)
    #expect(market.order(Market.alice, .buy, high, 900, at: 5_000)?.state == .open)
    market.order(Market.bob, .sell, high, 900, at: 5_000)
    #expect((market.account(Market.alice)?.cash ?? -1) >= 0 && margin?.maintenance == 0)
  }

  @Test func `W2: fees of open orders that grow with the index call nobody`() throws {
    // A spread that cannot lose, now worth nothing.
    trade(.buy, call, 1_000, at: 2_000)
    trade(.sell, high, 1_000, at: 500)
    for _ in 0..<3 { market.price(50_000) }
    // All the cash that is left is for one order.
    #expect(market.order(Market.alice, .buy, call, 1_000, at: 1)?.state == .open)
    let spare = try #require(margin?.excess)
    #expect(market.act(Market.alice, .transfer(to: AccountID(Market.carol), amount: spare)).status == .executed)
    #expect(margin?.excess == 0)
    market.price(51_000)
    #expect(try #require(margin?.excess) < 0)
    #expect(margin?.maintenance == 0 && margin?.mode == .fullyCollateralised)
  }

  @Test func `W3: few instruments and orders, and no combos`() {
    for place in 0..<63 { market.order(Market.alice, .buy, call, 100, at: Int64(1_000 - place)) }
    #expect(market.order(Market.alice, .buy, call, 100, at: 900)?.error == .limitReached)
    market.act(
      Market.alice, .cancel(.all),
      .createCombo([.init(instrument: call, ratio: 1), .init(instrument: high, ratio: -1)]))
    let combo = InstrumentID(combo: 1, of: 0)
    #expect(market.order(Market.alice, .buy, combo, 100, at: 1_000)?.error == .noCombos)
  }

  /// Firm quotes, transfers and bids once led beyond it, and then no order was taken, not even to close what was held.
  @Test func `W3: no way to a position leads beyond the limit, and what is held can be closed`() {
    let calls = (0..<66).map { Market.option(120_000 + 1_000 * $0) }
    var genesis = Market.genesis(liquidation: LiquidationParameters())
    genesis.listings += calls.map { Listing(instrument: $0, tick: 10_000, lot: 100) }
    let (market, dave) = (Market(genesis), key(79))
    let (alice, sub) = (AccountID(Market.alice), AccountID(subAccount: 1, of: AccountID(Market.alice)))
    market.act(Market.alice, .openSubAccount(1), .transfer(to: sub, amount: usd(50_000)))
    market.act(Market.alice, .setMarginMode(collateralised: true))
    /// Bob sells to Alice what she buys.
    func take(_ instruments: ArraySlice<InstrumentID>) -> Action {
      market.nonce += 1
      let quote = FirmQuote(
        chain: Market.chain, signer: Market.bob, taker: alice,
        legs: instruments.map { ComboLeg(instrument: $0, ratio: 1) }, side: .sell, price: usd(100), quantity: 100,
        number: Nonce.make(time: market.time, random: market.nonce), expiry: market.time + second)
      return .negotiate([QuoteUse(quote: quote, quantity: 100)])
    }
    let taken = market.transaction(Market.alice, (0..<8).map { take(calls[8 * $0..<8 * $0 + 8]) })
    market.submit(taken)
    #expect(market.result.outcomes.first?.errors.isEmpty == true)
    #expect(market.account(Market.alice)?.positions.count == 64)
    #expect(market.act(Market.alice, take(calls[64..<65])).rejection == .limitReached)
    // More of what is held, and closing it, is no more instruments.
    #expect(market.act(Market.alice, take(calls[..<1])).rejection == nil)

    market.order(Market.bob, .sell, calls[65], 100, at: 100)
    var buy = market.transaction(
      Market.alice, [.place(PlaceOrder(instrument: calls[65], side: .buy, quantity: 100, price: usd(100)))])
    buy.account = sub
    market.submit(buy)
    func give() -> RejectionCode? {
      let moved = [MovedPosition(instrument: calls[65], quantity: 100)]
      var gift = market.transaction(
        Market.alice, [.transferPositions(PositionTransfer(account: alice, positions: moved))])
      gift.account = sub
      market.submit(gift)
      return market.result.outcomes.first?.rejection
    }
    #expect(give() == .limitReached)

    // Dave is long a future on little money, and falls.
    let deposit = Deposit(account: AccountID(dave), amount: usd(20_000), reference: .zero)
    market.act(Market.custodian, .deposit(deposit))
    market.order(Market.bob, .sell, Market.future(), 1_000, at: 100_000)
    #expect(market.order(dave, .buy, Market.future(), 1_000, at: 100_000)?.state == .filled)
    for _ in 0..<7 { market.price(92_000) }
    func bid() -> RejectionCode? {
      let bid = LiquidationBid(account: AccountID(dave), share: 1_000_000, leastReward: 0)
      return market.act(Market.alice, .bid(bid)).rejection
    }
    #expect(bid() == .insufficientMargin)

    market.order(Market.bob, .buy, calls[0], 200, at: 10)
    #expect(market.order(Market.alice, .sell, calls[0], 200, at: 10)?.error == .limitReached)
    #expect(market.order(Market.alice, .sell, calls[0], 200, at: 10, .ioc)?.state == .filled)
    #expect(bid() == nil && market.position(Market.alice, Market.future()) > 0)
    market.order(Market.bob, .buy, calls[1], 100, at: 10)
    #expect(market.order(Market.alice, .sell, calls[1], 100, at: 10, .ioc)?.state == .filled)
    #expect(give() == nil && market.account(Market.alice)?.positions.count == 64)
  }

  @Test func `W2: a question about margin is answered in the account's mode`() throws {
    var question = WhatIf()
    question.trades = [.init(instrument: put, lots: -1_000, price: usd(1_000))]
    let view = try market.house.whatIf(AccountID(Market.alice), question)
    #expect(view.after.margin.mode == .fullyCollateralised && view.after.margin.initial == usd(90_000))
    trade(.sell, put, 1_000, at: 1_000)
    #expect(margin == view.after.margin)
  }
}
