// No action uncovers risk.

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

struct CoverTests: RiskSuite {
  private let put = Market.option(100_000, .put)

  /// Alice holds a future and its put, and has this much equity.
  private func hedged(on dollars: Int64) -> RiskMarket {
    let venue = RiskMarket(funds: [30_000], listing: [put])
    for id in [put, btc] { venue.trade(alice, 1_000, id) }
    #expect(venue.withdraw(alice, 30_000 - dollars) == nil)
    return venue
  }

  @Test func `COVER-1: an order changes neither the maintenance margin nor the stop level`() throws {
    let venue = hedged(on: 25_000)
    let before = try venue.margin(alice)
    #expect(venue.order(alice, -1_000, put) == nil)
    let after = try venue.margin(alice)
    #expect(after.initial > 5 * before.initial)
    #expect(after.maintenance == before.maintenance && after.stopLevel == before.stopLevel)
  }

  @Test func `COVER-2: an account in a margin call can hedge and reduce, but neither add risk nor give money away`() {
    let venue = RiskMarket(listing: [put])
    venue.trade(alice, 1_000, btc)
    venue.price(93_000)
    #expect(venue.order(alice, 1, btc) == .marginCall && venue.withdraw(alice, 1) == .insufficientMargin)
    #expect(venue.order(alice, -500, btc, at: 78_000) == .insufficientMargin)
    venue.trade(alice, -10, btc)
    venue.trade(alice, 100, put)
    venue.price(93_000)
    #expect(venue.stage(alice) == nil && venue.turns.isEmpty)
  }

  @Test func `COVER-3: a hedge leaves by no order, firm quote or transfer`() {
    let venue = hedged(on: 5_000)
    venue.order(maker, 1_000, put)
    venue.act(alice, venue.place(-1_000, btc, at: 900_000), venue.place(-500, put), .cancel(.all))
    let quote = FirmQuote(
      chain: Market.chain, signer: maker, taker: AccountID(alice), legs: [ComboLeg(instrument: put, ratio: 1)],
      side: .buy, price: usd(1_700), quantity: 500, number: Nonce.make(time: venue.market.time, random: 999),
      expiry: venue.market.time + second)
    #expect(venue.act(alice, .negotiate([QuoteUse(quote: quote, quantity: 500)])) == .insufficientMargin)
    let transfer = PositionTransfer(
      account: AccountID(subAccount: 1, of: AccountID(alice)),
      positions: [MovedPosition(instrument: put, quantity: 500)], cash: usd(500))
    #expect(venue.act(alice, .openSubAccount(1), .transferPositions(transfer)) == .insufficientMargin)
    #expect(venue.held(alice, put) == 1_000)
  }

  @Test func `COVER-2: a good price for a future does not pay a fully collateralised account's fee`() {
    let call = Market.option(95_000)
    let venue = RiskMarket(listing: [call]) { $0.fees = FeeSchedule(taker: 300, maker: 100) }
    venue.act(alice, .setMarginMode(collateralised: true))
    venue.trade(alice, 1_000, call)
    #expect(venue.withdraw(alice, (venue.market.account(alice)?.cash ?? 0) / usd(1)) == nil)
    #expect(venue.order(alice, -1_000, btc, at: 101_500) == .insufficientMargin)
    venue.act(bob, .transfer(to: AccountID(alice), amount: usd(30)))
    #expect(venue.order(alice, -1_000, btc, at: 101_500) == nil)
  }

  @Test func `COVER-4: margin follows the open share of an expiry below a twentieth`() throws {
    let future = Market.future(expiry: soon)
    let venue = RiskMarket(listing: [future]) { $0.clockRate = 18 }
    venue.trade(alice, 1_000, future)
    venue.price(100_000, every: 298)
    venue.price(100_000, rounds: 10, every: 10)
    // 18 seconds of the half hour are left.
    #expect(try venue.margin(alice).initial / usd(1) == 190)
  }

  @Test(arguments: [false, true]) func `COVER-3: a resting order is judged again when it fills`(inAuction: Bool) {
    let venue = hedged(on: 21_000)
    #expect(venue.order(alice, -1_000, put, at: 1_700) == nil)
    venue.price(95_000)
    if inAuction { venue.act(Market.authority, .setState(put, .auction)) }
    #expect(venue.order(maker, 1_000, put, at: 1_700) == nil)
    if inAuction { venue.act(Market.authority, .setState(put, .open)) }
    venue.block()
    #expect(venue.held(alice, put) == 1_000 && venue.market.account(alice)?.orders == [])
  }
}
