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
  @Option(help: "Fail unless the chain ID equals this value.") var chain: String?
  @OptionGroup var json: JSONFlag

  func validate() throws { if service == (home != nil) { throw ValidationError("Give either --home or --service.") } }

  func run() throws {
    let (document, id) = try read()
    let path = home.map { FilePaths.absolute($0) + "/genesis.json" } ?? ServiceLayout(instance: nil).genesis
    if let home, !FileAccess.exists(home + "/novation.toml") {
      throw CommandFailure(.failed, "\(home) is not a node's home", hint: "create it with `novation init --home`")
    }
    if FileAccess.exists(path) {
      guard try explained({ try GenesisFile.read(path) }).chain.hex == id else {
        throw CommandFailure(.failed, "\(path) is the genesis of another chain, and was not replaced")
      }
    } else if service {
      try explained { try ServiceLayout.share(document.render() + "\n", at: path) }
    } else {
      try explained { try document.save(to: path, replacing: false) }
    }
    GenesisCommand.warn(about: document)
    Terminal.output.line(
      json.json ? JSONText.render(["chainId": .string(id), "path": .string(path)] as JSONValue) : id)
  }

  private func read() throws -> (document: GenesisFile, chain: String) {
    let input = try explained { try InputFile(file, limit: GenesisFile.bytesMax) }
    let document: GenesisFile
    let id: String
    do {
      document = try JSONText.read(strictly: input.bytes)
      id = try document.genesis().chain.hex
    } catch {
      throw CommandFailure(.failed, "\(input.name): \(error)")
    }
    if let chain, chain.lowercased() != id {
      throw CommandFailure(.failed, "\(input.name) is the genesis of chain \(id), not of \(chain)")
    }
    return (document, id)
  }
}
