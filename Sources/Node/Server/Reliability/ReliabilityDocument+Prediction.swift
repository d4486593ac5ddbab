// The prediction and its error (DSR-3) as parts of the reliability report.

import Platform
import Primitives
import Reliability

extension ReliabilityDocument.Prediction {
  init(_ scenario: FinalityForecast.Scenario, deadlines: [Int64]) {
    self.init(
      scenario: scenario.kind.rawValue, down: scenario.down, pathsMilliseconds: scenario.paths.map(milliseconds),
      p50Milliseconds: scenario.latency.median.map(milliseconds),
      p90Milliseconds: scenario.latency.p90.map(milliseconds),
      deadlines: deadlines.map { (deadline: Int64) -> ReliabilityDocument.PredictedShare in
        let share: Int64 = scenario.latency.share(within: deadline * Duration64.millisecond)
        return ReliabilityDocument.PredictedShare(milliseconds: deadline, final: Decimal.format(share, scale: 6))
      })
  }
}

extension ReliabilityDocument.PredictionError {
  /// Nil before the first comparison.
  init?(_ errors: PredictionErrors) {
    guard let summary: PredictionErrors.Summary = errors.summary,
      let latest: PredictionErrors.Comparison = errors.comparisons.last
    else { return nil }
    self.init(
      minutes: summary.minutes, minutesWithinTolerance: summary.minutesWithinTolerance,
      p50: summary.medianErrorPpm.map { Decimal.format($0, scale: 6) },
      p90: summary.p90ErrorPpm.map { Decimal.format($0, scale: 6) },
      latest: Minute(
        until: ISO8601.format(latest.endedAt), samples: latest.probes, p50: Pair(latest.median), p90: Pair(latest.p90)))
  }
}

extension ReliabilityDocument.PredictionError.Pair {
  fileprivate init(_ pair: PredictionErrors.Pair) {
    self.init(
      predictedMilliseconds: pair.predicted.map(milliseconds), observedMilliseconds: pair.observed.map(milliseconds),
      error: pair.errorPpm.map { Decimal.format($0, scale: 6) })
  }
}
