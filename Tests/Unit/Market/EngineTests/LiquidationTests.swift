import Clearing
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

/// Alice is short one call of Bob's on 30,000 USD; a rise of the index brings her below her maintenance margin.
/// The folder `Risk` tests stop levels, cures and charges.
@Suite struct LiquidationTests: LiquidationFixture {
  func layers(_ market: Market) -> [UInt8: Amount] {
    var layers: [UInt8: Amount] = [:]
    for event in market.result.events {
      if case .waterfall(_, let layer, _, let amount) = event.kind { layers[layer, default: 0] += amount }
    }
    return layers
  }

  func cash(_ market: Market, _ account: SystemAccount) -> Amount {
    market.house.market.portfolios.tables.accounts[AccountKey(account.id)]?.cash ?? 0
  }

  func record(_ market: Market) -> LiquidationRecord? { market.house.defaults.liquidations[AccountKey(alice)] }

  /// The lowest index, in steps of 500, at which Alice is below her maintenance margin but not below half of it.
  func callLevel(_ market: Market) -> Int64 {
    var level: Int64 = 100_000
    repeat {
      level += 500
      market.price(level)
    } while market.house.statistics.marginCalls == 0 && level < 200_000
    #expect(market.house.statistics.marginCalls > 0)
    return level
  }

  // MARK: Beginning

  @Test func `Rule 25: switched off, a margin call stops at reducing orders`() {
    let market = short(.off)
    for _ in 0..<9 { market.price(125_000) }
    #expect(market.account(Market.alice)?.margin.mode == .marginCall)
    #expect(record(market) == nil)
    #expect(market.position(Market.alice, call) == -1_000)
  }

  @Test func `LIQ-2: no liquidation on a stale price, nor in the grace after an outage`() {
    let market = short(rules())
    let level = callLevel(market)
    market.price(level)
    market.time += 4 * second
    market.submit()
    #expect(stages(market).isEmpty)
    // Prices come back after an outage: for a minute nothing happens to her.
    market.price(level, after: 11 * second)
    for _ in 0..<59 {
      market.price(level)
      #expect(stages(market).isEmpty)
    }
    market.price(level)
    market.price(level)
    #expect(stages(market) == [.book])
  }

  @Test func `LIQ-3: the evidence names prices that stand in the state of its height`() throws {
    let market = short(rules())
    let level = callLevel(market)
    market.price(level)
    market.price(level + 10)
    let events = market.result.events
    let found = events.compactMap { if case .liquidation(let event) = $0.kind { event } else { nil } }
    let event = try #require(found.first)
    #expect(event.height == market.height)
    #expect(event.prices.map(\.expiry) == [0, Market.friday])
    for price in event.prices {
      let feed = try #require(market.house.market.oracle.tables.feeds[FeedKey(price.underlying, price.expiry)])
      #expect(feed.round == price.round && feed.price == price.price && feed.time == price.time)
      #expect(market.time - price.time <= Limits.freshFor)
    }
    let margin = try #require(market.account(Market.alice)?.margin)
    #expect(event.equity == margin.equity && event.maintenance == margin.maintenance)
    #expect(event.equity < event.maintenance)
  }

  // MARK: Book

  @Test(arguments: [125_000, 10_000] as [Int64])
  func `LIQ-5: slices pay the insurance fund half a percent of the index, or part of the premium`(_ cap: Int64) throws {
    var rules = rules()
    rules.feeCap = cap
    let market = short(rules)
    let level = callLevel(market)
    let mark = try #require(market.house.instrument(call)?.markPrice) / usd(1)
    enrich(market, Market.carol, 1_000_000)
    market.order(Market.carol, .sell, call, 1_000, at: mark + 50)
    market.price(level)
    var (lots, paid): (Quantity, Amount) = (0, 0)
    for event in market.result.events {
      if case .trade(let trade) = event.kind, trade.taker == alice { lots += trade.quantity }
      if case .transfer(let from, SystemAccount.insurance.id, let amount) = event.kind, from == alice { paid += amount }
    }
    #expect(lots > 0 && lots < 1_000)
    let (ofIndex, ofPremium) = (usd(level) * 5 / 1_000, usd(mark + 50) * cap / 1_000_000)
    #expect(paid == lots * min(ofIndex, ofPremium) / 1_000)
    #expect((ofIndex < ofPremium) == (cap == 125_000))
  }

