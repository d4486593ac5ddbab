// Cover 2 (LIQ-12) for readers. It needs every position, so a large house is read in slices between blocks.

import Clearing
import Platform
import Primitives

struct CoverGauge {
  private static let accountsAtOnce: Int = 2_048
  private static let period: Int64 = 100 * Duration64.second

  private var pass: StressPass = StressPass()
  private var known: (loss: Amount, at: Instant)?
  private var slicedAt: Instant = 0

  /// At most a second old in a small house. In a large one, the last pass or what the present one has found so far.
  mutating func loss(of house: ClearingHouse, at now: Instant) -> Amount {
    if let known, house.sizes.accounts > Self.accountsAtOnce || now - known.at < Duration64.second {
      return max(known.loss, pass.loss)
    }
    let loss = house.stressLoss()
    known = (loss, now)
    return loss
  }

  /// At a start, makes the first pass over a large house, which would otherwise hold up the event loop.
  mutating func prepare(for house: borrowing ClearingHouse) {
    guard house.sizes.accounts > Self.accountsAtOnce else { return }
    let loss = house.stressLoss()
    slicedAt = Clock.monotonic
    known = (loss, slicedAt)
  }

  /// After each final block.
  mutating func follow(_ house: ClearingHouse, at now: Instant) {
    guard house.sizes.accounts > Self.accountsAtOnce else { return }
    // The first pass is whole, because a part of one would make the fund look sufficient.
    if known == nil { (known, slicedAt) = ((house.stressLoss(), now), now) }
    let passed = min(now - slicedAt, 2 * Duration64.second)
    guard passed >= Duration64.second / 10 else { return }
    slicedAt = now
    let count = max(Int64(house.sizes.accounts), 20_000) * passed / Self.period
    if house.advance(&pass, by: Int(count)) { (known, pass) = ((pass.loss, now), StressPass()) }
  }
}
