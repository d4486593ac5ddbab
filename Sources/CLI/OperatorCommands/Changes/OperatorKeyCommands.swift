// `novation validator operator-key` and `validator propose operator-key` (OPERATOR-2, OPERATOR-3).

import APIModel
import ArgumentParser
import CommandKit
import Governance
import Platform
import Primitives

private let keyHelp: String =
  "The operator key: agent:NAME, an SSH .pub file, a name in the keystore, or a public key."

extension ValidatorCommand {
  struct NameOperator: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "operator-key", abstract: "Name the key that votes for this validator in place of its identity key.",
      discussion: """
        Sign with the identity key of a validator or standby. From then on only the operator key proposes, approves, \
        nominates and attests for it, and its undecided votes are void. An attestation key ends too, so name it again \
        with the operator key. Only a quorum can replace an operator key; \
        signed with the present one, this command proposes that. Needs protocol version 4.

          novation validator operator-key agent:operator
        """)
    @Argument(help: ArgumentHelp(keyHelp), transform: IDArgument.read) var publicKey: String
    @OptionGroup var options: ProposalOptions

    func run() async throws {
      let document = try await options.validators()
      try await options.propose(operatorKey: publicKey, of: options.identity(in: document), document)
    }
  }
}

extension ValidatorCommand.Propose {
  struct OperatorKey: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "operator-key", abstract: "Replace a validator's lost or stolen operator key.",
      discussion:
        "The new key votes from the last approval on. A validator that still has its key uses `novation validator operator-key`."
    )
    @Argument(help: "Name, index or public key.", transform: IDArgument.read) var validator: String
    @Argument(help: ArgumentHelp(keyHelp), transform: IDArgument.read) var publicKey: String
    @OptionGroup var options: ProposalOptions

    func run() async throws {
      let document = try await options.validators()
      let standby = document.standbys.first { $0.name == validator }
      let identity =
        try PublicKey(hex: standby?.publicKey ?? validator) ?? options.key(of: validator, in: document)
      try await options.propose(operatorKey: publicKey, of: identity, document)
    }
  }
}

extension ProposalOptions {
  fileprivate func propose(operatorKey text: String, of identity: PublicKey, _ document: ValidatorsDocument)
    async throws
  {
    let key = try PublicKey(argument: text, socket: signing.submit.socket.socket)
    let change = ValidatorChange.operatorKey(key, of: identity)
    let count = document.validators.count
    if document.quorum == count {
      guard PublicKey(hex: text) == nil else {
        throw CommandFailure(
          .failed, "hexadecimal has no checksum, and the other validators are too few to replace a mistyped key",
          hint: "give the address that `novation key show` prints, the key's name, agent:NAME or an SSH .pub file")
      }
      Terminal.warn("the other validators are no quorum, so nobody can replace this key if it is lost; keep a copy")
    }
    if dryRun { return try await ChangeStep.proposal(of: change, in: Roster(document), signing: signing).rehearse() }
    let owner = document.withStandbys.first { $0.publicKey == identity.hex }
    let isFirst = try owner?.operatorKey == nil && self.identity(in: document) == identity
    guard isFirst || count == 1 else { return try await propose(change, document) }
    try await ChangeStep.proposal(of: change, in: Roster(document), signing: signing).enact(wait: waiting.wait)
    guard !signing.submit.noWait else { return }
    signing.next(
      "This key now votes for \(printable(owner?.name ?? identity.hex)). Repeat any undecided votes with it.")
  }
}