  @Test func `STOP-5: the hedge of a spread is not sold before what it hedges`() throws {
    let market = Market(Market.genesis(funds: 30_000, liquidation: rules()))
    let wing = Market.option(110_000)
    enrich(market, Market.carol, 5_000_000)
    market.order(Market.carol, .sell, wing, 500, at: 400)
    market.order(Market.alice, .buy, wing, 500, at: 400)
    market.order(Market.carol, .buy, call, 1_000, at: 2_000)
    market.order(Market.alice, .sell, call, 1_000, at: 2_000)
    #expect(market.position(Market.alice, wing) == 500 && market.position(Market.alice, call) == -1_000)
    let level = callLevel(market)
    market.order(Market.carol, .buy, wing, 500, at: 100)
    let mark = try #require(market.house.instrument(wing)?.markPrice)
    market.order(Market.carol, .buy, wing, 500, at: mark / 1_000_000 - 1)
    for _ in 0..<5 { market.price(level) }
    #expect(market.position(Market.alice, wing) == 500)
  }

  // MARK: Auction and backstop

  @Test func `LIQ-7, STOP-7: a bidder with margin takes a share at the mark for the reward`()
    throws
  {
    let market = short(rules())
    let level = callLevel(market)
    let bid = LiquidationBid(account: alice, share: 1_000_000, leastReward: 0)
    enrich(market, Market.carol, 1_000_000)
    #expect(market.act(Market.carol, .bid(bid)).rejection == .notInLiquidation)
    for _ in 0..<5 { market.price(level) }
    #expect(record(market)?.stage == .auction)
    let poor = key(77)
    enrich(market, poor, 100)
    #expect(market.act(poor, .bid(bid)).rejection == .insufficientMargin)
    var greedy = bid
    greedy.leastReward = usd(1_000_000)
    #expect(market.act(Market.carol, .bid(greedy)).rejection == .badPrice)
    let (before, owner) = (market.account(Market.carol)?.margin.equity ?? 0, market.account(Market.alice)?.margin)
    #expect(market.act(Market.carol, .bid(bid)).status == .executed)
    let gained = (market.account(Market.carol)?.margin.equity ?? 0) - before
    #expect(gained > 0)
    #expect(market.account(Market.alice)?.margin.equity == (owner?.equity ?? 0) - gained)
    // As much as cures her and no more.
    let lots = market.position(Market.alice, call)
    #expect(lots < 0 && lots > -1_000 && market.position(Market.carol, call) == -1_000 - lots)
    market.price(level)
    #expect(record(market) == nil)
  }

  @Test func `LIQ-7: a bid is paid what it asks for, or refused, and one that is undone is paid nothing`() throws {
    let market = inAuction(lots: 1_000)
    let before = try #require(market.account(Market.alice)).margin
    // One lot frees about a tenth of the margin, and so earns about a tenth of the offer.
    let reward = try #require(market.house.liquidations().first).reward / 10
    func bid(_ least: Amount, _ others: Action...) -> TransactionInput {
      let bid = LiquidationBid(account: alice, share: 100_000, leastReward: least)
      return market.input(market.transaction(Market.carol, [.bid(bid)] + others, mode: .allOrNothing))
    }
    market.block([bid(0, .lease(span: -1)), bid(reward + usd(1)), bid(reward - usd(1))])
    #expect(market.result.outcomes.map(\.rejection) == [.badTime, .badPrice, nil])
    let paid = try before.equity - #require(market.account(Market.alice)).margin.equity
    #expect(abs(paid - reward) <= usd(1) && market.position(Market.carol, call) == -100)
  }

