// Scripts in which Carol holds the risk manager's key. Each returns what went wrong.

import Clearing
import Governance
import Ledger
import Primitives

extension ScriptedMarket {
  fileprivate func appointCarol() { decide(.market(.role(.riskManager, Self.carol))) }

  @discardableResult fileprivate func imposeHalt(_ kind: Measure.Kind = .halt, seconds: UInt32 = 0) -> RejectionCode? {
    submit(Self.carol, [.measure(.impose(Measure(kind, of: 0, reason: ""), seconds: seconds))]).rejection
  }
}

func renewedHalt() -> String? {
  let market = ScriptedMarket()
  market.appointCarol()
  market.imposeHalt(seconds: 1)
  market.publishIndex(usd(100_000))
  return market.imposeHalt() == .tooEarly ? nil : "HALT-3: the risk manager renewed a halt"
}

func auctionInHalt() -> String? {
  let market = ScriptedMarket()
  market.appointCarol()
  market.submit(ScriptedMarket.authority, [.setState(ScriptedMarket.call, .auction)])
  market.place(ScriptedMarket.alice, .sell, 1, at: usd(2_500))
  market.place(ScriptedMarket.carol, .buy, 1, at: usd(2_500))
  market.imposeHalt()
  market.submit(ScriptedMarket.authority, [.setState(ScriptedMarket.call, .open)])
  market.applyBlock()
  return market.house.trading.tables.orders.count == 2 ? nil : "HALT-5: an auction ended in a halt"
}

/// Alice holds ten futures on 250,000 USD, and Carol is the risk manager.
private func marketWithLong() -> ScriptedMarket? {
  guard let future = InstrumentID(underlying: 0, kind: .future, expiry: ScriptedMarket.call.expiry, strike: 0) else {
    return nil
  }
  let market = ScriptedMarket(funds: 250_000) {
    $0.liquidation = LiquidationParameters()
    $0.listings.append(Listing(instrument: future, tick: ScriptedMarket.tick, lot: 1))
  }
  market.appointCarol()
  for (trader, side) in [(ScriptedMarket.bob, Side.sell), (ScriptedMarket.alice, .buy)] {
    market.submit(trader, [.place(PlaceOrder(instrument: future, side: side, quantity: 10_000, price: usd(100_000)))])
  }
  return market
}

func cureOnDoubtedPrice() -> String? {
  guard let market = marketWithLong() else { return "the future is invalid" }
  market.imposeHalt(.doubtPrice)
  for _ in 0..<2 { market.publishPrices(volatility: 600_000, index: 78_000) }
  return market.house.statistics.liquidations == 0 ? nil : "HALT-12: the house closed an account on a doubted price"
}

/// Version 6 let Alice sell above the firm mark at an old price. That gain must wait for the end of its step.
func gainOfTradeLeavesStep() -> String? {
  let market = ScriptedMarket(funds: 100_000, version: 6) { $0.liquidation = LiquidationParameters() }
  market.place(ScriptedMarket.bob, .sell, 1_000, at: usd(2_500))
  market.place(ScriptedMarket.alice, .buy, 1_000, at: usd(2_500))
  market.place(ScriptedMarket.carol, .buy, 1_000, at: usd(12_500))
  // The option's mark now lags the index.
  market.publishIndex(usd(110_000))
  market.place(ScriptedMarket.alice, .sell, 1_000, at: usd(12_500))
  let withdrawal = market.submit(ScriptedMarket.alice, [.withdraw(amount: usd(105_000), destination: [1])])
  return withdrawal.errors.first?.code == .stalePrice ? nil : "CHARGE-2: an open gain was withdrawn"
}

func endlessDoubt() -> String? {
  let market = ScriptedMarket()
  market.appointCarol()
  return market.imposeHalt(.doubtPrice, seconds: 301) == .badTerms
    ? nil : "HALT-12: the risk manager doubted a price for more than five minutes"
}

func rewardInHalt() -> String? {
  guard let market = marketWithLong() else { return "the future is invalid" }
  market.imposeHalt()
  for _ in 0..<4 { market.publishPrices(volatility: 600_000, index: 82_000) }
  let bid = LiquidationBid(account: AccountID(ScriptedMarket.alice), share: 1_000_000, leastReward: 1)
  return market.submit(ScriptedMarket.carol, [.bid(bid)]).rejection == nil
    ? "HALT-8: a bidder earned from its halt" : nil
}
