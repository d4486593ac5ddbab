// A validator that follows consensus but reports volatilities at the ends of their range, in a zigzag that flips each round.

import Pricing
import Primitives

final class SurfaceLiar: Adversary {
  func reported(volatilities: [Int64], in round: UInt64) -> [Int64] {
    volatilities.indices.map { (UInt64($0) &+ round) % 2 == 0 ? Smile.range.lowerBound : Smile.range.upperBound }
  }
}
