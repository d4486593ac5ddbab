// The time of a chain, estimated from the blocks that its nodes report. Pure: time is an input.

package import Primitives

/// A block's time is never later than the chain's time when it is seen, so the best estimate is the latest that any recent
/// block allows.
package struct ChainClock: Sendable {
  /// A slow clock shortens the lifetime of a transaction by this much.
  private static let slowMax: Int64 = 2 * Duration64.second
  /// Larger, because finality and polling make a correct clock seem fast.
  private static let fastMax: Int64 = 3 * Duration64.second
  /// Within the window of nonces, with room for the estimate's error.
  private static let signingAheadMax: Int64 = 25 * Duration64.second
  /// Long enough to outlast a spell of slow finality.
  private static let window: Instant = 10 * Duration64.minute
  /// A block that is first seen after a longer gap may be old.
  private static let gapMax: Instant = 2 * Duration64.second
  private static let sightingsNeeded: Int = 3

  /// Block time less the time since boot. Descending, and each is later than the one before.
  private var offsets: [(offset: Int64, at: Instant)] = []
  private var last: (blockTime: Timestamp, at: Instant)?
  private var sightings: Int = 0

  package init() {}

  /// Whether enough blocks were seen while they were new. Until then an idle chain looks like a fast clock.
  package var isCalibrated: Bool { sightings >= Self.sightingsNeeded }

  package mutating func note(blockTime: Timestamp, at now: Instant) {
    defer { last = (blockTime, now) }
    guard blockTime > 0, blockTime != last?.blockTime else { return }
    if let last, now - last.at <= Self.gapMax { sightings = min(sightings + 1, Self.sightingsNeeded) }
    offsets.removeAll { $0.offset <= blockTime - now || now - $0.at > Self.window }
    offsets.append((blockTime - now, now))
  }

  /// How far the machine's clock is ahead of the chain; nil before the first block.
  package func skew(wall: Timestamp, at now: Instant) -> Int64? {
    offsets.first.flatMap { wall.subtracting($0.offset.saturatingAdding(now)) }
  }

  /// The skew, if it is certain and too large.
  package func error(wall: Timestamp, at now: Instant) -> Int64? {
    skew(wall: wall, at: now).flatMap { $0 < -Self.slowMax || $0 > Self.fastMax && isCalibrated ? $0 : nil }
  }

  /// The machine's time, which is more precise, unless it is wrong.
  package func time(wall: Timestamp, at now: Instant) -> Timestamp {
    wall.subtracting(error(wall: wall, at: now) ?? 0) ?? wall
  }

  /// A node judges a transaction by its own clock, which may be this machine's. So a fast clock is corrected only as far as
  /// the chain requires.
  package func signingTime(wall: Timestamp, at now: Instant) -> Timestamp {
    let chain = time(wall: wall, at: now)
    return min(max(chain, wall), chain.saturatingAdding(Self.signingAheadMax))
  }
}
