// The feeder's state after a pass, as Prometheus text and as one line for the service manager.

import APIModel
import Platform
import ServiceKit

struct FeederStatus: Sendable {
  var reports: [UnderlyingReport] = []
  /// Why the validator did not answer in the last pass.
  var nodeProblem: String?
  /// Lines since the start, by the validator's verdict.
  var verdicts: [ObservationVerdict: Int] = [:]

  var summary: String { printable(nodeProblem ?? reports.map(Self.summary).joined(separator: "; ")) }

  var metrics: PrometheusText {
    var text: PrometheusText = PrometheusText()
    addSources(to: &text)
    text.add(
      .gauge("novation_feeder_index_up", "1 while the sources decide an index, by `underlying`."),
      perUnderlying { $0.index == nil ? 0 : 1 })
    text.add(.gauge("novation_feeder_index_usd", "The index, by `underlying`."), perUnderlying(\.index))
    text.add(
      .gauge(
        "novation_feeder_unpriced_expiries",
        "Listed expiries for which no forward and volatilities are sent, by `underlying`."),
      perUnderlying { Double($0.unpriced) })
    text.add(
      .gauge("novation_feeder_index_venues", "Venues that bear the index out, by `underlying`."),
      perUnderlying { Double($0.indexVenues.count) })
    text.add(
      .gauge("novation_feeder_option_venues", "Option venues that are live and in use, by `underlying`."),
      perUnderlying { Double($0.optionVenues.count) })
    text.add(
      .gauge(
        "novation_feeder_surface_age_seconds",
        "Time since the request for the newest chain behind the oldest surface in use, by `underlying`."),
      perUnderlying(\.surfaceAgeSeconds))
    text.add(.gauge("novation_feeder_node_up", "1 while the validator answers."), nodeProblem == nil ? 1 : 0)
    text.add(
      .counter("novation_feeder_lines_total", "Lines sent to the validator, by `verdict`."),
      ObservationVerdict.allCases.map { ([("verdict", $0.rawValue)], Double(verdicts[$0] ?? 0)) })
    return text
  }

  /// For example, "BTC 97000 (coinbase, kraken), surface 4 s old (only okx), without gemini, deribit-chain".
  private static func summary(_ report: UnderlyingReport) -> String {
    func list(_ venues: [String]) -> String {
      venues.isEmpty ? "no live venue" : (venues.count == 1 ? "only " : "") + venues.joined(separator: ", ")
    }
    let index = report.index.map { "\(Int64($0)) (\(list(report.indexVenues)))" } ?? "has no index"
    let surface: String
    if let age = report.surfaceAgeSeconds {
      surface = "surface \(Int64(age)) s old (\(list(report.optionVenues)))"
    } else if report.index != nil, report.expiries.isEmpty {
      surface = "no expiry listed yet (\(list(report.optionVenues)))"
    } else {
      surface = "no surface"
    }
    let down = report.sources.filter { $0.fault != nil }.map(\.name)
    return "\(report.symbol) \(index), \(surface)"
      + (down.isEmpty ? "" : ", without \(down.joined(separator: ", "))")
  }

  private typealias Sample = (labels: [(String, String)], value: Double)

  private func addSources(to text: inout PrometheusText) {
    text.add(
      .gauge("novation_feeder_source_up", "1 while the source is in use or on standby, by `source` and `underlying`."),
      perSource { $0.fault == nil ? 1 : 0 })
    text.add(
      .gauge(
        "novation_feeder_source_age_seconds",
        "Time since the request for the latest usable reply, by `source` and `underlying`."),
      perSource(\.ageSeconds))
    text.add(
      .gauge(
        "novation_feeder_source_deviation_ratio",
        "The source's price over the index, minus one, by `source` and `underlying`."),
      perSource(\.deviation))
    text.add(
      .counter(
        "novation_feeder_source_dropped_total",
        "Requests whose result was not used, by `source`, `underlying` and `reason`."),
      SourceFault.Reason.allCases.flatMap { (reason: SourceFault.Reason) -> [Sample] in
        perSource { Double($0.dropped[reason] ?? 0) }.map { ($0.labels + [("reason", reason.rawValue)], $0.value) }
      })
  }

  private func perUnderlying(_ value: (UnderlyingReport) -> Double?) -> [Sample] {
    reports.compactMap { report in value(report).map { ([("underlying", report.symbol)], $0) } }
  }

  private func perSource(_ value: (SourceReport) -> Double?) -> [Sample] {
    var samples: [Sample] = []
    for report in reports {
      for source in report.sources {
        guard let found = value(source) else { continue }
        samples.append(([("source", source.name), ("underlying", report.symbol)], found))
      }
    }
    return samples
  }
}
