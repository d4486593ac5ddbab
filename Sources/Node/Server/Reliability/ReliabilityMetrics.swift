// The reliability report as Prometheus gauges (docs/spec/operations/monitoring.md).

import APIModel
import Clearing
import Execution
import Governance
import Node
import Outage
import Platform
import Primitives
import Reliability
import Replica
import ServiceKit

extension APIServer {
  /// Uses the latest prediction, so that a scrape does not cause a new one.
  func reliabilityMetrics() async throws -> ReliabilityMetrics {
    let symbols: [String] = underlyings.map(\.symbol)
    let (log, metrics): (ProbeLog?, ReliabilityMetrics) = try await host.readSpeculative { [host] in
      ($0.index == nil ? nil : host.probes.log, ReliabilityMetrics(host, $0, underlyings: symbols))
    }
    guard let log else { return metrics }
    return try await offLoop {
      var metrics: ReliabilityMetrics = metrics
      for period in ReliabilityPeriod.allCases {
        metrics.digests.append(await reporter.digest(of: log, period: period))
      }
      return metrics
    }
  }
}

/// A figure that does not exist yet, or not on an observer, has no sample.
struct ReliabilityMetrics: Sendable {
  private typealias Sample = (labels: [(String, String)], value: Double)

  fileprivate var digests: [ProbeDigest] = []
  private let scenarios: [FinalityForecast.Scenario]
  private let errors: PredictionErrors
  private let members: [Validator]
  private let outages: [(underlying: String, report: OutageReport)]

  /// On the host's loop.
  fileprivate init(_ host: ReplicaHost, _ replica: Replica, underlyings: [String]) {
    scenarios = host.forecaster.latest?.scenarios ?? []
    errors = host.forecaster.errors
    members = replica.members
    outages = underlyings.enumerated().compactMap { (place: Int, symbol: String) -> (String, OutageReport)? in
      replica.clearing.outageReport(of: UnderlyingID(truncatingIfNeeded: place)).map { (symbol, $0) }
    }
  }

  func render(into text: inout PrometheusText) {
    renderProbes(&text)
    renderPrediction(&text)
    renderConcentration(&text)
    text.add(
      .gauge(
        "novation_outage_add_on_ratio",
        "Outage add-on to initial margin, as a fraction of net delta's value, by `underlying`."),
      outages.map { ([("underlying", $0)], Double($1.schedule.addOnPpm) / 1e6) })
    text.add(
      .gauge(
        "novation_outage_horizon_seconds",
        "The gap between index prices that the outage add-on aims to cover, by `underlying`."),
      outages.map { ([("underlying", $0)], Double($1.horizonSeconds)) })
  }

  private func renderProbes(_ text: inout PrometheusText) {
    text.add(
      .gauge("novation_reliability_ratio", "Share of probes that were final in time, by `window` and `deadline`."),
      shares(\.share))
    text.add(
      .gauge(
        "novation_reliability_low_ratio",
        "Lower bound of the 95 % interval of novation_reliability_ratio, with the same labels."),
      shares(\.low))
    text.add(
      .gauge("novation_reliability_window_seconds", "Time that this validator has probed, by `window`."),
      digests.map { ([("window", $0.totals.name)], Double($0.totals.seconds)) })
    text.add(
      .gauge("novation_tradable_ratio", "Share of time in which one could trade through this validator, by `window`."),
      digests.compactMap { digest in digest.tradable.map { ([("window", digest.totals.name)], Double($0) / 1e6) } })
  }

  private func shares(_ value: (ReliabilityDocument.ProbeDeadline) -> String?) -> [Sample] {
    digests.flatMap { (digest: ProbeDigest) -> [Sample] in
      ReliabilityQuery.standardDeadlines.compactMap { (deadline: Int64) -> Sample? in
        guard let share: Double = value(digest.deadline(milliseconds: deadline)).flatMap({ Double($0) }) else {
          return nil
        }
        return ([("window", digest.totals.name), Self.label(deadline)], share)
      }
    }
  }

  private func renderPrediction(_ text: inout PrometheusText) {
    var shares: [Sample] = []
    var latencies: [Sample] = []
    for scenario in scenarios {
      let name: (String, String) = ("scenario", scenario.kind.rawValue)
      for deadline in ReliabilityQuery.standardDeadlines {
        let share: Int64 = scenario.latency.share(within: deadline * Duration64.millisecond)
        shares.append(([name, Self.label(deadline)], Double(share) / 1e6))
      }
      for (statistic, latency) in [("p50", scenario.latency.median), ("p90", scenario.latency.p90)] {
        latencies.append(([name, ("statistic", statistic)], latency.map { Double($0) / 1e9 } ?? .infinity))
      }
    }
    let means: [(String, Int64?)] = [("p50", errors.summary?.medianErrorPpm), ("p90", errors.summary?.p90ErrorPpm)]
    text.add(
      .gauge(
        "novation_reliability_predicted_ratio",
        "Predicted share of orders that are final in time, by `scenario` and `deadline`."),
      shares)
    text.add(
      .gauge(
        "novation_predicted_latency_seconds",
        "Predicted latency of an order, by `scenario` and `statistic`: p50 or p90."), latencies)
    text.add(
      .gauge(
        "novation_prediction_error_ratio",
        "Mean absolute error of the predicted latency in the last hour, by `statistic`."),
      means.compactMap { (statistic: String, error: Int64?) -> Sample? in
        error.map { ([("statistic", statistic)], Double($0) / 1e6) }
      })
  }

  private func renderConcentration(_ text: inout PrometheusText) {
    let all: [Concentration] = Concentration.all(of: members)
    func samples(_ value: (Concentration) -> Double) -> [Sample] {
      all.map { ([("attribute", $0.by.rawValue)], value($0)) }
    }
    text.add(
      .gauge(
        "novation_concentration_to_stop", "Fewest groups of validators that can halt the network, by `attribute`."),
      samples { Double($0.toStop) })
    text.add(
      .gauge(
        "novation_concentration_to_break", "Fewest groups of validators that can fork the network, by `attribute`."),
      samples { Double($0.toBreak) })
    text.add(
      .gauge(
        "novation_concentration_effective_groups",
        "One over the sum of the groups' squared shares of seats, by `attribute`."),
      samples { Double($0.effectiveGroupsPpm) / 1e6 })
  }

  /// A deadline as a label in seconds, such as "0.05" or "1".
  private static func label(_ milliseconds: Int64) -> (String, String) {
    ("deadline", HumanText.decimal(Decimal.format(milliseconds, scale: 3)))
  }
}
