// Attempts to gain by the default of somebody else, or to hide from one's own: each of these once succeeded.
// As in `LiquidationTests`, the default is version 3.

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

  /// In the second between expiry and settlement nothing could change hands, and the reward was paid all the same.
  /// Under version 2 it takes a far larger rise, of which only the last 27 of 89 seconds count (MARK-1).
  @Test(arguments: [(1, 115_000), (2, 202_000)] as [(ProtocolVersion, Int64)])
  func `LIQ-7: nobody is paid for positions that await settlement`(version: ProtocolVersion, index: Int64) throws {
    let market = Market(Market.genesis(funds: 30_000, liquidation: tests.rules()), version: version)
    market.checks = false
    market.time = Market.friday - 90 * second
    for _ in 0..<62 { market.price(100_000) }
    market.checks = true
    tests.enrich(market, Market.carol, 1_000_000)
    market.order(Market.alice, .sell, call, 1_000, at: 2_000)
    market.order(Market.bob, .buy, call, 1_000, at: 2_000)
    while market.time < Market.friday - second { market.price(index) }
    #expect(tests.record(market)?.stage == .auction)
    market.time = Market.friday
    market.submit()
    #expect(market.house.instrument(call)?.state == .settling)
    let equity = try #require(margin(market)?.equity)
    #expect(bid(market) == .stalePrice)
    #expect(equity > 0 && margin(market)?.equity == equity)
  }

  @Test(arguments: [InstrumentState.auction, .postOnly, .reduceOnly, .halted], 3...newestProtocolVersion)
  func `LIQ-7, LIQ-10, INV-22, HALT-8: a default ends in any state, and only a halt stops bids`(
    _ state: InstrumentState, version: ProtocolVersion
  ) throws {
    let market = tests.short(tests.rules(insurance: 10_000), version: version)
    let level = tests.callLevel(market)
    tests.enrich(market, Market.carol, 1_000_000)
    for _ in 0..<5 { market.price(level) }
    #expect(market.act(Market.authority, .setState(call, state)).status == .executed)
    let taken: Quantity = state == .halted && version >= 4 ? 0 : 100
    #expect(bid(market, 100_000) == (taken == 0 ? .instrumentNotOpen : nil))
    #expect(market.position(Market.carol, call) == -taken && market.position(Market.alice, call) == taken - 1_000)
    _ = tests.gap(market)
    #expect(market.position(Market.alice, call) == 0 && tests.record(market) == nil)
  }

  /// A millionth was a whole lot of every position: all of the hedge, and a tenth of what it hedged.
  @Test(arguments: 3...newestProtocolVersion)
  func `LIQ-7, INV-11: no bid takes the hedge away`(version: ProtocolVersion) throws {
    let (sold, hedge) = (Market.option(110_000), Market.option(90_000))
    let market = Market(Market.genesis(funds: 30_000, liquidation: tests.rules()), version: version)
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
  @Test func `LIQ-8: nobody in the backstop takes more than the offer`() throws {
    let market = tests.short(tests.rules())
    tests.enrich(market, Market.carol, 5_000_000)
    #expect(market.act(Market.carol, .backstop(limit: usd(1_000))).status == .executed)
    var level: Int64 = 110_000
    repeat {
      level += 250
      market.price(level)
    } while level < 130_000 && (margin(market).map { $0.equity * 4 > $0.maintenance } ?? false)
    for _ in 0..<3 { market.price(level) }
    #expect(tests.record(market)?.stage == .backstop)
    #expect(market.position(Market.carol, call) == 0)
    // A lot needs about two thousand.
    market.act(Market.carol, .backstop(limit: usd(5_000)))
    market.price(level)
    #expect([-100, -200].contains(market.position(Market.carol, call)))
  }

  /// A part of a lot would have cured her, so nobody took anything, and the other side was closed instead.
  @Test func `LIQ-8, LIQ-10: where the backstop can take the last lot nobody is torn up`() {
    let market = tests.short(tests.rules(), lots: 100)
    tests.enrich(market, Market.carol, 5_000_000)
    #expect(market.act(Market.carol, .backstop(limit: usd(1_000_000))).status == .executed)
    market.act(Market.alice, .withdraw(amount: margin(market)?.excess ?? 0, destination: [1]))
    let level = tests.callLevel(market)
    for _ in 0..<80 { market.price(level) }
    #expect(tests.record(market) == nil && market.position(Market.alice, call) == 0)
    #expect(market.position(Market.carol, call) == -100 && market.position(Market.bob, call) == 100)
  }

  @Test(arguments: [0, 1_000_000] as [Int64], 3...newestProtocolVersion)
  func `LIQ-8: the backstop takes over for a reward, and for none it does not`(
    _ insurance: Int64, version: ProtocolVersion
  ) throws {
    let market = tests.short(tests.rules(insurance: insurance), version: version)
    tests.enrich(market, Market.carol, 5_000_000)
    market.act(Market.carol, .backstop(limit: usd(1_000_000)))
    let before = try #require(margin(market, Market.carol)?.equity)
    for _ in 0..<3 { market.price(160_000) }
    #expect(margin(market)?.equity.signum() == (version == 3 ? -1 : 0) || insurance > 0)
    #expect((market.position(Market.carol, call) < 0) == (insurance > 0))
    let gained = try #require(margin(market, Market.carol)?.equity) - before
    #expect((gained > 0) == (insurance > 0))
    // In its first turns the fund offers a few thirtieths of the margin, also to the backstop. It paid all of it at once, and
    // whoever owned a debtor, the other side and a backstop had it.
    #expect(gained < usd(5_000))
  }

  /// A debt that gains did not cover took them again in each round, and so the winners' own money.
  /// From version 3 the limit is the maintenance margin of both holders (DEFAULT-6).
  @Test(arguments: [2, 3] as [ProtocolVersion]) func `LIQ-11: no gain is cut twice`(version: ProtocolVersion) {
    let market = tests.expired(tests.rules(), gaining: 50, version: version)
    var cut: Amount = 0
    for _ in 0..<5 {
      market.price(160_000)
      cut += tests.layers(market)[8] ?? 0
    }
    let margins = [Market.bob, Market.carol].reduce(0) { $0 + (margin(market, $1)?.maintenance ?? 0) }
    #expect(cut == (version == 2 ? usd(3_000) : margins) && market.house.funds().claims == cut)
    #expect(tests.record(market)?.stage == .debt)
  }

  // MARK: Hiding

  /// One lot of an underlying that validators disagree about, and nothing else its owner held was liquidated.
  @Test(arguments: [1, 200_000] as [Quantity])
  func `LIQ-2: an index in doubt protects its holder only as far as it matters`(_ lots: Quantity) {
    let ether = Market.option(4_000, underlying: 1)
    let market = Market(Market.genesis(funds: 40_000, liquidation: tests.rules()), version: 3)
    for trader in [Market.bob, Market.carol] { tests.enrich(market, trader, 5_000_000) }
    market.order(Market.bob, .sell, ether, lots, at: 10)
    #expect(market.order(Market.alice, .buy, ether, lots, at: 10)?.state == .filled)
    market.order(Market.alice, .sell, call, 1_000, at: 2_000)
    market.order(Market.bob, .buy, call, 1_000, at: 2_000)
    for _ in 0..<4 {
      market.time += second
      let inputs = Market.validators.enumerated().map { place, validator in
        let said = market.observation(140_000, place < 2 ? 4_000 : 4_100)
        return market.input(market.transaction(validator, [.observe(said)]))
      }
      market.block(inputs)
    }
    #expect(margin(market).map { $0.equity < $0.maintenance } == true)
    #expect(market.house.statistics.liquidations == (lots == 1 ? 1 : 0))
  }

  /// Whoever bid for a debtor got the other positions at a mark that validators no longer agreed about, and the whole reward.
  @Test func `LIQ-2, LIQ-6, LIQ-7: what has no fresh price changes hands when it has one again`() throws {
    let ether = Market.option(4_000, underlying: 1)
    let market = Market(Market.genesis(funds: 40_000, liquidation: tests.rules()), version: 3)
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
    for _ in 0..<6 { round(135_000, agreed: false) }
    #expect((tests.record(market)?.stage.rawValue ?? 0) >= LiquidationStage.auction.rawValue)
    let before = try #require(margin(market))
    #expect(bid(market) == nil)
    let after = try #require(margin(market))
    #expect(market.position(Market.carol, call) < 0 && market.position(Market.carol, ether) == 0)
    #expect(market.position(Market.alice, ether) == 1_000)
    #expect(after.maintenance < before.maintenance && after.equity < before.equity)
    for _ in 0..<100 { round(200_000, agreed: false) }
    #expect(market.position(Market.alice, call) == 0 && market.position(Market.alice, ether) == 1_000)
    for _ in 0..<100 { round(200_000, agreed: true) }
    #expect(tests.record(market) == nil)
  }

  /// Who was short by prices that validators did not agree about was sold out at good ones, unless there was the whole buffer.
  @Test func `LIQ-1, Y5: nobody is liquidated who was below the margin in doubtful rounds only`() {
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
    #expect(tests.record(market)?.stage == .book)
    for _ in 0..<3 {
      market.price(covered)
      #expect(tests.stages(market).isEmpty)
    }
    #expect(margin(market).map { $0.equity * 100 < $0.maintenance * 115 } == true)
    #expect(tests.record(market) == nil && market.account(Market.alice)?.orders.count == 1)
  }

  /// Orders and stops were cancelled before anybody looked whether that was still needed.
  @Test func `LIQ-1, STAGE-2: who was paid in time keeps the orders`() {
    let market = tests.short(tests.rules())
    tests.enrich(market, Market.bob, 100_000)
    market.order(Market.alice, .buy, call, 100, at: 10)
    let level = tests.callLevel(market)
    market.time += second
    let said = market.observation(level, 4_000)
    var inputs = Market.validators.map { market.input(market.transaction($0, [.observe(said)])) }
    inputs.append(market.input(market.transaction(Market.bob, [.transfer(to: alice, amount: usd(50_000))])))
    market.block(inputs)
    #expect(tests.record(market)?.stage == .book)
    market.price(level)
    #expect(tests.record(market) == nil && market.account(Market.alice)?.orders.count == 1)
  }

  // MARK: Work

  /// Thirty-two accounts had their turn in a block, however little they held: who owed much hid behind many who owed little.
  @Test func `LIQ-2: two hundred small accounts are looked at in one block`() {
    var genesis = Market.genesis(funds: 30_000, liquidation: tests.rules())
    let small = (0..<200).map { key(1_000 + UInt64($0)) }
    genesis.accounts += small.map { FundedAccount(account: AccountID($0), amount: usd(3_000)) }
    genesis.accounts[1].amount = usd(10_000_000)
    let market = Market(genesis, version: 3)
    market.checks = false
    market.order(Market.bob, .buy, call, 100 * Quantity(small.count), at: 2_000)
    for seller in small { #expect(market.order(seller, .sell, call, 100, at: 2_000)?.state == .filled) }
    for _ in 0..<3 { market.price(130_000) }
    #expect(market.result.events.count { if case .liquidation = $0.kind { true } else { false } } == small.count)
  }

  /// The part of each was less than a lot of every position, and nothing was left for who could take more.
  @Test func `LIQ-8: the backstop takes over what does not divide into lots for all of it`() {
    #expect(moves(lots: 50).contains { $0 > 0 })
  }

  /// Of more positions than a block tears up, the holders of the first ones paid for all.
  @Test func `LIQ-10: who is torn up later pays the same`() {
    let count = Limits.maxTornInstruments + 2
    let (market, sold) = seller(of: (0..<count).map { 100_000 + 100 * Int64($0) }, [.call], funds: 300_000)
    trade(market, sold.dropLast(2), to: Market.bob)
    tests.enrich(market, Market.carol, 1_000_000)
    trade(market, sold.suffix(2), to: Market.carol)
    var paid: [AccountID: Amount] = [:]
    for _ in 0..<40 {
      market.price(160_000)
      for event in market.result.events {
        if case .waterfall(_, 7, let payer, let amount) = event.kind { paid[payer, default: 0] += amount }
      }
    }
    #expect(market.account(Market.alice)?.positions.isEmpty == true && tests.record(market) == nil)
    let (bob, carol) = (paid[AccountID(Market.bob)] ?? 0, paid[AccountID(Market.carol)] ?? 0)
    #expect(carol > 0 && abs(bob / Int64(count - 2) - carol / 2) < usd(1))
  }

  /// Half of her positions were torn up when the price came back. In that block she could send away what the fund had paid.
  @Test func `LIQ-9: what others paid for an account comes back before it can leave`() throws {
    let strikes = (0..<2 * Limits.maxTornInstruments).map { 100_000 + 10 * Int64($0) }
    let (market, sold) = seller(of: strikes, [.call], funds: 316_000, insurance: 1_000_000)
    trade(market, sold, to: Market.bob)
    // The house acts at the beginning of a second, before its prices are there.
    while tests.record(market)?.covered ?? 0 == 0, market.height < 200 {
      market.price(160_000, after: 0)
      market.time += second
      market.block([])
    }
    let covered = try #require(tests.record(market)?.covered)
    #expect(covered > usd(400_000) && market.account(Market.alice)?.positions.count == Limits.maxTornInstruments)
    let fund = tests.cash(market, .insurance)
    let said = market.observation(100_000, 4_000)
    var inputs = Market.validators.map { market.input(market.transaction($0, [.observe(said)])) }
    inputs.append(
      market.input(market.transaction(Market.alice, [.transfer(to: AccountID(Market.carol), amount: usd(254_000))])))
    market.block(inputs)
    #expect(market.result.outcomes.last?.rejection == .badAmount)
    #expect(tests.record(market) == nil && tests.cash(market, .insurance) - fund > usd(254_000))
  }

  /// What somebody bid for and could not carry was moved and taken back, thousands of positions, and left none for others.
  @Test func `Rule 5, LIQ-7: bids without margin do not keep everybody busy`() {
    let (market, sold) = seller(of: (0..<300).map { 85_000 + 100 * $0 }, [.call, .put], funds: 2_000_000)
    trade(market, sold, to: Market.bob)
    let poor = key(77)
    tests.enrich(market, poor, 100)
    for _ in 0..<4 { market.price(160_000) }
    // A lot of each of six hundred positions.
    let crumb = Action.bid(LiquidationBid(account: alice, share: 1, leastReward: 0))
    market.submit(market.transaction(poor, Array(repeating: crumb, count: Limits.maxBidsOfOwner)))
    let errors = market.result.outcomes.first?.errors.map(\.code) ?? []
    #expect(errors.count == Limits.maxBidsOfOwner)
    #expect(errors.first == .insufficientMargin && errors.last == .limitReached)
    #expect(market.account(poor)?.positions.isEmpty == true)
  }
}
