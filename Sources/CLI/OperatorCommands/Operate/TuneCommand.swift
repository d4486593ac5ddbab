// `novation tune`: which leaders the validators do not wait for.

import ArgumentParser
import Client
import CommandKit
import Platform
import Server

struct TuneCommand: AsyncParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "tune", abstract: "Inspect which leaders the validators pass over.",
    discussion: """
      Validators measure their round trips. If one is several times as slow as a quorum, the others agree not to wait \
      for its proposals, for as long as that makes orders faster. It still votes and serves its clients. This affects \
      speed, never safety; consensus.tuning = "heuristic" turns it off.
      """,
    subcommands: [Status.self])

  struct Status: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "status", abstract: "Show who is passed over, and the round trips behind that.")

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
