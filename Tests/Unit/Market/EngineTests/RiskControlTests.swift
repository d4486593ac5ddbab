// Measures for an underlying. Carol is the risk manager, and also trades.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

private func impose(_ kind: Measure.Kind, by percent: UInt16 = 0, seconds: UInt32 = 0) -> MeasureChange {
  .impose(Measure(kind, of: 0, raisePercent: percent, reason: "a fork"), seconds: seconds)
}

extension Market {
  fileprivate static func managed(
    trading: TradingRules = TradingRules()
  ) -> Market {
    let market = Market(
      genesis(funds: 250_000, liquidation: LiquidationParameters(), trading: trading))
    market.vote(.role(.riskManager, carol))
    market.order(bob, .sell, future(), 10_000, at: 100_000)
    #expect(market.order(alice, .buy, future(), 10_000, at: 100_000)?.state == .filled)
    return market
  }

  fileprivate func vote(_ change: MarketChange) {
    let id = house.statistics.nextChange
    let actions = [Action.proposeChange(.market(change)), .approveChange(id), .approveChange(id)]
    block(zip(Self.validators, actions).map { input(transaction($0, [$1])) })
    #expect(result.outcomes[0].rejection == nil)
    submit()
  }

  @discardableResult fileprivate func ask(_ change: MeasureChange, as signer: PublicKey = Market.carol)
    -> RejectionCode?
  {
    act(signer, .measure(change)).rejection
  }

  fileprivate var controls: RiskControls { house.terms.controls }
}

@Suite struct RiskControlTests {
  private let alice = Market.alice, bob = Market.bob, carol = Market.carol, future = Market.future()
  private let resume: MeasureChange = .lift(underlying: 0, kind: nil)

