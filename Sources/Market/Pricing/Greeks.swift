// Two ingredients of the Greeks in `TheoreticalPrice`.

import Primitives

extension Black76 {
  static func intrinsicDelta(_ kind: OptionKind, forward: Price, strike: Price) -> Int64 {
    switch kind {
    case .call: forward > strike ? 1 : 0
    case .put: forward < strike ? -1 : 0
    }
  }

  /// The total volatility of the same volatility with a day less: s sqrt((tau - 1 day) / tau); 0 within the last day.
  public static func dayLater(_ totalVolatility: Int64, nanoseconds: Int64) -> Int64 {
    guard totalVolatility > 0, nanoseconds > Duration64.day else { return 0 }
    let now = Int128(rootYears(nanoseconds: nanoseconds))
    let later = Int128(rootYears(nanoseconds: nanoseconds - Duration64.day))
    return Int64(clamping: Int128(totalVolatility) * later / now)
  }
}
