import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct PoolTests {
  let call = Market.option(100_000)
  let put = Market.option(90_000, .put)
  let future = Market.future()
  let alice = AccountID(Market.alice)
  let bob = AccountID(Market.bob)
  let pool = Market.pool

  private func trade(_ market: Market, _ id: InstrumentID, _ lots: Quantity, cash: Amount = 0) -> RejectionCode? {
    market.request { port throws(Rejection) in
      try port.transfer([MovedPosition(instrument: id, quantity: lots)], cash: cash, from: alice, toPool: pool)
    }
  }

  @Test func `POOL-1: pools are the reserved accounts 64 to 255, each opened once`() {
    #expect(AccountID.pool(0).words.3 == 64 && AccountID.pool(191).poolNumber == 191 && AccountID.pool(191).isReserved)
    #expect(![AccountID.pool(192), .pool(255), .escrow, alice].contains { $0.isPool })
    let market = Market.withPool()
    #expect(market.request { port throws(Rejection) in try port.openPool(pool) } == .alreadyExists)
    for other in [AccountID.escrow, .pool(192), bob] {
      #expect(market.request { port throws(Rejection) in try port.openPool(other) } == .unknownAccount)
      #expect(
        market.request { port throws(Rejection) in try port.pay(1, fromPool: other, to: alice) } == .unknownAccount)
    }
    #expect(market.request { port throws(Rejection) in try port.pay(1, from: pool, to: alice) } == .unknownAccount)
    #expect(market.house.portfolio(of: pool) != nil && market.house.portfolio(of: .escrow) == nil)
  }

  @Test func `POOL-1: no action can name a pool`() {
    let market = Market.withPool(holding: [call: 1_000])
    let before = market.pool
    let moved = PositionTransfer(account: pool, positions: [MovedPosition(instrument: call, quantity: -100)], cash: 0)
    #expect(market.act(Market.alice, .transfer(to: pool, amount: 1)).rejection == .unknownAccount)
    #expect(market.act(Market.alice, .transferPositions(moved)).rejection == .unknownAccount)
    let deposit = Deposit(account: pool, amount: 1, reference: .zero)
    #expect(market.act(Market.custodian, .deposit(deposit)).rejection == .badAmount)
    let bid = LiquidationBid(account: pool, share: 1_000_000, leastReward: 0)
    #expect(market.act(Market.bob, .bid(bid)).rejection == .notInLiquidation)
    for signer in [Market.alice, PublicKey(words: pool.words)] {
      var theft = market.transaction(signer, [.transfer(to: alice, amount: 1)])
      theft.account = pool
      market.submit(theft)
      #expect(market.result.outcomes.first?.rejection == .notAuthorized)
    }
    #expect(market.pool == before)
  }

  @Test func `POOL-1: rule 3 applies to cash that leaves a pool`() {
    let market = Market.withPool(holding: [call: -1_000])
    let free = market.pool.equity - market.pool.initialMargin
    func pay(_ amount: Amount) -> RejectionCode? {
      market.request { port throws(Rejection) in try port.pay(amount, fromPool: pool, to: bob) }
    }
    #expect(pay(free + 1) == .insufficientMargin && pay(0) == .badAmount && pay(-1) == .badAmount)
    #expect(pay(.max) == .badAmount)
    market.time += 4 * second
    #expect(pay(1) == .stalePrice)
    market.price(after: 0)
    let rest = market.pool.equity - market.pool.initialMargin
    #expect(pay(rest) == nil && market.account(Market.bob)?.cash == usd(1_000_000) + rest)
    #expect(market.request { port throws(Rejection) in try port.requireMargin(ofPool: pool) } == nil)
    market.price(101_000)
    #expect(market.request { port throws(Rejection) in try port.requireMargin(ofPool: pool) } == .insufficientMargin)
  }

  @Test func `POOL-2: a transfer is at the marks, and leaves both parties margined`() {
    let market = Market.withPool(holding: [call: -1_000, put: 2_000, future: 500])
    #expect(market.pool.equity == usd(100_000) && market.account(Market.alice)?.margin.equity == usd(900_000))
    #expect(market.position(Market.alice, call) == 1_000 && market.position(Market.alice, future) == -500)
    let before = market.pool
    #expect(trade(market, call, -10_000) == .insufficientMargin)
    #expect(trade(market, future, 50_000, cash: usd(800_000)) == .insufficientMargin)
    #expect(trade(market, call, 150) == .badQuantity && trade(market, call, 0) == .badTerms)
    #expect(trade(market, call, .min) == .badTerms && trade(market, call, 100, cash: .min) == .badAmount)
    #expect(trade(market, Market.option(1), 100) == .unknownInstrument)
    #expect(market.pool == before)
    #expect(trade(market, call, -10_000, cash: usd(400_000)) == nil && market.pool.equity == usd(500_000))
    market.time += 4 * second
    #expect(trade(market, call, 100) == .stalePrice)
  }

  @Test func `POOL-3: scenario values and charges give the engine's own margin`() throws {
    for (id, lots) in [(call, Quantity(-1_000)), (put, 1_000), (future, 1_000), (future, -1_000)] {
      let market = Market.withPool(holding: [id: lots])
      let prices = try market.house.prices(of: [id])
      let risk = prices.series[0]
      let worst = try #require(risk.values.map { ($0 - risk.mark) * lots }.min())
      let margin = -worst + abs(lots) * (lots > 0 ? risk.longCharge : risk.shortCharge)
      #expect(risk.values.count == 40 && market.pool.equity == market.pool.portfolio.netCash + lots * risk.mark)
      // The engine adds 1 % of an option's delta, and a charge for size.
      let rest = market.pool.initialMargin - margin
      #expect((0...usd(id == future ? 51 : 600)).contains(rest), "\(rest)")
      #expect(prices.isUsable && prices.forward == usd(100_000))
      #expect(prices.priceRange == market.house.genesis.risk.priceRange * 100_000)
    }
  }

  @Test func `POOL-3: only marked series of one expiry have prices, and old ones are flagged`() throws {
    let market = Market(priced: false)
    #expect(throws: Rejection(.noMark)) { try market.house.prices(of: [call]) }
    market.price()
    for series in [[], [call, call], [call, Market.option(4_000, underlying: 1)]] {
      #expect(throws: Rejection(.badTerms)) { try market.house.prices(of: series) }
    }
    #expect(throws: Rejection(.unknownInstrument)) { try market.house.prices(of: [call, Market.option(1)]) }
    market.time += 4 * second
    market.block([])
    #expect(try !market.house.prices(of: [call, future]).isFresh)
    market.time = Market.friday
    market.block([])
    #expect(throws: Rejection(.instrumentNotOpen)) { try market.house.prices(of: [call]) }
  }

  @Test(arguments: [Duration64.minute, 2 * Duration64.day])
  func `POOL-3: payoffs are known in the block that settles, even if it prunes the series`(delay: Timestamp) {
    let market = Market.withPool(holding: [put: 1_000, future: 1_000])
    let netCash = market.pool.portfolio.netCash
    var payoffs: [[Amount]?] = []
    for time in [Market.friday - second, Market.friday, Market.friday + delay] {
      market.time = time
      market.portBlock([]) { step, port in
        if case .end = step { payoffs.append(port.payoffs(of: [future, Market.option(90_000), put])) }
      }
    }
    #expect(payoffs == [nil, nil, [usd(100), usd(10), 0]])
    #expect(market.house.trading.tables.instruments.contains(future) == (delay == Duration64.minute))
    #expect(market.pool.isFlat && market.pool.cash == netCash + usd(100_000))
  }

  @Test func `A refused request keeps its fee only if it returns`() {
    let market = Market.withPool()
    let thrown = market.request { port throws(Rejection) in
      try port.payFee(usd(1), from: alice)
      throw Rejection(.badOpening)
    }
    #expect(thrown == .badOpening && market.account(Market.alice)?.cash == usd(900_000))
    let refused = market.request { port throws(Rejection) in
      try port.payFee(usd(1), from: alice)
      port.refuse(.badOpening)
    }
    #expect(refused == .badOpening && market.account(Market.alice)?.cash == usd(899_999))
    #expect(market.house.market.portfolios.tables.accounts[AccountKey(SystemAccount.fees.id)]?.cash == usd(1))
    #expect(market.request { _ in } == nil)
  }
}
