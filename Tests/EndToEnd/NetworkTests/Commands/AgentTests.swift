// Signing through OpenSSH's real agent, and what a broken agent can make a command do.

import Client
import Foundation
import Glibc
import Platform
import Primitives
import Sodium
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .needsAgent) struct AgentTests {
    private let agent: RunningAgent

    init() throws { agent = try RunningAgent() }

    private func expect(_ result: Program.Result, fails text: String, location: SourceLocation = #_sourceLocation) {
      #expect(result.code == 1 && result.error.contains(text), result.summary, sourceLocation: location)
    }

    @Test func `AGENT-1: a key is chosen by comment, fingerprint or public key, and never by a guess`() throws {
      defer { agent.tearDown() }
      let line = try agent.add("desk/1")
      let fingerprint = String(try agent.tool(["ssh-add", "-l"]).split(separator: " ")[1])
      for comment in ["twin", "twin", fingerprint] { try agent.add(comment) }
      try agent.add("other", type: "ecdsa")
      let keys = agent.run(["key", "list", "--agent", "--json"]).json["keys"]
      let account = keys[0]["account"].text
      #expect(keys.list.count == 5 && account.count == 64 && keys[4]["account"] == .null)
      agent.folder.write("desk.pub", line + "\n")
      for name in ["desk/1", fingerprint, line, agent.folder.path("desk.pub"), account, keys[0]["address"].text].map({
        "agent:" + $0
      }) + [line] {
        #expect(agent.run(["key", "show", name, "--json"]).json["account"].text == account, "\(name)")
      }
      #expect(agent.run(["key", "show", keys[2]["name"].text, "--json"]).json["account"] == keys[2]["account"])
      let subAccounts = ["agent:desk/1/2", account + "/2"].map { agent.run(["account", "sub", "id", $0]).output }
      #expect(subAccounts[0] == subAccounts[1] && subAccounts[0].count >= 64)
      expect(agent.run(["key", "show", "agent:twin"]), fails: "give a fingerprint")
      expect(agent.run(["key", "show", "agent:desk"]), fails: "has no key \"desk\"")
      expect(agent.run(["key", "show", "agent:other"]), fails: "of type ecdsa-sha2-nistp256")
      let fido = "sk-ssh-ed25519@openssh.com"
      expect(
        agent.run(["key", "show", fido + " " + Data(Self.field(Array(fido.utf8))).base64EncodedString()]), fails: "FIDO"
      )

      let create = [
        "genesis", "create", agent.folder.path("g.json"), "--name", "n", "--listing-authority", keys[1]["name"].text,
      ]
      expect(agent.run(create + ["--custodian", "agent:nobody"]), fails: "has no key")
      #expect(agent.run(create + ["--custodian", "agent:desk/1"]).code == 0)
      #expect(JSON.parse(agent.folder.read("g.json"))?["custodian"].text == account)
    }

    private static func field(_ bytes: [UInt8]) -> [UInt8] { [0, 0, 0, UInt8(bytes.count)] + bytes }
    private static func ed25519(_ bytes: [UInt8]) -> [UInt8] { field(field(Array("ssh-ed25519".utf8)) + field(bytes)) }

    @Test func theRefusalOfALongMessageStatesTheLimitsOfTokens() throws {
      defer { agent.tearDown() }
      let path = agent.folder.path("token")
      let token = try #require(Trap(path: path))
      let list = Self.field(
        [12, 0, 0, 0, 1] + Self.ed25519(SigningKey.generate().publicKey.bytes) + Self.field([0x6b]))
      for length in [256, 587] {
        let served: () -> Void = Thread.detached { for bytes in [list, Self.field([5])] { token.answer(bytes) } }
        let held = try SSHAgent(path: path).key(named: "k")
        let failure = #expect(throws: CommandFailure.self) {
          try held.signature(of: Array(repeating: 1, count: length), lifetime: Duration64.minute)
        }
        let hint = try #require(failure?.hint)
        #expect(["587 bytes", "256", "476"].allSatisfy { hint.contains($0) == (length == 587) }, "\(hint)")
        served()
      }
    }

    @Test func `AGENT-2: only a valid signature of the message is taken from an agent`() throws {
      defer { agent.tearDown() }
      let (path, key) = (agent.folder.path("liar"), SigningKey.generate())
      let liar = try #require(Trap(path: path))
      let list = Self.field([12, 0, 0, 0, 1] + Self.ed25519(key.publicKey.bytes) + Self.field([0x6b]))
      let replies: [([UInt8], String)] = [
        (Self.field([14] + Self.ed25519(key.sign([2]).bytes)), "invalid signature"),
        (Self.field([14] + Self.ed25519([1, 2, 3])), "not that of an ssh-agent"),
        (Self.field([12, 255, 255, 255, 255]), "not that of an ssh-agent"),
        (Array("HTTP/1.1 400 Bad Request".utf8), "not that of an ssh-agent"),
        (list, "not that of an ssh-agent"), (Self.field([]), "not that of an ssh-agent"),
        ([0, 0, 0, 9, 14], "closed the connection"),
      ]
      for (reply, complaint) in replies {
        let served: () -> Void = Thread.detached { for bytes in [list, reply] { liar.answer(bytes) } }
        let held = try SSHAgent(path: path).key(named: "k")
        let failure = #expect(throws: CommandFailure.self) { try held.signature(of: [1], lifetime: Duration64.minute) }
        #expect(failure?.message.contains(complaint) == true, "\(reply)")
        served()
      }
    }
  }
}
