// Ways to profit from a default or to dodge its cost, on the engine and the model together. In each story a debtor is long ten
// futures, and a gap takes more than its equity.

import Clearing
import Primitives
import RandomMarkets
import Testing

private func usd(_ dollars: Int64) -> Amount { dollars * DefaultMarket.usd }

@Suite struct DefaultAttackStoryTests {
  private let market: DefaultMarket
  private let future: InstrumentID
  private let debtor = 1
  /// It has sold the debtor's futures.
  private let holder = 2
  private let other = 3
  private let maker = 4

  /// The funds are empty, so the winners pay every debt.
  init() {
    market = DefaultMarket { $0.insurance = 0 }
    future = market.instrument(.future)
    market.liftGapAllowance()
    market.trade(debtor, 10_000, future, with: holder)
  }

  /// The price falls by about a fifth, and leaves the debtor this equity.
  private func gap(toEquity dollars: Int64) {
    market.withdraw(debtor, leaving: usd(195_000))
    market.run(1, at: usd(100_000) - (market.equity(debtor) - usd(dollars)) / 10)
  }

  /// The holder turns its ten short futures into a riskless conversion.
  private func hedge() {
    market.trade(holder, 10_000, market.instrument(.call, strike: usd(100_000)), with: DefaultMarket.bank)
    market.trade(holder, -10_000, market.instrument(.put, strike: usd(100_000)), with: DefaultMarket.bank)
  }

  private func paid(by trader: Int) -> Amount {
    market.events.reduce(0) {
      if case .waterfall(_, _, DefaultMarket.id(trader), let paid) = $1 { $0 + paid } else { $0 }
    }
  }

  @Test func `CHARGE-4: closing and reopening a position saves no part of the charge`() {
    market.trade(other, -5_000, future, with: holder)
    for lots in [5_000, -5_000] as [Quantity] { market.trade(other, lots, future, with: maker) }
    gap(toEquity: -18_000)
    #expect(paid(by: holder) == usd(9_000) && paid(by: other) == usd(9_000))
    #expect(market.equity(debtor) == 0 && market.fault == nil)
  }

  @Test func `CHARGE-4: a holder that passes its gain to a second key pays with that key`() {
    market.trade(other, -10_000, future, with: maker)
    hedge()
    gap(toEquity: -18_000)
    #expect(abs(paid(by: holder) + paid(by: DefaultMarket.bank) - paid(by: other)) < usd(1))
    #expect(paid(by: other) > usd(8_999) && market.equity(debtor) == 0 && market.fault == nil)
  }

  @Test func `CHARGE-4: worthless options of the debtor shift no debt to their seller`() {
    let call = market.instrument(.call, strike: usd(120_000))
    market.order(other, -100_000, call, above: usd(5))
    market.order(debtor, 100_000, call, above: usd(5))
    gap(toEquity: -18_000)
    #expect(paid(by: holder) > usd(17_999) && market.lots(other, call) == 0 && market.fault == nil)
  }

  @Test func `STOP-5: an accomplice finds nothing to bid for after the gap`() {
    gap(toEquity: -1_000)
    let before = market.equity(other)
    for share: Int64 in [300_000, 1_000_000] {
      market.bid(other, for: debtor, share: share)
      market.run(1)
    }
    #expect(market.equity(other) == before && paid(by: holder) == usd(1_000) && market.fault == nil)
  }

  @Test func `STOP-4: a debtor's sale takes the best bid, and not its accomplice's`() {
    market.act(DefaultMarket.bank, .transfer(to: SystemAccount.insurance.id, amount: usd(100_000)))
    // The gap ends at 80,400.
    market.order(other, 10_000, future, above: usd(-19_690))
    market.order(maker, 10_000, future, above: usd(-19_610))
    gap(toEquity: -1_000)
    #expect(market.lots(maker, future) == 10_000 && market.lots(holder, future) == -10_000)
    #expect(market.engine.funds(required: 0).insurance == usd(98_900) && market.fault == nil)
  }

  @Test(arguments: [false, true])
  func `STOP-6: a hedged holder keeps its futures while another holds them outright`(isCollateralised: Bool) {
    // The mode changes only while the account is flat.
    market.trade(holder, 10_000, future, with: maker)
    #expect(market.act(holder, .setMarginMode(collateralised: isCollateralised)) == nil)
    market.trade(holder, 10_000, market.instrument(.call, strike: usd(70_000)), with: DefaultMarket.bank)
    market.trade(holder, -10_000, future, with: maker)
    market.trade(holder, -10_000, market.instrument(.put, strike: usd(70_000)), with: DefaultMarket.bank)
    market.trade(other, -12_000, future, with: maker)
    gap(toEquity: -1_000)
    #expect(market.lots(holder, future) == -10_000 && market.lots(other, future) == -2_000 && market.fault == nil)
  }

  @Test func `STOP-16: a holder that loses its hedge and does not react keeps its equity`() {
    hedge()
    market.withdraw(holder, leaving: usd(30_000))
    // An accomplice of the debtor waits with a dear offer of what the holder has to buy back.
    market.order(other, -10_000, market.instrument(.put, strike: usd(100_000)), above: usd(20_000))
    gap(toEquity: -1_000)
    market.run(10, at: market.index - usd(3_000))
    #expect(market.lots(holder, future) == 0 && market.equity(holder) > usd(29_900) && market.fault == nil)
  }
}
