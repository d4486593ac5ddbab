// What validators say when no block comes: for a while, for good (END-1), or only through a bridge.

import Foundation
import Glibc
import PeerProxy
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct EndedChainTests {
    private func start(_ node: Int, of devnet: Devnet) throws -> ForegroundNode {
      try ForegroundNode(devnet.home(node) + "/novation.toml", log: devnet.folder.path("log\(node)"))
    }

    @Test(arguments: [[2, 3], [0, 1, 2, 3]])
    func `END-1 after too many restores at once everything names the resumption`(lost: [Int]) throws {
      let devnet = try Devnet()
      defer { devnet.tearDown() }
      #expect(devnet.ask(["status", "--fail-if-halted"]).code == 0)
      for node in lost { #expect(devnet.signal(SIGTERM, node)) }
      for node in lost {
        for name in ["ledger/journal", "shares"] {
          try FileManager.default.removeItem(atPath: "\(devnet.home(node))/\(name)")
        }
      }
      let restarted = try lost.map { try start($0, of: devnet) }
      for node in 0..<4 { devnet.expectWarning(on: node, "the chain cannot go on", "node3", "Halt and resume") }
      #expect(Moment.wait { restarted[0].log.contains("the chain cannot go on") }, restarted[0].summary)
      // The warnings about shares and the API's errors follow the node's look of once a second.
      #expect(Moment.wait { devnet.api(3).get("/readyz").json["error"]["message"].text.contains("Halt and resume") })
      #expect(!devnet.allWarnings(3).contains { $0.contains("resumes voting") || $0.contains("repair") })
      #expect(devnet.gauge("novation_chain_ended", on: 0) == 1)

      #expect(devnet.ask(["status"]).code == 0 && devnet.ask(["status", "--fail-if-halted"]).code == 6)
      let diagnosis = devnet.doctor(of: 3)
      #expect(diagnosis.code == 1 && !diagnosis.output.contains("repair"), diagnosis.summary)
      #expect(devnet.doctor(of: 3, ["--fail-if-halted"]).code == 6)
      let validators = devnet.ask(["validator", "status"])
      #expect(validators.code == 0 && validators.json["consistency"].text == "local", validators.summary)
      for path in ["/v1/accounts/\(devnet.account("bob"))", "/v1/validators?timeout=1", "/readyz"] {
        let answer = devnet.api(0).get(path)
        #expect(
          answer.status == 503 && answer.json["error"]["message"].text.contains("Halt and resume"), answer.summary)
      }
    }

    @Test func `END-1 a halt that waiting ends is not called permanent`() throws {
      let devnet = try Devnet()
      defer { devnet.tearDown() }
      #expect(devnet.signal(SIGTERM, 2, 3))
      #expect(Moment.wait { devnet.ask(["status", "--fail-if-halted"]).code == 6 })
      #expect(devnet.api(0).status["halt"]["permanent"] == .bool(false) && devnet.doctor(of: 0).code == 0)
      #expect(devnet.doctor(of: 3, ["--fail-if-halted"]).code == 3)
      #expect(devnet.restart(2).code == 0 && devnet.advances([0]), devnet.logs())
      #expect(devnet.ask(["status", "--fail-if-halted"]).code == 0)
    }

    @Test func aValidatorBehindABridgeDoesNotDenyTheBlocksThatItGets() throws {
      let (devnet, links) = try Devnet.behindProxy()
      defer {
        devnet.tearDown()
        links.stop()
      }
      for other in [2, 3] { links.silence(0, other) }
      devnet.expectWarning(on: 0, "only 1 of 3 validators", "only while a connected peer reaches a quorum")
      let paid = devnet.pay(through: 0, ["--timeout", "120"])
      try #require(paid.code == 0, paid.summary)
      #expect(Moment.wait { devnet.api(3).get("/v1/transactions/\(paid.json["transaction"].text)").status == 200 })
      #expect(!devnet.allWarnings(0).contains { $0.contains("no block becomes final") })
    }
  }
}
