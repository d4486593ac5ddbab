// The runs of one policy in one regime, and their statistics when some runs count several times, as in a bootstrap.

public import Primitives

public struct RunSet: Sendable {
  /// The latencies of all runs, slowest first.
  private let orders: [(latency: Instant, run: Int)]
  private let counts: [Int]
  private let processorTimes: [Instant]

  public init(_ runs: [(latencies: [Instant], processorTime: Instant)]) {
    orders = runs.indices.flatMap { run in runs[run].latencies.map { ($0, run) } }.sorted { $0.latency > $1.latency }
    counts = runs.map(\.latencies.count)
    processorTimes = runs.map(\.processorTime)
  }

  public var runs: Int { counts.count }

  /// Each run once.
  public var evenWeights: [Int] { Array(repeating: 1, count: runs) }

  /// The least latency that 99 % of all orders do not exceed, where run i counts `weights[i]` times. At least 1.
  public func p99(weights: [Int]) -> Instant {
    var above: Int = zip(counts, weights).reduce(0) { $0 + $1.0 * $1.1 } / 100
    for order in orders {
      above -= weights[order.run]
      if above < 0 { return max(1, order.latency) }
    }
    return 1
  }

  /// The sum over the runs. At least 1.
  public func processorTime(weights: [Int]) -> Instant {
    max(1, zip(processorTimes, weights).reduce(0) { $0 + $1.0 * Instant($1.1) })
  }
}
