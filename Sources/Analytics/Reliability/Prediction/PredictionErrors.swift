// How far each minute's prediction was from the probes of the following minute (PREDICT-7 of docs/spec/operations/reliability.md).

public import Primitives

/// The comparisons of the last hour. The host freezes a prediction each minute, and later supplies that minute's probes.
public struct PredictionErrors: Sendable, Equatable {
  /// One quantile in nanoseconds. Nil stands for infinity.
  public struct Pair: Sendable, Equatable {
    public let predicted: Instant?
    public let observed: Instant?

    /// (predicted - observed) / observed, in millionths. Nil if either is infinite.
    public var errorPpm: Int64? {
      guard let predicted, let observed else { return nil }
      return Int64(clamping: (Int128(predicted) - Int128(observed)) * 1_000_000 / Int128(max(observed, 1)))
    }

    /// An outage that was predicted is within tolerance, and one that was not is a miss.
    public var isWithinTolerance: Bool {
      errorPpm.map { $0.magnitude <= PredictionErrors.tolerancePpm } ?? (predicted == observed)
    }
  }

  public struct Comparison: Sendable, Equatable {
    /// The end of the minute whose probes were observed.
    public let endedAt: Timestamp
    public let probes: Int
    public let median: Pair
    public let p90: Pair
  }

  public struct Summary: Sendable, Equatable {
    public let minutes: Int
    /// Those in which both quantiles were within tolerance.
    public let minutesWithinTolerance: Int
    /// Mean absolute errors in millionths, over the minutes in which they are finite.
    public let medianErrorPpm: Int64?
    public let p90ErrorPpm: Int64?
  }

  private struct Frozen: Sendable, Equatable {
    let seconds: Range<UnixSecond>
    let median: Instant?
    let p90: Instant?
  }

  public static let tolerancePpm: Int64 = 200_000
  public static let secondsPerComparison: Int64 = 60
  private static let comparisonsMax: Int = 60
  /// A minute is judged this long after its end, when its last probe has had a second.
  private static let judgingSeconds: Int64 = 2

  /// Oldest first.
  public private(set) var comparisons: [Comparison] = []
  /// At most two: the running minute, and the previous one until it is judged.
  private var frozen: [Frozen] = []

  public init() {}

  /// Whether no frozen prediction covers the second after `now`.
  public func wantsPrediction(at now: UnixSecond) -> Bool {
    !frozen.contains { $0.seconds.lowerBound - 1 <= now && now < $0.seconds.upperBound - 1 }
  }

  /// Freezes the prediction for the minute that begins with the next second. Nil predicts that nothing becomes final.
  public mutating func freeze(_ latency: PredictedLatency?, at now: UnixSecond) {
    guard let end: UnixSecond = now.adding(Self.secondsPerComparison + 1), now > .min else { return }
    // Minutes that have not ended belong to the time before the clock was set back.
    frozen = frozen.filter { $0.seconds.upperBound <= now + 1 }.suffix(1)
    frozen.append(Frozen(seconds: now + 1..<end, median: latency?.median, p90: latency?.p90))
  }

  /// Compares the minutes that are over. One without probes gives no comparison.
  public mutating func judge(at now: UnixSecond, observed: (Range<UnixSecond>) -> LatencyDistribution) {
    while let minute: Frozen = frozen.first, minute.seconds.upperBound.saturatingAdding(Self.judgingSeconds) <= now {
      frozen.removeFirst()
      let probes: LatencyDistribution = observed(minute.seconds)
      guard probes.count > 0, let end: Timestamp = minute.seconds.upperBound.multiplied(by: Duration64.second) else {
        continue
      }
      comparisons.append(
        Comparison(
          endedAt: end, probes: probes.count,
          median: Pair(predicted: minute.median, observed: probes.quantile(perMille: 500)),
          p90: Pair(predicted: minute.p90, observed: probes.quantile(perMille: 900))))
      if comparisons.count > Self.comparisonsMax { comparisons.removeFirst() }
    }
  }

  /// Nil before the first comparison.
  public var summary: Summary? {
    func meanError(_ pair: (Comparison) -> Pair) -> Int64? {
      let errors: [Int128] = comparisons.compactMap { pair($0).errorPpm.map { Int128($0.magnitude) } }
      return errors.isEmpty ? nil : Int64(clamping: errors.reduce(0, +) / Int128(errors.count))
    }
    guard !comparisons.isEmpty else { return nil }
    return Summary(
      minutes: comparisons.count,
      minutesWithinTolerance: comparisons.count { $0.median.isWithinTolerance && $0.p90.isWithinTolerance },
      medianErrorPpm: meanError(\.median), p90ErrorPpm: meanError(\.p90))
  }
}

extension ProbeLog {
  /// The latencies of these seconds, with failures as infinite. Carried results are left out: each repeats an earlier probe,
  /// which may be from before the prediction.
  public func sentLatencies(in seconds: Range<UnixSecond>) -> LatencyDistribution {
    let results: [ProbeResult] = seconds.compactMap { self[$0] }.filter { $0.outcome != .carried }
    let finite: [Instant] = results.compactMap(\.latency)
    return LatencyDistribution(finite: finite, infinite: results.count - finite.count)
  }
}
