// `novation reliability`: how many orders are final in time, and what that depends on.

import ArgumentParser
import Client
import CommandKit
import Platform
import Server

struct ReliabilityCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "reliability", abstract: "Show the share of orders that are final within a deadline.",
    discussion: """
      A validator measures this with one probe a second. Refused and unfinished probes count as failures, and so does \
      the time for which the node was down. The report adds the share of time in which one could trade, a prediction \
      from link measurements, the effect of losing validators, and how few operators or hosts could halt the network. \
      The last 8,192 transactions that the node accepted are reported separately; an observer has those, and \
      the time for which it was stopped or cut off. `novation query reliability` shows the chain's record of price \
      outages. For a planned network, use `novation simulate --topology`.
      """)
  @Option(help: "The period of probes, or of an observer's downtime, to report.") var window: ReliabilityPeriod = .hour
  @Option(help: "An additional deadline for the opening sentence, in milliseconds from 1 to 60000.") var target:
    MillisecondsArgument?
  @OptionGroup var socket: SocketOption
  @OptionGroup var timeout: TimeoutOption
  @OptionGroup var json: JSONFlag

  func validate() throws {
    if let target: Int64 = target?.value, !(1...60_000).contains(target) {
      throw ValidationError("--target is \(target), but must be from 1 to 60000.")
    }
  }

  func run() async throws {
    let path: RequestPath = RequestPath("reliability").with("window", window.rawValue)
      .with("target", target.map { String($0.value) })
    let report: JSONValue = try await socket.api.read(path, timeout: timeout.timeout.duration)
    guard !json.json else { return Terminal.output.line(JSONText.render(report)) }
    let view: ReliabilityView = ReliabilityView(
      report: report, outages: await outages(),
      tuning: await optional(RequestPath("tuning")))
    Terminal.output.show(view.render(Terminal.output.style))
  }

  /// The chain's outage record of each underlying.
  private func outages() async -> [(underlying: String, record: JSONValue)] {
    let feeds: [JSONValue] = await optional(RequestPath("oracle"))?["underlyings"]?.array ?? []
    var records: [(underlying: String, record: JSONValue)] = []
    for underlying in feeds.map({ $0.text("name") }) {
      guard let record: JSONValue = await optional(RequestPath("reliability", underlying)) else { break }
      records.append((underlying, record))
    }
    return records
  }

  /// Nil if the node is too old for the route. The read is local, so that it also works during an outage.
  private func optional(_ path: RequestPath) async -> JSONValue? {
    try? await socket.api.read(path.with("consistency", "local"), timeout: min(timeout.timeout.duration, .seconds(2)))
  }
}

extension ReliabilityPeriod: WordArgument {}
