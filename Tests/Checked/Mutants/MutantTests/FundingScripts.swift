// Scripts for traders who try to gain from a perpetual's funding, or to escape it (PERP-3 to PERP-9).
//
// A round is eight hours of market time. A bid of 100,100 for a whole period therefore makes a long contract pay 500 USD.

import Clearing
import Governance
import Primitives

/// The violation, if a period pays although nobody could take the bid for a part of it.
func fundingInOutage() -> String? {
  let market = ScriptedMarket.withPerpetual()
  market.order(ScriptedMarket.bob, .buy, at: 100_100)
  market.passPeriods(1)
  market.halt(for: 4 * Duration64.second)
  return market.fundingTotal == 0 ? nil : "a period without prices paid funding"
}

/// The violation, if a bid earns the premium although it was gone between two rounds.
func premiumOfWithdrawnBid() -> String? {
  let market = ScriptedMarket.withPerpetual()
  market.order(ScriptedMarket.bob, .buy, at: 100_100)
  market.passPeriods(1)
  market.submit(ScriptedMarket.bob, [.cancel(.all)])
  market.order(ScriptedMarket.bob, .buy, at: 100_100)
  market.passPeriods(1)
  return market.fundingTotal == 0 ? nil : "a withdrawn bid earned funding"
}

/// The violation, if a bid earns the premium although its owner lacks the margin to be filled.
func premiumOfUncoveredBid() -> String? {
  let market = ScriptedMarket.withPerpetual()
  market.order(ScriptedMarket.alice, .buy, at: 100_100)
  market.passPeriods(2, at: 98_000)
  return market.fundingTotal == 0 ? nil : "a bid without margin earned funding"
}

/// The violation, if a bid earns the premium although a gap allowance could refuse its fill.
func premiumOfBidWithGapDebt() -> String? {
  let market = ScriptedMarket.withPerpetual { $0.liquidation = LiquidationParameters() }
  market.order(ScriptedMarket.alice, .buy, at: 100_100)
  market.passPeriods(2)
  return market.fundingTotal == 0 ? nil : "a bid that needs the gap allowance earned funding"
}

/// The violation, if a bid earns the premium although the money behind it was away between two rounds.
func premiumOfBidWhoseMoneyLeaves() -> String? {
  let market = ScriptedMarket.withPerpetual { $0.liquidation = LiquidationParameters() }
  market.order(ScriptedMarket.carol, .buy, at: 100_100)
  market.passPeriods(1)
  market.submit(ScriptedMarket.carol, [.transfer(to: AccountID(ScriptedMarket.bob), amount: usd(9_975_000))])
  market.submit(ScriptedMarket.bob, [.transfer(to: AccountID(ScriptedMarket.carol), amount: usd(9_975_000))])
  market.passPeriods(1)
  return market.fundingTotal == 0 ? nil : "a bid earned funding while its money was away"
}

/// The violation, if a bid earns the premium although one beyond the band keeps takers from it.
func premiumOfBlockedBid() -> String? {
  let market = ScriptedMarket.withPerpetual { $0.trading.bandOfIndex = 10_000 }
  market.order(ScriptedMarket.bob, .buy, at: 100_100)
  market.order(ScriptedMarket.bob, .buy, at: 102_000)
  market.passPeriods(2)
  return market.fundingTotal == 0 ? nil : "a bid that no taker could reach earned funding"
}

/// The violation, if the premium exceeds its limit.
func premiumBeyondLimit() -> String? {
  let market = ScriptedMarket.withPerpetual()
  market.order(ScriptedMarket.bob, .buy, at: 105_000)
  market.passPeriods(2)
  return market.fundingTotal == usd(500) ? nil : "the premium is not that of its limit"
}

/// The violation, if funding takes an account below its maintenance margin, and no margin call follows.
func breachByFundingAlone() -> String? {
  let market = ScriptedMarket.withLongAlice()
  market.passPeriods(12)
  return market.margin(of: ScriptedMarket.alice)?.mode == .marginCall
    ? nil : "funding caused a breach that nobody noticed"
}

/// The violation, if the ending of a perpetual pays other than its holders' equity.
func endingWithoutFunding() -> String? {
  let market = ScriptedMarket.withLongAlice()
  market.passPeriods(2)
  market.submit(ScriptedMarket.bob, [.cancel(.all)])
  market.decide(.market(.settings([MarketSetting(.perpetualSwitch(of: 0), .number(0))])))
  market.passPeriods(12)
  let isPaid = market.house.market.portfolios.cash(of: AccountID(ScriptedMarket.alice)) == usd(19_500)
  return isPaid ? nil : "the ending did not charge the funding"
}

/// The violation, if a fully collateralised account can order a perpetual.
func perpetualOnFullCollateral() -> String? {
  let market = ScriptedMarket.withPerpetual()
  market.submit(ScriptedMarket.carol, [.setMarginMode(collateralised: true)])
  let order = market.order(ScriptedMarket.carol, .buy, at: 100_000)
  return order?.error == .noPerpetuals ? nil : "full collateral was accepted for a perpetual"
}

extension ScriptedMarket {
  private static let perpetual: InstrumentID = InstrumentID(perpetualOf: 0)

  /// Alice has 20,000 USD, and the others ten million. The first period has just begun.
  fileprivate static func withPerpetual(configure: (inout MarketGenesis) -> Void = { _ in }) -> ScriptedMarket {
    ScriptedMarket { genesis in
      genesis.clockRate = 28_800
      genesis.listings = [Listing(instrument: perpetual, tick: tick, lot: 1)]
      genesis.fees = FeeSchedule(taker: 0, maker: 0)
      genesis.accounts[0].amount = usd(20_000)
      configure(&genesis)
    }
  }

  /// Alice is long one contract, and Bob's bid earns the whole premium from the second period on.
  fileprivate static func withLongAlice() -> ScriptedMarket {
    let market = withPerpetual()
    market.order(bob, .sell, at: 100_000)
    market.order(alice, .buy, at: 100_000)
    market.order(bob, .buy, at: 100_100)
    return market
  }

  fileprivate var fundingTotal: Price? { house.funding(of: Self.perpetual)?.total.perContract }

  /// An order for one contract.
  @discardableResult fileprivate func order(_ signer: PublicKey, _ side: Side, at dollars: Int64) -> OrderOutcome? {
    let order = PlaceOrder(instrument: Self.perpetual, side: side, quantity: 1_000, price: usd(dollars))
    return submit(signer, [.place(order)]).orders.first
  }

  fileprivate func passPeriods(_ count: Int, at index: Int64 = 100_000) {
    for _ in 0..<5 * count { publishIndex(usd(index)) }
  }
}
