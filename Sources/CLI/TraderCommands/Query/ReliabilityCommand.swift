// `novation reliability`: how many orders are final in time, and what that depends on.

import APIModel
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
      outages. For a planned network, use `novation-lab simulate --topology`.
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
    let answer = try await socket.api.answer(ReliabilityDocument.self, at: path, timeout: timeout.timeout.duration)
    guard !json.json else { return Terminal.output.line(JSONText.render(answer)) }
    let view = ReliabilityView(
      report: answer.document, outages: await outages(),
      tuning: await optional(TuningDocument.self, at: RequestPath("tuning")))
    Terminal.output.show(view.render(Terminal.output.style))
  }

  /// The chain's outage record of each underlying.
  private func outages() async -> [ChainReliabilityDocument] {
    var records: [ChainReliabilityDocument] = []
    for underlying in await optional(OracleDocument.self, at: RequestPath("oracle"))?.underlyings ?? [] {
      let path = RequestPath("reliability", underlying.name)
      guard let record = await optional(ChainReliabilityDocument.self, at: path) else { break }
      records.append(record)
    }
    return records
  }

  /// Nil if the node does not answer. The read is local, so that it also works during an outage.
  private func optional<Document: Decodable>(_ type: Document.Type, at path: RequestPath) async -> Document? {
    try? await socket.api.read(
      type, at: path.with("consistency", "local"), timeout: min(timeout.timeout.duration, .seconds(2)))
  }
}

extension ReliabilityPeriod: WordArgument {}
