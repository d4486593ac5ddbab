// `novation validator nominate|dismiss|rejoin`: who may take the place of a validator that fails (rules H7 to H10).

import APIModel
import ArgumentParser
import Clearing
import Client
import CommandKit
import Governance
import Platform
import Primitives

extension ValidatorCommand {
  struct Nominate: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "nominate", abstract: "Nominate a standby validator to replace one that fails.",
      discussion: """
        Sign with a validator's voting key. The candidate becomes a standby once a quorum has submitted \
        identical nominations. Its node runs in the validator role and signals readiness with `novation validator \
        rejoin`.

          novation validator nominate LINE --operator Example
          novation validator nominate frankfurt3 PUBLICKEY 10.0.0.8:7001
        """)
    @OptionGroup var newcomer: NewcomerArguments
    @OptionGroup var signing: OperatorSigningOptions

    func run() async throws {
      let new = try newcomer.validator()
      if signing.submit.isStrict { try await review(new) }
      guard try await StandbyVote(step: .nominate(new), signing: signing).send() else { return }
      signing.next(
        """
        The candidate becomes a standby once a quorum has submitted identical nominations; see `novation \
        validator status`.
        """)
    }

    private func review(_ new: Governance.Validator) async throws {
      let roster = Roster(try await signing.validators())
      let objections = SetReview(roster).objections(toNominating: new, version: try await signing.protocolVersion())
      if let reason = objections.refusals.first { throw StepRefusal(code: nil, message: reason).failure }
      for warning in objections.warnings { Terminal.warn(warning) }
    }
  }

  struct Dismiss: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "dismiss", abstract: "Remove a standby validator.",
      discussion:
        "This needs a quorum of validators. Until a nomination is approved, its first nominator can remove it alone.")
    @Argument(help: "Public identity key (64 hexadecimal digits).", transform: IDArgument.read) var publicKey: String
    @OptionGroup var signing: OperatorSigningOptions

    func run() async throws {
      let key = try PublicKey(argument: publicKey)
      try await StandbyVote(step: .dismiss(key), signing: signing).send()
    }
  }

  struct Rejoin: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "rejoin", abstract: "Signal that this standby node is ready to become a validator.",
      discussion: """
        Sign with the node's own identity key. Use this after being nominated, or after the cooldown that follows \
        automatic demotion or removal. The command waits for a node that has just started, for at most --timeout.
        """)
    @OptionGroup var signing: OperatorSigningOptions

    func run() async throws {
      try await Progress.awaitingNode("rejoin", waitForNode)
      try await StandbyVote(step: .rejoin, signing: signing).send()
      for concern in await concerns() { Terminal.warn(concern) }
      signing.next("The node will fill the next vacancy; see `novation validator status`.")
    }

    /// What the asked node sees that this standby lacks (GUARD-3). The declaration stands even if this read fails.
    private func concerns() async -> [String] {
      guard let key = try? signing.publicKey(),
        let own = try? await signing.status().healing?.standbys.first(where: { $0.publicKey == key.hex })
      else { return [] }
      // With --no-wait the chain does not show the declaration yet.
      return own.obstacles.filter { $0.kind != SafetyConcern.Kind.standing.rawValue }.reasons + own.warnings.reasons
    }

    /// Returns when the node has every final block or the time is up. Sending then says what is wrong, if anything.
    private func waitForNode() async throws {
      let deadline = ContinuousClock.now + signing.duration
      while ContinuousClock.now < deadline {
        let left = deadline - .now
        let answer = try? await signing.submit.socket.api.read(
          ValidatorsDocument.self, at: RequestPath("validators"), timeout: left)
        if answer != nil { return }
        try await Task.sleep(for: .milliseconds(100))
      }
    }
  }
}
