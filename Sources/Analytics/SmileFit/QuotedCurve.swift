// A chain's volatilities as one variance for each strike, joined by straight lines.

import Glibc

struct QuotedCurve {
  struct Point {
    /// ln(strike / forward).
    var moneyness: Double
    /// The square of the annual volatility.
    var variance: Double
  }

  /// A variance this many times above or below both of its neighbours' is a bad quote.
  private static let spikeRatio: Double = 2

  /// Ascending, and not empty.
  let points: [Point]

  /// Takes each strike's volatility from the option that is out of the money, where that has one.
  init?(_ chain: [ChainQuote], forward: Double) {
    var variances: [Double: Double] = [:]
    for quote in chain {
      let moneyness: Double = log(quote.strike / forward)
      guard moneyness.isFinite, let volatility = quote.volatility, FittedSmile.range.contains(volatility),
        variances[moneyness] == nil || quote.isCall == (moneyness >= 0)
      else { continue }
      variances[moneyness] = volatility * volatility
    }
    let all: [Point] = variances.sorted { $0.key < $1.key }.map { Point(moneyness: $0.key, variance: $0.value) }
    guard !all.isEmpty else { return nil }
    points = all.indices.filter { !Self.isSpike($0, in: all) }.map { all[$0] }
  }

  private static func isSpike(_ index: Int, in points: [Point]) -> Bool {
    guard index > 0, index + 1 < points.count else { return false }
    let (before, after): (Double, Double) = (points[index - 1].variance, points[index + 1].variance)
    return !(min(before, after) / spikeRatio...max(before, after) * spikeRatio).contains(points[index].variance)
  }

  /// Flat beyond the outermost strikes.
  func variance(at moneyness: Double) -> Double {
    guard let upper = points.firstIndex(where: { $0.moneyness >= moneyness }) else {
      return points[points.count - 1].variance
    }
    guard upper > 0 else { return points[0].variance }
    let (low, high): (Point, Point) = (points[upper - 1], points[upper])
    return low.variance + (moneyness - low.moneyness) / (high.moneyness - low.moneyness)
      * (high.variance - low.variance)
  }

  /// The same, but a wing that rose over its last `span` of log-moneyness keeps rising at that rate.
  func extrapolated(at moneyness: Double, over span: Double) -> Double {
    let edge: Double = min(max(moneyness, points[0].moneyness), points[points.count - 1].moneyness)
    let rise: Double = variance(at: edge) - variance(at: moneyness > edge ? edge - span : edge + span)
    return variance(at: edge) + max(0, rise) * abs(moneyness - edge) / span
  }
}
