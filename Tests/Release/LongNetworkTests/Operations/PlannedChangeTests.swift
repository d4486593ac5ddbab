// Planned changes on real processes: steps in the wrong order are refused, and traders notice none.

import Clearing
import Foundation
import Governance
import Primitives
import Sodium
import TestSupport
import Testing
import Wire

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct PlannedChangeTests {
    @Test func `STOP-9: the upgrade to version 4 brings gap allowances, and a notice that the commands show`() throws {
      let devnet = try Devnet(["--validators", "1", "--protocol-version", "3"] + Devnet.brisk, nodes: 1)
      defer { devnet.tearDown() }
      let node = devnet.api(0)
      let key = devnet.home(0) + "/identity.key"
      func run(_ line: String) -> Program.Result {
        devnet.run(line.split(separator: " ").map(String.init) + ["--socket", node.socket])
      }
      let early = run("validator propose parameter risk.gapAllowance.BTC 1m --key \(key)")
      #expect(early.code == 1 && early.error.contains("need protocol version 4"), early.summary)
      try devnet.must("validator propose upgrade 4 --from \(node.height + 60) --key \(key)")
      try #require(Moment.wait { !node.status["marginNoticeEnd"].text.isEmpty }, devnet.logs())
      let alice = devnet.account("alice")
      for command in ["status", "query account \(alice)", "query margin \(alice)"] {
        let before = node.status["marginNoticeEnd"].text
        let shown = run(command)
        // PERIOD-3: a stall can move the end meanwhile.
        let ends = [before, node.status["marginNoticeEnd"].text]
        #expect(ends.contains { !$0.isEmpty && shown.output.contains($0) }, shown.summary)
      }
    }

    @Test func `SERVICE-3: a shard waits for its anchor's upgrade, and for a new validator's bond`() throws {
      let devnet = try Devnet(
        ["--validators", "1", "--shards", "1", "--protocol-version", "2", "--halt-period", "1h", "--no-instruments"]
          + Devnet.brisk, nodes: 1)
      defer { devnet.tearDown() }
      let shard = API(socket: devnet.document["shards"][0]["socket"].text)
      let identity = devnet.directory + "/shard0/node0/identity.key"
      func expectRefusal(_ line: String, _ reason: String) {
        let result = devnet.run(
          line.split(separator: " ").map(String.init) + ["--key", identity, "--socket", shard.socket])
        #expect(result.code == 1 && result.error.contains(reason), result.summary)
      }
      expectRefusal("validator propose upgrade 3 --from 100000", "on the anchor first")
      let (key, now) = (try SigningKey.read(identity), Timestamp(Date().timeIntervalSince1970 * 1e9))
      var proposal = Transaction(
        chain: try #require(Digest(hex: shard.status["chainId"].text)), signer: key.publicKey,
        nonce: Nonce.make(time: now, random: 1), expiry: now + Duration64.minute,
        actions: [.proposeChange(.upgrade(Upgrade(version: 3, from: 100_000)))])
      proposal.signature = key.sign(proposal.signingBytes)
      let answer = shard.post("/v1/transactions", type: "application/octet-stream", proposal.wireBytes)
      #expect(answer.status == 409 && answer.body.contains("aheadOfAnchor"), answer.summary)

      for (node, key) in [(devnet.api(0), devnet.home(0) + "/identity.key"), (shard, identity)] {
        try devnet.must("validator propose upgrade 3 --from \(node.height + 60) --key \(key)", socket: node.socket)
        try #require(Moment.wait { node.status["protocolVersion"].integer == 3 }, devnet.logs())
      }

      let nomination = "validator nominate spare \(devnet.account("bob")) 127.0.0.1:1"
      expectRefusal(nomination, "has no bond")
      expectRefusal("validator rotate-key \(devnet.account("bob"))", "has no bond")
      try devnet.must("shard bond post --shard shard0 --key bob")
      try devnet.must(nomination + " --key \(identity)", socket: shard.socket)
      #expect(devnet.shard["state"].text == "open")
    }

    @Test func `OBS-11: a gateway refuses nothing while a validator leaves`() throws {
      let devnet = try Devnet(
        ["--validators", "5", "--observers", "1", "--epoch-blocks", "64", "--no-instruments"] + Devnet.brisk, nodes: 6)
      defer { devnet.tearDown() }
      let (gateway, producer) = (devnet.api(5), try BlockProducer(directory: devnet.directory))
      try #require(Moment.wait { gateway.metric("novation_gateway_allowance") == 25_000 }, devnet.logs())
      for node in [4, 0, 1, 2] {
        try devnet.must("validator \(node == 4 ? "retire" : "approve 1") --key \(devnet.home(node))/identity.key")
      }
      // Nobody waits for a receipt, so transfers keep arriving while no blocks come.
      var answers: [Answer] = []
      let hasChanged = Moment.wait(3 * Timeout.hang, every: 0.001) {
        answers += (0..<20).map { _ in
          gateway.post("/v1/transactions?wait=accepted", type: "application/octet-stream", producer.transfer())
        }
        // Keeps the load within what this machine executes.
        if let old = answers.dropLast(600).last {
          #expect(Moment.wait { old.status != 202 || isFinal(old, at: gateway) })
        }
        return gateway.metric("novation_gateway_allowance") == 20_000
      }
      #expect(hasChanged && gateway.status["validators"].integer == 4, devnet.logs())
      try #require(answers.filter { $0.status != 202 }.map(\.body).prefix(3) == [])
      #expect(answers.allSatisfy { answer in Moment.wait { isFinal(answer, at: gateway) } })
    }

    private func isFinal(_ answer: Answer, at node: API) -> Bool {
      node.get("/v1/transactions/" + answer.json["transaction"].text).json["status"].text == "final"
    }
  }
}
