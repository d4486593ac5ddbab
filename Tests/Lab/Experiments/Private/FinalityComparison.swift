// Compares the finality of orders in windows with a batch and in the quiet windows that follow them.

public import Benchmarks
import Primitives

public struct FinalityComparison: Codable, Sendable {
  /// The latencies, in nanoseconds, of the orders that fell due during one batch, and during the pause after it.
  package struct Pair: Sendable {
    var loaded: [Int64]
    var quiet: [Int64]

    package init(loaded: [Int64], quiet: [Int64]) {
      self.loaded = loaded
      self.quiet = quiet
    }
  }

  /// Of all windows of each kind together.
  public var withBatches: LatencySummary
  public var withoutBatches: LatencySummary
  public var p50Ratio: Double
  public var p99Ratio: Double
  /// The 5th and 95th percentile of `p99Ratio` when the pairs are drawn again with replacement. Whole pairs are drawn,
  /// because one slow block delays many orders.
  public var p99RatioLow: Double
  public var p99RatioHigh: Double

  private static let resamples: Int = 200

  /// Nil unless every window has an order, and there is a window.
  package init?(_ pairs: [Pair]) {
    guard !pairs.isEmpty, pairs.allSatisfy({ !$0.loaded.isEmpty && !$0.quiet.isEmpty }) else { return nil }
    withBatches = LatencySummary(Self.pooled(pairs.map(\.loaded)))
    withoutBatches = LatencySummary(Self.pooled(pairs.map(\.quiet)))
    p50Ratio = Self.ratio(pairs, perMille: 500)
    p99Ratio = Self.ratio(pairs, perMille: 990)
    // Sorted runs make the many sorts below cheap.
    let sorted: [Pair] = pairs.map { Pair(loaded: $0.loaded.sorted(), quiet: $0.quiet.sorted()) }
    var random: SeededRandom = SeededRandom(seed: 1)
    let ratios: [Double] = (0..<Self.resamples).map { _ in
      Self.ratio(sorted.map { _ in sorted[Int(random.below(UInt64(sorted.count)))] }, perMille: 990)
    }.sorted()
    p99RatioLow = ratios[Self.resamples / 20]
    p99RatioHigh = ratios[Self.resamples - 1 - Self.resamples / 20]
  }

  private static func pooled(_ windows: [[Int64]]) -> LatencySamples {
    var samples: LatencySamples = LatencySamples()
    for latency in windows.joined() { samples.add(latency) }
    return samples
  }

  private static func ratio(_ pairs: [Pair], perMille: Int) -> Double {
    var (loaded, quiet): (LatencySamples, LatencySamples) = (pooled(pairs.map(\.loaded)), pooled(pairs.map(\.quiet)))
    return Double(loaded.percentile(perMille) ?? 0) / Double(max(1, quiet.percentile(perMille) ?? 0))
  }
}
