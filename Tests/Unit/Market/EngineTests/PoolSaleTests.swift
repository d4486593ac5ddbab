import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

/// The pool is short one call of Alice's, the member. Bob is the buyer, and may be her accomplice.
@Suite struct PoolSaleTests {
  let call = Market.option(100_000)
  let pool = Market.pool

  /// One turn on the book, four in the auction and two for the backstop. These stages end with version 3.
  private func market(cash: Int64 = 100_000, share: Amount, version: ProtocolVersion = 3) -> Market {
    var rules = LiquidationParameters()
    (rules.bookTurns, rules.auctionTurns, rules.lastTurns, rules.insurance) = (1, 4, 2, usd(500_000))
    let market = Market.withPool(cash: cash, holding: [call: -1_000], liquidation: rules, version: version)
    market.request { $0.sell(pool: pool, reserving: usd(cash) - share) }
    return market
  }

  /// The stages of so many rounds.
  @discardableResult private func run(_ market: Market, rounds: Int, at index: Int64 = 100_000) -> [LiquidationStage] {
    (0..<rounds).flatMap { _ in
      market.price(index)
      return market.result.events.compactMap { if case .liquidation(let turn) = $0.kind { turn.stage } else { nil } }
    }
  }

  private func ask(_ market: Market, above: Int64) throws {
    let mark = try market.house.prices(of: [call]).series[0].mark / 1_000
    #expect(market.order(Market.bob, .sell, call, 1_000, at: mark + above)?.state == .open)
  }

  @Test func `POOL-4: a healthy pool is sold on the book, and its sale ends`() throws {
    let market = market(share: usd(50_000))
    try ask(market, above: 100)
    #expect(run(market, rounds: 1) == [.book] && market.pool.isFlat && market.position(Market.bob, call) == -1_000)
    #expect((usd(99_000)..<usd(99_900)).contains(market.pool.cash))
    #expect(run(market, rounds: 1) == [] && market.house.liquidations().isEmpty)
    #expect(market.result.events.contains { $0.kind == .liquidationEnded(account: pool) })
  }

  @Test func `POOL-4: nothing is sold on old prices, or without liquidation`() throws {
    let market = market(share: usd(50_000))
    try ask(market, above: 100)
    market.time += 5 * second
    market.block([])
    #expect(!market.pool.isFlat)
    let without = Market.withPool(holding: [call: -1_000], liquidation: .off)
    without.request { $0.sell(pool: pool, reserving: .max) }
    #expect(run(without, rounds: 2) == [] && without.house.defaults.poolSales.count == 0)
  }

  @Test(arguments: [20, 150, 400] as [Int64])
  func `POOL-5: an accomplice on the book gets nothing of the clients' money`(share: Int64) throws {
    let market = market(share: usd(share))
    try ask(market, above: 200)
    run(market, rounds: 10)
    #expect(market.pool.equity >= usd(100_000 - share) && market.pool.isFlat == (share == 400))
  }

