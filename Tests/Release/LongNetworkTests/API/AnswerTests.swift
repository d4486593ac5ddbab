// ANSWER-1 to ANSWER-3 at the API of real nodes.

import Clearing
import Foundation
import Glibc
import Primitives
import Sodium
import Testing
import Wire

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ClientAnswerTests {
    private func cancellation(_ devnet: Devnet, by key: SigningKey, lifetime: Int64) throws -> [UInt8] {
      let now = Timestamp(Date().timeIntervalSince1970 * 1e9)
      var transaction = Transaction(
        chain: try #require(Digest(hex: devnet.chain)), signer: key.publicKey,
        nonce: Nonce.make(time: now, random: lifetime.magnitude),
        expiry: now + lifetime * Duration64.second, actions: [.cancel(.all)])
      transaction.signature = key.sign(transaction.signingBytes)
      return transaction.wireBytes
    }

    @Test func `ANSWER-3: a pruned node calls no repetition rejected`() throws {
      let devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      try devnet.end("node0")
      try devnet.keepFewBlocks("node0")
      try devnet.startAll()
      let key = try SigningKey.read(devnet.keyPath("alice"))
      let (lasting, brief) = (
        try cancellation(devnet, by: key, lifetime: 170), try cancellation(devnet, by: key, lifetime: 8)
      )
      func submit(_ bytes: [UInt8]) -> Program.Result { devnet.ask(["submit", "-"], input: Hex.encode(bytes)) }
      let transfer = ["transfer", "--to", "bob", "--amount", "1", "--key", "alice", "--client-id", "7"]
      for result in [submit(brief), submit(lasting), devnet.ask(transfer)] {
        try #require(result.code == 0, result.summary)
      }
      let executed = devnet.api(0).height
      try #require(Moment.wait { devnet.api(0).firstHeight > executed })
      for result in [submit(brief), submit(lasting), submit(lasting), devnet.ask(transfer)] {
        #expect(result.code == 4 && result.json["status"].text == "unknown", result.summary)
      }
    }

    @Test func `ANSWER-3: only a field makes a refusal of resent bytes certain`() throws {
      let devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      let key = try SigningKey.read(devnet.keyPath("alice"))
      func submit(_ bytes: [UInt8], to socket: String? = nil) -> Program.Result {
        devnet.run(["submit", "-", "--json", "--socket", socket ?? devnet.socket(0)], input: Hex.encode(bytes))
      }
      let (executed, lapsed) = (
        try cancellation(devnet, by: key, lifetime: 170), try cancellation(devnet, by: key, lifetime: -1)
      )
      try #require(submit(executed).code == 0)
      let original = try WireReader.decode(Transaction.self, from: executed)
      var (forged, rival, foreign) = (original, original, original)
      (forged.clientID, rival.clientID, foreign.chain) = (1, 2, .zero)
      rival.signature = key.sign(rival.signingBytes)
      foreign.signature = key.sign(foreign.signingBytes)
      let proxy = try RecordingProxy(to: devnet.api(0)) { _, forward in
        var answer = forward()
        answer.body = answer.body.replacing("neverExecutes", with: "dropped")
        return answer
      }
      defer { proxy.stop() }
      for (bytes, code) in [(lapsed, "expired"), (forged.wireBytes, "malformed"), (rival.wireBytes, "nonceUsed")] {
        let (direct, stripped) = (submit(bytes), submit(bytes, to: proxy.socket))
        #expect(direct.code == 1 && direct.json["error"]["code"].text == code, direct.summary)
        #expect(stripped.code == 4, stripped.summary)
      }
      let elsewhere = submit(foreign.wireBytes, to: proxy.socket)
      #expect(elsewhere.code == 1 && elsewhere.json["status"].text == "rejected", elsewhere.summary)
      #expect(proxy.takeRequests().filter { $0.body == foreign.wireBytes }.count == 1)
    }

    @Test func answer1_answer2_nodesRefuseOnlyWhatCannotExecute() throws {
      let devnet = try Devnet(["--observers", "1"], nodes: 5)
      defer { devnet.tearDown() }
      func send(_ bytes: [UInt8], to node: Int, _ query: String = "timeout=60") -> Answer {
        devnet.api(node).post("/v1/transactions?\(query)", type: "application/octet-stream", bytes)
      }
      let alice = try SigningKey.read(devnet.keyPath("alice"))
      let executed = try cancellation(devnet, by: alice, lifetime: 15)
      let expiry = Moment.now + 15
      let first = send(executed, to: 0)
      #expect(first.status == 200, first.summary)

      // The observer answers long before the client's timeout.
      let nobody = try #require(SigningKey(seed: [UInt8](repeating: 77, count: 32)))
      let dropped = send(try cancellation(devnet, by: nobody, lifetime: 60), to: 4)
      #expect(dropped.status == 503 && dropped.json["error"]["code"].text == "unknown", dropped.summary)
      try #require(Moment.wait { Moment.now > expiry })
      let again = send(executed, to: 0)
      #expect(again.status == 200 && again.json["height"] == first.json["height"], again.summary)
      #expect(send(try cancellation(devnet, by: alice, lifetime: -1), to: 0).status == 409)

      // Without a quorum, what is in the lane is not refused.
      devnet.signal(SIGKILL, 2, 3)
      try #require(Moment.wait { devnet.api(0).status["peers"].integer == 1 }, devnet.logs())
      let pending = try cancellation(devnet, by: alice, lifetime: 60)
      #expect(send(pending, to: 0, "timeout=1").json["error"]["code"].text == "unknown")
      #expect(send(pending, to: 0, "wait=accepted").json["error"]["code"].text == "unknown")
      let fresh = send(try cancellation(devnet, by: alice, lifetime: 60), to: 0, "wait=accepted")
      #expect(fresh.json["error"]["code"].text == "noQuorum", fresh.summary)
    }
  }
}
