// What a call of one strike is worth in each scenario. This is where each scenario gets its volatility (rule 21).
//
// Puts are not priced. A put is worth the call less the amount by which the forward exceeds the strike, and `Black76`
// keeps that parity to the last unit. One value serves all strikes of an expiry in turn, so that its array is reused.

import Pricing
import Primitives

struct StrikePrices {
  /// The price of a whole contract in each slot, including the gaps.
  private(set) var calls: [Price] = [Price](repeating: 0, count: ExpiryMarket.gapSlots.upperBound)
  /// The strike that the prices are for, or 0 before the first.
  private(set) var strike: Price = 0
  /// The present price with one more point of volatility, from which vega follows.
  private(set) var moreVolatile: Price = 0
  /// What a lot gains at each knot of the smile, which is the same for a call and its put (MARGIN-8).
  private(set) var knotGains: SmileShapes.Gains = SmileShapes.Gains(repeating: 0)
  /// The total volatilities that were used, with which the contract can later be priced between the scenarios.
  private(set) var volatilities: ValueCurve.Volatilities = ValueCurve.Volatilities()

  /// Replaces all prices by those of another strike. The strike keeps its place on the smile when the forward moves.
  mutating func move(to strike: Price, market: ExpiryMarket) {
    self.strike = strike
    let lnStrike = FixedMath.lnQ56(strike)
    let volatility = market.volatility(lnStrike: lnStrike)
    let total = market.root.totalVolatility(volatility)
    let unchanged = VolatilityState(total: total)
    let raised = VolatilityState(total: market.shock.up(total))
    let lowered = VolatilityState(total: market.shock.down(total))

    // The slots in which the forward moves.
    for slot in stride(from: 0, to: ExpiryMarket.firstTail, by: ScenarioSlot.gridLevels) {
      calls[slot] = market.call(slot, strike, lnStrike: lnStrike, lowered)
      calls[slot + 1] = market.call(slot + 1, strike, lnStrike: lnStrike, unchanged)
      calls[slot + 2] = market.call(slot + 2, strike, lnStrike: lnStrike, raised)
    }
    for slot in ScenarioSlot.tails { calls[slot] = market.call(slot, strike, lnStrike: lnStrike, raised) }
    for slot in ExpiryMarket.gapSlots { calls[slot] = market.call(slot, strike, lnStrike: lnStrike, unchanged) }

    // The slots in which only the shape of the surface or the time changes.
    let tilt = market.tilt
    let place = market.place(lnStrike: lnStrike)
    let tomorrow = market.rootTomorrow.totalVolatility(volatility)
    price(ScenarioSlot.skew, market, lnStrike, total: tilt.tilted(total, at: place))
    price(ScenarioSlot.oppositeSkew, market, lnStrike, total: tilt.tilted(total, at: -place))
    price(ScenarioSlot.shortExpiriesRise, market, lnStrike, total: tilt.turned(total, shortRise: true))
    price(ScenarioSlot.shortExpiriesFall, market, lnStrike, total: tilt.turned(total, shortRise: false))
    price(ScenarioSlot.tomorrow, market, lnStrike, total: tomorrow)

    volatilities = ValueCurve.Volatilities(
      down: lowered.total, unchanged: unchanged.total, up: raised.total, tomorrow: tomorrow)
    let onePointMore = market.root.totalVolatility(volatility + Black76.volatilityUnit / 100)
    moreVolatile = market.call(ScenarioSlot.now, strike, lnStrike: lnStrike, VolatilityState(total: onePointMore))
    let vega = moreVolatile - calls[ScenarioSlot.now]
    knotGains = SmileShapes.gains(vega: vega, volatility: volatility, factor: market.shock.factor, at: place)
  }

  /// Prices a slot that has a total volatility of its own.
  private mutating func price(_ slot: Int, _ market: ExpiryMarket, _ lnStrike: Int64, total: Int64) {
    calls[slot] = market.call(slot, strike, lnStrike: lnStrike, VolatilityState(total: total))
  }
}

extension ExpiryMarket {
  /// The price of a call on a slot's forward. The caller gives the slot's volatility.
  @inline(__always)
  fileprivate func call(_ slot: Int, _ strike: Price, lnStrike: Int64, _ volatility: VolatilityState) -> Price {
    Black76.price(
      .call, forward: shocked[slot], strike: strike, lnForward: lnShocked[slot], lnStrike: lnStrike,
      volatility: volatility)
  }
}
