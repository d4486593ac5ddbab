// TUNE-4: what a profile costs in a regime, relative to profile zero with the same random numbers.

public import Primitives
import Simulator

/// In parts of `Loss.unit`, which stands for 100 %.
public struct Loss: Sendable, Hashable {
  public static let unit: Int64 = 10_000
  /// A p99 that rises by more than this counts `harmWeight` times on top. Noise then favours profile zero, which has none against
  /// itself, and a profile cannot pay for a large loss in one regime with small gains in many.
  private static let tolerance: Int64 = unit / 20
  private static let harmWeight: Int64 = 1
  /// One failed run does not outweigh all others.
  private static let riseMax: Int64 = 2 * unit

  /// The changes of p99 latency and of processor time.
  private let latency: Int64
  private let processorTime: Int64

  public init(p99: Instant, of baseP99: Instant, processorTime: Instant, of baseProcessorTime: Instant) {
    latency = Self.change(p99, from: baseP99)
    self.processorTime = Self.change(processorTime, from: baseProcessorTime)
  }

  init(_ result: TrialResult, against base: TrialResult) {
    self.init(p99: result.p99, of: base.p99, processorTime: result.processorTime, of: base.processorTime)
  }

  /// Negative where the profile is better than profile zero. `volatility` is v in percent.
  public func value(volatility: Int64) -> Int64 {
    (latency + Self.harmWeight * max(0, latency - Self.tolerance)) * volatility / 100 + processorTime / 4
  }

  private static func change(_ value: Instant, from base: Instant) -> Int64 {
    base > 0 ? min(Int64(clamping: Int128(value - base) * Int128(unit) / Int128(base)), riseMax) : 0
  }
}

extension TrialResult {
  /// Zero without orders.
  var p99: Instant { latencies.isEmpty ? 0 : latencies[latencies.count - 1 - latencies.count / 100] }
}
