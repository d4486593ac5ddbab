// A forward beside the index that belongs to it. Their difference is the expiry's *basis*.

import ClearingModel
import Primitives
import Rulebook

struct Basis: Equatable, Sendable {
  let marketTime: Timestamp
  var index: Price
  var forward: Price

  /// The forward at a later index. The basis is the same share of the index, and runs down to zero at expiry in a straight line.
  func forward(atIndex liveIndex: Price, marketTime now: Timestamp, expiry: Timestamp) -> Price {
    let basisMax = Int128(Limits.maxPrice)
    let wholeBasis = Int128(liveIndex) * (Int128(forward) - Int128(index)) / Int128(max(1, index))
    let timeLeftThen = max(1, Int128(expiry) - Int128(marketTime))
    let timeLeft = min(timeLeftThen, max(0, Int128(expiry) - Int128(now)))
    let basis = min(basisMax, max(-basisMax, wholeBasis)) * timeLeft / timeLeftThen
    return min(Limits.observedPrices.upperBound, max(Limits.observedPrices.lowerBound, liveIndex + Price(basis)))
  }
}
