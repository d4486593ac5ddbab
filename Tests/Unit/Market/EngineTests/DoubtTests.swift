// What may and may not happen while prices are in doubt, or in the grace after an outage.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct DoubtTests {
  private let future = Market.future()
  private let alice = Market.alice
  private let bob = Market.bob
  private let carol = Market.carol

  /// Alice is long one future of Bob's.
  private func market(funds: Int64 = 100_000) -> Market {
    let market = Market(Market.genesis(funds: funds, liquidation: LiquidationParameters()))
    market.order(bob, .sell, future, 1_000, at: 100_000)
    market.order(alice, .buy, future, 1_000, at: 100_000)
    return market
  }

  /// One second later, two validators report this price for BTC and two 100,000.
  private func dispute(_ market: Market, _ btc: Int64) {
    market.time += second
    market.block(
      Market.validators.enumerated().map { seat, validator in
        market.input(market.transaction(validator, [.observe(market.observation(seat < 2 ? btc : 100_000, 4_000))]))
      })
  }

  private func hasActed(_ market: Market) -> Bool {
    market.result.events.contains { if case .liquidation = $0.kind { true } else { false } }
  }

  @Test(arguments: [false, true])
  func `DOUBT-1: an account's prices are judged again after a round in the same block`(askedBefore: Bool) {
    let market = market()
    market.house.rebuildsBeforeTransactions = true
    market.time += second
    var sent = Market.validators.enumerated().map { seat, validator in
      market.transaction(validator, [.observe(market.observation(seat < 2 ? 90_000 : 100_000, 4_000))])
    }
    sent.append(market.transaction(alice, [.withdraw(amount: usd(1), destination: [1])]))
    let block = BlockInput(height: market.height + 1, timestamp: market.time, transactions: sent.map(market.input))
    market.house.apply(block, into: &market.result) { step, port in
      if askedBefore, case .begin = step { _ = port.pricesPermit(.irreversible, for: AccountID(alice)) }
    }
    #expect(market.result.outcomes.last?.errors.map(\.code) == [.stalePrice])
  }

  @Test func `DOUBT-1: doubt is not age, and no earlier moment removes it`() throws {
    let market = market()
    dispute(market, 90_000)
    let standing = try #require(market.house.priceStanding(of: future))
    #expect(standing.isInDoubt && standing.time == market.time)
    for use in [PriceUse.trade, .listing, .irreversible, .liquidation] {
      #expect(!standing.permits(use, at: market.time - 2 * second, under: market.house.rules))
    }
  }

  @Test func `DOUBT-1: no strike is listed around an index in doubt`() {
    let market = market()
    dispute(market, 10_000)
    var rule = ListingRule(underlying: 0)
    (rule.days, rule.strikes, rule.step, rule.tick, rule.lot) = (1, 1, 20_000, usd(5), 10)
    let before = market.house.trading.tables.instruments.count
    #expect(market.act(Market.authority, .setListingRule(rule)).rejection == nil)
    #expect(market.house.trading.tables.instruments.count == before)
    market.price()
    #expect(market.house.trading.tables.instruments.count > before)
  }

  @Test func `DOUBT-2: in the grace traders can trade and top up, but take nothing out`() {
    let market = market()
    market.price(after: 11 * second)
    #expect(market.act(alice, .withdraw(amount: usd(1), destination: [])).rejection == .stalePrice)
    #expect(market.act(alice, .transfer(to: AccountID(carol), amount: usd(1))).rejection == .stalePrice)
    #expect(market.act(carol, .withdraw(amount: usd(1), destination: [])).rejection == nil)
    #expect(market.act(alice, .transfer(to: AccountID(bob), amount: usd(1))).rejection == nil)
    let order = PlaceOrder(instrument: future, side: .buy, quantity: 1, price: usd(99_000))
    #expect(market.act(alice, .place(order)).rejection == nil)
    for _ in 0..<60 { market.price() }
    #expect(market.act(alice, .withdraw(amount: usd(1), destination: [])).rejection == nil)
  }

  @Test func `DOUBT-2: a first order in the grace counts at once`() {
    let market = market()
    market.price(after: 11 * second)
    let withdrawal = Action.withdraw(amount: usd(1), destination: [])
    let order = PlaceOrder(instrument: future, side: .buy, quantity: 1, price: usd(99_000))
    let outcome = market.act(carol, withdrawal, .place(order), withdrawal)
    #expect(outcome.withdrawals.count == 1 && outcome.errors.map(\.code) == [.stalePrice])
  }

  @Test func `STOP-2: a shortfall that only a mark in doubt shows starts no liquidation`() {
    let market = market(funds: 30_000)
    let ether = Market.option(4_000, underlying: 1)
    market.order(alice, .sell, ether, 1_000, at: 100)
    market.order(carol, .buy, ether, 1_000, at: 100)
    for _ in 0..<3 {
      dispute(market, 40_000)
      #expect(!hasActed(market))
    }
  }

  @Test func `DOUBT-5: rounds in doubt do not move the settlement price`() throws {
    let market = market()
    market.price(after: Market.friday - 20 * second - market.time)
    for _ in 0..<20 { dispute(market, 90_000) }
    let price = try #require(market.house.instrument(future)?.settlementPrice)
    #expect(price == usd(100_000))
  }
}
