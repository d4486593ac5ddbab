// Fee tiers and rebates (F1 to F3).

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct FeeTests {
  let call = Market.option(100_000)
  /// An hour of market time passes in a second, so that a day is 24 rounds.
  let market: Market

  static let schedule = FeeSchedule(
    days: 2,
    tiers: [
      FeeTier(turnover: usd(50_000), taker: 200, maker: 0), FeeTier(turnover: usd(250_000), taker: 150, maker: -50),
    ])

  init() {
    var genesis = Market.genesis(rate: 3_600)
    genesis.fees = Self.schedule
    market = Market(genesis)
  }

  /// Alice buys from Bob's resting offer; what each paid.
  @discardableResult func trade(_ lots: Quantity, _ instrument: InstrumentID? = nil) -> [Amount] {
    market.order(Market.bob, .sell, instrument ?? call, lots, at: 2_000)
    market.order(Market.alice, .buy, instrument ?? call, lots, at: 2_000)
    return fees()
  }

  func fees() -> [Amount] {
    for event in market.result.events {
      if case .trade(let trade) = event.kind { return [trade.takerFee, trade.makerFee] }
    }
    return []
  }

  func nextDay() { for _ in 0..<24 { market.price() } }

  @Test func `F1: the turnover of the days before decides, not that of today`() {
    #expect(trade(1_000) == [usd(30), usd(10)])
    #expect(trade(1_000) == [usd(30), usd(10)])
    let view = market.account(Market.alice)?.fees
    #expect(view?.tier == 0 && view?.rates == FeeRates(taker: 300, maker: 100))
    #expect(view?.turnover == 0 && view?.today == usd(200_000))
    nextDay()
    #expect(market.account(Market.alice)?.fees.turnover == usd(200_000))
    #expect(trade(1_000) == [usd(20), 0])
    nextDay()
    // 300,000 in two days: Bob is paid 5 for a contract.
    let (cash, house) = (market.account(Market.bob)?.cash ?? 0, market.house.account(SystemAccount.fees.id)?.cash ?? 0)
    #expect(trade(1_000) == [usd(15), usd(-5)])
    #expect(market.account(Market.bob)?.cash == cash + usd(2_005))
    #expect(market.house.account(SystemAccount.fees.id)?.cash == house + usd(10))
    // The first day no longer counts: 200,000 are left, and a day later 100,000.
    nextDay()
    #expect(market.account(Market.bob)?.fees.turnover == usd(200_000) && market.account(Market.bob)?.fees.tier == 1)
  }

  @Test func `F1: who does not trade falls back without a command, and a restart knows the tiers`() {
    trade(3_000)
    nextDay()
    #expect(market.account(Market.carol)?.fees.tier == 0 && market.account(Market.alice)?.fees.tier == 2)
    market.house.rebuildIndices()
    #expect(market.account(Market.alice)?.fees.tier == 2)
    nextDay()
    #expect(market.account(Market.alice)?.fees.tier == 2)
    nextDay()
    #expect(market.account(Market.alice)?.fees.tier == 0)
  }

  @Test func `F1: what an owner's accounts turn over counts for all of them`() {
    let sub = AccountID(subAccount: 1, of: AccountID(Market.alice))
    market.act(Market.alice, .openSubAccount(1), .transfer(to: sub, amount: usd(100_000)))
    trade(1_000)
    nextDay()
    #expect(market.house.account(sub)?.fees.tier == 1)
    market.order(Market.bob, .sell, call, 2_000, at: 2_000)
    var transaction = market.transaction(
      Market.alice, [.place(PlaceOrder(instrument: call, side: .buy, quantity: 2_000, price: usd(2_000)))])
    transaction.account = sub
    market.submit(transaction)
    #expect(fees() == [usd(40), 0])
    #expect(market.account(Market.alice)?.fees.today == usd(200_000))
  }

  @Test func `F1: contracts that are worth nothing buy no tier`() {
    let cheap = Market.option(110_000)
    market.order(Market.bob, .sell, cheap, 1_000, at: 1)
    market.order(Market.alice, .buy, cheap, 1_000, at: 1)
    // An eighth of a dollar each, which is the fee of 416.67 at 0.03 %, and not of 100,000.
    #expect(fees() == [125_000, 125_000])
    #expect(market.account(Market.alice)?.fees.today == 416_666_666)
    #expect(market.account(Market.bob)?.fees.today == 416_666_666)
  }

  @Test func `F1: makers who call an auction to trade with each other for nothing buy no tier`() {
    trade(1_000)
    nextDay()
    #expect(market.account(Market.alice)?.fees.rates.maker == 0)
    market.act(Market.authority, .setState(call, .auction))
    market.order(Market.bob, .sell, call, 5_000, at: 2_000)
    market.order(Market.alice, .buy, call, 5_000, at: 2_000)
    market.act(Market.authority, .setState(call, .open))
    market.price()
    #expect(fees() == [0, 0])
    #expect(market.account(Market.alice)?.fees.today == 0 && market.account(Market.bob)?.fees.today == 0)
    nextDay()
    #expect(market.account(Market.alice)?.fees.tier == 1)
  }

  @Test func `F1: what is undone was not turned over`() {
    market.order(Market.bob, .sell, call, 1_000, at: 2_000)
    let state = market.state().count
    let buy = PlaceOrder(instrument: call, side: .buy, quantity: 1_000, price: usd(2_000))
    let bad = PlaceOrder(instrument: call, side: .buy, quantity: 1_000, price: 1)
    #expect(market.act(Market.alice, .place(buy), .place(bad), mode: .allOrNothing).rejection == .badPrice)
    #expect(market.account(Market.alice)?.fees.today == 0 && market.state().count >= state)
    #expect(market.account(Market.bob)?.fees.today == 0)
  }

  @Test func `F2, INV-18: a rebate is capped like the fee that pays for it`() {
    trade(3_000)
    nextDay()
    // A call at 10: a contract's fees are at most 1.25.
    let cheap = Market.option(110_000)
    market.order(Market.bob, .sell, cheap, 1_000, at: 10)
    market.order(Market.alice, .buy, cheap, 1_000, at: 10)
    #expect(fees() == [1_250_000, -1_250_000])
  }

  @Test func `F2: in an auction both pay as makers, and nobody is paid`() {
    trade(3_000)
    nextDay()
    market.act(Market.authority, .setState(call, .auction))
    market.order(Market.bob, .sell, call, 1_000, at: 2_000)
    market.order(Market.alice, .buy, call, 1_000, at: 2_000)
    market.order(Market.carol, .buy, call, 1_000, at: 2_100)
    market.act(Market.authority, .setState(call, .open))
    market.price()
    // Carol has no tier: she pays 10, Bob nothing.
    #expect(fees().sorted() == [0, usd(10)])
  }

  @Test func `F1: a question about margin knows the tier`() throws {
    trade(1_000)
    nextDay()
    var question = WhatIf()
    question.trades = [.init(instrument: call, lots: 1_000, price: usd(2_000))]
    #expect(try market.house.whatIf(AccountID(Market.alice), question).fees == usd(20))
  }

  @Test func `F3: open orders reserve the fee of those without a tier`() {
    trade(1_000)
    nextDay()
    let sub = AccountID(subAccount: 1, of: AccountID(Market.alice))
    market.act(Market.alice, .openSubAccount(1), .transfer(to: sub, amount: usd(100_000)))
    func act(_ action: Action) {
      var transaction = market.transaction(Market.alice, [action])
      transaction.account = sub
      market.submit(transaction)
    }
    // Without scenarios a margin is what can be lost, and fees.
    act(.setMarginMode(collateralised: true))
    act(.place(PlaceOrder(instrument: Market.option(90_000, .put), side: .sell, quantity: 1_000, price: usd(1_000))))
    #expect(market.house.account(sub)?.fees.rates.taker == 200)
    #expect(market.house.account(sub)?.margin.initial == usd(89_000 + 30))
  }

  @Test func `F2, INV-18: a schedule under which the house could pay is no genesis`() {
    func fault(_ tiers: [FeeTier], days: Int64 = 30) -> String? {
      var genesis = Market.genesis()
      genesis.fees = FeeSchedule(days: days, tiers: tiers)
      return genesis.fault()
    }
    #expect(fault(Self.schedule.tiers) == nil)
    #expect(fault([FeeTier(turnover: 1, taker: 100, maker: -101)]) != nil)
    #expect(fault([FeeTier(turnover: 1, taker: 301, maker: 0)]) != nil)
    #expect(fault([FeeTier(turnover: 1, taker: .min, maker: .min)]) != nil)
    #expect(fault([FeeTier(turnover: 0, taker: 100, maker: 0)]) != nil)
    #expect(fault(Self.schedule.tiers.reversed()) != nil)
    #expect(fault([], days: 0) != nil && fault([], days: 91) != nil)
  }
}
