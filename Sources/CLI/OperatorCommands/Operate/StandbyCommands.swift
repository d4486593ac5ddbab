// `novation validator nominate|dismiss|rejoin`: who may take the place of a validator that fails (rules H7 to H10).

import ArgumentParser
import Clearing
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

          novation validator nominate frankfurt3 PUBLICKEY 10.0.0.8:7001 --key identity.key
        """)
    @Argument(help: "Unique validator name.") var name: String
    @Argument(help: "Public identity key (64 hexadecimal digits).") var publicKey: String
    @Argument(help: "Address at which peers reach the validator: HOST:PORT.") var address: AddressArgument
    @OptionGroup var about: OperatorOptions
    @OptionGroup var signing: SigningOptions

    func run() async throws {
      let new = Governance.Validator(
        name: name, key: try PublicKey(argument: publicKey), host: address.value.host, port: address.value.port,
        data: about.data())
      try await signing.send { _ in [.standby(.nominate(new))] }
      signing.next(
        """
        The candidate becomes a standby once a quorum has submitted identical nominations; see `novation \
        validator status`.
        """)
    }
  }

  struct Dismiss: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "dismiss", abstract: "Remove a standby validator.",
      discussion:
        "This needs a quorum of validators. Until a nomination is approved, its first nominator can remove it alone.")
    @Argument(help: "Public identity key (64 hexadecimal digits).") var publicKey: String
    @OptionGroup var signing: SigningOptions

    func run() async throws {
      let key = try PublicKey(argument: publicKey)
      try await signing.send { _ in [.standby(.dismiss(key))] }
    }
  }

  struct Rejoin: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "rejoin", abstract: "Signal that this standby node is ready to become a validator.",
      discussion: """
        Sign with the node's own identity key. Use this after being nominated, or after the cooldown that follows \
        automatic demotion or removal.
        """)
    @OptionGroup var signing: SigningOptions

    func run() async throws {
      try await signing.send { _ in [.standby(.rejoin)] }
      signing.next("The node will fill the next vacancy; see `novation validator status`.")
    }
  }
}