  @Test func `POOL-5: a bidder's reward is capped at the share`() {
    let market = market(share: usd(100))
    run(market, rounds: 2)
    let offer = market.house.liquidations().first
    #expect(offer?.account == pool && offer?.reward == offer?.equity && (offer?.reward ?? 0) / usd(1) == 100)
    let before = market.account(Market.bob)?.margin.equity ?? 0
    for share in [300_000, 1_000_000] as [Int64] {
      #expect(
        market.act(Market.bob, .bid(LiquidationBid(account: pool, share: share, leastReward: 0))).rejection == nil)
    }
    #expect(market.pool.isFlat && market.pool.cash == usd(99_900))
    #expect(market.account(Market.bob)?.margin.equity == before + (offer?.reward ?? 0))
  }

  @Test func `POOL-5: the backstop takes the whole pool for no more than the share`() {
    let market = market(share: usd(100))
    market.act(Market.bob, .backstop(limit: usd(1_000_000)))
    #expect(run(market, rounds: 1) == [.backstop] && market.pool.isFlat && market.pool.cash == usd(99_900))
  }

  @Test func `POOL-6: what nobody buys is torn up only once the share is gone`() {
    let market = market(share: usd(20_000))
    #expect(run(market, rounds: 10) == [.book] + repeatElement(.auction, count: 4) + repeatElement(.backstop, count: 5))
    market.price(125_000)
    let equity = market.pool.equity
    #expect(run(market, rounds: 1, at: 125_000) == [.tearUp] && market.position(Market.alice, call) == 0)
    #expect(market.pool.isFlat && market.pool.cash == equity && equity < usd(80_000))
  }

  @Test func `POOL-6: a pool below its maintenance margin is cured even if nobody buys`() {
    let market = market(cash: 30_000, share: usd(30_000))
    #expect(run(market, rounds: 3, at: 120_000).last == .auction && market.pool.isInLiquidation)
    #expect(run(market, rounds: 8, at: 120_000).filter { $0 == .tearUp }.count == 1)
    #expect(!market.pool.isInLiquidation && !market.pool.isFlat && market.pool.equity > market.pool.maintenanceMargin)
    #expect(market.house.liquidations().map(\.stage) == [.backstop])
  }

  @Test func `POOL-4, STOP-5: a pool above its stop level waits for a buyer and a fresh price`() throws {
    let market = market(share: usd(20_000), version: newestProtocolVersion)
    #expect(run(market, rounds: 9) == [.book] + repeatElement(.auction, count: 8) && market.pool.isInLiquidation)
    try ask(market, above: 100)
    market.time += 5 * second
    market.block([])
    #expect(!market.pool.isFlat)
    run(market, rounds: 1)
    #expect(market.position(Market.bob, call) == -1_000 && (usd(99_000)..<usd(99_900)).contains(market.pool.cash))
    #expect(market.house.liquidations().isEmpty && market.house.defaults.poolSales.count == 0)
  }

  @Test(arguments: [150, 400] as [Int64], [false, true])
  func `POOL-5, STOP-4: a pool below its stop level is closed whole, for no more than the share`(
    share: Int64, hasBackstop: Bool
  ) throws {
    let market = Market.withPool(holding: [call: -1_000])
    try ask(market, above: 200)
    if hasBackstop { market.act(Market.carol, .backstop(limit: usd(1_000_000))) }
    market.request { $0.sell(pool: pool, reserving: usd(100_000 - share)) }
    #expect(market.pool.isFlat && market.pool.cash >= usd(100_000 - share))
    #expect(market.position(Market.bob, call) == (share == 400 ? -1_000 : 0))
    #expect(market.position(Market.alice, call) == (share == 400 || hasBackstop ? 1_000 : 0))
  }

  @Test func `STOP-4: the cure of a pool whose book is open costs its clients nothing`() {
    let market = Market.withPool(cash: 30_000, holding: [call: -1_000])
    market.act(Market.bob, .backstop(limit: usd(1_000_000)))
    market.order(Market.bob, .sell, call, 1_000, at: 28_200)
    #expect(run(market, rounds: 1, at: 128_000).last == .tearUp && market.position(Market.bob, call) == 0)
    #expect(market.pool.equity > usd(4_400) && market.pool.equity >= market.pool.maintenanceMargin)
  }

  @Test func `POOL-7, CHARGE-3: a pool's debt is paid in the block of the gap`() throws {
    let market = market(cash: 30_000, share: usd(10_000), version: newestProtocolVersion)
    let cash = market.pool.cash
    market.price(160_000)
    let debt = try #require(market.house.instrument(call)?.markPrice) - cash
    #expect(market.pool.isFlat && market.pool.cash == 0 && market.house.liquidations().isEmpty)
    #expect(market.house.funds().insurance == usd(500_000) - debt)
  }

  @Test func `POOL-7: the waterfall pays for an insolvent pool`() {
    let market = market(cash: 30_000, share: usd(10_000))
    market.price(160_000)
    let debt = -market.pool.equity
    #expect(run(market, rounds: 5, at: 160_000) == [.insolvent, .insolvent, .tearUp])
    #expect(debt > 0 && market.pool.isFlat && market.pool.cash == 0 && market.house.liquidations().isEmpty)
    #expect(market.house.funds().insurance == usd(500_000) - debt)
  }
}
