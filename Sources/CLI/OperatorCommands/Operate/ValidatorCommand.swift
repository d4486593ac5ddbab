// `novation validator list|status`: who decides, how they are doing, and what is about to change.

import APIModel
import ArgumentParser
import Client
import CommandKit
import Platform

struct ValidatorCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "validator", abstract: "Inspect the validator set, and decide changes by quorum.",
    discussion: """
      One validator proposes a change and a quorum approves it, each signing with its voting key: its operator \
      key, or without one its identity key. The new set takes over within seconds, with a new group key if \
      any key has left; before protocol version 5, that takes one to two epochs. See docs/validator-changes.md, and \
      docs/governance.md for changes of the market.
      """,
    subcommands: [
      List.self, Status.self, SafeToStop.self, Propose.self, Approve.self, Withdraw.self, Retire.self, RotateKey.self,
      NameOperator.self, AttestationKey.self, Nominate.self, Dismiss.self, Rejoin.self, Bond.self,
    ])

  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "list", abstract: "List validators with their states, addresses and keys.",
      discussion:
        """
        PROTOCOL is the newest version that each node advertises. A node that is too old halts before a \
        scheduled upgrade activates.
        """
    )
    @OptionGroup var query: QueryOptions
    func run() async throws {
      query.print(
        try await query.readEvenIfHalted(ValidatorsDocument.self, at: RequestPath("validators")), ValidatorView.list)
    }
  }

  struct Status: AsyncParsableCommand {
    /// The validators as the node wrote them, with the members that this release does not know.
    private struct Entries: Codable {
      var validators: [JSONValue]
    }

    static let configuration = CommandConfiguration(
      commandName: "status",
      abstract: "Show quorums, the group key, validator health as seen by this node, and pending and recent changes.",
      discussion: """
        VOTES counts votes in the certificates of recent blocks. A certificate contains only the votes that \
        arrived first, so the slowest validator of a healthy set has few. ROUND TRIP is the kernel's measurement \
        of the peer connection.
        """)
    @Argument(help: "Name, index or public key. (default: all)", transform: IDArgument.read) var validator: String?
    @Option(
      help: ArgumentHelp(
        "Follow this change until it is in force (exit code 0) or dropped (1), as `approve --wait` does.",
        valueName: "change"))
    var wait: UInt64?
    @OptionGroup var query: QueryOptions

    func validate() throws {
      if wait != nil, validator != nil { throw ValidationError("Give either a validator or --wait.") }
    }

    func run() async throws {
      let answer = try await query.readEvenIfHalted(ValidatorsDocument.self, at: RequestPath("validators"))
      if let wait { return try await follow(wait, since: answer.document.height) }
      guard let validator else { return query.print(answer, ValidatorView.status) }
      var narrowed = answer.document
      _ = try narrowed.validator(named: validator)
      narrowed.validators.removeAll { !$0.isNamed(validator) }
      var entries = try NodeAnswer<Entries>(answer.bytes).document
      entries.validators = zip(entries.validators, answer.document.validators).filter { $1.isNamed(validator) }.map(\.0)
      query.print(answer, json: { $0.merging(entries) }) { ValidatorView.status(narrowed, $1) }
    }

    private func follow(_ id: UInt64, since height: UInt64) async throws {
      var watch = ChangeWatch(id: id, since: height, api: query.socket.api, patience: query.timeout.timeout.duration)
      let ending = await watch.follow()
      if query.json.json { Terminal.output.line(JSONText.render(["outcome": ending.document])) }
      try ending.conclude(isQuiet: query.json.json)
    }
  }
}
