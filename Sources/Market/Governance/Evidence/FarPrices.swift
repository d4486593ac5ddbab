// J7: prices far outside those of all others, for long. No evidence is needed: the observations are in the state.
//
// A validator's index price is far in a round if it is more than `GovernanceLimits.farPrice` parts per million of the median away from
// it, while Q validators are within `GovernanceLimits.nearPrice` of it: the market is clear, and this one says something else. One
// price that is not far ends the row, and so does silence never: who says nothing is not judged. `GovernanceLimits.farRounds` in a
// row are an offence. So no single wrong price, no restart and no market torn apart is punished.

public import Primitives

/// A validator's latest observation of an index.
public struct IndexObservation: Sendable {
  let round: UInt64
  let price: Price

  public init(round: UInt64, price: Price) {
    self.round = round
    self.price = price
  }

  /// Whether it counts towards the median of a round.
  func isRecent(in round: UInt64) -> Bool { self.round.saturatingAdding(2) >= round }

  func isBeyond(_ partsPerMillion: Int64, of median: Price) -> Bool {
    (Int128(price) - Int128(median)).magnitude * 1_000_000 > Int128(median).magnitude
      * Int128(partsPerMillion).magnitude
  }
}

/// A completed oracle round of an underlying's index.
public struct IndexRound: Sendable {
  let underlying: Int
  let number: UInt64
  let median: Price
  /// One for each validator, in committee order; nil if it has observed nothing.
  let observations: [IndexObservation?]

  public init(underlying: Int, number: UInt64, median: Price, observations: [IndexObservation?]) {
    self.underlying = underlying
    self.number = number
    self.median = median
    self.observations = observations
  }

  /// Whether a quorum is near the median. Only then does an outlier count against its validator.
  func isClear(quorum: Int) -> Bool {
    let near: Int = observations.count { observation in
      guard let observation else { return false }
      return observation.isRecent(in: number) && !observation.isBeyond(GovernanceLimits.nearPrice, of: median)
    }
    return median > 0 && near >= quorum
  }
}
