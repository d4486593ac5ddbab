// The volatility curve of version 1 for an expiry that has no fitted slice (rule 18 of that version).

import Pricing

extension EarlierRules {
  /// The volatility at a place on the curve, in 1e-9. The variance is linear between the pillars, and flat beyond them.
  @inline(never)
  static func linearVolatility(at place: Int64, between pillars: [Int64]) -> Int64 {
    let places: [Int64] = SurfaceQuote.pillars
    guard pillars.count == places.count else { return 0 }
    guard let upper = places.firstIndex(where: { place <= $0 }) else { return pillars[pillars.count - 1] * 1_000 }
    guard upper > 0 else { return pillars[0] * 1_000 }
    let low: Int128 = Int128(pillars[upper - 1]) * Int128(pillars[upper - 1])
    let high: Int128 = Int128(pillars[upper]) * Int128(pillars[upper])
    let width: Int128 = Int128(places[upper] - places[upper - 1])
    let variance: Int128 = low + (high - low) * Int128(place - places[upper - 1]) / width
    return Int64(FixedMath.isqrt(UInt128(max(0, variance)) * 1_000_000))
  }
}
