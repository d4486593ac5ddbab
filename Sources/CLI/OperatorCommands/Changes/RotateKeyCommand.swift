// `novation validator rotate-key`: a validator's new identity key, on its own node or on a second one.

import ArgumentParser
import CommandKit

extension ValidatorCommand {
  struct RotateKey: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "rotate-key", abstract: "Give this validator a new identity key.",
      discussion: """
        Without a key, the node changes its own in place. The command creates the next key, proposes it, waits for \
        the others' approvals, and installs it. If it is interrupted, the rotation goes on; repeat it to install the \
        key. The other validators must be able to do without this one for some seconds. Needs protocol version 5.

          sudo novation validator rotate-key

        With a joining line or a key, the seat moves to a second node, which you start first. An operator key stays \
        in both cases. `novation validator propose replace-key` replaces another validator's key.
        """)
    @Argument(
      help: "A second node's joining line or identity key. (default: a new key for this node)",
      transform: IDArgument.read)
    var publicKey: String?
    @OptionGroup var rotation: RotationOptions
    @Flag(help: "In place: post no bond for the new key.") var withoutBond: Bool = false
    @OptionGroup var options: ProposalOptions
    @OptionGroup var risk: UnsafeFlag

    func validate() throws {
      if let publicKey {
        if withoutBond { throw ValidationError("--without-bond belongs to a rotation without a key.") }
        return try rotation.validate(key: publicKey)
      }
      if rotation.address != nil || risk.isAccepted {
        throw ValidationError("--address and --unsafe need the joining line or the key of a second node.")
      }
      do throws(ValidationError) {
        _ = try options.signing.submit.socket.configurationPath()
      } catch {
        throw ValidationError("\(error.message) Run this on the validator's host, with --config if need be.")
      }
    }

    func run() async throws {
      guard let publicKey else { return try await KeyRotation(options).run(carriesBond: !withoutBond) }
      let document = try await options.validators()
      let change = try rotation.change(of: options.identity(in: document), to: publicKey, in: Roster(document))
      try await options.propose(change, document, risk: risk)
    }
  }
}
