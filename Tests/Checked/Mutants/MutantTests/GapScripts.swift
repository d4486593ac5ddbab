// Fixed scripts for the mutants of the gap allowance. Each returns the expectation that fails, if any.

import Clearing
import Governance
import Primitives
import RandomMarkets

struct GapScript {
  private static let usd: Amount = DefaultMarket.usd
  private let market: DefaultMarket
  private let future: InstrumentID
  private let trader = 1
  private let maker = 2

  init() {
    market = DefaultMarket(hasModel: false)
    future = market.instrument(.future)
  }

  /// Whatever gap debt there is now exceeds the allowance.
  private func closeAllowance() {
    market.decide(.market(.settings([MarketSetting(code: 128, value: .number(0))])))
  }

  private func holdTenFutures() {
    market.trade(trader, 10_000, future, with: maker)
    market.withdraw(trader, leaving: 250_000 * Self.usd)
    closeAllowance()
  }

  /// GAP-6
  func paysOutInCrumbs() -> String? {
    holdTenFutures()
    let before = market.equity(trader)
    for _ in 0..<10 { market.act(trader, .transfer(to: DefaultMarket.id(maker), amount: 50 * Self.usd)) }
    return market.equity(trader) == before ? market.fault : "payments without a fee added gap debt"
  }

  /// GAP-5, GAP-6: the put expires first, so it lowers no gap debt, and its fee adds some.
  func buysEarlierPut() -> String? {
    let put = market.instrument(.put, strike: 100_000 * Self.usd, day: -1)
    holdTenFutures()
    market.trade(trader, 10_000, put, with: maker)
    return market.lots(trader, put) == 10_000 ? market.fault : "a hedge at the mark was refused"
  }

  /// GAP-1
  func closesOneSideOfStraddle() -> String? {
    let legs = [InstrumentKind.call, .put].map { market.instrument($0, strike: 100_000 * Self.usd) }
    for leg in legs { market.trade(trader, -4_000, leg, with: maker) }
    market.withdraw(trader, leaving: 90_000 * Self.usd)
    closeAllowance()
    market.trade(trader, 4_000, legs[1], with: maker)
    return market.lots(trader, legs[1]) == 0 ? market.fault : "a straddle seller could not buy back her puts"
  }
}
