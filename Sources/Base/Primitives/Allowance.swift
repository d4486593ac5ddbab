/// So many units a second, and `burst` of them saved up: what one peer may ask of this node.
public struct Allowance: Sendable {
  private let perSecond: Int64
  private let burst: Int64
  /// In billionths of a unit, so that no time is lost to rounding.
  private var saved: Int64
  private var countedAt: Instant

  /// Below 1e9 units each.
  public init(perSecond: Int64, burst: Int64, at now: Instant) {
    self.perSecond = perSecond
    self.burst = burst * Duration64.second
    saved = self.burst
    countedAt = now
  }

  /// False, and nothing is charged, where nothing is left. The last one granted may be worth more than what was left.
  public mutating func take(_ units: Int64, at now: Instant) -> Bool {
    refill(at: now)
    guard saved > 0 else { return false }
    spend(units)
    return true
  }

  /// Charges what was not known when it was granted.
  public mutating func spend(_ units: Int64) {
    saved = saved.subtracting(units.multiplied(by: Duration64.second) ?? .max) ?? .min
  }

  private mutating func refill(at now: Instant) {
    let passed = max(0, now.subtracting(countedAt) ?? 0)
    let gained = min(passed, 3600 * Duration64.second).multiplied(by: perSecond) ?? burst
    saved = min(burst, saved.saturatingAdding(gained))
    countedAt = max(countedAt, now)
  }
}
