import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

/// The pool is short one call of Alice's, the member. Bob is the buyer, and may be her accomplice.
@Suite struct PoolSaleTests {
  let call = Market.option(100_000)
  let pool = Market.pool

  /// The pool is on sale. The offer is 2 % of its margin in the first turn, and rises to the whole limit over the next four.
  private func market(cash: Int64 = 100_000, share: Amount) -> Market {
    var rules = LiquidationParameters()
    (rules.bookTurns, rules.auctionTurns, rules.insurance) = (1, 4, usd(500_000))
    let market = Market.withPool(cash: cash, holding: [call: -1_000], liquidation: rules)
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

  @Test func `POOL-4: nothing is sold without liquidation`() {
    let market = Market.withPool(holding: [call: -1_000], liquidation: .off)
    market.request { $0.sell(pool: pool, reserving: .max) }
    #expect(run(market, rounds: 2) == [] && market.house.defaults.poolSales.count == 0)
  }

  /// The share is above the stop level, so the limit is 30 % of the maintenance margin, which is less than 4,500.
  @Test(arguments: [3_000, 4_500, 9_000] as [Int64])
  func `POOL-5: an accomplice on the book gets nothing of the clients' money, however long it waits`(above: Int64)
    throws
  {
    let market = market(share: usd(8_000))
    try ask(market, above: above)
    run(market, rounds: 10)
    #expect(market.pool.equity >= usd(100_000 - 8_000))
    #expect(market.position(Market.bob, call) == (above == 3_000 ? -1_000 : 0))
  }

  @Test func `POOL-5, STOP-7: an accomplice who bids in parts gets nothing of the clients' money`() throws {
    let market = market(share: usd(8_000))
    run(market, rounds: 10)
    let limit = market.pool.maintenanceMargin * 30 / 100
    let before = try #require(market.account(Market.bob)).margin.equity
    for share in [300_000, 1_000_000] as [Int64] {
      #expect(
        market.act(Market.bob, .bid(LiquidationBid(account: pool, share: share, leastReward: 0))).rejection == nil)
    }
    let gained = try #require(market.account(Market.bob)).margin.equity - before
    #expect(abs(gained - limit) < usd(1) && market.pool.isFlat && market.pool.cash >= usd(100_000 - 8_000))
  }

  @Test func `POOL-6: what nobody buys is torn up only once the share is gone`() throws {
    let market = market(share: usd(20_000))
    #expect(!run(market, rounds: 10).contains(.tearUp))
    let cash = market.pool.cash
    // The call gains 22,500.
    #expect(run(market, rounds: 1, at: 125_000).last == .tearUp && market.position(Market.alice, call) == 0)
    let mark = try #require(market.house.instrument(call)?.markPrice)
    #expect(market.pool.isFlat && market.pool.cash == cash - mark && market.pool.cash < usd(80_000))
  }

  @Test func `POOL-4, STOP-5: a pool above its stop level waits for a buyer and a fresh price`() throws {
    let market = market(share: usd(20_000))
    #expect(run(market, rounds: 9) == [.book] + repeatElement(.auction, count: 8) && market.pool.isInLiquidation)
    try ask(market, above: 100)
    market.time += 5 * second
    market.block([])
    #expect(!market.pool.isFlat)
    run(market, rounds: 1)
    #expect(market.position(Market.bob, call) == -1_000 && (usd(99_000)..<usd(99_900)).contains(market.pool.cash))
    #expect(market.house.liquidations().isEmpty && market.house.defaults.poolSales.count == 0)
    #expect(market.result.events.contains { $0.kind == .liquidationEnded(account: pool) })
  }

  @Test(arguments: [20, 150, 400] as [Int64], [false, true])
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
    let market = market(cash: 30_000, share: usd(10_000))
    let cash = market.pool.cash
    market.price(160_000)
    let debt = try #require(market.house.instrument(call)?.markPrice) - cash
    #expect(market.pool.isFlat && market.pool.cash == 0 && market.house.liquidations().isEmpty)
    #expect(market.house.funds().insurance == usd(500_000) - debt)
  }
}
