// Real processes that join by invitation, while an image of the retired founder's disk continues the chain at its old address.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) final class InvitationTests {
    private let devnet: Devnet
    private var running: [String: ForegroundNode] = [:]

    init() throws { devnet = try Devnet(["--validators", "1", "--epoch-blocks", "64"] + Devnet.lively, nodes: 1) }

    private func path(_ name: String) -> String { devnet.directory + "/" + name }
    private func api(_ name: String) -> API { API(socket: path(name + "/novation.sock")) }
    private var logs: Comment {
      Comment(rawValue: running.map { "\($0): \($1.log.suffix(1500))" }.joined(separator: "\n"))
    }

    @discardableResult private func initialise(_ name: String, _ options: [String]) -> Program.Result {
      devnet.run(
        ["init", "--home", path(name), "--unencrypted", "--listen", "127.0.0.1:\(Socket.freePort())"] + options)
    }

    private func start(_ name: String) throws {
      running[name] = try ForegroundNode(path(name + "/novation.toml"), log: path(name + "/log"))
    }

    private func stop(_ name: String) throws {
      let node = try #require(running[name])
      running[name] = nil
      node.send(SIGTERM)
      try #require(node.waitForExit() == 0, node.summary)
    }

    private func awaitReadiness(of name: String) throws {
      try #require(Moment.wait { api(name).get("/readyz").status == 200 }, logs)
    }

    private func awaitWarning(of name: String, _ text: String) throws {
      try #require(Moment.wait { api(name).status["warnings"].list.contains { $0.text.hasPrefix(text) } }, logs)
      for target in [
        "/readyz", "/v1/accounts/\(devnet.account("alice"))?consistency=local", "/v1/blocks/0", "/v1/invitation",
      ] {
        #expect(api(name).get(target).status == 503, "\(target)")
      }
      #expect(api(name).status["groupKey"] == .null && api(name).status["syncing"].flag)
    }

    /// Returns the path of the invitation, and what the command said about it.
    private func invite(from name: String) throws -> (path: String, remarks: String) {
      let result = devnet.run(["invite", "--socket", api(name).socket])
      try #require(result.code == 0, result.summary)
      try result.output.write(toFile: path(name + ".invitation"), atomically: true, encoding: .utf8)
      return (path(name + ".invitation"), result.error)
    }

    private func block(_ height: Int, on name: String) -> String {
      api(name).get("/v1/blocks/\(height)?consistency=local").json["hash"].text
    }

    /// Ends with `heir` as the only validator, and with the founder's earlier disk running in the founder's place.
    private func retireTheFounder() throws {
      try #require(devnet.signal(SIGTERM, 0))
      try FileManager.default.copyItem(atPath: devnet.home(0), toPath: path("image"))
      try #require(devnet.restart(0).code == 0, devnet.logs())
      let line = initialise("heir", ["--join", try invite(from: "node0").path]).output.trimmingCharacters(in: .newlines)
      try start("heir")
      try awaitReadiness(of: "heir")
      let key = devnet.home(0) + "/identity.key"
      let change = devnet.ask(["validator", "propose", "replace", "node0", line, "--unsafe", "--key", key])
      try #require(change.code == 0, change.summary)
      try #require(Moment.wait { api("heir").status["role"].text == "validator" }, logs)
      try #require(devnet.signal(SIGTERM, 0))
      try FileManager.default.removeItem(atPath: devnet.home(0))
      try FileManager.default.moveItem(atPath: path("image"), toPath: devnet.home(0))
      try #require(devnet.restart(0).code == 0, devnet.logs())
    }

    @Test func `JOIN-1 to JOIN-4: the disk of a retired validator captures no invited node`() throws {
      defer {
        running = [:]
        devnet.tearDown()
      }
      try retireTheFounder()
      let groupKey = devnet.groupKey
      #expect(api("heir").get("/v1/keys").json["successions"].list.map { $0["oldKey"].text } == [groupKey])
      let (invitation, remarks) = try invite(from: "heir")
      let height = api("heir").status["storedHeight"].integer
      try devnet.grow(beyond: height, on: 0)
      #expect(block(height, on: "node0") != block(height, on: "heir"))

      // The invitation alone leads past the founder's address.
      let joined = initialise("invited", ["--role", "observer", "--join", invitation, "--json"])
      #expect(joined.json["fingerprint"].text.count == 24 && remarks.contains(joined.json["fingerprint"].text))
      try start("invited")
      try awaitReadiness(of: "invited")
      try #require(Moment.wait { block(height, on: "invited") == block(height, on: "heir") }, logs)
      try stop("invited")

      // The genesis is still recent, so a node with nothing else believes the founder, until it is invited.
      initialise("captured", ["--role", "observer", "--genesis", path("genesis.json")])
      try start("captured")
      try #require(Moment.wait { block(height, on: "captured") == block(height, on: "node0") }, logs)
      try stop("captured")
      #expect(initialise("captured", ["--join", invitation]).output.contains("keeps its keys and settings"))
      try start("captured")
      #expect(running["captured"]?.waitForExit() == 1 && logs.rawValue.contains("conflicts with its invitation"), logs)
      let restored = devnet.run(["restore", "--from-peers", "--config", path("captured/novation.toml")])
      try #require(restored.code == 0, restored.summary)
      try start("captured")
      try #require(Moment.wait { block(height, on: "captured") == block(height, on: "heir") }, logs)
      try stop("captured")

      try expectAConfiguredKeyToProtect(groupKey, invitation: invitation)
    }

    /// The founder's disk signs with a key that the true chain has had, so that setting must not let a node join by replay.
    private func expectAConfiguredKeyToProtect(_ groupKey: String, invitation: String) throws {
      initialise("keyed", ["--role", "observer", "--genesis", path("genesis.json")])
      let configuration = path("keyed/novation.toml")
      let text = try String(contentsOfFile: configuration, encoding: .utf8)
      func configure(_ key: String) throws {
        try text.replacing("# group_key = \"\"", with: "group_key = \"\(key)\"")
          .write(toFile: configuration, atomically: true, encoding: .utf8)
      }
      try configure(groupKey)
      try start("keyed")
      try awaitWarning(of: "keyed", "unconfirmed, and needs an invitation")
      #expect(api("keyed").height == 0)
      try stop("keyed")

      try #require(initialise("keyed", ["--join", invitation]).code == 0)
      try configure(devnet.account("alice"))
      let checked = devnet.run(["start", "--config", configuration, "--check"])
      #expect(checked.code == 1 && checked.error.contains("has never had this group key"), checked.summary)
      try configure(groupKey)
      try stop("heir")
      try start("keyed")
      try awaitWarning(of: "keyed", "unconfirmed: ")
      try start("heir")
      try awaitReadiness(of: "keyed")
    }

    @Test func aBadInvitationChangesNothing() throws {
      defer { devnet.tearDown() }
      let good = try invite(from: "node0").path
      let text = try String(contentsOfFile: good, encoding: .utf8)
      var lines = text.components(separatedBy: "\n")
      lines.swapAt(3, 4)
      for (bad, cause) in [
        (String(text.prefix(text.count / 2)), "cut short"), (lines.joined(separator: "\n"), "altered"),
      ] {
        try bad.write(toFile: path("bad"), atomically: true, encoding: .utf8)
        let result = initialise("new", ["--join", path("bad")])
        #expect(result.code == 1 && result.error.contains(cause), result.summary)
      }
      #expect(
        initialise("new", ["--join", good, "--chain", String(repeating: "0", count: 64)]).error.contains(
          "another chain"))
      #expect(!FileManager.default.fileExists(atPath: path("new")))

      let genesis = try String(contentsOfFile: path("genesis.json"), encoding: .utf8)
      try genesis.replacing(/"name" ?: ?"node0"/, with: "\"name\": \"other\"")
        .write(toFile: path("other.json"), atomically: true, encoding: .utf8)
      try #require(initialise("other", ["--genesis", path("other.json")]).code == 0)
      let foreign = initialise("other", ["--join", good])
      #expect(foreign.code == 1 && foreign.error.contains("another chain"), foreign.summary)
      #expect(!FileManager.default.fileExists(atPath: path("other/invitation")))
    }
  }
}
