// One shard of a devnet: its nodes, and the processes that connect it to the anchor.

import APIModel
import Execution
package import Platform
import Primitives
package import Sodium

package struct DevnetShard: Sendable {
  package struct Service: Sendable {
    package let name: String
    package let process: DevnetProcess
    let arguments: [String]
  }

  static let relayerKey: String = "relayer"
  static let watcherKey: String = "watcher"

  let anchor: DevnetLayout
  package let entry: DevnetShardEntry
  package var network: Devnet

  init(_ entry: DevnetShardEntry, anchor: DevnetLayout) throws {
    self.anchor = anchor
    self.entry = entry
    network = try Devnet(at: anchor.directory + "/" + entry.name)
  }

  /// Makes the shard's directory, unless an interrupted start has made it. Nothing is started.
  static func create(
    _ name: String, validators: Int, of anchor: Devnet, groupKey: PublicKey
  ) throws -> DevnetShardEntry {
    let source = try GenesisFile.load(anchor.layout.genesis)
    // An anchor that was founded at version 1 has been upgraded since.
    var genesis = try source.shard(named: name, groupKey: groupKey, version: max(2, source.protocolVersion ?? 1))
    // A delivery needs an account.
    genesis.accounts = [.init(account: try anchor.layout.keys.load(relayerKey).file.publicKey.hex, amount: "0")]
    var options: DevnetOptions = DevnetOptions()
    options.validators = validators
    options.model = anchor
    options.shardGenesis = genesis
    options.hasDashboard = anchor.document.nodes.contains { $0.listener != nil }
    options.hasTradingListener = anchor.document.nodes.contains { $0.url != nil }
    let directory: String = anchor.layout.directory + "/" + name
    let network: Devnet =
      try Devnet.exists(at: directory) ? Devnet(at: directory) : Devnet.create(at: directory, options: options)
    func addresses(_ count: Int) throws -> [String] {
      try (0..<count).map { _ in "127.0.0.1:\(try Devnet.reservePort())" }
    }
    let attesters: [String] = try addresses(anchor.validatorCount)
    return DevnetShardEntry(
      name: name, chainId: network.document.chainId, socket: network.layout.socket(0),
      archive: "http://" + (attesters.first ?? ""), signers: try addresses(validators), attesters: attesters)
  }

  // MARK: Services

  var services: [Service] { [relayer] + signers + attesters + [watcher] }

  package var signers: [Service] {
    entry.signers.enumerated().map { node, address in
      duty(
        "sign", name: "signer\(node)", key: network.layout.identity(node), anchorNode: node,
        ["--listen", address, "--node", network.layout.socket(node), "--genesis", network.layout.genesis]
          + Self.sources(entry.signers.filter { $0 != address }))
    }
  }

  private var attesters: [Service] {
    entry.attesters.enumerated().map { node, address in
      duty(
        "attest", name: "attester\(node)", key: anchor.identity(node), anchorNode: node,
        ["--listen", address] + Self.sources(entry.signers + entry.attesters.filter { $0 != address }))
    }
  }

  private var watcher: Service {
    duty(
      "watch", name: "watcher", key: anchor.keys.path(of: Self.watcherKey), anchorNode: 0, Self.sources(entry.attesters)
    )
  }

  private var relayer: Service {
    Service(
      name: "relayer", process: DevnetProcess(home: home(of: "relayer"), marker: entry.socket),
      arguments: [
        "link", "relay", "--from", anchor.socket(0), "--to", entry.socket, "--key",
        anchor.keys.path(of: Self.relayerKey),
      ])
  }

  package func archiveDirectory(of service: String) -> String { home(of: service) + "/archive" }

  private func home(of service: String) -> String { network.layout.directory + "/" + service }

  private func duty(_ command: String, name: String, key: String, anchorNode: Int, _ more: [String]) -> Service {
    let directory: String = archiveDirectory(of: name)
    let socket: String = anchor.socket(anchorNode % max(1, entry.attesters.count))
    return Service(
      name: name, process: DevnetProcess(home: home(of: name), marker: directory),
      arguments: ["shard", command, "--socket", socket, "--shard", entry.chainId, "--key", key, "--dir", directory]
        + more)
  }

  private static func sources(_ addresses: [String]) -> [String] { addresses.flatMap { ["--from", "http://" + $0] } }

  func startServices() throws {
    for service in services where service.process.runningID == nil {
      try FileAccess.makeDirectory(service.process.home, mode: 0o700)
      try service.process.start(network.program, service.arguments)
    }
  }
}

extension Devnet {
  /// The identity keys of the validators, in order.
  package func validatorKeys() throws -> [SigningKey] {
    try (0..<validatorCount).map { try Self.openKey(at: layout.identity($0)) }
  }

  package static func openKey(at path: String) throws(KeyError) -> SigningKey {
    try LoadedKeyFile(path: path).open { () throws(KeyError) in throw KeyError("a devnet's keys must be unencrypted") }
  }
}
