// The figures of a forecast as text, the same in a terminal and on the page.

import Primitives

extension Forecast {
  /// One row a scenario, which its first cell names.
  public struct Table: Sendable {
    public let title: String
    public let columns: [String]
    public let rows: [[String]]
  }

  public var tables: [Table] { [finality, reliability, throughput] }

  private var finality: Table {
    table(
      "Finality in ms: overall, on the fast path (two message delays) and on the slow path (three)",
      ["p50", "p99", "fast p50", "fast p99", "slow p50", "slow p99", "fast share"]
    ) { scenario in
      let paths = [scenario.report.latencies, scenario.report.fastLatencies, scenario.report.slowLatencies]
      let times = paths.flatMap { [$0.quantile(perMille: 500), $0.quantile(perMille: 990)] }
      let cells = times.map { time in time.map { Self.text(Double($0) / Double(Duration64.millisecond)) } }
      return (cells + [scenario.fastShare.map(Self.percent)]).map { $0 ?? "-" }
    }
  }

  private var reliability: Table {
    table("Reliability: orders that are final within T ms", Self.horizons.map { "DSR(\(Self.milliseconds($0)))" }) {
      scenario in
      Self.horizons.map { Self.percent(scenario.reliability(within: $0)) }
    }
  }

  private var throughput: Table {
    table("Throughput of all validators together", ["blocks/s", "votes/s", "messages/s", "skipped views"]) { scenario in
      [scenario.blockRate, scenario.voteRate, scenario.messageRate].map(Self.text) + [
        "\(scenario.report.nullifiedViews)"
      ]
    }
  }

  private func table(_ title: String, _ columns: [String], cells: (Scenario) -> [String]) -> Table {
    Table(title: title, columns: ["scenario"] + columns, rows: scenarios.map { [$0.name] + cells($0) })
  }
}
