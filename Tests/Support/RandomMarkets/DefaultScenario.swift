// Scripted defaults with the results that DEFAULT-1 to DEFAULT-8 promise. Each one fails under version 2, and kills mutants.

public import Clearing
import Ledger
public import Primitives

public enum DefaultScenario: CaseIterable, Sendable {
  case ownerBids, partialBids, cheapestBuyer, barelySolvent, noEquityToSell, thinBook, upgradeBeforeTearUp
  case unhedgedHolder, collateralisedHolder, resetBeforeTearUp, resetBeforeHaircut, worthlessOptions
  case hedgeAgain, dustTearUp, lossDuringRelief, absentHolder
  case hedgeWithSecondKey, emptyFunds, riskAfterRelief

  /// The first expectation that fails. An `observer` sees every block, in place of the model.
  public func violation(version: ProtocolVersion = 3, observer: ((BlockResult, ClearingHouse) -> Void)? = nil)
    -> String?
  {
    let market = DefaultMarket(version: self == .upgradeBeforeTearUp ? 2 : version, hasModel: observer == nil) {
      ($0.auctionTurns, $0.lastTurns) = (4, 10)
      if [.resetBeforeTearUp, .resetBeforeHaircut, .worthlessOptions, .hedgeWithSecondKey, .emptyFunds].contains(self) {
        $0.insurance = 0
      }
    }
    market.observer = observer
    let script = Script(market: market, future: market.instrument(.future))
    switch self {
    case .ownerBids, .partialBids: script.ownerBids(inParts: self == .partialBids)
    case .cheapestBuyer: script.cheapestBuyer()
    case .barelySolvent: script.sale(equity: 500, costing: usd(-500)...0)
    case .noEquityToSell: script.sale(equity: 50, costing: usd(291)...usd(292))
    case .thinBook: script.thinBook()
    case .upgradeBeforeTearUp: script.lastTurn(upgrades: version > 2)
    case .unhedgedHolder, .collateralisedHolder: script.twoHolders(isCollateralised: self == .collateralisedHolder)
    case .resetBeforeTearUp, .resetBeforeHaircut: script.resetEntry(isTornUp: self == .resetBeforeTearUp)
    case .worthlessOptions: script.worthlessOptions()
    case .hedgeWithSecondKey: script.hedgeWithSecondKey()
    case .emptyFunds: script.emptyFunds()
    case .riskAfterRelief: script.riskAfterRelief()
    case .hedgeAgain: script.hedgeAgain()
    case .dustTearUp: script.dustTearUp()
    case .lossDuringRelief: script.lossDuringRelief()
    case .absentHolder: script.absentHolder()
    }
    return market.fault
  }
}

private func usd(_ dollars: Int64) -> Amount { dollars * DefaultMarket.usd }

private struct Script {
  let market: DefaultMarket
  let future: InstrumentID
  let debtor: Int = 1
  let holder: Int = 2
  let other: Int = 3
  let maker: Int = 4

  /// The debtor buys ten futures, and a gap of 19.6 % leaves it this equity and about 121,400 of maintenance margin.
  private func gap(equity: Int64 = -1_000, before: () -> Void = {}) {
    market.trade(debtor, 10_000, future, with: holder)
    before()
    market.withdraw(debtor, leaving: usd(max(195_000, 196_000 + equity)))
    market.run(1, at: usd(100_000) - (market.equity(debtor) - usd(equity)) / 10)
  }

  /// The holder turns its ten short futures into a riskless conversion.
  private func hedge() {
    market.trade(holder, 10_000, market.instrument(.call, strike: usd(100_000)), with: DefaultMarket.bank)
    market.trade(holder, -10_000, market.instrument(.put, strike: usd(100_000)), with: DefaultMarket.bank)
    market.withdraw(holder, leaving: usd(30_000))
  }

  private func tearUpHedge() {
    gap(before: hedge)
    market.run(11)
    market.expect(market.lots(holder, future) == 0 && market.maintenance(holder) > usd(100_000), "a lost hedge")
  }

