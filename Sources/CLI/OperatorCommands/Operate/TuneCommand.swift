// `novation tune`: the learned timer and batch settings.

import ArgumentParser
import Client
import CommandKit
import Platform
import Server

struct TuneCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "tune", abstract: "Inspect learned consensus settings.",
    discussion: """
      With consensus.tuning = "learned", a validator chooses its timeout, batching and pacing each second from the \
      load, network and market volatility that it measures. With "online", it learns the best choice from its own \
      finality. The choice affects speed, never safety.
      """,
    subcommands: [Status.self])

  struct Status: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "status", abstract: "Show a node's settings in force, and the measurements behind them.")

    @OptionGroup var socket: LocalSocketOption
    @OptionGroup var timeout: TimeoutOption
    @OptionGroup var json: JSONFlag

    func run() async throws {
      let report = try await socket.api.answer(
        TuningDocument.self, at: RequestPath("tuning"), timeout: timeout.timeout.duration)
      if json.json { return Terminal.output.line(JSONText.render(report)) }
      Terminal.output.show(TuningView(report: report.document).render(Terminal.output.style))
    }
  }
}
