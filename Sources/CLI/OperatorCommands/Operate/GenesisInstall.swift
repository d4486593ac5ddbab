// `novation genesis install`: checks a genesis and puts it where `novation init` told the node to look.

import APIModel
import ArgumentParser
import CommandKit
import Execution
import Maintenance
import Node
import Platform
import Primitives

struct GenesisInstall: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "install", abstract: "Check a genesis file, give it to a node and print its chain ID.",
    discussion: """
      Run `novation init` first. The genesis of another chain is replaced only by one that resumes that chain.

      A genesis from `novation genesis resume` is installed together with its state, on a stopped node, whose former genesis \
      and ledger are kept. The node's own ledger or signed backups must vouch for the state, and must not be newer. If they \
      cannot, or if the genesis changes the validators, give --chain with the ID that the operators have agreed on.
      """)

  @Argument(help: "Genesis file, or - for standard input.", completion: .file()) var file: String
  @Option(help: "The node's home directory.", completion: .directory) var home: String?
  @Flag(help: "Install it for the systemd units instead of a --home directory; requires root.") var service: Bool =
    false
  @Option(help: "Fail unless the chain ID equals this value.", transform: IDArgument.read) var chain: String?
  @Option(help: "For a resumed genesis: the node's configuration, instead of --home or --service.", completion: .file())
  var config: String?
  @Option(help: "For a resumed genesis: its state. (default: NAME.state beside NAME.json)", completion: .file())
  var state: String?
  @Option(
    help: "For a resumed genesis: the node's folder of backups. (default: that of the service)", completion: .directory)
  var backups: String?
  @Flag(help: "For a resumed genesis, on a host without a ledger: confirm that no host has started that chain yet.")
  var newChain: Bool = false
  @OptionGroup var json: JSONFlag

  func validate() throws {
    guard [service, home != nil, config != nil].count(where: { $0 }) != 1 else { return }
    throw ValidationError("Give either --home or --service, or --config for a resumed genesis.")
  }

  func run() throws {
    let genesis = try CheckedGenesis(file, chain: chain)
    if let home, !FileAccess.exists(home + "/novation.toml") {
      throw CommandFailure(.failed, "\(home) is not a node's home", hint: "create it with `novation init --home`")
    }
    let path = try resume(genesis) ?? genesis.install(home: home)
    Terminal.output.line(
      json.json ? JSONText.render(["chainId": genesis.id, "path": path]) : genesis.id)
  }

  /// Installs a resumed genesis with its state, and returns its path. Nil if there is only a genesis file to put in place.
  private func resume(_ genesis: CheckedGenesis) throws -> String? {
    let isAskedFor = config != nil || state != nil || backups != nil || newChain
    guard genesis.document.resume != nil else {
      guard isAskedFor else { return nil }
      throw CommandFailure(.usage, "--config, --state, --backups and --new-chain apply only to a resumed genesis")
    }
    let state = state ?? Resumption.statePath(besideGenesis: file)
    guard FileAccess.exists(state) else {
      // A new node may get its state later, from `novation restore`.
      if !isAskedFor, (try? genesis.requireRoom(home: home)) != nil { return nil }
      throw CommandFailure(
        .failed, "a resumed genesis needs its state, and \(state) does not exist",
        hint: "copy it from the host that made the genesis, or give --state")
    }
    let configuration = config ?? home.map { $0 + "/novation.toml" } ?? ServiceLayout(instance: nil).configuration
    let progress = Progress("install")
    return try cared(progress) {
      let resumption = try Resumption(configurationPath: configuration, backups: backups, progress: progress.update)
      let warnings = try resumption.install(genesis.document, state: state, isConfirmed: chain != nil, isNew: newChain)
      progress.finish()
      for warning in warnings { Terminal.warn(printable(warning)) }
      Terminal.error.line("start the node once this has succeeded on every host, with the same chain ID")
      return resumption.genesisPath
    }
  }
}

/// A genesis file that has been read and found valid.
struct CheckedGenesis {
  let document: GenesisFile
  /// The chain ID.
  let id: String

  /// - Parameter chain: The chain ID that it must have.
  init(_ file: String, chain: String?) throws {
    let input = try explained { try InputFile(file, limit: GenesisFile.bytesMax) }
    do {
      document = try JSONText.read(strictly: input.bytes)
      id = try document.genesis().chain.hex
    } catch {
      throw CommandFailure(.failed, "\(input.name): \(error)")
    }
    if let chain, chain.lowercased() != id {
      throw CommandFailure(.failed, "\(input.name) is the genesis of chain \(id), not of \(chain)")
    }
  }

  /// Throws if the node in `home`, or for nil the systemd units, already have the genesis of another chain.
  func requireRoom(home: String?) throws {
    let path = Self.path(home: home)
    guard FileAccess.exists(path), try explained({ try GenesisFile.read(path) }).chain.hex != id else { return }
    throw CommandFailure(.failed, "\(path) is the genesis of another chain, and was not replaced")
  }

  /// Gives it to the node in `home`, or for nil to the systemd units. Returns its path there.
  @discardableResult func install(home: String?) throws -> String {
    try requireRoom(home: home)
    let path = Self.path(home: home)
    if !FileAccess.exists(path) {
      try explained {
        guard home != nil else { return try ServiceLayout.share(document.render() + "\n", at: path) }
        try document.save(to: path, replacing: false)
      }
    }
    GenesisCommand.warn(about: document)
    return path
  }

  private static func path(home: String?) -> String {
    home.map { FilePaths.absolute($0) + "/genesis.json" } ?? ServiceLayout(instance: nil).genesis
  }
}
