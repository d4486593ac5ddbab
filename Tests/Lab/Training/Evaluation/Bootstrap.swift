// Percentile intervals for the ratio of two policies (Efron and Tibshirani 1993, chapter 13). Whole runs are resampled, because the
// orders of one run share its stalls, and both policies get the same resample, because their runs are paired by seed.

import Glibc
public import Primitives

/// A ratio with its 95 % interval.
public struct Ratio: Sendable, Hashable, Encodable {
  public var value: Double
  public var low: Double
  public var high: Double

  public init(value: Double, low: Double, high: Double) {
    self.value = value
    self.low = low
    self.high = high
  }
}

public struct Bootstrap: Sendable {
  private static let resamples: Int = 2_000

  /// By regime and resample: how often each run was drawn.
  private let weights: [[[Int]]]
  private let runs: Int

  public init(regimes: Int, runs: Int, seed: UInt64) {
    var random: SeededRandom = SeededRandom(seed: seed)
    self.runs = runs
    weights = (0..<regimes).map { _ in
      (0..<Self.resamples).map { _ in
        (0..<runs).reduce(into: Array(repeating: 0, count: runs)) { weights, _ in
          weights[Int(random.below(UInt64(runs)))] += 1
        }
      }
    }
  }

  /// The statistic of `subject` over that of `baseline` in each regime, and the geometric mean of these ratios. The regimes are
  /// fixed, so the intervals say nothing about other regimes.
  public func compare(
    _ subject: [RunSet], with baseline: [RunSet], by statistic: (RunSet, _ weights: [Int]) -> Instant
  ) -> (regimes: [Ratio], overall: Ratio) {
    let even: [Int] = Array(repeating: 1, count: runs)
    // By regime: the ratio of the runs as they are, then that of each resample.
    let ratios: [[Double]] = weights.indices.map { regime in
      ([even] + weights[regime]).map {
        Double(statistic(subject[regime], $0)) / Double(statistic(baseline[regime], $0))
      }
    }
    let means: [Double] = (0...Self.resamples).map { draw in geometricMean(ratios.map { $0[draw] }) }
    return (ratios.map(Self.interval), Self.interval(means))
  }

  private static func interval(_ ratios: [Double]) -> Ratio {
    let sorted: [Double] = ratios.dropFirst().sorted()
    return Ratio(value: ratios[0], low: sorted[resamples / 40], high: sorted[resamples - 1 - resamples / 40])
  }
}

/// Of positive values, at least one.
func geometricMean(_ values: [Double]) -> Double { exp(values.reduce(0) { $0 + log($1) } / Double(values.count)) }
