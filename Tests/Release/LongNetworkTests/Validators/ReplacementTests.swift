// One vote replaces a validator of a running network (CHANGE-1 to CHANGE-6), and so does a rule (HEAL-1, HEAL-2).

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ReplacementTests {
    @Test func aValidatorIsReplacedWhilePlainAndSealedOrdersGoOn() throws {
      let network = try ChangingNetwork()
      let devnet = network.devnet
      try devnet.set("sealing", to: 1, change: 1)
      let formerKey = try devnet.sealingKey()
      let future = try devnet.future()
      let load = try SealedLoad(devnet, nodes: [0, 1], instrument: future.name, price: future.mark / 2)
      defer { load.stop() }
      try #require(load.opens(5), devnet.logs())

      let id = try network.decide(["replace", "node3"] + network.candidate(4))
      #expect(try network.outcome(of: id)["state"].text == "inForce")
      #expect(network.members == [0, 1, 2, 4])
      // The new set has its own key for sealed orders from its first block on.
      #expect(devnet.api(0).sealingKey.map { $0 != formerKey } == true)
      #expect(load.opens(5), devnet.logs())
      let sent = load.stop()
      #expect(devnet.api(4).contradictions(of: sent) == [])
      #expect(!sent.contains { $0.answer.body.contains("\"state\":\"abandoned\"") })
      #expect(Moment.wait { devnet.api(3).status["role"].text == "observer" }, devnet.logs())

      // The newcomer is needed for a quorum and for every signature now.
      try #require(devnet.signal(SIGKILL, 1, 3))
      network.expectSigning(by: [0, 2, 4])
    }

    @Test func aDeadValidatorOfFourIsReplaced() throws {
      let network = try ChangingNetwork()
      try #require(network.devnet.signal(SIGKILL, 3))
      let id = try network.decide(["replace", "node3"] + network.candidate(4))
      #expect(try network.outcome(of: id)["state"].text == "inForce")
      #expect(network.members == [0, 1, 2, 4])
      network.expectSigning(by: [0, 1, 2, 4])
    }

    @Test func aKeyWhoseNodeNeverRunsSinksNoOtherChange() throws {
      // Without a minimum length of an epoch, the waits for an absent node are at their shortest.
      let network = try ChangingNetwork(["--epoch-blocks", "200"])
      let devnet = network.devnet
      let absent = devnet.run(["init", "--home", devnet.folder.path("absent"), "--unencrypted", "--json"])
      let addition = try network.prepare(["add"] + network.candidate(4))
      let rotation = try network.prepare(["replace-key", "node3", absent.json["publicKey"].text])
      try network.vote(["approve", String(rotation), "--unseen"], by: 2)
      try network.vote(["approve", String(addition)], by: 2)

      #expect(try network.outcome(of: addition)["state"].text == "inForce")
      let dropped = try network.outcome(of: rotation)
      #expect(dropped["state"].text == "dropped" && dropped["reason"].text == "absent", "\(dropped.rendered)")
      let explanation = dropped["explanation"].text
      try #require(explanation.contains("node3"), "\(dropped.rendered)")
      #expect(devnet.log(0).contains("dropped"), devnet.logs())
      #expect(network.members == [0, 1, 2, 3, 4])
      network.expectSigning(by: [0, 1, 2, 3, 4])
    }

    @Test func healingGivesNoOperatorASecondSeatOfFour() throws {
      let network = try ChangingNetwork(["--epoch-blocks", "64"] + Devnet.brisk, spares: 2)
      for (node, owner) in ["A", "B", "C", "D"].enumerated() {
        let id = try network.decide(["data", "node\(node)", "--operator", owner])
        #expect(try network.outcome(of: id)["state"].text == "inForce")
      }
      // A's standby has been ready for longer.
      for (spare, owner) in [(4, "A"), (5, "D")] {
        for node in 0..<3 {
          try network.vote(["nominate"] + network.candidate(spare) + ["--operator", owner], by: node)
        }
        try network.vote(["rejoin"], by: spare)
      }
      try #require(network.devnet.signal(SIGKILL, 3))
      try #require(Moment.wait(4 * Timeout.hang) { !network.members.contains(3) }, network.devnet.logs())
      #expect(network.members == [0, 1, 2, 5])
      network.expectSigning(by: [0, 1, 2, 5])
    }
  }
}
