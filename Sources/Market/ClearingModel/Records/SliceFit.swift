// From the nine volatilities of a round to the nearest slice in the raw SVI form, in integers, so that every node has the
// same one and none has to be proposed or believed.
//
// In standard deviations the pillars always stand at the same places. So m and sigma are taken from a fixed grid, for which all
// but the volatilities is known beforehand; what is left for each pair is a least square in one unknown, b. This is the inner
// problem of S. De Marco and C. Martini, "Quasi-explicit calibration of Gatheral's SVI model" (2009).

package import Pricing

package enum SliceFit {
  /// What a miss counts at each pillar: the five in the middle are quoted by options that trade, the outer ones are not.
  private static let weights: [Int128] = [1, 10, 400, 400, 400, 400, 400, 10, 1]
  /// The pillars that a slice has to come near to.
  package static let inner: ClosedRange<Int> = 2...6
  /// Variances in units of the middle one; no more than 16 times its volatility.
  private static let greatest: Int128 = 256 << 30

  /// The slice for the volatilities at the pillars, in 1e-6, and the total volatility of the middle one, in Q56. Nil where they
  /// are too far from each other. Whether it is any good is for others to say.
  package static func slice(_ volatilities: [Int64], middle total: Int64) -> SVISlice? {
    guard volatilities.count == SurfaceQuote.pillars.count, total > 0 else { return nil }
    let middle = Int128(volatilities[volatilities.count / 2])
    guard middle > 0 else { return nil }
    let variances = volatilities.map { ((Int128($0) * Int128($0)) << 30) / (middle * middle) }
    guard variances.allSatisfy({ $0 <= greatest }) else { return nil }
    let quotes = Curve(variances)
    var best: (gain: Int128, b: Int128, slope: Int128, node: Node)?
    for node in nodes {
      let product = quotes.product(node.curve)
      let b = (product << 30) / node.square
      let slope = quotes.slope - (b * node.curve.slope) >> 30
      // |rho| < 1; and of those the nearest.
      guard b > abs(slope) else { continue }
      let gain = b * (product >> 30)
      if gain > best?.gain ?? 0 { best = (gain, b, slope, node) }
    }
    let s = Int128(total)
    let variance = (s * s) >> 56
    guard let best else {
      return SVISlice(a: Int64(clamping: (quotes.mean * variance) >> 46), b: 0, rho: 0, m: 0, sigma: 1)
    }
    let a = quotes.mean - (best.b * best.node.curve.mean - best.slope * best.node.m) >> 30
    return SVISlice(
      a: Int64(clamping: (a * variance) >> 46), b: Int64(clamping: (best.b * s) >> 46),
      rho: Int64(clamping: (best.slope << 40) / best.b), m: Int64(clamping: (best.node.m * s) >> 46),
      sigma: max(1, Int64(clamping: (best.node.sigma * s) >> 46)))
  }

  // MARK: The grid

  /// Nine values in Q30 as mean, slope in the pillars' places, and rest, by weighted least squares.
  private struct Curve {
    var mean: Int128
    var slope: Int128
    var rest: [Int128]

    init(_ values: [Int128]) {
      // Places and weights are symmetric, so mean and slope do not disturb each other.
      let mean = sum(values) { $0 } / sum(values) { _ in 1 }
      var (product, square) = (Int128(0), Int128(0))
      for place in values.indices {
        product += weights[place] * places[place] * values[place]
        square += weights[place] * places[place] * places[place]
      }
      let slope = (product << 30) / square
      (self.mean, self.slope) = (mean, slope)
      rest = zip(values, places).map { $0 - mean - (slope * $1) >> 30 }
    }

    /// In Q60.
    func product(_ other: Curve) -> Int128 {
      var sum: Int128 = 0
      for place in rest.indices { sum += weights[place] * rest[place] * other.rest[place] }
      return sum
    }
  }

  private static func sum(_ values: [Int128], _ of: (Int128) -> Int128) -> Int128 {
    zip(values, weights).reduce(0) { $0 + $1.1 * of($1.0) }
  }

  /// A pair of m and sigma in standard deviations, Q30, with sqrt((x - m)^2 + sigma^2) at the pillars.
  private struct Node {
    var m: Int128
    var sigma: Int128
    var curve: Curve
    /// Of the curve's rest, Q60.
    var square: Int128
  }

  /// The pillars' places in standard deviations, Q30.
  private static let places = SurfaceQuote.pillars.map { (Int128($0) << 30) / 10_000 }

  /// m from -2 to 2 by quarters; sigma from 1/8 to 4.
  private static let nodes: [Node] = (-8...8).flatMap { quarters in
    [2, 3, 4, 6, 8, 12, 16, 24, 32, 48, 64].map { sixteenths in
      let (m, sigma) = (Int128(quarters) << 28, Int128(sixteenths) << 26)
      let curve = Curve(places.map { Int128(FixedMath.isqrt(UInt128(($0 - m) * ($0 - m) + sigma * sigma))) })
      return Node(m: m, sigma: sigma, curve: curve, square: max(1, curve.product(curve)))
    }
  }
}
