// Attempts to gain by the default of somebody else, or to hide from one's own: each of these once succeeded.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct DefaultAttackTests: DefaultAttackFixture {
  let call = Market.option(100_000)
  let alice = AccountID(Market.alice)
  let tests = LiquidationTests()

  private func bid(_ market: Market, _ share: Int64 = 1_000_000) -> RejectionCode? {
    market.act(Market.carol, .bid(LiquidationBid(account: alice, share: share, leastReward: 0))).rejection
  }

  private func margin(_ market: Market, _ signer: PublicKey = Market.alice) -> MarginView? {
    market.account(signer)?.margin
  }

  // MARK: Taking over

  /// In the second between expiry and settlement nothing can change hands, so no reward is due for it.
  @Test func `LIQ-7, STOP-7: nobody is paid for positions that await settlement`() throws {
    let soon = start + 2 * Duration64.hour
    let expiring = Market.future(expiry: soon)
    let venue = RiskMarket(funds: [21_000, 1_000_000, 1_000_000], listing: [expiring])
    venue.price(100_000, every: 5_282)
    venue.price(100_000, rounds: 190, every: 10)
    for id in [expiring, venue.btc] { venue.trade(Market.alice, 1_000, id) }
    venue.price(100_000, rounds: 10)
    venue.price(92_000, rounds: 6)
    #expect(venue.stage(Market.alice) == .auction)
    venue.market.time = soon
    venue.block()
    #expect(venue.market.house.instrument(expiring)?.state == .settling)
    try expectBidToLeave(expiring, in: venue.market)
  }

  /// Carol bids for all of Alice's account. She gets none of this position, and at most 30 % of the margin that she frees (STOP-4).
  private func expectBidToLeave(_ id: InstrumentID, in market: Market) throws {
    let (before, held) = (try #require(margin(market)), market.position(Market.alice, id))
    #expect(bid(market) == nil)
    let after = try #require(margin(market))
    #expect(market.position(Market.carol, id) == 0 && market.position(Market.alice, id) == held)
    let (reward, freed) = (before.equity - after.equity, before.maintenance - after.maintenance)
    #expect(reward > 0 && reward <= freed * 30 / 100)
  }

  @Test(arguments: [InstrumentState.auction, .postOnly, .reduceOnly, .halted])
  func `LIQ-7, STOP-6, HALT-8: a default ends in any state, and only a halt stops bids`(_ state: InstrumentState) throws
  {
    let market = tests.short(tests.rules(insurance: 10_000))
    let level = tests.callLevel(market)
    tests.enrich(market, Market.carol, 1_000_000)
    for _ in 0..<5 { market.price(level) }
    #expect(market.act(Market.authority, .setState(call, state)).status == .executed)
    let taken: Quantity = state == .halted ? 0 : 100
    #expect(bid(market, 100_000) == (taken == 0 ? .instrumentNotOpen : nil))
    #expect(market.position(Market.carol, call) == -taken && market.position(Market.alice, call) == taken - 1_000)
    _ = tests.gap(market)
    #expect(market.position(Market.alice, call) == 0 && tests.record(market) == nil)
  }

  /// A millionth was a whole lot of every position: all of the hedge, and a tenth of what it hedged.
  @Test func `LIQ-7, INV-11: no bid takes the hedge away`() throws {
    let (sold, hedge) = (Market.option(110_000), Market.option(90_000))
    let market = Market(Market.genesis(funds: 30_000, liquidation: tests.rules()))
    tests.enrich(market, Market.bob, 1_000_000)
    tests.enrich(market, Market.carol, 1_000_000)
    market.order(Market.bob, .buy, sold, 1_000, at: 400)
    market.order(Market.alice, .sell, sold, 1_000, at: 400)
    market.order(Market.bob, .sell, hedge, 100, at: 10_100)
    market.order(Market.alice, .buy, hedge, 100, at: 10_100)
    market.act(Market.alice, .withdraw(amount: margin(market)?.excess ?? 0, destination: [1]))
    let level = tests.callLevel(market)
    for _ in 0..<6 { market.price(level) }
    #expect(tests.record(market)?.stage == .auction)
    let before = try #require(margin(market)?.maintenance)
    #expect(bid(market, 1) == .badQuantity)
    #expect(margin(market)?.maintenance == before && market.position(Market.alice, hedge) == 100)
    #expect(bid(market) == nil)
    #expect(try #require(margin(market)?.maintenance) < before)
  }

  // MARK: Backstop

  /// A lot was taken where a thousandth of one was offered for.
  @Test(arguments: [1_000, 5_000] as [Int64])
  func `LIQ-8: nobody in the backstop takes more than the offer`(limit: Int64) throws {
    let market = tests.short(tests.rules())
    tests.enrich(market, Market.carol, 5_000_000)
    #expect(market.act(Market.carol, .backstop(limit: usd(limit))).status == .executed)
    // Alice has 4,000 left, which is below her stop level. A lot needs about two thousand of margin.
    market.price(128_000)
    #expect(tests.stages(market).contains(.backstop))
    #expect(market.position(Market.carol, call) == (limit == 1_000 ? 0 : -200))
    #expect(try #require(margin(market, Market.carol)).maintenance <= usd(limit))
  }

  /// A part of a lot would have cured her, so nobody took anything, and the other side was closed instead.
  @Test func `LIQ-8, STOP-5: where the backstop can take the last lot nobody is torn up`() {
    let market = tests.short(tests.rules(), lots: 100)
    tests.enrich(market, Market.carol, 5_000_000)
    #expect(market.act(Market.carol, .backstop(limit: usd(1_000_000))).status == .executed)
    market.act(Market.alice, .withdraw(amount: margin(market)?.excess ?? 0, destination: [1]))
    let level = tests.callLevel(market)
    for _ in 0..<80 { market.price(level) }
    #expect(tests.record(market) == nil && market.position(Market.alice, call) == 0)
    #expect(market.position(Market.carol, call) == -100 && market.position(Market.bob, call) == 100)
  }

  @Test(arguments: [0, 1_000_000] as [Int64])
  func `LIQ-8: the backstop takes over for a reward, and for none it does not`(_ insurance: Int64) throws {
    let market = tests.short(tests.rules(insurance: insurance))
    tests.enrich(market, Market.carol, 5_000_000)
    market.act(Market.carol, .backstop(limit: usd(1_000_000)))
    let before = try #require(margin(market, Market.carol)?.equity)
    for _ in 0..<3 { market.price(160_000) }
    #expect(margin(market)?.equity == 0)
    #expect((market.position(Market.carol, call) < 0) == (insurance > 0))
    let gained = try #require(margin(market, Market.carol)?.equity) - before
    #expect((gained > 0) == (insurance > 0))
    // A debtor's sale costs the funds at most a tenth of its maintenance margin, which is below 30,000 (STOP-4). Otherwise
    // whoever owned a debtor, the other side and a backstop could drain them.
    #expect(gained < usd(3_000))
  }

  /// A debt that took gains again in each round would take the winners' own money.
  @Test func `CHARGE-4: no gain is charged twice`() {
    let venue = RiskMarket()
    venue.trade(Market.alice, 1_000, venue.btc, with: Market.bob)
    venue.trade(Market.bob, 1_000, venue.eth)
    // Alice loses 40,000 and has 20,000. Bob's later gain of 1,000 has nothing to do with her.
    venue.price(60_000)
    venue.price(60_000, eth: 5_000, rounds: 5)
    #expect(venue.paid(by: Market.bob) == usd(20_000) && venue.equity(Market.bob) == usd(1_021_000))
  }

  // MARK: Hiding

  /// One lot of an underlying that validators disagree about, and nothing else its owner held was liquidated.
  @Test(arguments: [1, 200_000] as [Quantity])
  func `STOP-2: an index in doubt protects no position in another underlying, however much its holder has of it`(
    _ lots: Quantity
  ) {
    let ether = Market.option(4_000, underlying: 1)
    let market = Market(Market.genesis(funds: 40_000, liquidation: tests.rules()))
    for trader in [Market.bob, Market.carol] { tests.enrich(market, trader, 5_000_000) }
    market.order(Market.bob, .sell, ether, lots, at: 10)
    #expect(market.order(Market.alice, .buy, ether, lots, at: 10)?.state == .filled)
    market.order(Market.alice, .sell, call, 1_000, at: 2_000)
    market.order(Market.bob, .buy, call, 1_000, at: 2_000)
    for _ in 0..<4 {
      market.time += second
      let inputs = Market.validators.enumerated().map { place, validator in
        let said = market.observation(160_000, place < 2 ? 4_000 : 4_100)
        return market.input(market.transaction(validator, [.observe(said)]))
      }
      market.block(inputs)
    }
    #expect(market.position(Market.alice, call) > -1_000 && market.position(Market.alice, ether) == lots)
  }

  /// Whoever bid for a debtor got the other positions at a mark that validators no longer agreed about, and the whole reward.
  @Test func `LIQ-2, STOP-7: what has no fresh price changes hands when it has one again`() throws {
    let ether = Market.option(4_000, underlying: 1)
    let market = Market(Market.genesis(funds: 40_000, liquidation: tests.rules()))
    for trader in [Market.bob, Market.carol] { tests.enrich(market, trader, 5_000_000) }
    for (buyer, option, price) in [(Market.alice, ether, 10), (Market.bob, call, 2_000)]
      as [(PublicKey, InstrumentID, Int64)]
    {
      market.order(buyer == Market.bob ? Market.alice : Market.bob, .sell, option, 1_000, at: price)
      #expect(market.order(buyer, .buy, option, 1_000, at: price)?.state == .filled)
    }
    func round(_ bitcoin: Int64, agreed: Bool) {
      market.time += second
      market.block(
        Market.validators.enumerated().map { place, validator in
          let said = market.observation(bitcoin, agreed || place < 2 ? 4_000 : 4_100)
          return market.input(market.transaction(validator, [.observe(said)]))
        })
    }
    for _ in 0..<6 { round(130_000, agreed: false) }
    #expect(tests.record(market)?.stage == .auction)
    try expectBidToLeave(ether, in: market)
    for _ in 0..<3 { round(250_000, agreed: false) }
    #expect(market.position(Market.alice, call) == 0 && market.position(Market.alice, ether) == 1_000)
    for _ in 0..<3 { round(250_000, agreed: true) }
    #expect(market.position(Market.alice, ether) == 0 && tests.record(market) == nil)
  }

  /// Who was short by prices that validators did not agree about was sold out at good ones, unless there was the whole buffer.
  @Test func `STOP-3, Y5: nobody is liquidated who was below the margin in doubtful rounds only`() {
    let market = tests.short(tests.rules())
    let covered = tests.callLevel(market) - 500
    market.price(covered)
    #expect(tests.record(market) == nil)
    market.order(Market.alice, .buy, call, 100, at: 10)
    for _ in 0..<2 {
      market.time += second
      market.block(
        Market.validators.enumerated().map { place, validator in
          let said = market.observation(place < 2 ? 140_000 : 150_000, 4_000)
          return market.input(market.transaction(validator, [.observe(said)]))
        })
    }
    #expect(tests.stages(market).isEmpty)
    for _ in 0..<3 {
      market.price(covered)
      #expect(tests.stages(market).isEmpty)
    }
    #expect(margin(market).map { $0.equity * 100 < $0.maintenance * 115 } == true)
    #expect(tests.record(market) == nil && market.account(Market.alice)?.orders.count == 1)
  }

  /// Orders and stops were cancelled before anybody looked whether that was still needed.
  @Test func `STOP-3: who was paid in time keeps the orders`() {
    let market = tests.short(tests.rules())
    tests.enrich(market, Market.bob, 100_000)
    market.order(Market.alice, .buy, call, 100, at: 10)
    let level = tests.callLevel(market)
    #expect(tests.record(market)?.stage == .warned)
    #expect(market.act(Market.bob, .transfer(to: alice, amount: usd(50_000))).rejection == nil)
    market.price(level)
    #expect(tests.record(market) == nil && market.account(Market.alice)?.orders.count == 1)
  }

  // MARK: Work

  /// Thirty-two accounts had their turn in a block, however little they held: who owed much hid behind many who owed little.
  @Test func `STOP-8: two hundred small accounts are cured in one block`() {
    var genesis = Market.genesis(funds: 30_000, liquidation: tests.rules())
    let small = (0..<200).map { key(1_000 + UInt64($0)) }
    genesis.accounts += small.map { FundedAccount(account: AccountID($0), amount: usd(3_000)) }
    genesis.accounts[1].amount = usd(10_000_000)
    let market = Market(genesis)
    market.checks = false
    market.order(Market.bob, .buy, call, 100 * Quantity(small.count), at: 2_000)
    for seller in small { #expect(market.order(seller, .sell, call, 100, at: 2_000)?.state == .filled) }
    // Each has 200 left, which is below its stop level.
    market.price(130_000)
    #expect(small.allSatisfy { market.position($0, call) == 0 })
  }

  /// The part of each was less than a lot of every position, and nothing was left for who could take more.
  @Test func `LIQ-8: the backstop takes over what does not divide into lots for all of it`() {
    #expect(moves(lots: 50).contains { $0 > 0 })
  }

  /// The holders of the contracts that are torn up first must not pay for all.
  @Test func `CHARGE-4: who is torn up later pays the same share of its gain`() throws {
    let (market, sold) = seller(of: (0..<66).map { 100_000 + 100 * Int64($0) }, [.call], funds: 300_000)
    trade(market, sold.dropLast(2), to: Market.bob)
    trade(market, sold.suffix(2), to: Market.carol)
    let winners = [Market.bob, Market.carol]
    let before = try winners.map { try #require(margin(market, $0)).equity }
    market.price(160_000)
    #expect(market.account(Market.alice)?.positions.isEmpty == true && tests.record(market) == nil)
    var paid: [AccountID: Amount] = [:]
    for case .waterfall(_, 7, let payer, let amount) in market.result.events.map(\.kind) {
      paid[payer, default: 0] += amount
    }
    let sharesPpm = try zip(winners, before).map { winner, equity in
      let charge = try #require(paid[AccountID(winner)])
      let kept = try #require(margin(market, winner)).equity - equity
      return charge * 1_000_000 / (kept + charge)
    }
    #expect(sharesPpm[0] > 0 && abs(sharesPpm[0] - sharesPpm[1]) <= 1)
  }

  /// Alice's ETH has no usable price when the fund pays her debt of 16,000. It comes back with a gain of 8,000, which she tries
  /// to send away in the same block.
  @Test func `CHARGE-5: what others paid for an account comes back before it can leave`() {
    let venue = RiskMarket(funds: [24_000, 1_000_000, 1_000_000], insurance: 100_000)
    venue.trade(Market.alice, 1_000, venue.btc)
    venue.trade(Market.alice, 5_000, venue.eth)
    venue.disputed = [FeedKey(1), FeedKey(1, venue.eth.expiry)]
    venue.price(60_000)
    #expect(venue.insurance == usd(84_000) && venue.held(Market.alice, venue.eth) == 5_000)
    venue.disputed = []
    let gift = venue.market.transaction(Market.alice, [.transfer(to: AccountID(Market.carol), amount: usd(1_000))])
    venue.price(60_000, eth: 5_600, with: [gift])
    #expect(venue.equity(Market.carol) == usd(1_000_000) && venue.equity(Market.alice) == 0)
    #expect(venue.insurance == usd(92_000) && venue.stage(Market.alice) == nil)
  }

  /// Bids that cannot be carried must not use up the positions that a block's takeovers may move.
  @Test func `Rule 5, LIQ-7: bids without margin do not keep everybody busy`() {
    let (market, sold) = seller(of: (0..<300).map { 85_000 + 100 * $0 }, [.call, .put], funds: 2_000_000)
    trade(market, sold, to: Market.bob)
    let poor = key(77)
    tests.enrich(market, poor, 100)
    for _ in 0..<5 { market.price(150_000) }
    #expect(tests.record(market)?.stage == .auction)
    // A lot of each of six hundred positions.
    let crumb = Action.bid(LiquidationBid(account: alice, share: 1, leastReward: 0))
    market.submit(
      market.transaction(poor, Array(repeating: crumb, count: Limits.maxBidsOfOwner)),
      market.transaction(Market.carol, [crumb]))
    let errors = market.result.outcomes.map { $0.errors.map(\.code) }
    #expect(errors[0].count == Limits.maxBidsOfOwner && errors[0].first == .insufficientMargin && errors[1].isEmpty)
    #expect(market.account(poor)?.positions.isEmpty == true && market.account(Market.carol)?.positions.count == 600)
  }
}
