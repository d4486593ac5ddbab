// `novation validator safe-to-stop`: whether the network can do without this node now (GUARD-1).

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform

extension ValidatorCommand {
  struct SafeToStop: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "safe-to-stop",
      abstract: "Check whether this node can be stopped without stalling the network or its market.",
      discussion: """
        Exits with 0 if the node is an observer, or if the other validators keep blocks, proofs and prices going \
        without it. Prices that have been missing for ten seconds are not protected, and a gateway that only this \
        node serves gets a warning. Otherwise exits with 1 and the reason, or with 3 if the node does not respond. \
        The check reserves nothing, so operators must still take turns.
        """)
    private static let pollInterval: Duration = .milliseconds(200)

    @Option(help: "Retry until it is safe, for at most this long: 1s to 5m, such as 60 or 2m.")
    var wait: Seconds?
    @OptionGroup var socket: LocalSocketOption
    @OptionGroup var timeout: TimeoutOption
    @OptionGroup var json: JSONFlag

    func run() async throws {
      let verdict = try await lastVerdict()
      let reason = printable(verdict.reason)
      if json.json { Terminal.output.line(JSONText.render(verdict)) }
      for warning in verdict.warnings.reasons { Terminal.warn(warning) }
      guard verdict.safe else {
        let reasons = [reason] + verdict.obstacles.reasons.dropFirst()
        throw CommandFailure(
          .failed, "not safe to stop: \(reasons.joined(separator: "; and "))",
          hint: wait == nil
            ? "if a validator is only restarting, retry with --wait 60" : "see `novation validator status`")
      }
      if !json.json { Terminal.output.line("safe to stop: \(reason)") }
    }

    /// The first positive verdict, or the last one before `wait` ends. A node that is starting is waited for as well.
    private func lastVerdict() async throws -> SafeToStopDocument {
      let deadline: ContinuousClock.Instant = ContinuousClock.now + (wait?.duration ?? Duration.zero)
      while true {
        do throws(CommandFailure) {
          let verdict = try await ask()
          if verdict.safe || ContinuousClock.now >= deadline { return verdict }
        } catch {
          guard error.code == .unreachable, ContinuousClock.now < deadline else { throw error }
        }
        try await Task.sleep(for: Self.pollInterval)
      }
    }

    private func ask() async throws(CommandFailure) -> SafeToStopDocument {
      let status = try await socket.api.read(
        StatusDocument.self, at: RequestPath("status"), timeout: timeout.timeout.duration)
      guard let verdict = status.safeToStop else {
        throw CommandFailure(
          .failed, "this listener does not tell whether the node is safe to stop", hint: "ask on the node's socket")
      }
      return verdict
    }
  }
}
