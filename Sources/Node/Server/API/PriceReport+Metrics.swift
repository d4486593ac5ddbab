// The age of each underlying's surface, and the sources that this validator's feeder names, as metrics.

import APIModel
import Node
import ServiceKit

extension PriceReport {
  private typealias Sample = (labels: [(String, String)], value: Double)

  func render(into text: inout PrometheusText) {
    renderSurfaces(&text)
    renderSources(&text)
  }

  private func renderSurfaces(_ text: inout PrometheusText) {
    text.add(
      .gauge(
        "novation_surface_age_seconds", "Time since a quorum last reported the oldest surface, by `underlying`."),
      perUnderlying { $0.surface?.ageSeconds })
    text.add(
      .gauge("novation_surface_carried_expiries", "Expiries whose surface is carried or overdue, by `underlying`."),
      perUnderlying { $0.surface.map { Int64($0.carriedExpiries) } })
    text.add(
      .gauge("novation_surface_overdue_expiries", "Expiries whose surface is overdue, by `underlying`."),
      perUnderlying { $0.surface.map { Int64($0.overdueExpiries) } })
    text.add(
      .gauge(
        "novation_surface_carry_left_seconds",
        "Time until the oldest carried surface is overdue, or the whole limit if none is carried, by `underlying`."),
      perUnderlying { $0.surface?.carryLeftSeconds })
  }

  private func renderSources(_ text: inout PrometheusText) {
    var counts: [Sample] = []
    var names: [Sample] = []
    for underlying in underlyings {
      for (kind, sources) in [("index", underlying.feeder?.indexSources), ("option", underlying.feeder?.optionSources)]
      {
        guard let sources else { continue }
        let labels = [("underlying", underlying.name), ("kind", kind)]
        counts.append((labels, Double(sources.count)))
        names += sources.map { (labels + [("source", $0)], 1) }
      }
    }
    text.add(
      .gauge(
        "novation_oracle_sources",
        "Live sources that this validator's feeder names, by `underlying` and `kind`: index or option."), counts)
    text.add(
      .gauge(
        "novation_oracle_source_live",
        "1 for each live source that the feeder names, by `underlying`, `kind` and `source`."), names
    )
    text.add(
      .gauge(
        "novation_oracle_surface_age_seconds",
        "Age of the oldest option chain behind the surfaces of this validator's feeder, by `underlying`."),
      perUnderlying { $0.feeder?.surfaceAgeSeconds })
  }

  private func perUnderlying(_ value: (UnderlyingStatus) -> Int64?) -> [Sample] {
    underlyings.compactMap { underlying in value(underlying).map { ([("underlying", underlying.name)], Double($0)) } }
  }
}
