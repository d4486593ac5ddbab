// How sure a completed round is (Y5): by how many validators spoke, and how far from each other they were.

import Primitives

public enum Confidence {
  /// Parts per million; below it a round is in doubt.
  static let least: Int64 = 550_000
  /// The spread that leaves no confidence: of a price a hundredth of itself, of a volatility ten points.
  private static let priceSpread: Int128 = 10_000
  private static let volatilitySpread: Int128 = 100_000

  /// In 1e-6. `heard`: the observations that the round is made of, of `seats` validators; `record`: their medians.
  public static func of(_ heard: [ObservationRecord], seats: Int, _ record: FeedRecord) -> Int64 {
    let price = Int128(spread(heard.map(\.price), around: record.price)) * 1_000_000 / Int128(max(1, record.price))
    var doubt = price * 1_000_000 / priceSpread
    let middle = SurfaceQuote.pillars.count / 2
    if record.volatilities.indices.contains(middle) {
      let spread = spread(heard.map { $0.volatilities[middle] }, around: record.volatilities[middle])
      doubt = max(doubt, Int128(spread) * 1_000_000 / volatilitySpread)
    }
    return Int64(Int128(heard.count) * max(0, 1_000_000 - doubt) / Int128(max(1, seats)))
  }

  /// The median distance from the (lower) median, and of an even number at least what is between the two in the middle. So a
  /// third who say anything else make it no larger than the distances among the others, and two halves are told apart.
  private static func spread(_ values: [Int64], around middle: Int64) -> Int64 {
    guard !values.isEmpty else { return 0 }
    let distances = values.map { abs($0 - middle) }.sorted()
    return max(distances[(values.count - 1) / 2], values.sorted()[values.count / 2] - middle)
  }
}

extension FeedRecord {
  public var isInDoubt: Bool { confidence < Confidence.least }
}
