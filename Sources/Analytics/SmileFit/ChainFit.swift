// From an option chain to a feed line: the forward and the nine volatilities whose marks are nearest to the chain's.
//
// Reading the chain at the pillars is not enough, because a venue's smile is uneven between them and a tenth of a point costs
// tens of dollars in a long expiry. All strikes therefore count, by least squares weighted with their vega.

import Glibc

extension FittedSmile {
  /// A quote's weight in the far wings, relative to one at the money. Its price is negligible, but margin uses its volatility.
  private static let wingWeight: Double = 0.02
  /// How strongly each pillar is drawn to the plain interpolation. It decides the pillars that no strike is near.
  private static let priorWeight: Double = 0.03
  /// The pillars move with the middle volatility, so the fit is repeated.
  private static let passes: Int = 3

  /// Fits the smile of one expiry. Quotes may be in any order, and those without a usable strike or volatility are ignored.
  /// Nil if none is left, or if `forward` or `years` is not a positive number. Takes O(n log n) time.
  ///
  /// - Parameter forward: The venue's forward in USD. The result's differs by at most 0.5 %: see `ImpliedForward`.
  public init?(chain: [ChainQuote], forward: Double, years: Double) {
    guard forward > 0, forward.isFinite, years > 0, years.isFinite else { return nil }
    let forward: Double = ImpliedForward.of(chain, quoted: forward)
    guard let curve = QuotedCurve(chain, forward: forward) else { return nil }
    let middle: Double = sqrt(curve.variance(at: 0))
    self.init(forward: forward, years: years) { sqrt(curve.variance(at: $0 * middle * sqrt(years))) }
    for _ in 0..<Self.passes { self = refined(to: curve) }
  }

  private func refined(to curve: QuotedCurve) -> FittedSmile {
    var squares: LeastSquares = LeastSquares(unknowns: Self.pillars.count)
    for point in curve.points {
      squares.add(weights(at: point.moneyness), equals: point.variance, weight: weight(of: point))
    }
    let prior: [Double] = Self.pillars.map { curve.extrapolated(at: $0 * deviation, over: deviation) }
    for pillar in prior.indices {
      squares.add(prior.indices.map { $0 == pillar ? 1 : 0 }, equals: prior[pillar], weight: Self.priorWeight)
    }
    guard let variances = squares.solve() else { return self }
    // A ragged chain can swing a pillar that few strikes depend on.
    let volatilities: [Double] = zip(variances, prior).map { sqrt(min(max($0, $1 / 2), $1 * 2)) }
    return FittedSmile(forward: forward, years: years, volatilities: volatilities)
  }

  /// The change of the option's price with its variance, relative to that at the money.
  private func weight(of point: QuotedCurve.Point) -> Double {
    let total: Double = sqrt(point.variance * years)
    let d1: Double = total / 2 - point.moneyness / total
    let wing: Double = Self.wingWeight / (1 + pow(point.moneyness / deviation / 3, 4))
    return (exp(-d1 * d1 / 2) + wing) * deviation / total
  }
}
