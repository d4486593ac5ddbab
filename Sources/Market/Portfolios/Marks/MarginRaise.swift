// The *raise*: what a crisis adds to the initial margin in one underlying (RAISE-1).
//
// Higher risk parameters take effect only after a notice, because they can cause margin calls. New risk must pay them
// at once, so the difference is added to the initial margin while they are announced. A margin measure of the risk role
// adds a percentage of the whole. For example, if a price range of 30 % is announced in place of 18 %, the worst loss
// counts two thirds more. The maintenance margin has no raise.

public struct MarginRaise: Equatable, Sendable {
  /// The share by which the worst loss rises.
  private let rangePpm: Int64
  /// The increase of each charge's rate. These are levied on the same values as the charges in `MarginRates.margin`, so
  /// a change of how the short-option charge is computed must be made in `announced` too.
  private let shortOptionPpm: Int64
  private let deltaPpm: Int64
  private let vegaPpm: Int64
  /// The share of the whole that a margin measure adds.
  private let measurePpm: Int64

  /// Returns nil if nothing rises. In both sets of parameters, `priceRange` must be that of the underlying.
  public init?(from present: RiskParameters, to coming: RiskParameters, measurePpm: Int64) {
    let widening = max(0, coming.priceRange - present.priceRange)
    rangePpm = (widening * 1_000_000 + present.priceRange - 1) / present.priceRange
    shortOptionPpm = max(0, coming.shortOption - present.shortOption)
    deltaPpm = max(0, coming.delta - present.delta)
    vegaPpm = max(0, coming.vega - present.vega)
    self.measurePpm = measurePpm
    if rangePpm | shortOptionPpm | deltaPpm | vegaPpm | measurePpm == 0 { return nil }
  }

  /// The part of the raise that is due to announced parameters. `loss` is the worst loss, `short` and `exposure` are
  /// the values at the index of the short options and of the net delta, and `offsetVega` is the vega that expiries
  /// offset.
  func announced(loss: Int128, short: Int128 = 0, exposure: Int128 = 0, offsetVega: Int128 = 0) -> Int128 {
    MarginRates.share(loss, rangePpm) + MarginRates.share(short, shortOptionPpm)
      + MarginRates.share(exposure, deltaPpm) + MarginRates.share(offsetVega, vegaPpm)
  }

  /// The whole raise of a margin of `risk`: the announced part, and the measure's share of both.
  ///
  /// Like `announced`, it never falls as its arguments grow, and the raise of a sum is at most the sum of the raises.
  /// `MarginRates.need` relies on that, because it raises each lot by itself.
  func total(on risk: Int128, announced: Int128) -> Int128 {
    announced + MarginRates.share(risk + announced, measurePpm)
  }
}
