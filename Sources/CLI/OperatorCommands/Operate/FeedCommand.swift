// `novation oracle feed`: live prices for a validator; what novation-oracle.service runs.

import ArgumentParser
import CommandKit
import Feeder
import Platform
import Primitives

struct FeedCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "feed", abstract: "Feed a validator with live prices from Coinbase, Kraken and Deribit.",
    discussion: """
      The index is the median of the three venues. Forwards and volatilities come from Deribit's options. A source \
      that is stale, empty or far from the others is dropped. Runs in the foreground until SIGTERM or SIGINT, and \
      logs to standard error. /usr/share/doc/novation/oracle.toml explains every setting.
      """)

  @Option(help: "Configuration file.") var config: String
  @Flag(help: "Check the configuration, print one line and exit. Contacts nobody.") var check: Bool = false
  @Flag(help: "Ask each venue once, show the replies and exit, with 1 if any is dropped. Needs no node.")
  var once: Bool = false
  @Flag(help: "With --check or --once: print one JSON document.") var json: Bool = false
  @OptionGroup var clock: SimulatedClockOption

  func validate() throws {
    if check, once { throw ValidationError("--check and --once cannot be combined.") }
    if json, !check, !once {
      throw ValidationError("--json needs --check or --once; to change the log format, set log.format.")
    }
  }

  func run() async throws {
    let settings: FeederConfiguration = try explained { try FeederConfiguration.load(from: config) }
    if check { return describe(settings) }
    if once { return try await fetchOnce(settings) }
    clock.apply()
    let process: FeederProcess = FeederProcess(settings)
    _ = try await StopSignals.unlessStopped { try await process.run() }
  }

  private func describe(_ settings: FeederConfiguration) {
    let document: JSONValue = [
      "socket": .string(settings.socket), "underlyings": .array(settings.underlyings.map(JSONValue.string)),
      "venues": .array(settings.venues.map(JSONValue.string)),
    ]
    let text: String =
      "valid: \(settings.underlyings.joined(separator: ", ")) from \(settings.venues.joined(separator: ", ")) "
      + "to \(settings.socket)"
    Terminal.output.line(json ? JSONText.render(document) : printable(text))
  }

  private func fetchOnce(_ settings: FeederConfiguration) async throws {
    let progress: Progress = Progress("venues")
    let ticker: Task<Void, any Error> = Task {
      while true {
        progress.update("waiting for replies")
        try await Task.sleep(nanoseconds: 200_000_000)
      }
    }
    let reports: [UnderlyingReport]
    do {
      defer { ticker.cancel() }
      reports = try await UnderlyingReport.fetchOnce(settings)
    }
    _ = await ticker.result
    progress.finish()
    let document: JSONValue = ["underlyings": .array(reports.map(Self.document))]
    if json { Terminal.output.line(JSONText.render(document)) } else { Terminal.output.show(Self.table(reports)) }
    let sources: [SourceReport] = reports.flatMap(\.sources)
    let dropped: Int = sources.count { $0.problem != nil }
    guard dropped == 0 else { throw CommandFailure(.failed, "\(dropped) of \(sources.count) sources were dropped") }
  }

  private static func document(_ report: UnderlyingReport) -> JSONValue {
    let sources: [JSONValue] = report.sources.map { (source: SourceReport) -> JSONValue in
      let price: JSONValue = source.price.map { .string(decimal($0, places: 2)) } ?? .null
      let deviation: JSONValue = source.deviation.map { .string(decimal($0, places: 6)) } ?? .null
      let dropped: JSONValue =
        source.problem.map { ["reason": .string($0.reason), "detail": .string($0.detail)] } ?? .null
      return ["name": .string(source.name), "price": price, "deviation": deviation, "dropped": dropped]
    }
    let index: JSONValue = report.index.map { .string(decimal($0, places: 2)) } ?? .null
    return [
      "name": .string(report.symbol), "index": index, "chainExpiries": .integer(Int64(report.chainExpiries)),
      "sources": .array(sources),
    ]
  }

  private static func table(_ reports: [UnderlyingReport]) -> String {
    var table: TextTable = TextTable([
      .init("UNDERLYING"), .init("SOURCE"), .init("PRICE", .right), .init("DEVIATION", .right), .init("STATE"),
    ])
    var details: [String] = []
    for report in reports {
      for source in report.sources {
        let use: String = source.name == SourceReport.chainName ? "\(report.chainExpiries) expiries" : "ok"
        let deviation: String = source.deviation.map { decimal(100 * $0, places: 3) + " %" } ?? "-"
        let state: TextTable.Cell = source.problem.map { .init($0.reason, .red) } ?? .init(use, .green)
        table.add([.init(report.symbol), .init(source.name), price(source.price), .init(deviation), state])
        if let problem = source.problem { details.append("\(report.symbol) from \(source.name): \(problem.detail)\n") }
      }
      table.add([
        .init(report.symbol), "index", price(report.index), "", report.index == nil ? .init("none", .red) : "",
      ])
    }
    return table.render(style: Terminal.output.style) + (details.isEmpty ? "" : "\n" + details.joined())
  }

  private static func price(_ value: Double?) -> TextTable.Cell { .init(value.map { decimal($0, places: 2) } ?? "-") }

  private static func decimal(_ value: Double, places: Int) -> String {
    let scaled: Double = (0..<places).reduce(value) { product, _ in product * 10 }
    return Int64(exactly: scaled.rounded()).map { Decimal.format($0, scale: places) } ?? "-"
  }
}
