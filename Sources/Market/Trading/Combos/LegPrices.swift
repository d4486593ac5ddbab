// Splits the net price of a combo, or of a negotiated trade, into a price for each leg (SPREAD-4).
//
// Every leg starts at its mark. The difference to the net price goes to the legs in their order, first to those with a
// ratio of one, which can absorb any amount exactly.
//
// For example, a spread buys a call marked at 3,000 and sells one marked at 1,900, so its mark is 1,100. If it trades
// at 1,150, the first call trades at 3,050 and the second at 1,900.
//
// Without a ratio of one, a remainder of a few units can be left that no leg divides. Two legs then share it. For example,
// 3 futures against -10 calls are one unit short of their net price: the futures fall by 3 units and the calls by 1, which
// adds -9 + 10. So the legs always add up to the net price exactly, and nothing is rounded.

import MarketState
import Primitives

/// One pass over the legs, which moves their prices towards the net price.
private enum AdjustmentPass: Int {
  /// The legs with a ratio of one, then all legs, then the former again for what the others could not divide.
  case unitLegsInBand, allLegsInBand, remainderInBand
  /// The same, between zero and the highest price.
  case unitLegs, allLegs, remainder

  var next: AdjustmentPass? { AdjustmentPass(rawValue: rawValue + 1) }
  var staysInBand: Bool { rawValue < Self.unitLegs.rawValue }
  var takesRemainder: Bool { self == .remainderInBand || self == .remainder }

  func moves(_ leg: LiveCombo.Leg) -> Bool { self == .allLegsInBand || self == .allLegs || leg.ratio.magnitude == 1 }
}

/// The prices per lot that a pass may give a leg. A band can be so narrow that there are none.
private struct LegPriceRange {
  var lowest: Price = 0
  var highest: Price = Limits.maxPrice / Limits.pricePerLot

  func contains(_ price: Price) -> Bool { lowest <= price && price <= highest }
}

extension Trading {
  /// The prices of a listed combo's legs. It is nil for an instrument that is no combo.
  func legPrices(_ number: InstrumentIndex, _ price: Price, in market: MarketState) -> [Price]? {
    guard let combo = market.marks[number].combo else { return nil }
    return legPrices(combo.legs, price, in: market)
  }

  /// Prices that add up to the net price, within the legs' bands if possible. It is nil if the passes find none between
  /// zero and the highest price.
  func legPrices(_ legs: [LiveCombo.Leg], _ price: Price, in market: MarketState) -> [Price]? {
    // Until the end, all prices are per lot, so that each gives a whole premium.
    var prices = legs.map { market.marks[$0.number].mark ?? 0 }
    var difference = price / Limits.pricePerLot
    for (leg, mark) in zip(legs, prices) { difference -= leg.ratio * mark }

    var nextPass: AdjustmentPass? = market.terms.trading.hasBand ? .unitLegsInBand : .unitLegs
    while let pass = nextPass {
      for index in legs.indices where difference != 0 && pass.moves(legs[index]) {
        let leg = legs[index]
        let range = priceRange(of: leg, during: pass, in: market)
        let adjusted = min(max(prices[index] + difference / leg.ratio, range.lowest), range.highest)
        difference -= leg.ratio * (adjusted - prices[index])
        prices[index] = adjusted
      }
      if difference != 0, pass.takesRemainder, !legs.contains(where: pass.moves) {
        let ranges = legs.map { priceRange(of: $0, during: pass, in: market) }
        if Self.share(difference, betweenTwoOf: legs, &prices, within: ranges) { difference = 0 }
      }
      nextPass = pass.next
    }
    guard difference == 0 else { return nil }
    for index in prices.indices { prices[index] *= Limits.pricePerLot }
    return prices
  }

  private func priceRange(of leg: LiveCombo.Leg, during pass: AdjustmentPass, in market: MarketState) -> LegPriceRange {
    var range = LegPriceRange()
    guard pass.staysInBand else { return range }
    let band = tradeBand(leg.number, in: market)
    range.lowest = (band.lowerBound + Limits.pricePerLot - 1) / Limits.pricePerLot
    range.highest = min(range.highest, band.upperBound / Limits.pricePerLot)
    return range
  }

  /// Moves one leg by the smallest step after which another divides what is left of `remainder`, and gives that to the other.
  /// Returns false, with the prices unchanged, if the ranges allow no such pair.
  ///
  /// Among ratios of at most 10 without a common divisor, two always have none. The steps of one then reach every residue of
  /// the other's ratio, in either direction, so no longer step is needed.
  private static func share(
    _ remainder: Price, betweenTwoOf legs: [LiveCombo.Leg], _ prices: inout [Price], within ranges: [LegPriceRange]
  ) -> Bool {
    for step in (1...Limits.maxComboRatio).flatMap({ [$0, -$0] }) {
      for first in legs.indices where ranges[first].contains(prices[first] + step) {
        let rest = remainder - legs[first].ratio * step
        for second in legs.indices where second != first && rest.isMultiple(of: legs[second].ratio) {
          let adjusted = prices[second] + rest / legs[second].ratio
          guard ranges[second].contains(adjusted) else { continue }
          prices[first] += step
          prices[second] = adjusted
          return true
        }
      }
    }
    return false
  }

  /// Whether a combo order concedes more than the mark, and so much that a leg could not trade at its share of the
  /// price (SPREAD-4).
  func overpaysBeyondBand(_ side: Side, _ price: Price, _ number: InstrumentIndex, in market: MarketState) -> Bool {
    let mark = market.marks[number].price ?? 0
    guard !side.accepts(price, limit: mark), let legs = market.marks[number].combo?.legs else { return false }
    guard let prices = legPrices(legs, price, in: market) else { return true }
    return !areInBand(legs, prices, in: market)
  }

  /// Whether each leg's price lies in that leg's trading band.
  func areInBand(_ legs: [LiveCombo.Leg], _ prices: [Price], in market: MarketState) -> Bool {
    guard market.terms.trading.hasBand else { return true }
    for (leg, price) in zip(legs, prices) where !tradeBand(leg.number, in: market).contains(price) { return false }
    return true
  }
}
