// A network that begins with one validator and gains others, each started as an operator would start it.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

/// Nodes go by the names of their homes. The founder is `node0`, and its devnet holds the genesis.
final class GrownNetwork {
  let devnet: Devnet
  private var running: [String: ForegroundNode] = [:]
  private var keys: [String: String] = [:]
  private var addresses: [String: String] = [:]
  private var changes: Int = 0

  init() throws {
    devnet = try Devnet(["--validators", "1", "--epoch-blocks", "64"] + Devnet.lively, nodes: 1)
    addresses["node0"] = api("node0").get("/v1/validators").json["validators"][0]["address"].text
  }

  func tearDown() {
    running = [:]
    devnet.tearDown()
  }

  func home(_ name: String) -> String { "\(devnet.directory)/\(name)" }
  func api(_ name: String) -> API { API(socket: home(name) + "/novation.sock") }
  func key(_ name: String) -> String { keys[name] ?? "" }
  func address(_ name: String) -> String { addresses[name] ?? "" }
  func log(_ name: String) -> String { running[name]?.log ?? "" }
  func warns(_ name: String, of text: String) -> Bool {
    api(name).status["warnings"].list.contains { $0.text.contains(text) }
  }

  func logs() -> Comment {
    Comment(rawValue: running.keys.sorted().map { "\($0): \(log($0).suffix(2000))" }.joined(separator: "\n"))
  }

  // MARK: Nodes

  func create(_ name: String, role: String = "validator", at address: String? = nil) throws {
    let address: String = address ?? "127.0.0.1:\(Socket.freePort())"
    let result = devnet.run([
      "init", "--home", home(name), "--role", role, "--listen", address, "--unencrypted", "--json",
    ])
    try #require(result.code == 0, result.summary)
    try FileManager.default.copyItem(atPath: devnet.directory + "/genesis.json", toPath: home(name) + "/genesis.json")
    keys[name] = result.json["publicKey"].text
    addresses[name] = address
  }

  /// Gives a stopped node an invitation from a running one.
  func invite(_ name: String, from inviter: String) throws {
    let invitation = devnet.run(["invite", "--socket", api(inviter).socket])
    try #require(invitation.code == 0, invitation.summary)
    let result = devnet.run(["init", "--home", home(name), "--join", "-"], input: invitation.output)
    try #require(result.code == 0, result.summary)
  }

  /// Gives a setting of a stopped node another value, written as in the file.
  func set(_ setting: String, to value: String, on name: String) throws {
    let path: String = home(name) + "/novation.toml"
    var lines: [String] = try String(contentsOfFile: path, encoding: .utf8).components(separatedBy: "\n")
    let line: Int = try #require(lines.firstIndex { $0.hasPrefix("\(setting) = ") })
    lines[line] = "\(setting) = \(value)"
    try lines.joined(separator: "\n").write(toFile: path, atomically: true, encoding: .utf8)
  }

  func name(_ peer: String, asPeerOf name: String) throws {
    try set("peers", to: "[\"\(key(peer))@\(address(peer))\"]", on: name)
  }

  func start(_ name: String) throws {
    running[name] = try ForegroundNode(home(name) + "/novation.toml", log: home(name) + "/log")
  }

  func stop(_ name: String) throws {
    guard let node = running.removeValue(forKey: name) else { return try #require(devnet.signal(SIGTERM, 0)) }
    node.send(SIGTERM)
    try #require(node.waitForExit() == 0, node.summary)
  }

  /// Leaves a stopped node its configuration and its identity key.
  func wipe(_ name: String) throws {
    for part in ["/ledger", "/shares"] where FileManager.default.fileExists(atPath: home(name) + part) {
      try FileManager.default.removeItem(atPath: home(name) + part)
    }
  }

  /// Waits until `name` has the given role and a block that `other` has not made yet.
  func catchesUp(_ name: String, with other: String, as role: String) -> Bool {
    let goal: Int = api(other).height + 1
    return Moment.wait {
      let status = api(name).status
      return status["height"].integer >= goal && status["role"].text == role && !status["syncing"].flag
    }
  }

  // MARK: Changes

  /// Starts a new node, and has `voters` add it to the set.
  func add(_ name: String, by voters: [String]) throws {
    try create(name)
    try start(name)
    try #require(catchesUp(name, with: voters[0], as: "observer"), logs())
    try change(["propose", "add", name, key(name), address(name)], by: voters, through: voters[0])
    try #require(catchesUp(name, with: voters[0], as: "validator"), logs())
  }

  /// The first voter signs `command`, and the others approve it, all on the node `through`. Only the founder has prices, so the
  /// market ends with the first change.
  func change(_ command: [String], by voters: [String], through node: String) throws {
    changes += 1
    for voter in voters {
      let words: [String] = (voter == voters[0] ? command : ["approve", String(changes)]) + ["--unsafe"]
      let keyFile: String = home(voter) + (voter == "node0" ? "/identity.key" : "/keys/identity.key")
      let result = devnet.run(["validator"] + words + ["--key", keyFile, "--socket", home(node) + "/novation.sock"])
      try #require(result.code == 0, "\(result.summary)\n\(logs())")
    }
  }
}
