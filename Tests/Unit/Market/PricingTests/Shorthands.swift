// The pricing functions, from the units in which the reference vectors are written.

import Pricing
import Primitives

extension Black76 {
  /// The price from logarithms (`FixedMath.lnQ56` of forward and strike) that the caller keeps.
  static func price(
    _ kind: OptionKind, forward: Price, strike: Price, lnForward: Int64, lnStrike: Int64, totalVolatility: Int64
  ) -> Price {
    price(
      kind, forward: forward, strike: strike, lnForward: lnForward, lnStrike: lnStrike,
      volatility: VolatilityState(total: totalVolatility))
  }
}

extension TheoreticalPrice {
  /// The evaluation from whole seconds.
  static func evaluate(
    _ kind: OptionKind, forward: Price, strike: Price, seconds: Int64, volatility: Int64
  ) -> TheoreticalPrice {
    let nanoseconds = seconds.multiplied(by: 1_000_000_000) ?? (seconds < 0 ? 0 : .max)
    return evaluate(kind, forward: forward, strike: strike, nanoseconds: nanoseconds, volatility: volatility)
  }
}
