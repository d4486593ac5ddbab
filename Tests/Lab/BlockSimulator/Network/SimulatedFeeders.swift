// What the validators of a simulated network observe in each round.

import Clearing
import Primitives

/// The state of one underlying's feeds.
public enum FeedCondition: Hashable, Sendable {
  case live
  /// Nobody reports it.
  case down
  /// Two of the four validators report prices that are this many per cent too low, and so set the median.
  case disputed(percent: Int64)
}

struct SimulatedFeeders {
  /// By underlying.
  var conditions: [FeedCondition]
  /// The validators in so many of the first seats report every index, but no surface.
  var seatsWithoutSurfaces: Int = 0
  /// Every index that a validator has falsely reported.
  private(set) var falsePrices: Set<Price> = []
  private var observedRound: Round?

  init(underlyings: Int) { conditions = Array(repeating: .live, count: underlyings) }

  /// After a block with observations was lost.
  mutating func repeatRound() { observedRound = nil }

  /// By seat; empty if this round has been reported. A quorum reports, and everybody in a dispute or while some have no
  /// surfaces.
  mutating func observations(
    of prices: [Price], round: Round, expiries: @autoclosure () -> [(underlying: UnderlyingID, expiry: Timestamp)],
    seats: Int, quorum: Int
  ) -> [Observation] {
    guard round != observedRound, conditions.contains(where: { $0 != .down }) else { return [] }
    observedRound = round
    var lies = prices
    for case (let underlying, .disputed(let percent)) in conditions.enumerated() {
      // The odd tenth of a cent keeps it apart from every true price.
      lies[underlying] = prices[underlying] / dollars(100) * dollars(100 - percent) + Limits.pricePerLot
      falsePrices.insert(lies[underlying])
    }
    let expiries = expiries()
    let isUntroubled = lies == prices && seatsWithoutSurfaces == 0
    return (0..<(isUntroubled ? quorum : seats)).map { seat in
      var observation = SimulatedMarket.observation(round: round, prices: seat < 2 ? lies : prices, expiries: expiries)
      observation.prices.removeAll { conditions[Int($0.underlying)] == .down }
      observation.surfaces.removeAll { seat < seatsWithoutSurfaces || conditions[Int($0.underlying)] == .down }
      return observation
    }
  }
}
