// A devnet in which node2 rotates its identity key in place. That key is encrypted, as on an installed host.

import Foundation
import Glibc
import TestSupport
import Testing

struct RotatingDevnet {
  let devnet: Devnet
  let formerKey: String

  var keyPath: String { devnet.home(2) + "/identity.key" }
  /// The key that node2's seat has, as node0 sees it.
  var seatedKey: String { seat["publicKey"].text }
  var seat: JSON { devnet.api(0).get("/v1/validators").json["validators"][2] }
  var changes: [JSON] { devnet.api(0).get("/v1/validators").json["changes"].list }
  /// What a rotation leaves in node2's home and ledger directory.
  var traces: [String] {
    let names = ["", "/ledger"].flatMap {
      (try? FileManager.default.contentsOfDirectory(atPath: devnet.home(2) + $0)) ?? []
    }
    return names.filter { $0.contains(/^rotation$|\.next\.key$|\.[0-9a-f]{64}$|\.damaged|\.replaced/) }
  }

  init(_ options: [String] = []) throws {
    let devnet = try Devnet(options + Devnet.lively)
    self.devnet = devnet
    formerKey = devnet.api(0).get("/v1/validators").json["validators"][2]["publicKey"].text
    do {
      try encryptKey()
    } catch {
      devnet.tearDown()
      throw error
    }
  }

  private func encryptKey() throws {
    let password = devnet.folder.path("password")
    devnet.folder.write("password", "a password\n")
    let store = devnet.folder.path("encrypted")
    let imported = devnet.run(["key", "import", "identity", keyPath, "--password-file", password, "--keystore", store])
    try #require(imported.code == 0, imported.summary)
    try #require(devnet.signal(SIGTERM, 2) && rename(store + "/identity.key", keyPath) == 0)
    try devnet.configure(2, "password_file = \"\"", "password_file = \"\(password)\"")
    try restart()
    try #require(Moment.wait { devnet.api(2).status["safeToStop"]["safe"].flag }, devnet.logs())
  }

  /// Runs an operator's command with nothing but the node's configuration.
  @discardableResult func run(_ line: String, on node: Int = 2) -> Program.Result {
    devnet.run(line.split(separator: " ").map(String.init) + ["--config", devnet.home(node) + "/novation.toml"])
  }

  @discardableResult func succeed(_ line: String, on node: Int = 2) throws -> Program.Result {
    let result = run(line, on: node)
    try #require(result.code == 0, "\(line): \(result.summary)\n\(devnet.logs())")
    return result
  }

  func restart() throws {
    let result = devnet.restart(2)
    try #require(result.code == 0, result.summary)
  }

  /// Has two others approve, and returns as soon as node2 has begun to restart with its next key.
  func approve(_ change: Int) throws {
    let restarts = devnet.log(2).ranges(of: "restarting with the next").count
    for node in [0, 1] { try succeed("validator approve \(change)", on: node) }
    let hasBegun = Moment.wait(every: 0.02) { devnet.log(2).ranges(of: "restarting with the next").count > restarts }
    try #require(hasBegun, devnet.logs())
  }

  /// With node3 dead, every block and certificate needs node2's vote and share.
  func expectNode2VotesAndSigns() {
    #expect(Moment.wait { devnet.api(3).status["safeToStop"]["safe"].flag }, devnet.logs())
    #expect(devnet.signal(SIGKILL, 3))
    let height = devnet.api(0).height
    #expect(Moment.wait { devnet.api(0).status["certifiedHeight"].integer > height + 2 }, devnet.logs())
    #expect(devnet.api(0).get("/v1/events?types=offence").json["events"].list.isEmpty)
    #expect(!devnet.log(2).contains("journal is"), "no key has lost its journal: \(devnet.logs())")
  }
}
