// `novation-lab simulate --topology`: what a network would be like, with everybody up and with each validator down.

import CommandKit
import Platform
import Primitives
import Simulator
import Topologies

extension SimulateCommand {
  func forecast(_ path: String) throws {
    let topology = try explained { try TopologyFile.load(from: path) }
    let progress = Progress("simulate")
    let forecast = Forecast(
      topology, seed: seed, duration: min(duration ?? 60, 60) * Duration64.second, fallback: fallback
    ) {
      progress.update($0)
    }
    progress.finish()
    if let html {
      try explained { try FileAccess.write(Array(forecast.page.utf8), to: html, mode: 0o644) }
    }
    if json.json {
      Terminal.output.line(JSONText.render(ForecastDocument(forecast)))
    } else {
      Terminal.output.show(forecast.tables.map(Self.render).joined(separator: "\n"))
    }
    if let broken = forecast.scenarios.first(where: { !$0.report.violations.isEmpty }) {
      throw CommandFailure(.failed, "\(broken.report.violations[0])")
    }
  }

  private static func render(_ table: Forecast.Table) -> String {
    var text = TextTable(
      table.columns.enumerated().map { $0.offset == 0 ? .init($0.element) : .init($0.element, .right) })
    for row in table.rows { text.add(row.map { .init($0) }) }
    return table.title + "\n" + text.render(style: Terminal.output.style)
  }
}

/// A forecast as JSON: times in milliseconds, shares from 0 to 1.
private struct ForecastDocument: Encodable {
  struct Row: Encodable {
    var down: String?
    var p50Milliseconds: Double?
    var p99Milliseconds: Double?
    /// Of receipts that needed two message delays, and more.
    var fastP50Milliseconds: Double?
    var fastP99Milliseconds: Double?
    var slowP50Milliseconds: Double?
    var slowP99Milliseconds: Double?
    /// By horizon in milliseconds.
    var reliability: [String: Double]
    var twoDelays: Double?
    var blocksPerSecond: Double
    var votesPerSecond: Double
    var messagesPerSecond: Double
    var skippedViews: UInt64
    var traceHash: String
  }

  var seed: UInt64
  var scenarios: [Row]

  init(_ forecast: Forecast) {
    seed = forecast.seed
    scenarios = forecast.scenarios.map { scenario in
      let report = scenario.report
      return Row(
        down: scenario.down, p50Milliseconds: report.latency(perMille: 500).map(Self.milliseconds),
        p99Milliseconds: report.latency(perMille: 990).map(Self.milliseconds),
        fastP50Milliseconds: report.fastLatencies.quantile(perMille: 500).map(Self.milliseconds),
        fastP99Milliseconds: report.fastLatencies.quantile(perMille: 990).map(Self.milliseconds),
        slowP50Milliseconds: report.slowLatencies.quantile(perMille: 500).map(Self.milliseconds),
        slowP99Milliseconds: report.slowLatencies.quantile(perMille: 990).map(Self.milliseconds),
        reliability: Dictionary(
          uniqueKeysWithValues: Forecast.horizons.map {
            (Forecast.milliseconds($0), scenario.reliability(within: $0))
          }),
        twoDelays: scenario.fastShare, blocksPerSecond: scenario.blockRate, votesPerSecond: scenario.voteRate,
        messagesPerSecond: scenario.messageRate, skippedViews: report.nullifiedViews,
        traceHash: String(report.traceHash, radix: 16))
    }
  }

  private static func milliseconds(_ time: Instant) -> Double { Double(time) / Double(Duration64.millisecond) }
}
