// The options of `novation init` for a node that joins a running network.

import ArgumentParser
import CommandKit
import Execution
import Glibc
import Node
import Platform
import Primitives

struct JoiningOptions: ParsableArguments {
  @Option(help: "Invitation from `novation invite`, or - for standard input.", completion: .file())
  var join: String?
  @Option(help: "Genesis file of a network founded in the last week, or - for standard input.", completion: .file())
  var genesis: String?
  @Option(help: "With --join or --genesis: fail unless the chain ID equals this value.", transform: IDArgument.read)
  var chain: String?
  @Option(
    help: ArgumentHelp(
      "The validator's name in its joining line. (default: that of the home directory, the instance or the host)",
      valueName: "name"))
  var validator: String?
  @Option(help: "Address at which peers reach the validator, HOST:PORT, for its joining line. (default: --listen)")
  var address: AddressArgument?

  func validate(isValidator: Bool, listen: String) throws {
    if join != nil, genesis != nil { throw ValidationError("An invitation holds the genesis: omit --genesis.") }
    if chain != nil, join == nil, genesis == nil { throw ValidationError("--chain needs --join or --genesis.") }
    guard isValidator else {
      if validator == nil, address == nil { return }
      throw ValidationError("--validator and --address do not apply to an observer.")
    }
    if let validator, !Self.isName(validator) {
      throw ValidationError(
        "--validator is \"\(validator)\", but must be 1 to 64 letters, digits, '.', '-' or '_', and not begin with '-'."
      )
    }
    if let address = address?.value, let fault = HostKind(address.host).fault {
      throw ValidationError("--address is \(address), which \(fault).")
    }
    if genesis != nil || validator != nil { try requireAddress(listen: listen) }
  }

  /// A new validator needs one for its joining line.
  func requireAddress(listen: String) throws {
    guard publicAddress(listen: listen) == nil else { return }
    throw ValidationError(
      "Peers cannot dial \(listen), so give the address at which they reach this node as --address.")
  }

  /// The invitation of --join, if it is whole, valid now, and for the chain of --chain.
  func invitation() throws -> InvitationFile? {
    guard let join else { return nil }
    let file = try explained { try InvitationFile(reading: join) }
    try explained { try file.check(chain: nil) }
    let id = file.genesis.chain.hex
    if let chain, chain.lowercased() != id {
      throw CommandFailure(.failed, "\(file.name) is an invitation to another chain, \(id), and not to \(chain)")
    }
    return file
  }

  /// Nil where the node's public address is not known.
  ///
  /// - Parameter label: The name of the node's home directory or instance, if it has one.
  func line(of key: PublicKey, label: String?, listen: String) -> JoiningLine? {
    let name = [validator, label, Self.hostName].compactMap(\.self).first(where: Self.isName)
    return publicAddress(listen: listen).map {
      JoiningLine(name: name ?? "validator-" + key.hex.prefix(8), key: key, address: $0)
    }
  }

  private func publicAddress(listen: String) -> SocketAddressText? {
    guard let found = address?.value ?? SocketAddressText(listen) else { return nil }
    return found.port > 0 && HostKind(found.host).fault == nil ? found : nil
  }

  /// A line that began with '-' would be read as an option.
  private static func isName(_ text: String) -> Bool {
    text.wholeMatch(of: /[A-Za-z0-9._][A-Za-z0-9._-]{0,63}/) != nil
  }

  /// Without its domain.
  private static var hostName: String? {
    var bytes = [CChar](repeating: 0, count: 256)
    guard gethostname(&bytes, bytes.count - 1) == 0 else { return nil }
    let name = String(decoding: bytes.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    return String(name.prefix { $0 != "." })
  }
}
