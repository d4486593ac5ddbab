// Under protocol version 1 the engine values an expiry on its forward to the end, although it settles at an average. The
// feeder makes up for that, as docs/spec/market/price-feed.md prescribes.

import Clearing
import Glibc
import Primitives

enum SettlementAverage {
  /// The forward and the factor for the volatilities, with `left` nanoseconds of market time to expiry.
  /// - Parameter average: of the index since the window opened.
  static func blend(
    forward: Double, index: Double, average: Double?, left: Instant
  ) -> (forward: Double, volatilityFactor: Double) {
    let windows: Double = Double(left) / Double(Limits.settlementWindow)
    // An average over a window has a third of the variance of the price at its end.
    guard windows < 1 else { return (forward, sqrt(1 - 2 / (3 * windows))) }
    return (windows * index + (1 - windows) * (average ?? index), windows / sqrt(3))
  }
}
