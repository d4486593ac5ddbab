// The fee for one trade: a rate on the index value of its contracts, which for an option is capped at a share of the
// premium.
//
// For example, at an index of 60,000 USD and a rate of 300 ppm, one contract costs 18 USD. If it is an option that
// trades at 100 USD and the cap is 12.5 %, it costs 12.50.

import MarketState
import Primitives

extension Trading {
  private static var partsPerMillion: Int128 { 1_000_000 }
  /// An index times lots times a rate, divided by this, is an amount. It is a million for the rate in ppm, times the
  /// thousand lots in a contract.
  private static var feeDivisor: Int128 { 1_000_000_000 }

  /// What each party pays at these rates. A negative fee is a rebate (rule 16).
  func fees(
    _ kind: InstrumentKind, _ underlying: Int, lots: Quantity, premium: Amount, rates: FeeRates, in market: MarketState
  ) -> (taker: Amount, maker: Amount) {
    let notional = Int128(market.marks.rates[underlying].price) * Int128(lots)
    var cap = Int128(Int64.max)
    if kind.isOption { cap = Int128(premium) * Int128(market.terms.fees.premiumCap) / Self.partsPerMillion }
    return (
      Self.fee(on: notional, ratePpm: rates.taker, cap: cap), Self.fee(on: notional, ratePpm: rates.maker, cap: cap)
    )
  }

  /// What each party would pay for a fill, exactly as `novate` will charge it. A combo pays for each of its legs.
  func fees(
    of fill: Hypothesis, taker: AccountIndex, maker: AccountIndex, isAuction: Bool = false,
    waivesTakerFee: Bool = false,
    in market: MarketState
  ) -> TradeFees {
    let rates = feeRates(taker: taker, maker: maker, isAuction: isAuction, waivesTakerFee: waivesTakerFee, in: market)
    func fees(of number: InstrumentIndex, lots: Quantity, at price: Price) -> TradeFees {
      let (kind, underlying) = (market.marks[number].kind, market.marks[number].underlying)
      return self.fees(
        kind, underlying, lots: lots, premium: price / Limits.pricePerLot * lots, rates: rates, in: market)
    }
    guard let legs = market.marks[fill.instrument].combo?.legs else {
      return fees(of: fill.instrument, lots: abs(fill.lots), at: fill.price)
    }
    var sum: TradeFees = (0, 0)
    for (leg, price) in zip(legs, legPrices(legs, fill.price, in: market) ?? []) {
      let ofLeg = fees(of: leg.number, lots: abs(fill.lots * leg.ratio), at: price)
      sum = (sum.taker.saturatingAdding(ofLeg.taker), sum.maker.saturatingAdding(ofLeg.maker))
    }
    return sum
  }

  /// Rounding favours the house: a fee is rounded up, and a rebate towards zero. The cap applies to both.
  private static func fee(on notional: Int128, ratePpm: Int64, cap: Int128) -> Amount {
    let roundsUp = ratePpm >= 0 && !Mutant.has(.feeRoundedDown)
    let rounding = roundsUp ? feeDivisor - 1 : 0
    let uncapped = (notional * Int128(ratePpm) + rounding) / feeDivisor
    return Int64(clamping: max(-cap, min(cap, uncapped)))
  }
}
