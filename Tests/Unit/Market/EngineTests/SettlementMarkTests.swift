// Marks, margin and bands while the settlement price is being averaged: MARK-1.

import Clearing
import Ledger
import Pricing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct SettlementMarkTests: SettlementMarkFixture {
  private let call: InstrumentID = Market.option(100_000)

  @Test func `MARK-1: an early fall counts almost in full, and still liquidates`() {
    let market: Market = market(left: 1_711)
    for _ in 0..<5 { market.price(88_000) }
    #expect(mark(market, future) == usd(88_600) && wasLiquidated(market))
  }

  @Test func `MARK-1: on a fast clock marks follow the forward until the last half hour`() {
    let market: Market = Market(rate: 3_600)
    market.time = start + 80 * second
    for _ in 0..<14 { market.price() }
    // An hour is left, and the rounds so far all count towards the settlement price.
    market.price(90_000)
    #expect(mark(market, future) == usd(90_000))
  }

  @Test func `MARK-1: prices from before a long stop fix nothing`() {
    let market: Market = market(left: 1_890)
    market.price(120_000, after: 1_870 * second)
    #expect(mark(market, future) == usd(120_000))
    // Ten of the twenty seconds that the mean now has are fixed.
    market.price(130_000, after: 10 * second)
    #expect(mark(market, future) == usd(125_000))
  }

  @Test func `MARK-1: a forward that is blended already is not damped again`() {
    let market: Market = market(left: 901)
    market.time += second
    var said: Observation = market.observation(110_000, 4_000)
    said.surfaces[0].forward = usd(105_000)
    market.block(Market.validators.map { market.input(market.transaction($0, [.observe(said)])) })
    #expect(mark(market, future) == usd(105_000))
  }

  @Test func `MARK-1: a hedge in the expiring future loses its credit as it is fixed`() throws {
    let later: InstrumentID = Market.future(expiry: Market.friday + 7 * Duration64.day)
    let market = market(left: 180)
    market.act(Market.authority, .list([Listing(instrument: later, tick: 500_000, lot: 1)]))
    market.order(Market.carol, .sell, later, 1_000, at: 100_000)
    #expect(market.order(Market.bob, .buy, later, 1_000, at: 100_000)?.state == .filled)
    // Nine tenths of the later future are uncovered.
    #expect(try #require(market.account(Market.bob)).margin.initial > usd(17_000))
  }

  @Test func `MARK-1: time value, Greeks and orders in volatility follow the open share`() throws {
    let market = market(left: 900)
    // At a volatility of 60 %, 900 seconds give the call a time value of 127.87. Half of the average is still open.
    #expect(abs(2 * (try #require(mark(market, call))) - 127_870_000) <= 10_000)
    #expect(market.house.greeks(future)?.values.delta == 500_000_000_000)
    market.price(100_100)
    let expected: Price = try #require(mark(market, call))
    let greeks: InstrumentGreeks = try #require(market.house.greeks(call))
    #expect(abs(greeks.values.price - expected) <= 500 && greeks.forward == mark(market, future))
    let order: PlaceOrder = PlaceOrder(instrument: call, side: .buy, quantity: 100, price: 0)
    let bid: Action = .placeInVolatility(VolatilityOrder(order: order, volatility: greeks.volatility / 1_000))
    let price: Price = try #require(market.act(Market.carol, bid).orders.first?.price)
    #expect(abs(price - expected) <= 11_000)
  }

  @Test func `MARK-1: bands narrow around the expected settlement price`() {
    var trading: TradingRules = TradingRules()
    trading.limitOfIndex = 10_000
    let market: Market = market(left: 901, trading: trading)
    market.price(110_000)
    // Half of 1 % of the index above 105,000.
    #expect(market.order(Market.carol, .buy, future, 1, at: 105_551)?.error == .outsideBand)
    #expect(market.order(Market.carol, .buy, future, 1, at: 105_550)?.state == .open)
  }

  @Test(arguments: [(901, 1), (1_850, 0), (1_850, 9), (1_850, 950)] as [(Int64, Int64)])
  func `MARK-1: a what-if answer is what the next round brings`(left: Int64, seconds: Int64) throws {
    let market: Market = market(left: left)
    var question: WhatIf = WhatIf()
    question.moves = [WhatIf.Move(underlying: 0, spot: -20_000, time: seconds * second)]
    let view: WhatIfView = try market.house.whatIf(AccountID(Market.bob), question)
    #expect(view.before == market.account(Market.bob))
    market.price(98_000, after: max(1, seconds) * second)
    #expect(view.after.margin == market.account(Market.bob)?.margin)
  }

  @Test(arguments: [60, 10] as [Int64])
  func `MARK-1: a what-if move from days before sees the same window as one from inside it`(left: Int64) throws {
    func margin(from seconds: Int64) throws -> MarginView {
      var question: WhatIf = WhatIf()
      question.moves = [WhatIf.Move(underlying: 0, spot: -120_000, time: (seconds - left) * second)]
      let market: Market = market(left: 1_900)
      for gone in stride(from: 1_890 as Int64, through: seconds, by: -10) {
        market.price(after: Market.friday - gone * second - market.time)
      }
      return try market.house.whatIf(AccountID(Market.alice), question).after.margin
    }
    let (far, near): (MarginView, MarginView) = (try margin(from: 4 * 86_400 - 1), try margin(from: 100))
    #expect(far == near && far.equity > usd(21_000))
  }

  @Test func `MARK-1, LIQ-5: a late slice pays the open share of its fee`() {
    let market: Market = market(left: 91)
    let spare: Amount = market.account(Market.alice)?.margin.excess ?? 0
    #expect(market.act(Market.alice, .transfer(to: AccountID(Market.bob), amount: spare)).rejection == nil)
    // Of 950 the fall takes 400, which leaves less than the maintenance margin.
    market.price(92_000)
    // The bid is above the mark of 99,600, so the sale's limit has room for the whole fee (STOP-4).
    market.order(Market.carol, .buy, future, 1_000, at: 99_700)
    market.price(92_000)
    let sold = market.position(Market.carol, future)
    // A twentieth of 0.5 % of the index is 23 USD for a contract.
    #expect(sold > 0 && market.house.funds().insurance == sold * usd(23) / 1_000)
  }

  @Test func `MARK-1: a restart and a rollback give the same marks and margin`() {
    let market: Market = market(left: 600)
    market.price(97_000)
    let before: AccountView? = market.account(Market.alice)
    market.house.rebuildIndices()
    #expect(market.account(Market.alice) == before)
    market.time += second
    let said: Action = .observe(market.observation(120_000, 4_000))
    market.block(Market.validators.map { market.input(market.transaction($0, [said])) }, release: false)
    #expect(market.account(Market.alice) != before)
    var changes: [RecordChange] = []
    market.house.rollbackBlock(into: &changes)
    #expect(market.account(Market.alice) == before)
  }

  @Test func `MARK-1: an upgrade inside the window moves marks and ends margin calls in its block`() {
    let market: Market = market(version: 1, left: 61)
    let from: Height = market.scheduleUpgrade()
    while market.height < from - 2 { market.block([]) }
    market.price(91_000)
    #expect(market.account(Market.alice)?.margin.mode == .marginCall)
    market.block([], release: false)
    #expect(mark(market, future) == usd(99_700) && market.account(Market.alice)?.margin.mode == .standard)
    var changes: [RecordChange] = []
    market.house.rollbackBlock(into: &changes)
    #expect(mark(market, future) == usd(91_000))
  }

  @Test(arguments: [false, true])
  func `SETTLE-1, SEAL-9: the upgrade moves marks once no batch is locked, with or without a restart`(isLocked: Bool) {
    let sealed = SealedMarket(Market.genesis(rate: 600), version: 2)
    let market = sealed.market
    // A round is ten minutes, and the expiry is in round 576.
    market.time = start + 540 * second
    for round in 541...575 { market.price(round < 573 ? 100_000 : 90_000) }
    let from = market.scheduleUpgrade()
    sealed.block(isLocked ? [sealed.envelope(Market.alice, [futureOrder(.buy, 1)])] : [])
    while market.height < from { sealed.block() }
    #expect(mark(market, future) == usd(isLocked ? 99_000 : 90_000))
    #expect(restarted(&market.house).instrument(future)?.markPrice == mark(market, future))
    if isLocked { sealed.open() }
    #expect(mark(market, future) == usd(90_000))
    market.price(90_000)
    #expect(market.house.instrument(future)?.settlementPrice == usd(90_000))
  }
}
