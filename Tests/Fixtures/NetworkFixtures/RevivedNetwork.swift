// Today's executable on the node directories of a frozen network.

import Clearing
import Foundation
import Glibc
import Primitives
import Sodium
import Testing
import Wire

/// The nodes' clocks stand three years after the recording whatever this machine's clock says, so a test does the same on any
/// day. All ports are chosen anew, and no recorded address is dialled.
final class RevivedNetwork {
  private static let later: Int = 3 * 365 * 86_400

  let frozen: FrozenNetwork
  private let clockAhead: Int
  private var ports: [String: Int] = [:]
  private var processes: [String: Process] = [:]

  init(_ frozen: FrozenNetwork) throws {
    self.frozen = frozen
    clockAhead = frozen.recorded["ended"].integer + Self.later - Int(Date().timeIntervalSince1970)
    for node in frozen.nodes { ports[node] = Socket.freePort() }
    let peers: [String] = frozen.nodes.filter { $0.hasPrefix("node") }.map { node in
      "\"\(frozen.recorded["nodes"][node]["key"].text)@\(address(of: node))\""
    }
    for node in frozen.nodes {
      try frozen.configure(node, ["listen": "\"\(address(of: node))\"", "peers": "[\(peers.joined(separator: ", "))]"])
    }
  }

  func address(of node: String) -> String { "127.0.0.1:\(ports[node] ?? 0)" }
  func api(_ node: String) -> API { API(socket: frozen.path(node + "/novation.sock")) }

  var logs: Comment {
    Comment(rawValue: processes.keys.sorted().map { "\($0): \(frozen.text($0 + "/log").suffix(1500))" }.joined())
  }

  /// After three years only a validator with its journal trusts its ledger. Any other node is invited, as its operator would do it,
  /// or is started at the time of the recording if it is alone.
  func start(_ nodes: [String]) throws {
    try launch(nodes, clockAhead: clockAhead)
    let uninvited = nodes.filter { node in
      api(node).status["warnings"].list.contains { $0.text.hasPrefix("unconfirmed, and needs an invitation") }
    }
    guard !uninvited.isEmpty else { return }
    for node in uninvited { if let process = processes.removeValue(forKey: node) { Self.end([process]) } }
    guard !processes.isEmpty else { return try launch(uninvited, clockAhead: clockAhead - Self.later) }
    try invite(uninvited)
    try launch(uninvited, clockAhead: clockAhead)
    try #require(Moment.wait { uninvited.allSatisfy { api($0).get("/v1/genesis").status == 200 } }, logs)
  }

  /// Each gets a genesis file of its own, so that the other nodes do not find the invitation beside theirs.
  private func invite(_ nodes: [String]) throws {
    var invitation = ""
    let isGiven = Moment.wait {
      let answers = processes.keys.map { api($0).get("/v1/invitation").json }
      invitation = answers.max { $0["height"].integer < $1["height"].integer }?["invitation"].text ?? ""
      return !invitation.isEmpty
    }
    try #require(isGiven, logs)
    for node in nodes {
      try frozen.text("genesis.json").write(
        toFile: frozen.path(node + "/genesis.json"), atomically: false, encoding: .utf8)
      try invitation.write(toFile: frozen.path(node + "/invitation"), atomically: false, encoding: .utf8)
      try frozen.configure(node, ["genesis": "\"genesis.json\""])
    }
  }

  private func launch(_ nodes: [String], clockAhead: Int) throws {
    for node in nodes {
      let log: String = frozen.path(node + "/log")
      try #require(FileManager.default.createFile(atPath: log, contents: nil))
      let process: Process = try Program.process([
        "start", "--config", frozen.configuration(of: node), "--clock-ahead=\(clockAhead)",
      ])
      process.standardError = FileHandle(forWritingAtPath: log)
      try process.run()
      processes[node] = process
    }
    try #require(Moment.wait { nodes.allSatisfy { api($0).height >= 0 } }, logs)
  }

  private static func end(_ processes: [Process]) {
    for process in processes where process.isRunning { kill(process.processIdentifier, SIGKILL) }
    // Foundation may notice the end of a child only when its siblings have ended too.
    _ = Moment.wait { !processes.contains { Devnet.isAlive($0.processIdentifier) } }
  }

  func stop() {
    Self.end(Array(processes.values))
    processes = [:]
  }

  /// Starts an observer with an empty disk. `identity`: its key file and password file.
  func startFresh(_ node: String, identity: (key: String, password: String)) throws {
    try FileManager.default.createDirectory(atPath: frozen.path(node), withIntermediateDirectories: false)
    try FileManager.default.copyItem(atPath: frozen.configuration(of: "node0"), toPath: frozen.configuration(of: node))
    ports[node] = Socket.freePort()
    try frozen.configure(
      node,
      [
        "role": "\"observer\"", "listen": "\"\(address(of: node))\"", "key": "\"../\(identity.key)\"",
        "password_file": identity.password.isEmpty ? "\"\"" : "\"../\(identity.password)\"",
      ])
    try start([node])
  }

  /// The state root after a block, once the node has stored it.
  func root(of node: String, at height: Int) throws -> String {
    try #require(Moment.wait { api(node).status["storedHeight"].integer >= height }, logs)
    return api(node).get("/v1/blocks/\(height)?consistency=local").json["stateRoot"].text
  }

  /// Signs by the nodes' clock, which the command line would not, and gives the receipt.
  @discardableResult func submit(_ action: Action, keyFile: String) throws -> JSON {
    let key: SigningKey = try SigningKey.read(frozen.path(keyFile))
    let now: Timestamp = Timestamp((Date().timeIntervalSince1970 + Double(clockAhead)) * 1e9)
    var transaction: Transaction = Transaction(
      chain: try #require(Digest(hex: frozen.recorded["chain"].text)), signer: key.publicKey,
      nonce: Nonce.make(time: now, random: SecureRandom.uint64()), expiry: now + 2 * Duration64.minute,
      actions: [action])
    transaction.signature = key.sign(transaction.signingBytes)
    var answer: Answer = Answer()
    _ = Moment.wait {
      answer = api("node0").post("/v1/transactions?wait=final", type: "application/octet-stream", transaction.wireBytes)
      return ![0, 429, 503].contains(answer.status)
    }
    try #require(answer.status == 200, "\(answer.summary)\n\(logs)")
    return answer.json
  }

  /// Makes a block by a transfer between two recorded accounts, and gives its height.
  @discardableResult func transfer() throws -> Int {
    let payee: SigningKey = try SigningKey.read(frozen.path("keys/alice.key"))
    // There are no prices, so the payer must have no positions. In `repaired`, node0 has some.
    let payer = frozen.directory == frozen.release.repaired.directory ? "keys/bob.key" : "node0/keys/identity.key"
    return try submit(.transfer(to: AccountID(payee.publicKey), amount: 1), keyFile: payer)["height"].integer
  }

  /// Every running node comes to hold a certificate of a new block that verifies under the recorded group key.
  func expectNewCertificates() throws {
    let height: Int = try transfer()
    for node in processes.keys.sorted() {
      var certificate: Answer = Answer()
      let isCertified: Bool = Moment.wait {
        certificate = api(node).get("/v1/certificates/latest?consistency=local")
        return certificate.json["height"].integer >= height
      }
      try #require(isCertified, "\(node) has no certificate from block \(height) on\n\(logs)")
      try frozen.ask(["verify", "-"] + frozen.trust, input: certificate.body)
    }
    let roots: [String] = try processes.keys.map { try root(of: $0, at: height) }
    #expect(Set(roots).count == 1 && roots[0].count == 64, "block \(height): \(roots)")
  }
}
