// DSR-7: where the outage add-on applies, and where it must not.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct OutageAdmissionTests: OutageAdmissionFixture {
  let bob = Market.bob
  let carol = Market.carol
  let call = Market.option(100_000)
  let highCall = Market.option(110_000)
  let put = Market.option(100_000, .put)

  func place(_ side: Side, _ instrument: InstrumentID, _ lots: Quantity, at dollars: Int64) -> Action {
    .place(PlaceOrder(instrument: instrument, side: side, quantity: lots, price: usd(dollars)))
  }

  /// The step succeeds without the add-on, and is refused with it.
  func expectRefused(
    sourceLocation: SourceLocation = #_sourceLocation, prepare: (Market) -> Void = { _ in },
    _ step: (Market) -> RejectionCode?
  ) {
    #expect(step(squeezed(mostPpm: 0, prepare: prepare)) == nil, sourceLocation: sourceLocation)
    #expect(step(squeezed(prepare: prepare)) == .insufficientMargin, sourceLocation: sourceLocation)
  }

  func negotiate(_ market: Market, maker: PublicKey, _ side: Side, taker: PublicKey) -> RejectionCode? {
    market.nonce += 1
    let quote = FirmQuote(
      chain: Market.chain, signer: maker, taker: AccountID(taker), legs: [ComboLeg(instrument: future, ratio: 1)],
      side: side, price: usd(100_000), quantity: 10, number: Nonce.make(time: market.time, random: market.nonce),
      expiry: market.time + 30 * second)
    return market.act(taker, .negotiate([QuoteUse(quote: quote, quantity: 10)])).rejection
  }

  func transfer(_ market: Market, _ lots: Quantity, from: PublicKey, to: PublicKey, cash: Int64 = 0) -> RejectionCode? {
    let positions = [MovedPosition(instrument: future, quantity: lots)]
    let terms = PositionTransfer(account: AccountID(from), positions: positions, cash: usd(cash))
    market.act(to, .acceptPositions(Acceptance(transfer: terms, until: market.time + 60 * second)))
    let transfer = PositionTransfer(account: AccountID(to), positions: positions, cash: usd(cash))
    return market.act(from, .transferPositions(transfer)).rejection
  }

  // MARK: The charge

  @Test func `DSR-7: the add-on is the rate on the largest net delta, and changes no other figure`() throws {
    let market = squeezed(excess: 50_000)
    var margin = try #require(market.account(alice)?.margin)
    #expect(margin.initial == usd(19_050) && margin.outageAddOn == usd(1_000))
    margin.outageAddOn = 0
    #expect(squeezed(mostPpm: 0, excess: 50_000).account(alice)?.margin == margin)
    market.order(alice, .sell, future, 1_500, at: 101_000)
    #expect(market.account(alice)?.margin.outageAddOn == usd(1_000))
    market.order(alice, .buy, future, 500, at: 99_000)
    #expect(market.account(alice)?.margin.outageAddOn == usd(1_500))
    #expect(market.account(carol)?.margin.outageAddOn == 0)
  }

  @Test func `DSR-7: a fully collateralised account has no add-on`() {
    let market = squeezed()
    market.act(carol, .setMarginMode(collateralised: true))
    market.open(1_000, future, at: 100_000, for: carol)
    let excess = market.account(carol)?.margin.excess ?? 0
    #expect(market.account(carol)?.margin.outageAddOn == 0)
    #expect(market.act(carol, .transfer(to: AccountID(bob), amount: excess)).rejection == nil)
  }

  @Test func `DSR-7: the largest account at the highest price does not overflow`() {
    let market = Market.led(daysEarlier: 11, funds: 300_000_000_000)
    market.raiseAddOn()
    market.price(1_000_000)
    for _ in 0..<10 { #expect(market.order(alice, .buy, future, 100_000_000, at: 1)?.state == .open) }
    #expect(market.account(alice)?.margin.outageAddOn == usd(10_000_000_000))
  }

  // MARK: Orders

  @Test func `DSR-7: a new order needs the add-on, to the unit`() {
    // 18,000 + 1,050 + a fee of 30 + 1,000.
    for (missing, verdict) in [(0, nil), (1, .insufficientMargin)] as [(Amount, RejectionCode?)] {
      let market = squeezed { $0.setExcess(of: carol, to: usd(20_080) - missing) }
      #expect(market.act(carol, place(.buy, future, 1_000, at: 100_000)).rejection == verdict)
    }
  }

  @Test func `DSR-7: quotes, replacing amends, auction orders and fired triggers need it`() {
    expectRefused {
      let quote = Quote(instrument: future, bidPrice: usd(99_000), bidQuantity: 10, askPrice: 0, askQuantity: 0)
      return $0.act(alice, .quote([quote])).orders.first?.error
    }
    expectRefused(prepare: { $0.order(alice, .buy, future, 10, at: 99_000, client: 1) }) {
      $0.act(alice, .amend(AmendOrder(order: .client(1), quantity: 20, price: usd(99_000)))).rejection
    }
    expectRefused {
      $0.act(Market.authority, .setState(future, .auction))
      return $0.act(alice, place(.buy, future, 10, at: 99_000)).rejection
    }
    expectRefused { market in
      let stop = TriggerMarket.stop(.buy, 10, at: 100_100, level: 100_010)
      #expect(market.act(alice, .trigger(stop)).rejection == nil)
      market.price(100_010)
      #expect(market.account(alice)?.triggers.isEmpty == true)
      for event in market.result.events { if case .triggerRejected(_, _, _, let code) = event.kind { return code } }
      return nil
    }
  }

  @Test func `DSR-7: closing, stop-losses and hedges in other instruments do not need it`() {
    let market = squeezed()
    #expect(market.act(alice, place(.buy, future, 1, at: 100_000)).rejection == .insufficientMargin)
    #expect(market.act(alice, place(.buy, put, 100, at: 2_500), .cancel(.all)).errors.isEmpty)
    #expect(market.act(alice, place(.sell, call, 100, at: 2_500), .cancel(.all)).errors.isEmpty)
    #expect(market.act(alice, place(.sell, future, 1_500, at: 100_000), .cancel(.all)).errors.isEmpty)
    #expect(market.act(alice, place(.sell, future, 2_010, at: 100_000)).rejection == .insufficientMargin)
    market.order(carol, .buy, future, 1_000, at: 99_900)
    market.act(alice, .trigger(TriggerMarket.stop(.sell, 1_000, at: 99_900, level: 99_950)))
    market.price(99_950)
    #expect(market.position(alice, future) == 0)
  }

  @Test func `DSR-7: resting hedges cannot add up to a larger position on the other side`() {
    let market = squeezed()
    #expect(market.order(alice, .sell, future, 1_500, at: 100_000)?.state == .open)
    #expect(market.order(alice, .sell, future, 510, at: 100_000)?.error == .insufficientMargin)
  }

  @Test func `DSR-7: a combo order needs it unless it closes its legs`() {
    let combo = InstrumentID(combo: 1, of: 0)
    let legs = [ComboLeg(instrument: call, ratio: 1), ComboLeg(instrument: highCall, ratio: -1)]
    expectRefused {
      $0.act(carol, .createCombo(legs))
      return $0.act(alice, place(.buy, combo, 100, at: 2_000)).rejection
    }
    // Buying back a short spread adds to the delta of Alice's future, so it raises her initial margin.
    let market = squeezed(excess: 500) {
      $0.open(-100, call, at: 2_500)
      $0.open(100, highCall, at: 500)
    }
    market.act(carol, .createCombo(legs))
    #expect(market.order(alice, .buy, combo, 100, at: 2_000)?.state == .open)
    let margin = market.account(alice)?.margin
    #expect(margin.map { $0.excess < $0.outageAddOn } == true)
    #expect(market.order(alice, .buy, combo, 100, at: 2_000)?.error == .insufficientMargin)
  }

  @Test func `DSR-7: orders that rest are filled, shrunk and repriced without it`() {
    let market = squeezed(excess: 300) {
      $0.order(alice, .buy, future, 20, at: 99_000, client: 1)
      let order = PlaceOrder(instrument: call, side: .buy, quantity: 100, price: 0)
      $0.act(alice, .placeInVolatility(VolatilityOrder(order: order, volatility: 600_000)))
    }
    #expect(market.account(alice).map { $0.margin.excess < $0.margin.outageAddOn } == true)
    let before = market.account(alice)?.orders.last
    market.price(99_900)
    let after = market.account(alice)?.orders.last
    #expect(after?.instrument == call && after?.id == before?.id && after?.price != before?.price)
    #expect(market.act(alice, .amend(AmendOrder(order: .client(1), quantity: 10, price: usd(99_000)))).rejection == nil)
    #expect(market.order(carol, .sell, future, 10, at: 99_000)?.state == .filled)
  }

  // MARK: Trades outside the book, and cash

  @Test func `DSR-7: either party to a firm quote needs it if its margin rises`() {
    expectRefused { negotiate($0, maker: carol, .sell, taker: alice) }
    expectRefused { negotiate($0, maker: alice, .buy, taker: carol) }
    let market = squeezed(excess: 100)
    #expect(negotiate(market, maker: carol, .buy, taker: alice) == nil)
    #expect(negotiate(market, maker: alice, .sell, taker: carol) == nil)
    #expect(market.account(alice).map { $0.margin.excess < $0.margin.outageAddOn } == true)
  }

  @Test func `DSR-7: a position transfer may shed risk, but not add it or carry the add-on away`() {
    expectRefused(prepare: { $0.open(10, future, at: 100_000, for: carol) }) {
      transfer($0, 10, from: carol, to: alice)
    }
    expectRefused { transfer($0, 10, from: alice, to: carol, cash: 500) }
    expectRefused { transfer($0, -10, from: bob, to: alice, cash: -500) }
    // Ten lots free about 200.
    #expect(transfer(squeezed(excess: 100), 10, from: alice, to: carol, cash: 190) == nil)
  }

  @Test func `DSR-7: cash can leave down to the add-on, by every route`() {
    let own = AccountID(subAccount: 1, of: AccountID(alice))
    let routes: [(Amount) -> Action] = [
      { .withdraw(amount: $0, destination: []) }, { .transfer(to: AccountID(carol), amount: $0) },
      { .transfer(to: own, amount: $0) }, { .postBond(amount: $0) }, { .fund(amount: $0) },
    ]
    for route in routes {
      let market = squeezed(excess: 1_500) { $0.act(alice, .openSubAccount(1)) }
      #expect(market.act(alice, route(usd(500) + 1)).rejection == .insufficientMargin)
      #expect(market.act(alice, route(usd(500))).rejection == nil)
    }
  }

  // MARK: Liquidation

  @Test func `DSR-7: a bidder takes over positions without covering it`() {
    let market = squeezed { $0.setExcess(of: carol, to: usd(8_000)) }
    for _ in 0..<3 { market.price(88_000) }
    let bid = LiquidationBid(account: AccountID(alice), share: 470_000, leastReward: 0)
    #expect(market.act(carol, .bid(bid)).rejection == nil)
    let margin = market.account(carol)?.margin
    #expect(margin.map { (0..<$0.outageAddOn).contains($0.excess) } == true, "\(String(describing: margin))")
  }
}
