// `novation validator attestation-key set|revoke` (ATTEST-1, ATTEST-3).

import ArgumentParser
import CommandKit
import Governance
import Platform
import Primitives

extension ValidatorCommand {
  struct AttestationKey: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "attestation-key", abstract: "Name or revoke a key that can only attest deposits and payments.",
      discussion: """
        With it, a server can run `novation attest` without holding the key that votes. Sign these commands with \
        the voting key of a validator or standby. They apply at once, and need no approval. Needs protocol version 5.

          novation validator attestation-key set deposits.pub --key agent:operator
        """,
      subcommands: [Name.self, Revoke.self])

    struct Name: AsyncParsableCommand {
      static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "set", abstract: "Name this validator's attestation key, in place of any former one.",
        discussion: "It ends when the voting key that named it loses its vote. A validator can name 16 keys a day.")
      @Argument(help: "The attestation key: agent:NAME, an SSH .pub file, a name in the keystore, or a public key.")
      var publicKey: String
      @OptionGroup var signing: OperatorSigningOptions

      func run() async throws {
        let key = try PublicKey(argument: publicKey, socket: signing.submit.socket.socket)
        let roster = Roster(try await signing.validators())
        try await ChangeStep.proposal(of: .attestationKey(key), in: roster, signing: signing).send()
        guard !signing.submit.noWait else { return }
        signing.next("This key can now attest deposits and payments for your validator, and do nothing else for it.")
      }
    }

    struct Revoke: AsyncParsableCommand {
      static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "revoke", abstract: "Revoke this validator's attestation key.",
        discussion: "Its attestations that have no quorum yet are void.")
      @OptionGroup var signing: OperatorSigningOptions

      func run() async throws {
        let roster = Roster(try await signing.validators())
        try await ChangeStep.proposal(of: .attestationKey(nil), in: roster, signing: signing).send()
        guard !signing.submit.noWait else { return }
        signing.next("Your validator now has no attestation key. Repeat any undecided attestations with another key.")
      }
    }
  }
}
