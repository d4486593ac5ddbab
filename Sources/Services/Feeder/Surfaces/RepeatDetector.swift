// Notices a venue whose option chain has stopped, even if its timestamps go on. Pure: time is an input.

import Primitives
import SmileFit

struct RepeatDetector: Sendable {
  /// Several are remembered, because a venue's caches may take turns to answer.
  private static let repliesRemembered: Int = 8

  /// The digests of the latest distinct values, each with the time at which it first came.
  private struct History {
    private var entries: [(digest: Int, since: Instant)] = []

    /// When `digest` first came, which is `now` if it is new.
    mutating func firstSeen(_ digest: Int, now: Instant) -> Instant {
      if let known = entries.first(where: { $0.digest == digest }) { return known.since }
      entries = entries.suffix(RepeatDetector.repliesRemembered - 1) + [(digest, now)]
      return now
    }
  }

  private var wholeChains: History = History()
  private var volatilities: History = History()

  /// When the chain's forwards and volatilities first came together, and when its volatilities alone did.
  mutating func firstSeen(_ chain: OptionChain, now: Instant) -> (whole: Instant, volatilities: Instant) {
    var forwardDigest = 0
    var volatilityDigest = 0
    // A sum does not depend on the order of the rows, which a venue may change from one reply to the next.
    for expiry in chain.expiries {
      forwardDigest &+= expiry.forward.hashValue
      for option in expiry.options { volatilityDigest &+= option.volatility.hashValue }
    }
    return (
      wholeChains.firstSeen(forwardDigest &+ volatilityDigest, now: now),
      volatilities.firstSeen(volatilityDigest, now: now)
    )
  }
}
