// How the smile of one expiry can change its shape, whatever the other smiles do (MARGIN-8).
//
// Purpose. The scenarios raise and lower all volatilities of an expiry together, or tilt all smiles the same way. A
// butterfly that is short in the middle and long in the wings can be immune to all of that, and yet be ruined when only
// the middle rises. One more fixed shape would not help, because some portfolio is immune to that one too. So the smile
// has five *knots*, and the volatility at each may rise or fall by itself. That gives bends, tilts and moves of one wing.
//
// An option's *shock* is what it gains if its volatility rises by 16 % of itself, times the factor by which short expiries
// move more. It follows from the vega, so it needs no further price. The two knots beside the strike share it.
//
// Example. With 30 days left, a volatility of 50 % moves by 8 points. A lot whose vega is 0.10 USD has a shock of 0.80.
// If its strike is a quarter of the way from the middle knot to the next, those two get 0.60 and 0.20.
//
// Margin/TermRisk.swift sums these gains over an account's holdings, and lets every knot move against it.

import Primitives

enum SmileShapes {
  /// What one long lot, or a sum of holdings, gains when the volatility at each knot rises. It loses as much in a fall.
  typealias Gains = InlineArray<5, Amount>

  /// The places of the knots on the smile, in 1e-4 standard deviations above the forward. Each is one of the pillars.
  private static let knots: InlineArray<5, Int64> = [-20_000, -6_745, 0, 6_745, 20_000]
  /// The share of a volatility by which it moves with 30 days left, in per cent.
  private static var movePercent: Int128 { 16 }

  /// The gains of one lot of an option. Beyond the outer knots, those have the whole shock.
  ///
  /// - Parameters:
  ///   - vega: What a whole contract gains with one more point of volatility.
  ///   - volatility: The volatility at the strike, in 1e-9.
  ///   - factor: The factor g of rule 21, in units of 2^-32.
  ///   - place: The strike's place on the smile.
  static func gains(vega: Price, volatility: Int64, factor: Int64, at place: Int64) -> Gains {
    let weightedVega = (Int128(max(0, vega)) * Int128(factor)) >> 32
    // The divisor is ten million for a point of volatility, a hundred for the share, and a thousand lots in a contract.
    let shock = Amount(clamping: weightedVega * Int128(volatility) * movePercent / 1_000_000_000_000)

    var upper = 1
    while upper < knots.count - 1, place > knots[upper] { upper += 1 }
    let lower = upper - 1
    let distance = min(max(place, knots[lower]), knots[upper]) - knots[lower]
    var gains = Gains(repeating: 0)
    gains[upper] = shock &* distance / (knots[upper] - knots[lower])
    gains[lower] = shock &- gains[upper]
    return gains
  }
}

/// The margins of an account in which the shapes count. It is less than both only around an upgrade (MARGIN-9).
enum SmileShapeScope {
  case neither, initialMargin, bothMargins
}

extension Marks {
  /// While their notice runs, the shapes count only in the initial margin. A pool is spared even that, because a private
  /// book that cannot commit is closed. A query for the announced margins looks past the notice (MARGIN-9).
  @inline(__always)
  func smileShapeScope(_ precision: Precision, isPool: @autoclosure () -> Bool) -> SmileShapeScope {
    guard era.marginsSmileShapes, !Mutant.has(.smileShapesIgnored) else { return .neither }
    guard notices.ofSmileShapes, precision != .announced else { return .bothMargins }
    return isPool() ? .neither : .initialMargin
  }
}
