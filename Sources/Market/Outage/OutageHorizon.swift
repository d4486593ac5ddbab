// From late seconds to the add-on that they call for (DSR-6, DSR-7).

import Pricing

public enum OutageHorizon {
  /// 3.09, the 99.9 % quantile of the normal distribution, in ppm.
  private static let quantilePpm: UInt64 = 3_090_000
  private static let yearSeconds: UInt64 = 365 * OutageLimits.daySeconds

  /// DSR-6: the shortest deadline that the window's late seconds allow. They are in the order of the deadlines.
  public static func seconds(lateSeconds: [UInt64]) -> UInt64 {
    var horizon: UInt64 = 0
    for (deadline, late) in zip(OutageLimits.deadlines, lateSeconds) {
      horizon = deadline
      if late <= OutageLimits.lateSecondsMax { break }
    }
    return horizon
  }

  /// DSR-7: the 99.9 % move at 100 % volatility over the horizon, less that over a short gap. Rounded up.
  public static func targetPpm(horizonSeconds: UInt64, mostPpm: Int64) -> Int64 {
    guard horizonSeconds > OutageLimits.shortGapSeconds else { return 0 }
    let beyond: UInt128 = root(horizonSeconds) - root(OutageLimits.shortGapSeconds)
    let year: UInt128 = root(yearSeconds)
    return min(Int64((UInt128(quantilePpm) * beyond + year - 1) / year), max(0, mostPpm))
  }

  /// In 1e-6, rounded down.
  private static func root(_ value: UInt64) -> UInt128 { UInt128(FixedMath.isqrt(UInt128(value) * 1_000_000_000_000)) }
}
