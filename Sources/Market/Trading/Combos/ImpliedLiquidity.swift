// What the books of a combo's legs offer for the combo: at which price, and how many lots. It changes nothing.
//
// Only the best price of each leg counts. A resting order may turn out to give less than it shows, and `comboLimits`
// holds such findings for the combo order that is being matched (SPREAD-5).

import MarketState
import Primitives

extension Trading {
  /// `impliedSteps` ends once it has gone through this many fills, because each one makes every later look at a book dearer.
  private static var impliedOrdersMax: Int { 64 }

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

  /// How many of the `wanted` lots the best prices of all legs can fill, in whole lots of the combo. It is zero if one of
  /// those prices is outside its band.
  func impliedLots(
    _ number: InstrumentIndex, _ side: Side, wanted: Quantity, within limits: [OrderLimit], in market: MarketState
  ) -> Quantity {
    guard let legs = market.marks[number].combo?.legs else { return 0 }
    var lots = wanted
    for leg in legs {
      var shown: Quantity = 0
      var makers = 0
      while makers < Limits.maxComboMakers,
        let order = restingOrder(for: leg, side, after: makers, within: limits)?.order
      {
        shown += order.shown
        makers += 1
      }
      lots = min(lots, shown / Int64(leg.ratio.magnitude))
    }
    lots -= lots % max(1, record(of: number, in: market).lot)
    guard lots > 0, market.terms.trading.hasBand else { return lots }
    let prices = legs.map { restingOrder(for: $0, side, after: 0, within: limits)?.price ?? 0 }
    return areInBand(legs, prices, in: market) ? lots : 0
  }

  /// What an order on this side would get from the legs' books, step by step and best price first. After each step, the
  /// orders that it would have filled are capped, so that the next step sees what is behind them. Steps can have equal prices.
  func impliedSteps(_ number: InstrumentIndex, _ side: Side, in market: MarketState) -> [(price: Price, lots: Quantity)]
  {
    var steps: [(price: Price, lots: Quantity)] = []
    var limits: [OrderLimit] = []
    while limits.count < Self.impliedOrdersMax, let price = impliedPrice(number, side, within: limits, in: market) {
      let lots = impliedLots(number, side, wanted: Limits.maxOrderQuantity, within: limits, in: market)
      guard lots > 0 else { break }
      steps.append((price, lots))
      for leg in market.marks[number].combo?.legs ?? [] {
        var wanted = lots * Int64(leg.ratio.magnitude)
        while wanted > 0, let order = restingOrder(for: leg, side, after: 0, within: limits)?.order {
          let taken = min(wanted, order.shown)
          limits.append(OrderLimit(order: order.id, lots: order.shown - taken))
          wanted -= taken
        }
      }
    }
    return steps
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
