// Four validators, and spare nodes that follow the chain and may take a seat.

import Foundation
import Glibc
import PeerProxy
import Primitives
import TestSupport
import Testing

@testable import NetworkFixtures

final class ChangingNetwork {
  let devnet: Devnet
  /// Nil unless the links were asked to go through the proxy.
  let links: LinkProxy?
  /// The first one.
  let groupKey: String
  private let identities: [String]
  private let addresses: [String]

  /// The nodes from 4 on are the spare ones. A network behind the proxy has one.
  init(_ options: [String] = [], spares: Int = 1, isBehindProxy: Bool = false) throws {
    if isBehindProxy {
      (devnet, links) = try Devnet.behindProxy(options, observers: 1)
    } else {
      (devnet, links) = (try Devnet(options + ["--observers", String(spares)], nodes: 4 + spares), nil)
    }
    let devnet = devnet
    let nodes = 0..<devnet.nodeCount
    identities = nodes.map { devnet.run(["key", "show", devnet.home($0) + "/identity.key", "--json"]) }
      .map { $0.json["publicKey"].text }
    addresses = nodes.map { node in
      let configuration = TemporaryFolder.contents(of: devnet.home(node) + "/novation.toml")
      return configuration.firstMatch(of: /\nlisten = "(127\.0\.0\.1:\d+)"/).map { String($0.1) } ?? ""
    }
    _ = Moment.wait { devnet.groupKey.count == 64 }
    groupKey = devnet.groupKey
    try #require(groupKey.count == 64, devnet.logs())
    for spare in nodes.dropFirst(4) {
      try #require(devnet.signal(SIGTERM, spare))
      try devnet.configure(spare, "role = \"observer\"", "role = \"validator\"")
      try restart(spare)
    }
  }

  deinit {
    devnet.tearDown()
    links?.stop()
  }

  /// The name, the key and the address with which a node joins.
  func candidate(_ node: Int) -> [String] { ["node\(node)", identities[node], addresses[node]] }

  /// What a node knows of the validators, without asking the others.
  func validators(on node: Int = 0) -> JSON { devnet.api(node).get("/v1/validators?consistency=local").json }

  /// The nodes that have a seat, in ascending order.
  var members: [Int] {
    validators()["validators"].list.compactMap { identities.firstIndex(of: $0["publicKey"].text) }.sorted()
  }

  /// Runs `novation validator` with the key of `node`.
  @discardableResult func vote(_ words: [String], by node: Int) throws -> Program.Result {
    let result = devnet.ask(["validator"] + words + ["--key", devnet.home(node) + "/identity.key"])
    try #require(result.code == 0, result.summary)
    return result
  }

  /// Has node0 propose a change and node1 approve it, so that one approval is missing. Returns its number.
  func prepare(_ proposal: [String]) throws -> Int {
    try vote(["propose"] + proposal, by: 0)
    let id = try #require(validators()["changes"].list.map { $0["id"].integer }.max())
    try vote(["approve", String(id)], by: 1)
    return id
  }

  /// Has the first three nodes agree on a change, and returns its number.
  @discardableResult func decide(_ proposal: [String]) throws -> Int {
    let id = try prepare(proposal)
    try vote(["approve", String(id)], by: 2)
    return id
  }

  /// Waits until the change is in force or dropped.
  func outcome(of id: Int, on node: Int = 0) throws -> JSON {
    var found: JSON?
    let isOver = Moment.wait(4 * Timeout.hang) {
      found = validators(on: node)["outcomes"].list.first { $0["id"].integer == id && $0["state"].text != "retrying" }
      return found != nil
    }
    return try #require(isOver ? found : nil, "\(validators(on: node).rendered)\n\(devnet.logs())")
  }

  /// Whether node0 has seen a block or a vote of this node in the present set.
  func isVoting(_ node: Int) -> Bool {
    validators()["validators"].list.contains {
      $0["publicKey"].text == identities[node] && $0["votes"].integer + $0["proposed"].integer > 0
    }
  }

  /// Starts a node that does not run, and waits until it has caught up.
  func restart(_ node: Int) throws {
    let result = devnet.restart(node)
    try #require(result.code == 0, result.summary)
    try #require(devnet.advances([0, node]), devnet.logs())
  }

  /// How many changes in force have taken a key out or asked for a new group key. The state keeps 16 outcomes.
  private var successionsDue: Int {
    validators()["outcomes"].list.count {
      $0["state"].text == "inForce" && ["remove", "replace", "replaceKey", "groupKey"].contains($0["kind"].text)
    }
  }

  /// Expects that these nodes vote, hold shares, and certify new blocks under the right group key: the first one, followed by one
  /// certified succession for each change that needs one (REKEY-4).
  func expectSigning(by nodes: [Int], location: SourceLocation = #_sourceLocation) {
    let height = devnet.api(nodes[0]).height
    let successions = devnet.api(nodes[0]).get("/v1/keys").json["successions"].list
    let keys = [groupKey] + successions.map { $0["newKey"].text }
    #expect(successions.count == successionsDue && Set(keys).count == keys.count, sourceLocation: location)
    #expect(successions.map { $0["oldKey"].text } == keys.dropLast(), sourceLocation: location)
    #expect(successions.allSatisfy { !$0["certified"].text.isEmpty }, sourceLocation: location)
    for node in nodes {
      let isSigning = Moment.wait {
        let status = devnet.api(node).status
        return isVoting(node) && status["shares"]["own"].text == "held" && status["certifiedHeight"].integer > height
      }
      #expect(isSigning, "node\(node)\n\(devnet.logs())", sourceLocation: location)
      #expect(devnet.api(node).status["groupKey"].text == keys.last, sourceLocation: location)
    }
    #expect(devnet.agrees(nodes), devnet.logs(), sourceLocation: location)
  }
}