  private func expectSale(costing cost: ClosedRange<Amount>) {
    market.expect(market.lots(maker, future) == 10_000 && market.lots(holder, future) == -10_000, "a sale to the maker")
    market.expect(cost.contains(market.cost), "a cost of \(cost), not \(market.cost)")
  }

  private func isLiquidated(_ trader: Int) -> Bool {
    market.events.contains {
      if case .liquidation(let turn) = $0 { turn.account == DefaultMarket.id(trader) } else { false }
    }
  }

  private func paid(by trader: Int) -> Amount {
    market.events.reduce(0) {
      if case .waterfall(_, _, DefaultMarket.id(trader), let paid) = $1 { $0 + paid } else { $0 }
    }
  }

  func ownerBids(inParts: Bool) {
    gap(equity: -999)
    let offer = market.maintenance(debtor) / (inParts ? 200 : 100)
    market.run(inParts ? 5 : 10)
    for _ in 0..<(inParts ? 8 : 0) { market.bid(holder, for: debtor, share: 300_000) }
    market.bid(holder, for: debtor)
    market.run(1)
    market.expect(abs(market.cost - usd(999) - offer) < 100, "a cost of the debt and the offer, not \(market.cost)")
  }

  /// An accomplice's bid is the only one at first. The maker's costs 100 and a trading fee of 241.
  func cheapestBuyer() {
    gap(before: hedge)
    market.order(other, 10_000, future, above: usd(-90))
    market.run(2)
    market.order(maker, 10_000, future, above: usd(-10))
    market.run(12)
    expectSale(costing: usd(1_341)...usd(1_342))
  }

  func sale(equity: Int64, costing cost: ClosedRange<Amount>) {
    gap(equity: equity)
    market.order(maker, 10_000, future, above: usd(-10))
    market.run(20)
    expectSale(costing: cost)
  }

  /// A second debtor gets nothing of the maker's bids until the first is sold.
  func thinBook() {
    gap {
      market.trade(other, 1_000, future, with: DefaultMarket.bank)
      market.withdraw(other, leaving: usd(19_500))
    }
    for _ in 0..<22 {
      market.order(maker, 500, future, above: usd(-10))
      market.run(1)
    }
    market.expect(market.lots(maker, future) == 11_000 && market.cost < usd(1_476), "both debtors to be sold")
  }

  func lastTurn(upgrades: Bool) {
    gap()
    market.order(maker, 10_000, future, above: usd(-10))
    market.run(10)
    if upgrades { market.upgrade() }
    market.run(1)
    expectSale(costing: usd(1_341)...usd(1_342))
  }

  func twoHolders(isCollateralised: Bool) {
    market.act(holder, .setMarginMode(collateralised: isCollateralised))
    market.trade(holder, 10_000, market.instrument(.call, strike: usd(70_000)), with: DefaultMarket.bank)
    gap { market.trade(other, -12_000, future, with: maker) }
    if isCollateralised { market.trade(holder, -10_000, market.instrument(.put, strike: usd(70_000)), with: maker) }
    market.run(11)
    market.expect(market.lots(holder, future) == -10_000 && market.lots(other, future) == -2_000, "the hedge to stay")
  }

  /// Two holders are short five futures each, and one of them closes and reopens them after the gap.
  func resetEntry(isTornUp: Bool) {
    gap(equity: -18_000) { market.trade(other, -5_000, future, with: holder) }
    for lots in [5_000, -5_000] as [Quantity] { market.trade(other, lots, future, with: maker) }
    market.run(1)
    if !isTornUp { market.bid(maker, for: debtor) }
    market.run(11)
    market.expect(paid(by: holder) > 0 && abs(paid(by: holder) - paid(by: other)) <= 1, "equal shares of the loss")
    market.expect(market.equity(debtor) == 0 && paid(by: DefaultMarket.bank) == 0, "the holders to pay the debt")
  }

