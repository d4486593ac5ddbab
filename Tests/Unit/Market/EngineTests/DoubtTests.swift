// DOUBT-1 to DOUBT-5. Each test also runs under version 2, which takes the step that version 3 refuses.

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
  private func market(_ version: ProtocolVersion, funds: Int64 = 100_000) -> Market {
    let market = Market(Market.genesis(funds: funds, liquidation: LiquidationParameters()), version: version)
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

  /// Stored blocks replay on this.
  @Test(arguments: 2...newestProtocolVersion, [false, true])
  func `DOUBT-1: an account's prices are judged again after a round only from version 4`(
    version: ProtocolVersion, askedBefore: Bool
  ) {
    let market = market(version)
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
    #expect(market.result.outcomes.last?.errors.map(\.code) == (askedBefore && version < 4 ? [] : [.stalePrice]))
  }

  @Test func `DOUBT-1: doubt is not age, and no earlier moment removes it`() throws {
    let market = market(newestProtocolVersion)
    dispute(market, 90_000)
    let standing = try #require(market.house.priceStanding(of: future))
    #expect(standing.isInDoubt && standing.time == market.time)
    for use in [PriceUse.trade, .listing, .irreversible, .liquidation] {
      #expect(!standing.permits(use, at: market.time - 2 * second, under: ProtocolRules(version: 3)))
      #expect(standing.permits(use, at: market.time - 2 * second, under: ProtocolRules(version: 2)))
    }
    #expect(market.house.pricesPermit(.reduce, for: future))
  }

  @Test(arguments: 2...newestProtocolVersion)
  func `DOUBT-1: no strike is listed around an index in doubt`(version: ProtocolVersion) {
    let market = market(version)
    dispute(market, 10_000)
    var rule = ListingRule(underlying: 0)
    (rule.days, rule.strikes, rule.step, rule.tick, rule.lot) = (1, 1, 20_000, usd(5), 10)
    let before = market.house.trading.tables.instruments.count
    #expect(market.act(Market.authority, .setListingRule(rule)).rejection == nil)
    #expect((market.house.trading.tables.instruments.count == before) == (version >= 3))
    market.price()
    #expect(market.house.trading.tables.instruments.count > before)
  }

  @Test(arguments: 2...newestProtocolVersion)
  func `DOUBT-2: in the grace traders can trade and top up, but take nothing out`(version: ProtocolVersion) {
    let market = market(version)
    market.price(after: 11 * second)
    let refusal: RejectionCode? = version >= 3 ? .stalePrice : nil
    #expect(market.act(alice, .withdraw(amount: usd(1), destination: [])).rejection == refusal)
    #expect(market.act(alice, .transfer(to: AccountID(carol), amount: usd(1))).rejection == refusal)
    #expect(market.act(carol, .withdraw(amount: usd(1), destination: [])).rejection == nil)
    #expect(market.act(alice, .transfer(to: AccountID(bob), amount: usd(1))).rejection == nil)
    let order = PlaceOrder(instrument: future, side: .buy, quantity: 1, price: usd(99_000))
    #expect(market.act(alice, .place(order)).rejection == nil)
    for _ in 0..<60 { market.price() }
    #expect(market.act(alice, .withdraw(amount: usd(1), destination: [])).rejection == nil)
  }

  @Test func `DOUBT-2: a first order in the grace counts at once`() {
    let market = market(newestProtocolVersion)
    market.price(after: 11 * second)
    let withdrawal = Action.withdraw(amount: usd(1), destination: [])
    let order = PlaceOrder(instrument: future, side: .buy, quantity: 1, price: usd(99_000))
    let outcome = market.act(carol, withdrawal, .place(order), withdrawal)
    #expect(outcome.withdrawals.count == 1 && outcome.errors.map(\.code) == [.stalePrice])
  }

  @Test(arguments: 2...newestProtocolVersion)
  func `DOUBT-4: a shortfall that only a mark in doubt shows starts no liquidation`(version: ProtocolVersion) {
    let market = market(version, funds: 30_000)
    let ether = Market.option(4_000, underlying: 1)
    market.order(alice, .sell, ether, 1_000, at: 100)
    market.order(carol, .buy, ether, 1_000, at: 100)
    var acted = false
    for _ in 0..<3 {
      dispute(market, 40_000)
      acted = acted || hasActed(market)
    }
    #expect(acted == (version == 2))
  }

  @Test(arguments: [2, 3] as [ProtocolVersion])
  func `DOUBT-4: a haircut waits for the end of the grace`(version: ProtocolVersion) {
    let later = Market.future(expiry: Market.friday + Duration64.day)
    var genesis = Market.genesis(funds: 30_000, liquidation: LiquidationParameters())
    genesis.listings.append(Listing(instrument: later, tick: 500_000, lot: 1))
    let market = Market(genesis, version: version)
    for (seller, buyer, instrument, lots) in [(alice, bob, future, 1_000), (carol, bob, later, 100)] {
      market.order(seller, .sell, instrument, Quantity(lots), at: 100_000)
      market.order(buyer, .buy, instrument, Quantity(lots), at: 100_000)
    }
    market.price(131_000, after: Market.friday - 5 * second - market.time)
    for _ in 0..<10 { market.price(131_000) }
    #expect(market.position(alice, future) == 0)
    #expect((market.house.defaults.claims.count == 0) == (version == 3))
    for _ in 0..<55 { market.price(131_000) }
    #expect(
      market.house.defaults.claims.count > 0
        && market.house.market.portfolios.tables.accounts[AccountKey(AccountID(alice))]?.cash == 0)
  }

  @Test(arguments: 2...newestProtocolVersion)
  func `DOUBT-5: rounds in doubt do not move the settlement price`(version: ProtocolVersion) throws {
    let market = market(version)
    market.price(after: Market.friday - 20 * second - market.time)
    for _ in 0..<20 { dispute(market, 90_000) }
    let price = try #require(market.house.instrument(future)?.settlementPrice)
    #expect(price == usd(version >= 3 ? 100_000 : 90_500))
  }
}
