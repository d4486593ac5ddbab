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

    /// The dead one leaves, or it stays while another one leaves.
    @Test(arguments: [3, 2]) func aValidatorOfFourIsReplacedUnderLoadWhileOneIsDead(leaver: Int) throws {
      let network = try ChangingNetwork()
      let devnet = network.devnet
      let future = try devnet.future()
      try #require(devnet.signal(SIGKILL, 3))
      let load = Load(
        devnet, clients: [("maker1", 0), ("bob", 1)], instrument: future.name, price: future.low, pause: 0.1)
      try #require(Moment.wait { load.count > 5 }, devnet.logs())
      let id = try network.decide(["replace", "node\(leaver)"] + network.candidate(4))
      #expect(try network.outcome(of: id)["state"].text == "inForce")
      let before = load.count
      #expect(Moment.wait { load.count > before + 5 }, devnet.logs())
      let (acknowledged, refusals) = load.stop()
      #expect(refusals.isEmpty, "\(refusals.prefix(5))")
      #expect(network.members == [0, 1, 2, 3, 4].filter { $0 != leaver })
      network.expectSigning(by: network.members.filter { $0 != 3 })
      #expect(devnet.api(4).lost(of: acknowledged).isEmpty)
    }

    @Test func `REKEY-4: a replacement whose newcomer never starts leaves the set and the group key`() throws {
      let network = try ChangingNetwork(["--epoch-blocks", "200"])
      let id = try network.prepare(["replace", "node3"] + network.candidate(4))
      try #require(network.devnet.signal(SIGKILL, 4))
      try network.vote(["approve", String(id), "--unseen", "--unsafe"], by: 2)
      let dropped = try network.outcome(of: id)
      #expect(dropped["state"].text == "dropped" && dropped["reason"].text == "absent", "\(dropped.rendered)")
      #expect(network.members == [0, 1, 2, 3] && network.devnet.groupKey == network.groupKey)
      network.expectSigning(by: [0, 1, 2, 3])
    }

    /// The validator replays the blocks. An invitation of the first key then leads a new node to a pruned network's state.
    @Test func `REKEY-8: a validator that was away and an old invitation outlast several successions`() throws {
      let network = try ChangingNetwork(["--epoch-blocks", "200"] + Devnet.lively)
      let devnet = network.devnet
      try #require(devnet.advances([0]))
      let invitation = devnet.run(["invite", "--socket", devnet.socket(0)]).output
      try #require(devnet.signal(SIGTERM, 3))
      for proposal in [["group-key"], ["group-key"], ["replace", "node2"] + network.candidate(4)] {
        #expect(try network.outcome(of: try network.decide(proposal))["state"].text == "inForce")
      }
      try network.restart(3)
      network.expectSigning(by: [0, 1, 3, 4])

      try #require(devnet.signal(SIGTERM, 2))
      for node in network.members {
        try #require(devnet.signal(SIGTERM, node))
        try devnet.configure(node, "history = \"full\"", "history = \"pruned\"")
        try devnet.configure(node, "keep_blocks = 1000000", "keep_blocks = 100")
        try network.restart(node)
      }
      let goal = devnet.api(0).height + 200
      for node in network.members { try devnet.grow(beyond: goal, on: node) }
      let home = devnet.folder.path("invited")
      let options = ["--role", "observer", "--unencrypted", "--listen", "127.0.0.1:\(Socket.freePort())"]
      try #require(devnet.run(["init", "--home", home, "--join", "-"] + options, input: invitation).code == 0)
      let invited = try ForegroundNode(home + "/novation.toml", log: home + "/log")
      let api = API(socket: home + "/novation.sock")
      #expect(Moment.wait { api.status["certifiedHeight"].integer > goal }, invited.summary)
      #expect(api.status["groupKey"].text == devnet.groupKey && invited.log.contains("state sync downloaded the state"))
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
