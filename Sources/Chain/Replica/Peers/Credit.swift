// OBS-8, OBS-9: what a validator may cost that sends false signatures, in its own name or in that of others.

import Primitives

/// How many false signatures of each validator are still checked.
struct Credit: Sendable {
  private static let perSecond: Int64 = 1
  private static let burst: Int64 = 32
  /// For so long one that has none left is not heard.
  private static let rest: Instant = 10 * Duration64.second

  private var left: [Allowance]
  private var restsUntil: [Instant]

  init(validators: Int) {
    left = Array(repeating: Allowance(perSecond: Self.perSecond, burst: Self.burst, at: .min), count: validators)
    restsUntil = Array(repeating: .min, count: validators)
  }

  func hears(_ peer: ValidatorIndex, at now: Instant) -> Bool {
    restsUntil.indices.contains(Int(peer)) && restsUntil[Int(peer)] <= now
  }

  /// It sent a false signature. Gives until when it is not heard, where this was one too many.
  mutating func charge(_ peer: ValidatorIndex, at now: Instant) -> Instant? {
    guard hears(peer, at: now), !left[Int(peer)].take(1, at: now) else { return nil }
    restsUntil[Int(peer)] = now.saturatingAdding(Self.rest)
    return restsUntil[Int(peer)]
  }
}
