// One window of the probe log, summarised into the parts of the reliability report.

import Primitives
public import Reliability

/// The windows that a report can cover.
public enum ReliabilityPeriod: String, CaseIterable, Sendable {
  case hour = "1h"
  case day = "24h"

  public var seconds: Int { self == .hour ? 3_600 : 86_400 }
}

/// Making one sorts the window's latencies and passes over it once for each standard deadline.
public struct ProbeDigest: Sendable {
  public let totals: ReliabilityDocument.ProbeTotals
  /// DSR-10, in millionths.
  let tradable: Int64?
  private let window: ProbeWindow
  private let standard: [ReliabilityDocument.ProbeDeadline]

  public init(_ log: ProbeLog, period: ReliabilityPeriod) {
    let window: ProbeWindow = log.window(last: period.seconds)
    let latencies: LatencyDistribution = window.latencies
    self.window = window
    tradable = window.tradable?.interval.share
    standard = ReliabilityQuery.standardDeadlines.map { ReliabilityDocument.ProbeDeadline(milliseconds: $0, window) }
    totals = ReliabilityDocument.ProbeTotals(
      name: period.rawValue,
      seconds: log.isEmpty ? 0 : max(0, window.span.upperBound - max(window.span.lowerBound, log.seconds.lowerBound)),
      samples: window.count, outcomes: ReliabilityDocument.Outcomes(window),
      failingSeconds: (log.failingFor ?? 0) / Duration64.second,
      tradableShare: tradable.map { Decimal.format($0, scale: 6) },
      latency: latencies.count == 0 ? nil : ReliabilityDocument.Quantiles(latencies))
  }

  /// A deadline that is not standard costs one more pass.
  public func deadline(milliseconds: Int64) -> ReliabilityDocument.ProbeDeadline {
    standard.first { $0.milliseconds == milliseconds }
      ?? ReliabilityDocument.ProbeDeadline(milliseconds: milliseconds, window)
  }

  /// The report's opening sentence, about `target` milliseconds or a deadline that suits the results. `closure` says why
  /// the market is closed now.
  public func summary(target: Int64?, closure: String? = nil) -> String {
    let deadlines: [ReliabilityDocument.ProbeDeadline] = target.map { [deadline(milliseconds: $0)] } ?? standard
    let points: [ReliabilityText.Point] = deadlines.compactMap { .init(milliseconds: $0.milliseconds, share: $0.share) }
    return ReliabilityText.summary(
      ReliabilityText.headline(of: points, target: target), probedFor: totals.seconds,
      failingFor: totals.failingSeconds, tradable: tradable, closure: closure)
  }
}

extension ReliabilityDocument.Timeline {
  /// DSR(1 s) for each quarter of an hour.
  public init(_ log: ProbeLog) {
    let intervalSeconds: Int = 900
    self.init(
      milliseconds: 1_000, intervalSeconds: intervalSeconds,
      intervals: log.timeline(bucketSeconds: intervalSeconds).map { (window: ProbeWindow) -> Interval in
        let share: DeadlineShare? = window.share(within: Duration64.second)
        return Interval(
          from: ISO8601.format(window.span.lowerBound * Duration64.second), samples: share?.judged ?? 0,
          within: share?.within ?? 0)
      })
  }
}

extension ReliabilityDocument.ProbeDeadline {
  fileprivate init(milliseconds: Int64, _ window: ProbeWindow) {
    let result: DeadlineShare? = window.share(within: milliseconds * Duration64.millisecond)
    self.init(
      milliseconds: milliseconds, share: result.map { Decimal.format($0.interval.share, scale: 6) },
      low: result.map { Decimal.format($0.interval.low, scale: 6) },
      high: result.map { Decimal.format($0.interval.high, scale: 6) },
      effectiveSamples: ((result?.effectiveSamples ?? 0) * 1_000).rounded() / 1_000)
  }
}

extension ReliabilityDocument.Outcomes {
  fileprivate init(_ window: ProbeWindow) {
    self.init(
      measured: window.count(of: .measured), carried: window.count(of: .carried), pending: window.count(of: .pending),
      refused: window.count(of: .refused), missed: window.count(of: .missed),
      unfinished: window.count(of: .unfinished), down: window.count(of: .down))
  }
}

extension ReliabilityDocument.Quantiles {
  fileprivate init(_ latencies: LatencyDistribution) {
    self.init(
      p50Milliseconds: latencies.quantile(perMille: 500).map(milliseconds),
      p90Milliseconds: latencies.quantile(perMille: 900).map(milliseconds),
      p99Milliseconds: latencies.quantile(perMille: 990).map(milliseconds),
      p999Milliseconds: latencies.quantile(perMille: 999).map(milliseconds))
  }
}
