// A lone validator with a custody source names, uses and revokes an attestation key. Its network has no group key.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct AttestationKeyCommandTests {
    private let folder: TemporaryFolder
    private var socket: String { folder.path("node/novation.sock") }
    private var identity: String { folder.path("node/keys/identity.key") }

    init() throws { folder = try #require(TemporaryFolder()) }

    private func run(_ line: String) -> Program.Result {
      Program.run(line.split(separator: " ").map(String.init), home: folder.directory)
    }

    private func ask(_ line: String) -> Program.Result { run(line + " --socket " + socket) }

    @discardableResult private func succeed(_ result: Program.Result) throws -> Program.Result {
      try #require(result.code == 0, result.summary)
      return result
    }

    /// The validator is listed under a host name that is not loopback. With no peers, nothing ever dials it.
    private func startNode() throws -> ForegroundNode {
      let address = "127.0.0.1:\(Socket.freePort())"
      let made = try succeed(run("init --home \(folder.path("node")) --listen \(address) --unencrypted --json"))
      try succeed(run("key new vault attester operator carol --unencrypted"))
      try succeed(
        run(
          "genesis create \(folder.path("node/genesis.json")) --name one --network test --custodian vault "
            + "--no-sealing --listing-authority vault --validator one=\(made.json["publicKey"].text)@one.invalid:7470"))
      let genesis = try #require(JSON.parse(folder.read("node/genesis.json")))
      let sections: [String: JSON] = [
        "custody": .object(["sources": .array([.string("bank")])]), "keys": .object(["epochBlocks": .number(0)]),
      ]
      folder.write("node/genesis.json", JSON.object(genesis.members.merging(sections) { $1 }).rendered)
      let node = try ForegroundNode(folder.path("node/novation.toml"), log: folder.path("log"))
      try #require(Moment.wait { API(socket: socket).height > 0 }, node.summary)
      return node
    }

    @Test func `ATTEST-1, ATTEST-2, ATTEST-3: the key attests deposits and nothing else, until it ends`() throws {
      defer { folder.remove() }
      let node = try startNode()
      defer { node.send(SIGKILL) }
      func deposit(_ number: Int, verb: String = "deposit") -> Program.Result {
        ask("attest \(verb) --number \(number) --account carol --amount 500 --key attester")
      }
      #expect(deposit(1).code == 1)
      try succeed(ask("validator attestation-key set attester --key \(identity)"))
      let key = run("key show attester --json").json["publicKey"].text
      #expect(ask("validator list").output.contains(try Regex("ATTESTATION KEY\none +" + key)))
      try succeed(deposit(1))
      #expect(ask("query account carol --json").json["balances"]["USD"].decimal == 500)
      let reversal = deposit(1, verb: "reverse")
      #expect(reversal.code == 1 && reversal.error.contains("can only attest deposits and payments"), reversal.summary)
      #expect(ask("validator propose underlying SOL --key attester").code == 1)
      #expect(ask("validator attestation-key revoke --key attester").code == 1)

      try succeed(ask("validator attestation-key revoke --key \(identity)"))
      #expect(deposit(2).code == 1)
      try succeed(ask("validator attestation-key set attester --key \(identity)"))
      let named = try succeed(ask("validator operator-key operator --key \(identity)"))
      #expect(named.error.contains("ends the attestation key of one"), named.summary)
      #expect(deposit(2).code == 1)
      try succeed(ask("validator attestation-key set attester --key operator"))
      try succeed(deposit(2))
    }

    @Test func valuesThatThisNetworkCannotUseAreRefused() throws {
      defer { folder.remove() }
      let node = try startNode()
      defer { node.send(SIGKILL) }
      let refused = ask("validator propose parameter sealing 1 --key \(identity)")
      #expect(refused.code == 1 && refused.error.contains("needs a group key"), refused.summary)
      let unspecified = ask("validator nominate spare carol 0.0.0.0:7470 --key \(identity)")
      #expect(unspecified.code == 1 && unspecified.error.contains("an address to listen on"), unspecified.summary)
      let loopback = ask("validator nominate spare carol 127.0.0.1:9 --key \(identity)")
      #expect(loopback.code == 1 && loopback.error.contains("127.0.0.1:9 is a loopback address"), loopback.summary)
    }
  }
}
