// `novation genesis install`: checks a genesis and puts it where `novation init` told the node to look.

import APIModel
import ArgumentParser
import CommandKit
import Execution
import Node
import Platform
import Primitives

struct GenesisInstall: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "install", abstract: "Check a genesis file, give it to a node and print its chain ID.",
    discussion: "Run `novation init` first. The genesis of another chain is never replaced.")

  @Argument(help: "Genesis file, or - for standard input.", completion: .file()) var file: String
  @Option(help: "The node's home directory.", completion: .directory) var home: String?
  @Flag(help: "Install it for the systemd units instead of a --home directory; requires root.") var service: Bool =
    false
  @Option(help: "Fail unless the chain ID equals this value.", transform: IDArgument.read) var chain: String?
  @OptionGroup var json: JSONFlag

  func validate() throws { if service == (home != nil) { throw ValidationError("Give either --home or --service.") } }

  func run() throws {
    let genesis = try CheckedGenesis(file, chain: chain)
    if let home, !FileAccess.exists(home + "/novation.toml") {
      throw CommandFailure(.failed, "\(home) is not a node's home", hint: "create it with `novation init --home`")
    }
    let path = try genesis.install(home: home)
    Terminal.output.line(
      json.json ? JSONText.render(["chainId": genesis.id, "path": path]) : genesis.id)
  }
}

/// A genesis file that has been read and found valid.
struct CheckedGenesis {
  private let document: GenesisFile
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