  /// The holder passes its exposure to the bank, its second key, so that only the other short position is torn up.
  func hedgeWithSecondKey() {
    gap(equity: -18_000) { market.trade(other, -10_000, future, with: maker) }
    hedge()
    market.run(13)
    market.expect(
      market.equity(debtor) == 0 && paid(by: DefaultMarket.bank) >= paid(by: other), "the second key to pay")
  }

  func emptyFunds() {
    gap(before: hedge)
    market.order(maker, 10_000, future, above: usd(-10))
    market.run(12)
    market.expect(market.lots(holder, future) == -10_000 && market.equity(debtor) == 0, "a sale, not a tear-up")
  }

  /// Between two rounds, the holder hedges again and opens a new position at its initial margin.
  func riskAfterRelief() {
    tearUpHedge()
    market.trade(holder, -10_000, future, with: maker)
    market.trade(holder, 1_000, future, with: maker)
    market.withdraw(holder)
    market.run(3, at: market.index - usd(9_000))
    market.expect(market.lots(maker, future) == 9_000 && isLiquidated(holder), "no relief for the new position")
  }

  func worthlessOptions() {
    let call = market.instrument(.call, strike: usd(120_000))
    market.order(other, -100_000, call, above: usd(5))
    market.order(debtor, 100_000, call, above: usd(5))
    gap(equity: -18_000)
    market.run(11)
    market.expect(paid(by: holder) > usd(17_999) && market.lots(other, call) == 0, "their seller to pay nothing")
  }

  func hedgeAgain() {
    tearUpHedge()
    market.act(other, .backstop(limit: usd(1_000_000)))
    market.run(5)
    market.expect(market.order(holder, 1, future) == .marginCall, "no new risk")
    market.expect(market.order(holder, -10_000, future, above: usd(-3_500)) != nil, "no gift to an accomplice")
    market.trade(holder, -4_000, future, with: maker)
    market.trade(maker, 6_000, future, with: holder)
    market.run(1)
    market.expect(!isLiquidated(holder) && market.equity(holder) > usd(29_800), "a new hedge for its trading fees")
    market.expect(
      market.lots(holder, future) == -10_000 && market.engine.market.reliefs.table.count == 0, "a sound account")
  }

  /// An account at its initial margin has a hedge of 0.1 torn up, which raises its maintenance margin by 1,200.
  func dustTearUp() {
    gap { market.trade(other, -100, future, with: holder) }
    market.trade(other, -10_000, market.instrument(.put, strike: usd(100_000)), with: maker)
    market.withdraw(other)
    market.run(11)
    while market.equity(other) >= market.maintenance(other) { market.run(1, at: market.index - usd(100)) }
    market.run(3)
    market.expect(!isLiquidated(other), "relief for what was torn up")
    market.run(3, at: market.index - usd(200))
    market.expect(isLiquidated(other), "no relief for its own risk")
  }

  func lossDuringRelief() {
    tearUpHedge()
    market.run(3, at: market.index - usd(2_000))
    market.expect(!isLiquidated(holder), "time to hedge while there is equity")
    market.run(2, at: market.index - usd(1_100))
    market.expect(isLiquidated(holder), "no time without equity")
  }

  func absentHolder() {
    tearUpHedge()
    let put = market.instrument(.put, strike: usd(100_000))
    market.act(other, .backstop(limit: usd(1_000_000)))
    market.order(other, -10_000, put, above: usd(700))
    market.order(maker, -2_000, put, above: usd(10))
    market.run(66, every: 9)
    market.expect(!isLiquidated(holder), "ten minutes to hedge")
    market.run(10)
    market.bid(other, for: holder)
    market.expect(market.lots(maker, put) == -2_000 && market.lots(other, put) < 0, "a liquidation afterwards")
    market.expect(market.equity(holder) > usd(29_900), "no fee, reward or bad price")
  }
}
