// The key of a validator's command: the one that `--key` names, or else the identity key of the operator's own node.
//
// Only these options have that default. A trader's command cannot reach the validator's key unless `--key` names it.

package import ArgumentParser
import Client
package import Node
package import Platform
package import Primitives
import Sodium

/// For a validator's votes, attestations and bond.
package struct OperatorSigningOptions: Signing {
  @Option(
    help: """
      Key to sign with: a key file, a name in the keystore, agent:NAME in ssh-agent, or credential:NAME. (default: the \
      node's identity key, with its password file)
      """, completion: .file())
  package var key: String?
  @OptionGroup package var password: PasswordOption
  @OptionGroup package var submit: SubmitArguments<OwnNodeOption>

  package init() {}

  package func validate() throws {
    guard key == nil else { return }
    do throws(ValidationError) {
      _ = try submit.socket.configurationPath()
    } catch {
      throw ValidationError("\(error.message) To sign with another key, give --key, or a node's --config.")
    }
  }

  package func principal(of signer: PublicKey) -> AccountID? { nil }

  package func publicKey() throws -> PublicKey {
    if let key { return try KeyLocator(socket: submit.socket.socket).publicKey(key) }
    return try explained { try node().loadIdentityFile().file.publicKey }
  }

  package func openKey() throws -> any KeyHolder {
    if let key { return try KeyOption.open(key, password: password, socket: submit.socket.socket) }
    let node = try node()
    let file = try explained { try node.loadIdentityFile() }
    for warning in file.warnings { Terminal.warn(warning) }
    let source = try password.source
    let opened = try file.open { () throws(KeyError) in try node.identityPassword(of: file, from: source) }
    Terminal.error.line(printable("Signing with the node's identity key \(opened.publicKey.hex), from \(file.path)."))
    return opened
  }

  /// The node whose key signs by default.
  package func node() throws -> NodeSetup {
    let node = try explained { try NodeSetup(configurationPath: submit.socket.configurationPath()) }
    guard !node.isIdentityWithheld else {
      throw CommandFailure(
        .failed, "only root may read the identity key of the node in \(printable(node.configurationPath))",
        hint: "run the command with sudo, or give --key if the validator votes with an operator key")
    }
    return node
  }
}