  @Test func `LIQ-7: the bids of one owner leave room for those of others`() {
    let market = inAuction(lots: 10_000)
    // Each takes a lot of 0.1, so nine of them do not end the shortfall.
    let crumb = Action.bid(LiquidationBid(account: alice, share: 1, leastReward: 0))
    let many = Array(repeating: crumb, count: Limits.maxBidsOfOwner + 1)
    market.submit(market.transaction(Market.carol, many), market.transaction(Market.bob, [crumb]))
    #expect(market.result.outcomes.map { $0.errors.map(\.code) } == [[.limitReached], []])
    #expect(market.position(Market.alice, call) == -9_100)
  }

  /// Alice is above her stop level and open to bids, and the others have the margin to bid.
  private func inAuction(lots: Quantity) -> Market {
    let market = short(rules(), lots: lots, funds: 30 * lots)
    for bidder in [Market.bob, Market.carol] { enrich(market, bidder, 5_000_000) }
    let level = callLevel(market)
    for _ in 0..<5 { market.price(level) }
    #expect(record(market)?.stage == .auction)
    return market
  }

  @Test func `LIQ-8: who offers nothing keeps nobody out of the backstop`() {
    let market = short(rules())
    let idle = (0...Limits.maxBackstops).map { key(1_000 + UInt64($0)) }
    for (place, account) in idle.enumerated() { enrich(market, account, 10 + Int64(place)) }
    for account in idle.dropFirst() {
      #expect(market.act(account, .backstop(limit: usd(1_000_000))).status == .executed)
    }
    #expect(market.act(idle[0], .backstop(limit: usd(1_000_000))).rejection == .limitReached)
    #expect(market.act(Market.carol, .backstop(limit: usd(1_000))).status == .executed)
    let offers = market.house.defaults.backstops
    #expect(offers.count == Limits.maxBackstops && offers.contains(AccountKey(AccountID(Market.carol))))
    #expect(!offers.contains(AccountKey(AccountID(idle[1]))))
  }

  // MARK: Waterfall

  @Test func `Tiny shares keep nobody out of the default fund`() {
    let market = short(rules())
    market.checks = false
    let tiny = (0..<Limits.maxFundMembers).map { key(1_000 + UInt64($0)) }
    for account in tiny {
      enrich(market, account, 10)
      market.act(account, .fund(amount: usd(1)))
    }
    market.checks = true
    #expect(market.act(Market.carol, .fund(amount: usd(1))).rejection == .limitReached)
    #expect(market.act(Market.carol, .fund(amount: usd(2))).status == .executed)
    #expect(market.house.defaults.fundShares.count == Limits.maxFundMembers)
    #expect(cash(market, .defaultFund) == usd(Int64(Limits.maxFundMembers) + 1))
    #expect(market.account(tiny[0])?.cash == usd(10))
  }

  /// A gap from 100,000 to 160,000: Alice's 30,000 do not cover a loss of about 58,000.
  func gap(_ market: Market) -> [UInt8: Amount] {
    market.price(160_000)
    return layers(market)
  }

  @Test func `LIQ-9: layers pay in order and only as much as is missing`() throws {
    let market = short(rules(insurance: 10_000, capital: 3_000))
    enrich(market, Market.carol, 1_000_000)
    market.act(Market.carol, .fund(amount: usd(5_000)))
    market.act(Market.alice, .fund(amount: usd(1_000)))
    let carol = try #require(market.account(Market.carol)?.cash)
    let layers = gap(market)
    #expect(layers[2] == usd(1_000))
    #expect(layers[3] == usd(3_000))
    #expect(layers[4] == usd(10_000))
    #expect(layers[5] == usd(5_000))
    #expect(layers[6] == usd(5_000))
    #expect((layers[7] ?? 0) > 0)
    #expect(market.account(Market.carol)?.cash == carol - usd(5_000))
    #expect(market.position(Market.alice, call) == 0 && market.position(Market.bob, call) == 0)
    #expect(market.account(Market.alice)?.cash == 0)
    #expect(record(market) == nil)
    #expect(cash(market, .insurance) == 0 && cash(market, .defaultFund) == 0)
  }

