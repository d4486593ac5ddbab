// A network with `network = "main"`, set up with the commands of docs/running-a-node.md. It has no synthetic prices.

import Foundation
import Glibc
import TestSupport
import Testing

final class MainNetwork {
  let folder: TemporaryFolder
  let size: Int
  private var nodes: [ForegroundNode] = []
  private var accounts: [String: String] = [:]

  /// Creates the homes, the keys and a genesis that funds `traders`. Nothing runs yet.
  ///
  /// - Parameters:
  ///   - kind: "test" for a network that needs its own market clock.
  ///   - options: further options of `genesis create`. By default nothing is listed, and prices may jump.
  init(
    validators: Int, underlyings: [String], traders: [String], kind: String = "main",
    options: [String] = ["--no-protected"]
  ) throws {
    folder = try #require(TemporaryFolder())
    size = validators
    for name in ["custodian", "listing"] + traders {
      let key = try succeed(["key", "new", name, "--unencrypted", "--keystore", folder.path("keys"), "--json"])
      accounts[name] = key["account"].text
    }
    let genesis = folder.path("genesis.json")
    try succeed(
      ["genesis", "create", genesis, "--name", "market", "--network", kind] + options
        + ["--custodian", account("custodian"), "--listing-authority", account("listing")]
        + underlyings.flatMap { ["--underlying", $0] })
    for name in traders { try succeed(["genesis", "add", genesis, "--account", key(name), "--amount", "1000000"]) }
    for node in 0..<validators {
      let address = "127.0.0.1:\(Ports.reserve())"
      let identity = try succeed(["init", "--home", home(node), "--unencrypted", "--listen", address, "--json"])
      try succeed(
        ["genesis", "add", genesis, "--validator", "node\(node)"]
          + ["--key", identity["publicKey"].text, "--address", address])
    }
  }

  deinit {
    nodes = []
    folder.remove()
  }

  func home(_ node: Int) -> String { folder.path("node\(node)") }
  func socket(_ node: Int) -> String { home(node) + "/novation.sock" }
  func key(_ name: String) -> String { folder.path("keys/\(name).key") }
  func account(_ name: String) -> String { accounts[name] ?? "" }

  /// Adds members to the top level of the genesis.
  func extendGenesis(_ members: [String: JSON]) throws {
    let genesis = try #require(JSON.parse(folder.read("genesis.json")))
    folder.write("genesis.json", JSON.object(genesis.members.merging(members) { $1 }).rendered)
  }

  /// Appends a table to the configuration that `init` wrote.
  func configure(_ node: Int, adding table: String) {
    folder.write("node\(node)/novation.toml", folder.read("node\(node)/novation.toml") + "\n" + table + "\n")
  }

  /// Returns when every validator has a group certificate.
  func start() throws {
    for node in 0..<size {
      folder.write("node\(node)/genesis.json", folder.read("genesis.json"))
      nodes.append(try ForegroundNode(home(node) + "/novation.toml", log: home(node) + "/log"))
    }
    for node in 0..<size {
      try #require(Moment.wait { run(["query", "certificate"], node: node).code == 0 }, nodes[node].summary)
    }
  }

  /// Kills every validator, and starts them all again.
  func restart() throws {
    nodes = []
    for node in 0..<size { Ports.reserve(forNodeAt: home(node)) }
    try start()
  }

  func kill(_ node: Int) { nodes[node].send(SIGKILL) }

  /// Runs a client command with `--json` on a node's socket.
  func run(_ arguments: [String], node: Int = 0, input: String? = nil) -> Program.Result {
    Program.run(arguments + ["--socket", socket(node), "--json"], input: input)
  }

  @discardableResult private func succeed(_ arguments: [String]) throws -> JSON {
    let result = Program.run(arguments)
    try #require(result.code == 0, result.summary)
    return result.json
  }
}
