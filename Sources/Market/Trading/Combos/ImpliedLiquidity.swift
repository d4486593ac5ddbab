// What the books of a combo's legs offer for the combo: at which price, and how many lots. It changes nothing.
//
// Only the best price of each leg counts. A resting order may turn out to give less than it shows, and `comboLimits`
// holds such findings for the combo order that is being matched (SPREAD-5).

import MarketState
import Primitives

extension Trading {
  /// What a combo costs (`buy`) or brings (`sell`) at the best prices of its legs. It is nil if a leg is not open or
  /// has no order. `limits` caps orders that give less than they show.
  func impliedPrice(
    _ number: InstrumentIndex, _ side: Side, within limits: [OrderLimit] = [], in market: MarketState
  ) -> Price? {
    guard let combo = market.marks[number].combo, areLegsOpen(number, in: market) else { return nil }
    var netPrice: Price = 0
    for leg in combo.legs {
      guard let best = restingOrder(for: leg, side, after: 0, within: limits) else { return nil }
      netPrice += leg.ratio * best.price
    }
    return netPrice
  }

  /// The implied price for the order that is being matched, if the order accepts it.
  func acceptableImpliedPrice(for taker: Taker, in market: MarketState) -> Price? {
    guard let price = impliedPrice(taker.instrument, taker.side, within: comboLimits, in: market) else { return nil }
    return taker.side.accepts(price, limit: taker.price) ? price : nil
  }

  /// Whether all legs trade continuously. It is true for an instrument that has no legs.
  func areLegsOpen(_ number: InstrumentIndex, in market: MarketState) -> Bool {
    for leg in market.marks[number].combo?.legs ?? [] where record(of: leg.number, in: market).state != .open {
      return false
    }
    return true
  }

  /// The lots of the taker's remainder that the best prices of all legs can fill, in whole lots of the combo. It is
  /// zero if one of those prices is outside its band.
  func impliedLots(_ legs: [LiveCombo.Leg], for taker: Taker, in market: MarketState) -> Quantity {
    var lots = taker.remaining
    for leg in legs {
      var shown: Quantity = 0
      var makers = 0
      while makers < Limits.maxComboMakers, let order = restingOrder(for: leg, taker.side, after: makers)?.order {
        shown += order.shown
        makers += 1
      }
      lots = min(lots, shown / Int64(leg.ratio.magnitude))
    }
    lots -= lots % max(1, record(of: taker.instrument, in: market).lot)
    guard lots > 0, market.terms.trading.hasBand else { return lots }
    let prices = legs.map { restingOrder(for: $0, taker.side, after: 0)?.price ?? 0 }
    return areInBand(legs, prices, in: market) ? lots : 0
  }

  /// The order at a leg's best price that the combo order being matched meets after `skipped` others.
  func restingOrder(for leg: LiveCombo.Leg, _ side: Side, after skipped: Int) -> (price: Price, order: BookOrder)? {
    restingOrder(for: leg, side, after: skipped, within: comboLimits)
  }

  private func restingOrder(
    for leg: LiveCombo.Leg, _ side: Side, after skipped: Int, within limits: [OrderLimit]
  ) -> (price: Price, order: BookOrder)? {
    let makerSide = side.ofLeg(leg.ratio).opposite
    return orderBooks[leg.number, makerSide].offer(after: skipped, within: limits)
  }
}