  @Test func `LIQ-9: a large fund leaves the later layers alone`() throws {
    let market = short(rules(insurance: 100_000, capital: 100_000))
    let bob = try #require(market.account(Market.bob)?.cash)
    let layers = gap(market)
    #expect(Set(layers.keys) == [3])
    // Bob is closed at the mark: about 60,000.
    #expect((market.account(Market.bob)?.cash ?? 0) - bob > usd(59_000))
    #expect(market.account(Market.alice)?.cash == 0)
  }

  @Test func `CHARGE-4, STOP-6: winners pay pro rata, and are closed no further than flat (INV-13)`() throws {
    let market = Market(Market.genesis(funds: 60_000, liquidation: rules()))
    market.order(Market.alice, .sell, call, 2_000, at: 2_000)
    market.order(Market.bob, .buy, call, 1_500, at: 2_000)
    market.order(Market.carol, .buy, call, 500, at: 2_000)
    let before = [Market.bob, Market.carol].map { market.account($0)?.cash ?? 0 }
    let layers = gap(market)
    let after = [Market.bob, Market.carol].map { market.account($0)?.cash ?? 0 }
    #expect(layers[7] ?? 0 > 0)
    for trader in [Market.alice, Market.bob, Market.carol] { #expect(market.position(trader, call) == 0) }
    #expect(market.account(Market.alice)?.cash == 0)
    let (bob, carol) = (after[0] - before[0], after[1] - before[1])
    #expect(carol > 0 && abs(bob - 3 * carol) <= 3)
    #expect(market.house.instrument(call)?.openInterest == 0)
  }

  // MARK: Fund

  /// One account with a thousandth of the fund's size kept everybody's shares in it.
  @Test(arguments: [true, false])
  func `LIQ-13: dust in liquidation holds no shares, and nobody flees a loss that may reach them`(_ isDust: Bool) {
    var rules = rules(insurance: 1_000)
    rules.fundNotice = second
    let market = short(rules, lots: isDust ? 100 : 1_000, funds: isDust ? 3_000 : 30_000)
    enrich(market, Market.carol, 1_000_000)
    #expect(market.act(Market.carol, .fund(amount: usd(500_000))).status == .executed)
    for _ in 0..<3 { market.price(120_000) }
    #expect(record(market) != nil)
    let left = market.act(Market.carol, .fund(amount: -usd(500_000)))
    #expect(left.rejection == (isDust ? nil : .fundLocked))
  }

  @Test func `LIQ-13: a contribution stays for the notice`() {
    let market = short(rules())
    enrich(market, Market.carol, 10_000)
    #expect(market.act(Market.carol, .fund(amount: usd(1_000))).status == .executed)
    #expect(market.act(Market.carol, .fund(amount: -usd(1))).rejection == .fundLocked)
    market.time += 3 * Duration64.day
    #expect(market.act(Market.carol, .fund(amount: -usd(1_001))).rejection == .badAmount)
    #expect(market.act(Market.bob, .fund(amount: -1)).rejection == .badAmount)
    #expect(market.act(Market.carol, .fund(amount: .min)).rejection == .badAmount)
  }

  @Test func `Events of a default and the parameters can be read back`() throws {
    let market = short(rules(insurance: 1_000))
    market.price(160_000)
    for event in market.result.events {
      #expect(try WireReader.decode(Event.self, from: event.wireBytes) == event)
    }
    let genesis = market.house.genesis
    #expect(try WireReader.decode(MarketGenesis.self, from: genesis.wireBytes) == genesis)
  }
}
