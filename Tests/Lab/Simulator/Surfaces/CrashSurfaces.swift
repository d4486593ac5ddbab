// The volatilities that all honest feeders report in a market that lurches between regimes, most of which admit arbitrage.

import Pricing
package import Primitives

/// A function of the seed, the round and the expiry alone, so that all validators agree.
package struct CrashSurfaces: Sendable {
  /// Rounds in one regime: enough for a jump to be confirmed by one expiry after another.
  package static let episodeRounds: UInt64 = 10

  private let seed: UInt64

  package init(seed: UInt64) { self.seed = seed }

  package func volatilities(in round: UInt64, underlying: UInt8, expiry: Timestamp) -> [Int64] {
    var market: SeededRandom = SeededRandom(seed: seed).stream(round / Self.episodeRounds)
    var own: SeededRandom = SeededRandom(seed: market.next() ^ UInt64(expiry)).stream(UInt64(underlying))
    let level: Int64 = market.between(300_000, 2_500_000)
    switch market.below(4) {
    case 0: return Self.smile(level: level, skew: 40, bend: 20)
    // A crash: steep, and often too steep.
    case 1: return Self.smile(level: level, skew: own.between(100, 350), bend: own.between(30, 120))
    // Expiries that contradict each other.
    case 2: return Self.smile(level: own.between(level / 3, level), skew: own.between(-150, 200), bend: 40)
    // A source that has lost its strikes.
    default: return Smile.pillars.map { _ in own.between(level / 2, level * 2) }
    }
  }

  /// `skew` and `bend` are thousandths of the level per standard deviation and per its square.
  private static func smile(level: Int64, skew: Int64, bend: Int64) -> [Int64] {
    Smile { pillar in
      let place: Int64 = Smile.pillars[pillar]
      return level * max(300, 1_000 - skew * place / 10_000 + bend * place * place / 100_000_000) / 1_000
    }.volatilities
  }
}
