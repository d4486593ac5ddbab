// The least and the most that a combo can be worth, which follows from its legs alone. It needs no mark.
//
// For one expiry the payoff is linear in the settlement price between the strikes. So its extremes lie at zero, at a strike,
// or at infinity. For example, "+1 put at 100,000, -1 put at 98,000" pays 2,000 up to 98,000 and nothing from 100,000 on.
// Different expiries settle at different prices, so their ranges add up. A calendar spread of calls or futures thus has no bounds.

package import ClearingModel
package import Primitives

package struct PayoffRange {
  /// In 1e-6 USD for one contract of the combo. Nil where there is no bound.
  private var lowest: Price? = 0
  private var highest: Price? = 0

  /// Nil unless the legs, or their opposite, are those of a valid combo in some order.
  package init?(legs: [ComboLeg]) {
    let sorted = legs.sorted { $0.instrument < $1.instrument }
    let opposite = sorted.map { ComboLeg(instrument: $0.instrument, ratio: 0 &- $0.ratio) }
    guard ComboLeg.fault(in: sorted) == nil || ComboLeg.fault(in: opposite) == nil else { return nil }
    // Ratios and strikes are bounded, so nothing below can overflow.
    for expiry in Dictionary(grouping: legs, by: \.instrument.expiry).values {
      let payoffs = ([0] + expiry.map(\.instrument.strike)).map { Self.payoff(of: expiry, at: $0) }
      let slopeAboveStrikes = expiry.filter { $0.instrument.kind != .put }.reduce(0) { $0 + $1.ratio }
      lowest = slopeAboveStrikes < 0 ? nil : lowest.map { $0 + (payoffs.min() ?? 0) }
      highest = slopeAboveStrikes > 0 ? nil : highest.map { $0 + (payoffs.max() ?? 0) }
    }
  }

  /// Whether the price is a certain loss for this side, or has a sign that the combo's value never has. The latter means
  /// that its sender takes the legs for their opposite. Any other low bid or high ask costs nothing, and makers quote such
  /// prices around a combo whose value is near a bound.
  package func excludes(_ price: Price, for side: Side) -> Bool {
    if let highest, price > highest { return side == .buy || (highest <= 0 && price > 0) }
    if let lowest, price < lowest { return side == .sell || (lowest >= 0 && price < 0) }
    return false
  }

  /// Such as "from 0 to 2000".
  package var text: String {
    switch (lowest, highest) {
    case (let lowest?, let highest?):
      lowest == highest ? "exactly \(lowest.usdText)" : "from \(lowest.usdText) to \(highest.usdText)"
    case (let lowest?, nil): "at least \(lowest.usdText)"
    case (nil, let highest?): "at most \(highest.usdText)"
    case (nil, nil): "any amount"
    }
  }

  private static func payoff(of legs: [ComboLeg], at settlement: Price) -> Price {
    legs.reduce(0) { sum, leg in
      // A future pays as a call with the strike 0 does.
      let gain = settlement - leg.instrument.strike
      return sum + leg.ratio * max(0, leg.instrument.kind == .put ? -gain : gain)
    }
  }
}

extension MarketMemory.Listing {
  /// Empty for a contract.
  func comboLegs(underlyings: [UnderlyingTerms]) -> [ComboLeg] {
    legs.compactMap { leg in
      InstrumentName.parse(leg.name, underlyings: underlyings).map { ComboLeg(instrument: $0, ratio: leg.ratio) }
    }
  }
}
