// More accounts than one block revalues or liquidates.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct CrowdedRiskTests: RiskSuite {
  /// Each trader is long 0.03 BTC.
  private func crowd(funds: [Int64]) -> (venue: RiskMarket, traders: [PublicKey]) {
    let (venue, traders) = (RiskMarket(funds: funds), funds.indices.map { key(10 + UInt64($0)) })
    venue.order(maker, -30 * Quantity(funds.count), btc)
    venue.block(traders.map { venue.market.transaction($0, [venue.place(30, btc)]) })
    #expect(venue.held(maker, btc) == -30 * Quantity(funds.count))
    return (venue, traders)
  }

  /// Makes blocks without prices until the round's turns are done. Sixteen are enough for 1,000 of them.
  private func workOff(_ venue: RiskMarket) {
    for _ in 0..<16 where venue.market.house.hasDeferredWork { venue.block() }
  }

  @Test func `GAP-1: the exposure of 600 accounts follows a price within two rounds`() {
    let (venue, _) = crowd(funds: Array(repeating: 600, count: 600))
    // Rounded up, because a third is 333,333 ppm.
    var exposure: Int64 { (venue.market.house.gapExposures()[0].fall + usd(1) - 1) / usd(1) }
    #expect(exposure == 600 * 400)
    venue.isReplayed = true
    venue.price(97_000)
    #expect((240_001..<276_000).contains(exposure))
    venue.price(97_000)
    #expect(exposure == 600 * 460)
  }

  @Test func `STOP-8: turns that do not fit into a block come first in the next`() {
    let (venue, _) = crowd(funds: Array(repeating: 600, count: 300))
    venue.price(93_000, rounds: 2)
    #expect(venue.turns.count == 2_304 / 9)
    venue.price(93_000)
    #expect(Set(venue.turns.prefix(300).map(\.account)).count == 300)
  }

  @Test(arguments: [(0, 576), (9, 756), (100, 2_304)] as [(Int64, Int)])
  func `STOP-15: the work for turns grows with the time since the parent block`(milliseconds: Int64, work: Int) {
    let (venue, _) = crowd(funds: Array(repeating: 600, count: 520))
    venue.market.house.workLimits = WorkLimits(reviewsPerBlock: 1_000...1_000)
    venue.price(93_000, rounds: 2)
    let earlier = venue.turns.count
    venue.market.time += milliseconds * Duration64.millisecond
    venue.block()
    #expect(venue.turns.count - earlier == work / 9)
  }

  @Test func `STOP-15: turns that only end a liquidation count as work, and the rest follow in the next blocks`() {
    let (venue, _) = crowd(funds: Array(repeating: 600, count: 700))
    venue.market.house.workLimits = WorkLimits(reviewsPerBlock: 1_000...1_000)
    venue.price(93_000, rounds: 2)
    // With so few reviews, the turns are the first to see the recovery.
    venue.market.house.workLimits = WorkLimits(reviewsPerBlock: 1...1)
    venue.price(100_000)
    // Two accounts are the block's share, and those of the validators are its senders.
    let reviewed = 2 + Market.validators.count
    #expect(venue.market.house.defaults.liquidations.count == 700 - reviewed - 2_304 / 8)
    workOff(venue)
    #expect(venue.market.house.defaults.liquidations.count == 0)
  }

  /// The last trader is long ETH, and the others BTC. With `holdsBoth` they also have a lot of ETH, so each gets an idle turn.
  @Test(arguments: [false, true])
  func `STOP-15: accounts that a grace protects keep nobody behind them from its turn`(holdsBoth: Bool) {
    let venue = RiskMarket(funds: Array(repeating: 600, count: 701)) { $0.liquidation.grace = 60 * second }
    venue.market.house.workLimits = WorkLimits(reviewsPerBlock: 1_000...1_000)
    let (crowd, last) = ((0..<700).map { key(10 + $0) }, key(710))
    let legs = [venue.place(30, btc)] + (holdsBoth ? [venue.place(1, eth)] : [])
    venue.order(maker, -21_000, btc)
    venue.order(maker, -1_400, eth)
    venue.block(crowd.map { venue.market.transaction($0, legs) })
    venue.order(last, 700, eth)
    venue.price(93_000, eth: 3_600, rounds: 2)
    workOff(venue)

    venue.dead = [FeedKey(0), FeedKey(0, btc.expiry)]
    venue.price(93_000, eth: 3_600, every: 6)
    venue.price(93_000, eth: 3_600, every: 6)
    workOff(venue)
    venue.dead = []
    let earlier = venue.turns.count
    venue.price(93_000, eth: 3_600)
    venue.isReplayed = true
    workOff(venue)
    #expect(venue.turns[earlier...].map(\.account) == [AccountID(last)])
    #expect(crowd.allSatisfy { venue.stage($0) != nil } && !venue.market.house.hasDeferredWork)
  }

  @Test
  func `STOP-8, CHARGE-3: all debts are paid at once, the worst covered are cured first, and the rest a block later`() {
    let (venue, traders) = crowd(funds: (0..<2_000).map { $0 < 1_000 ? 700 : 600 })
    venue.price(79_000)
    #expect(venue.paid(by: maker) == usd(30_000) && traders[1_000...].allSatisfy { venue.held($0, btc) == 0 })
    let waiting = traders.count { venue.held($0, btc) == 30 }
    #expect(waiting >= 2_000 - 16_384 / 9 && waiting < 1_000)
    venue.isReplayed = true
    venue.block()
    #expect(venue.market.house.liquidations().isEmpty && traders.allSatisfy { venue.held($0, btc) < 30 })
  }

  /// The traders are long against Bob's conversion, and there are more debtors than one block can close. He keeps his calls,
  /// which can no longer lose anything.
  @Test func `STOP-16, CHARGE-8: repairs and refunds that a block has no work left for follow in the next`() {
    let (call, put) = (Market.option(100_000), Market.option(100_000, .put))
    let venue = RiskMarket(
      funds: [1, 5_000_000] + Array(repeating: 600, count: 2_000), listing: [call, put])
    let traders = (0..<2_000).map { key(12 + $0) }
    venue.order(bob, -60_000, btc)
    venue.block(traders.map { venue.market.transaction($0, [venue.place(30, btc)]) })
    venue.tradeSynthetic(bob, 60_000)
    venue.price(79_000)
    let futuresLeft = -venue.held(bob, btc)
    #expect((1..<30_000).contains(futuresLeft) && venue.held(bob, call) == 60_000)
    #expect(venue.staysCharged(maker) == usd(60_000))

    // A post-only order comes before the turns. It pays 500 above the mark, so each lot recovers half a dollar.
    let bid = PlaceOrder(instrument: btc, side: .buy, quantity: 3_000, price: usd(79_500), postOnly: true)
    venue.isReplayed = true
    venue.block([venue.market.transaction(maker, [.place(bid)])])
    #expect(venue.positions(bob) == [btc: -3_000, call: 60_000, put: -3_000])
    #expect(venue.staysCharged(maker) == usd(58_500) && venue.ownFunds == 0)
    #expect(venue.market.house.liquidations().isEmpty && abs(venue.equity(bob) - usd(5_000_000)) < usd(1))
  }
}
