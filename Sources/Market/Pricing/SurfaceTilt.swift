// Volatility scenarios in which the surface does not move as one: it tilts between strikes, and between expiries.

/// What the volatilities of one expiry do then.
public struct SurfaceTilt: Sendable {
  /// Change of a volatility two standard deviations above the forward and beyond, as much less below it; Q32 of itself.
  public let skew: Int64
  /// Where the expiry stands between short and long ones, times the size: Q32 of the way to its shock.
  public let term: Int64
  private let shock: VolatilityShock

  /// `skew` and `term` in 1e-6, at most 1. The skew shrinks with time, by max(0.2, 1 - 0.4 sqrt(tau)). The term is whole at
  /// expiry, nothing at 30 days, and the opposite from 60 days on, in whole hours. All is cut to 2^-32.
  public init(nanoseconds: Int64, shock: VolatilityShock, skew: Int64, term: Int64) {
    self.shock = shock
    let one = Int128(1) << 56
    let shrinking = one - Int128(Black76.totalVolatility(volatility: 400_000_000, nanoseconds: nanoseconds))
    self.skew = Int64(clamping: (Int128(skew) * max(one / 5, shrinking) / 1_000_000) >> 24)
    let month: Int64 = 720
    let hours = min(max(0, nanoseconds / 3_600_000_000_000), 2 * month)
    self.term = Int64(clamping: (Int128(term) * Int128(month - hours) << 32) / Int128(month * 1_000_000))
  }

  /// The total volatility of a strike when those above the forward rise and those below it fall; with the opposite `place` the
  /// other way round. `place`: 1e-4 standard deviations above the forward.
  public func tilted(_ totalVolatility: Int64, at place: Int64) -> Int64 {
    let share = Int128(min(max(place, -20_000), 20_000)) * Int128(skew) / 20_000
    return Int64(clamping: (Int128(max(totalVolatility, 0)) * ((1 << 32) + share)) >> 32)
  }

  /// The total volatility when short expiries rise and long ones fall, each part of the way to its shock; or the opposite.
  public func turned(_ totalVolatility: Int64, shortRise: Bool) -> Int64 {
    let now = max(totalVolatility, 0)
    let target = (term > 0) == shortRise ? shock.up(now) : shock.down(now)
    return now + Int64((Int128(target - now) * Int128(term.magnitude)) >> 32)
  }
}
