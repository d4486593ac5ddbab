// `novation oracle feed`: live prices for a validator; what novation-oracle.service runs.

import ArgumentParser
import CommandKit
import Feeder
import Platform

struct FeedCommand: AsyncParsableCommand {
  /// What `--check --json` prints.
  private struct Summary: Encodable {
    let socket: String
    let underlyings: [String]
    let venues: [String]
  }

  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "feed", abstract: "Feed a validator with live prices from public venues.",
    discussion: """
      The index is the median of Coinbase, Kraken, Bitstamp and Gemini. Forwards and volatilities come from the \
      options of Deribit, OKX and Bybit. A source that is stale, empty or far from the others is dropped. Runs in the \
      foreground until SIGTERM or SIGINT, and logs to standard error. /usr/share/doc/novation/oracle.toml explains \
      every setting, and how to choose the venues.
      """)

  @Option(help: "Configuration file. (default with --check or --once: that of the installed feeder)")
  var config: String?
  @Flag(help: "Check the configuration, print one line and exit. Contacts nobody.") var check: Bool = false
  @Flag(
    help: "Ask each venue once, show the replies beside the result and exit, with 1 if any is dropped. Needs no node.")
  var once: Bool = false
  @Flag(help: "With --check or --once: print one JSON document.") var json: Bool = false
  @OptionGroup var clock: SimulatedClockOption

  func validate() throws {
    if check, once { throw ValidationError("--check and --once cannot be combined.") }
    if json, !check, !once {
      throw ValidationError("--json needs --check or --once; to change the log format, set log.format.")
    }
  }

  /// The installed feeder's file is no default for feeding, because its service does that already.
  private func configurationPath() throws -> String {
    if let config { return config }
    guard check || once, let installed = ServiceLayout(instance: nil).feeder else {
      throw ValidationError("Give --config, or start the installed feeder with `systemctl start novation-oracle`.")
    }
    return installed
  }

  func run() async throws {
    let path: String = try configurationPath()
    let settings: FeederConfiguration = try explained { try FeederConfiguration.load(from: path) }
    if check { return describe(settings) }
    if once { return try await fetchOnce(settings) }
    clock.apply()
    let process: FeederProcess = FeederProcess(settings)
    _ = try await StopSignals.unlessStopped { try await process.run() }
  }

  private func describe(_ settings: FeederConfiguration) {
    let document = Summary(socket: settings.socket, underlyings: settings.underlyings, venues: settings.venues)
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
    let view = FeedReportView(reports: reports)
    if json { Terminal.output.line(JSONText.render(view.document)) } else { Terminal.output.show(view.text) }
    let sources: [SourceReport] = reports.flatMap(\.sources)
    let dropped: Int = sources.count { $0.problem != nil }
    guard dropped == 0 else { throw CommandFailure(.failed, "\(dropped) of \(sources.count) sources were dropped") }
  }
}