  @Test func `HALT-1, HALT-2: the risk manager only tightens, and the listing authority lifts only its own`() {
    let market = Market.managed()
    #expect(market.ask(impose(.halt), as: alice) == .notAuthorized)
    #expect(market.ask(impose(.margin, by: 5), as: Market.authority) == .notAuthorized)
    let invalid = [
      Measure(.halt, of: 2, reason: ""), Measure(.halt, of: 0, reason: "\u{1b}[2J"),
      Measure(.margin, of: 0, reason: ""),
    ]
    for measure in invalid { #expect(market.ask(.impose(measure, seconds: 0)) == .badTerms) }
    #expect(market.act(carol, .measure(impose(.halt)), .cancel(.all)).rejection == .mixedActions)
    #expect(market.ask(impose(.halt)) == nil && market.ask(impose(.halt), as: Market.authority) == nil)
    #expect(market.ask(resume) == .notAuthorized && market.ask(resume, as: Market.authority) == nil)
    #expect(market.ask(resume, as: Market.authority) == .notAuthorized)
    market.vote(.role(.riskManager, .zero))
    #expect(market.controls.halts(0) && market.ask(impose(.reduceOnly)) == .notAuthorized)
    market.vote(.measure(resume))
    #expect(market.controls == RiskControls())
  }

  @Test func `HALT-3, HALT-4: a measure lapses in running time unless it is confirmed, and cannot be renewed`() {
    let market = Market.managed()
    #expect(market.ask(impose(.halt, seconds: 3_601)) == .badTerms)
    #expect(market.ask(impose(.halt)) == nil && market.ask(impose(.margin, by: 20)) == nil)
    market.detectsOutages = true
    market.price(after: 2 * Duration64.hour)
    market.detectsOutages = false
    #expect(market.ask(impose(.halt)) == .badTerms && market.ask(impose(.margin, by: 10)) == .badTerms)
    #expect(market.ask(impose(.margin, by: 50)) == nil)
    market.vote(.measure(impose(.margin, by: 20)))
    market.price(after: 3_597 * second)
    #expect(market.controls.halts(0) && market.controls.marginRaisePpm(of: 0) == 500_000)
    market.price()
    #expect(!market.controls.halts(0) && market.controls.marginRaisePpm(of: 0) == 200_000)
    #expect(market.ask(impose(.halt)) == .tooEarly)
    market.price(after: 5 * Duration64.hour)
    #expect(market.ask(impose(.halt)) == nil)
    market.vote(.measure(impose(.halt)))
    #expect(market.controls.measures.map(\.until) == [nil, nil])
  }

  @Test func `HALT-5: a halt holds for later listings and after a restart, while cancels and expiry go on`() {
    let market = Market.managed()
    let (late, sale) = (
      Market.option(120_000), PlaceOrder(instrument: future, side: .sell, quantity: 1, price: usd(99_000))
    )
    let bid = market.order(bob, .buy, future, 1, at: 99_000)?.id ?? 0
    market.ask(impose(.halt), as: Market.authority)
    market.act(Market.authority, .list([Listing(instrument: late, tick: 10_000, lot: 1)]), .setState(future, .open))
    market.house = restarted(&market.house)
    market.price()
    #expect(market.house.instrument(late)?.state == .halted)
    #expect(market.order(carol, .buy, late, 1, at: 10)?.error == .instrumentNotOpen)
    #expect(market.act(alice, .place(sale)).rejection == .instrumentNotOpen)
    #expect(
      market.act(bob, .amend(AmendOrder(order: .order(bid), quantity: 2, price: usd(99_000)))).rejection
        == .instrumentNotOpen)
    let transfer = PositionTransfer(
      account: AccountID(subAccount: 1, of: AccountID(alice)),
      positions: [MovedPosition(instrument: future, quantity: 1)], cash: usd(100))
    #expect(
      market.act(alice, .openSubAccount(1), .transferPositions(transfer)).errors.map(\.code) == [.instrumentNotOpen])
    #expect(market.order(carol, .buy, Market.option(4_000, underlying: 1), 1, at: 10)?.state == .open)
    #expect(market.act(bob, .cancel(.order(bid))).orders.first?.state == .cancelled)
    market.time = Market.friday - 3 * second
    for _ in 0..<5 { market.price() }
    #expect(market.controls.halts(0) && market.position(alice, future) == 0)
  }

  @Test func `HALT-5: a block that is rolled back takes its halt with it`() {
    let market = Market.managed()
    market.block([market.input(market.transaction(carol, [.measure(impose(.halt))]))], release: false)
    #expect(market.controls.halts(0))
    var changes: [RecordChange] = []
    market.house.rollbackBlock(into: &changes)
    #expect(market.house.instrument(future)?.state == .open)
  }

  @Test func `HALT-6: under reduce-only, an order from before opens no position either`() {
    let market = Market.managed()
    market.order(carol, .buy, future, 100, at: 100_000)
    market.ask(impose(.reduceOnly))
    #expect(market.order(alice, .buy, future, 1, at: 99_000)?.error == .notReducing)
    market.order(bob, .buy, future, 100, at: 99_900)
    #expect(market.order(alice, .sell, future, 100, at: 99_900)?.state == .filled)
    #expect(market.position(carol, future) == 0 && market.position(bob, future) == -9_900)
  }

  @Test func `HALT-7: trading resumes through an auction, and an instrument's own halt stays`() {
    var trading = TradingRules()
    trading.outageAuction = 2 * second
    let market = Market.managed(trading: trading)
    market.act(Market.authority, .setState(Market.option(100_000), .halted))
    market.ask(impose(.halt, seconds: 1))
    market.price()
    #expect(market.house.instrument(future)?.state == .auction)
    market.price(after: 2 * second)
    #expect(market.house.instrument(future)?.state == .open)
    #expect(market.house.instrument(Market.option(100_000))?.state == .halted)
  }

  @Test(arguments: Measure.Kind.allCases)
  func `HALT-7: an order that its owner could not move does not trade at its old price`(kind: Measure.Kind) {
    let market = Market.managed()
    let passed = market.order(alice, .buy, future, 100, at: 99_900)?.id ?? 0
    market.order(alice, .buy, future, 100, at: 98_000)
    market.ask(impose(kind, by: kind == .margin ? 400 : 0, seconds: 2))
    market.price(99_000)
    let move = AmendOrder(order: .order(passed), quantity: 0, price: usd(98_900))
    #expect(market.act(alice, .amend(move)).rejection != nil)
    market.price(99_000, after: 2 * second)
    #expect(market.order(carol, .sell, future, 100, at: 99_900)?.state == .open)
    #expect(market.order(carol, .sell, future, 100, at: 98_000)?.state == .filled)
  }

  @Test(arguments: [1, 2]) func `HALT-7: closing orders outlast reduce-only, unless together they open a position`(
    count: Int
  ) {
    let market = Market.managed()
    for _ in 0..<count { #expect(market.order(alice, .sell, future, 6_000, at: 99_900)?.state == .open) }
    market.ask(impose(.reduceOnly, seconds: 1))
    market.price(after: 2 * second)
    #expect(market.house.trading.tables.orders.count == (count == 1 ? 1 : 0))
  }

  /// Only Carol is left to buy, although her raise has just lapsed. Two percent of the maintenance margin is less than 0.24 USD a lot.
  @Test(arguments: [false, true], [false, true])
  func `HALT-11: a raise does not keep buyers to the first offer, whether or not it is confirmed`(
    isBackstop: Bool, isConfirmed: Bool
  ) {
    let market = Market.managed()
    let bid = PlaceOrder(instrument: future, side: .buy, quantity: 5_000, price: usd(75_500))
    #expect(market.act(carol, isBackstop ? .backstop(limit: usd(200_000)) : .place(bid)).rejection == nil)
    market.ask(impose(.margin, by: 400, seconds: 1))
    if isConfirmed { market.vote(.measure(impose(.margin, by: 400))) }
    for _ in 0..<2 { market.price(77_000) }
    let gain = (market.account(carol)?.margin.equity ?? 0) - usd(250_000)
    #expect(market.position(alice, future) < 5_000)
    #expect(gain > market.position(carol, future) * 240_000)
  }

  /// The offer rises with the count of turns, which a raise does not hold back.
  @Test func `HALT-8, HALT-11, RAISE-3: a bidder in a raise needs the usual margin, but can take no cash out`() {
    let market = Market.managed()
    market.ask(impose(.margin, by: 400))
    for _ in 0..<7 { market.price(82_000) }
    #expect(market.house.defaults.liquidations[AccountKey(AccountID(alice))]?.turns == 6)
    let bid = Action.bid(LiquidationBid(account: AccountID(alice), share: 1_000_000, leastReward: 0))
    market.act(carol, .transfer(to: AccountID(Market.authority), amount: usd(180_000)))
    #expect(market.act(carol, bid).rejection == .insufficientMargin)
    market.act(Market.authority, .transfer(to: AccountID(carol), amount: usd(50_000)))
    #expect(market.act(carol, bid).rejection == nil)
    #expect(market.act(carol, .transfer(to: AccountID(bob), amount: 1)).rejection == .insufficientMargin)
  }

  @Test(arguments: [Measure.Kind.halt, .reduceOnly])
  func `HALT-8: nobody earns from a holder who cannot close, and the stop level still applies`(kind: Measure.Kind) {
    let market = Market.managed()
    market.act(carol, .backstop(limit: usd(200_000)))
    market.order(bob, .buy, future, 10_000, at: 76_900)
    market.ask(impose(kind))
    for _ in 0..<6 { market.price(82_000) }
    let bid = LiquidationBid(account: AccountID(alice), share: 1_000_000, leastReward: 0)
    #expect(market.act(carol, .bid(bid)).rejection == .instrumentNotOpen)
    #expect(market.house.defaults.liquidations[AccountKey(AccountID(alice))]?.turns == 1)
    let equity = market.account(alice)?.margin.equity ?? 0
    market.price(77_000)
    #expect(market.position(alice, future) < 2_000 && market.position(carol, future) == 0)
    #expect(market.account(alice)?.margin.equity == equity - usd(50_000))
  }
}
