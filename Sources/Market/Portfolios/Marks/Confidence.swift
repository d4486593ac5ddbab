// How sure the house is of a completed round of prices (Y5).
//
// A round's *confidence* is the fraction of the validators that reported, reduced for their *dispersion*, which is how
// far their observations lie apart. For example, three of four validators report 100,000, 100,010 and 99,950. Their
// dispersion is 10, a hundredth of the 1 % that would leave no confidence, so the confidence is 3/4 times 0.99.

public enum Confidence {
  /// Below this confidence, in 1e-6, a round is in doubt.
  static let least: Int64 = 550_000
  /// The dispersion of a price that leaves no confidence, which is a hundredth of the price.
  private static let priceDispersionMaxPpm: Int128 = 10_000
  /// The dispersion of the middle volatility that leaves no confidence, which is ten points.
  private static let volatilityDispersionMaxPpm: Int128 = 100_000

  /// The confidence of a round, in 1e-6. `observations` are those that it is made of, `seats` is the number of
  /// validators, and `record` holds the medians.
  public static func of(_ observations: [ObservationRecord], seats: Int, _ record: FeedRecord) -> Int64 {
    let priceDispersion = dispersion(of: observations.map(\.price), around: record.price)
    let priceDispersionPpm = Int128(priceDispersion) * 1_000_000 / Int128(max(1, record.price))
    var doubtPpm = priceDispersionPpm * 1_000_000 / priceDispersionMaxPpm

    let middle = SurfaceQuote.pillars.count / 2
    if record.volatilities.indices.contains(middle) {
      let volatilities = observations.map { $0.volatilities[middle] }
      let volatilityDispersion = dispersion(of: volatilities, around: record.volatilities[middle])
      doubtPpm = max(doubtPpm, Int128(volatilityDispersion) * 1_000_000 / volatilityDispersionMaxPpm)
    }
    return Int64(Int128(observations.count) * max(0, 1_000_000 - doubtPpm) / Int128(max(1, seats)))
  }

  /// The median distance of the values from their lower median. A faulty third cannot make it larger than the distances
  /// among the others. With an even count it is at least the distance between the two middle values, so that two halves
  /// that disagree do not pass for agreement.
  private static func dispersion(of values: [Int64], around median: Int64) -> Int64 {
    guard !values.isEmpty else { return 0 }
    let distances = values.map { abs($0 - median) }.sorted()
    let upperMedian = values.sorted()[values.count / 2]
    return max(distances[(values.count - 1) / 2], upperMedian - median)
  }
}

extension FeedRecord {
  /// Whether the round's confidence is too low for anything that adds risk or cannot be undone.
  public var isInDoubt: Bool { confidence < Confidence.least }
}
