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

    private func ask(_ line: String, _ devnet: Devnet) -> Program.Result {
      agent.run(line.split(separator: " ").map(String.init) + ["--socket", devnet.socket(0), "--json"])
    }

    @discardableResult private func must(_ line: String, _ devnet: Devnet, location: SourceLocation = #_sourceLocation)
      throws -> Program.Result
    {
      let result = ask(line, devnet)
      try #require(result.code == 0, result.summary, sourceLocation: location)
      return result
    }

    @Test func `AGENT-3: an absent, locked, refusing or hanging agent is named, and nothing is sent`() throws {
      defer { agent.tearDown() }
      let devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      try agent.add("trader", options: ["-c"])
      try must("attest deposit --number 901 --account agent:trader --amount 10 --key custodian", devnet)
      let transfer = "transfer --to bob --amount 1 --key agent:trader"
      expect(devnet.ask(transfer.split(separator: " ").map(String.init)), fails: "SSH_AUTH_SOCK is not set")

      agent.onPrompt("exit 1")
      expect(ask(transfer, devnet), fails: "refused to sign with \"trader\"")
      agent.onPrompt("echo password")
      try agent.tool(["ssh-add", "-x"])
      expect(ask(transfer, devnet), fails: "is locked")
      try agent.tool(["ssh-add", "-X"])

      let absence = agent.folder.path("away")
      agent.folder.write("away", "")
      agent.onPrompt("while [ -e \(absence) ]; do sleep 0.1; done")
      let late = ask(transfer + " --timeout 3s", devnet)
      expect(late, fails: "did not answer within")
      expect(late, fails: "waiting for you to confirm")
      unlink(absence)
      try must(transfer, devnet)
      #expect(try must("query account agent:trader", devnet).json["balances"]["USD"].decimal == 9)

      unlink(agent.socket)
      expect(ask(transfer, devnet), fails: "cannot reach ssh-agent")
    }

    @Test func `OPERATOR-1: a validator is replaced and a deposit is booked with keys that are in no file`() throws {
      defer { agent.tearDown() }
      let devnet = try Devnet(["--epoch-blocks", "64"] + Devnet.brisk)
      defer { devnet.tearDown() }
      func identity(_ node: Int) -> String { "--key \(devnet.home(node))/identity.key" }
      func decide(_ proposal: String, change: Int, by proposer: Int = 0) throws {
        try must("validator \(proposal) --key agent:op\(proposer)", devnet)
        for node in 1...2 { try must("validator approve \(change) --key agent:op\(node)", devnet) }
      }
      for name in ["op0", "op1", "op2", "lost", "op3", "vault", "bot"] { try agent.add(name) }
      for (node, name) in ["op0", "op1", "op2", "lost"].enumerated() {
        try must("validator operator-key agent:\(name) \(identity(node))", devnet)
      }
      try must("key delegate agent:bot --order-notional unlimited --for 1h \(identity(0))", devnet)
      for vote in ["propose underlying SOL", "dismiss agent:vault"] {
        expect(ask("validator \(vote) \(identity(0))", devnet), fails: "has named an operator key")
        expect(ask("validator \(vote) --key agent:bot", devnet), fails: "a delegated key cannot vote")
      }
      expect(ask("validator operator-key agent:bot \(identity(0))", devnet), fails: "has named an operator key")
      try decide("propose operator-key node3 agent:op3", change: 1)
      try decide("propose custodian agent:vault", change: 2)

      let (home, address) = (devnet.folder.path("node4"), "127.0.0.1:\(Socket.freePort())")
      let joiner = Program.run(["init", "--home", home, "--listen", address, "--unencrypted", "--json"]).json[
        "publicKey"
      ].text
      devnet.folder.write("node4/genesis.json", devnet.folder.read("d/genesis.json"))
      let node = try ForegroundNode(home + "/novation.toml", log: home + "/log")
      defer { node.send(SIGKILL) }
      try #require(
        Moment.wait { devnet.groupKey.count == 64 && ask("query account agent:vault", devnet).code == 0 }, devnet.logs()
      )
      try must("attest deposit --number 901 --account agent:bot --amount 500 --no-strict --key agent:vault", devnet)
      #expect(try must("query account agent:bot", devnet).json["balances"]["USD"].decimal == 500)

      try decide("propose add node4 \(joiner) \(address)", change: 3)
      func waitFor(_ nodes: [Int]) throws {
        let isInForce = Moment.wait(4 * Timeout.hang) {
          devnet.api(0).get("/v1/validators").json["validators"].list.map { $0["name"].text }
            == nodes.map { "node\($0)" }
        }
        try #require(isInForce, devnet.logs())
      }
      try waitFor([0, 1, 2, 3, 4])
      try decide("retire", change: 4, by: 3)
      try must("validator approve 4 --key agent:op0", devnet)
      try waitFor([0, 1, 2, 4])
      #expect(try OpenAPI().problems("get", "/v1/validators", devnet.api(0).get("/v1/validators")) == [])
      #expect(devnet.advances([0, 1, 2]), devnet.logs())
    }
  }
}
