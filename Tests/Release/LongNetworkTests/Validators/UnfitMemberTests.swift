// Changes that meet wiped, misconfigured and dead nodes, on real processes (CHANGE-8 to CHANGE-10, RECONF-7, SHARE-9).

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct UnfitMemberTests {
    /// Without a minimum length of an epoch, the waits for a node that gives no proof are at their shortest.
    private static let shortWaits: [String] = ["--epoch-blocks", "200"]

    private func wipe(_ node: Int, of devnet: Devnet) throws {
      try #require(devnet.signal(SIGTERM, node))
      try FileManager.default.removeItem(atPath: devnet.home(node) + "/ledger")
    }

    private func setRole(of node: Int, from old: String, to new: String, in devnet: Devnet) throws {
      try devnet.configure(node, "role = \"\(old)\"", "role = \"\(new)\"")
    }

    private func warns(_ node: Int, of text: String, in devnet: Devnet) -> Bool {
      Moment.wait { devnet.api(node).status["warnings"].list.contains { $0.text.contains(text) } }
    }

    @Test(arguments: ["5", "7"]) func `RECONF-7 a wiped newcomer votes although a validator is dead`(version: String)
      throws
    {
      let network = try ChangingNetwork(["--protocol-version", version] + Self.shortWaits)
      try wipe(4, of: network.devnet)
      try network.restart(4)
      try #require(network.devnet.signal(SIGKILL, 3))
      let id = try network.decide(["add"] + network.candidate(4))
      #expect(try network.outcome(of: id)["state"].text == "inForce")
      network.expectSigning(by: [0, 1, 2, 4])
    }

    @Test func `RECONF-7 a wiped validator that is first started as an observer still withholds its votes`() throws {
      let network = try ChangingNetwork()
      let devnet = network.devnet
      #expect(try network.outcome(of: try network.decide(["add"] + network.candidate(4)))["state"].text == "inForce")
      network.expectSigning(by: [0, 4])
      try wipe(4, of: devnet)
      try setRole(of: 4, from: "validator", to: "observer", in: devnet)
      _ = devnet.restart(4, seconds: 10)
      try #require(
        Moment.wait { devnet.log(4).contains("has joined the validator set") && !devnet.isAlive(4) }, devnet.logs())
      // It needs the answers of all four others, so its doubt lasts while one is down.
      try #require(devnet.signal(SIGKILL, 3))
      try setRole(of: 4, from: "observer", to: "validator", in: devnet)
      _ = devnet.restart(4, seconds: 10)
      #expect(warns(4, of: "votes withheld", in: devnet), devnet.logs())
      try network.restart(3)
      network.expectSigning(by: [0, 1, 2, 3, 4])
    }

    @Test func `CHANGE-8 CHANGE-9 a node that is configured as an observer gets no seat, and says why`() throws {
      let network = try ChangingNetwork(Self.shortWaits)
      let devnet = network.devnet
      try #require(devnet.signal(SIGTERM, 4))
      try setRole(of: 4, from: "validator", to: "observer", in: devnet)
      try network.restart(4)
      try #require(devnet.signal(SIGKILL, 3))
      // The commands' own check would refuse the change.
      try network.vote(["propose", "add"] + network.candidate(4) + ["--unsafe"], by: 0)
      for node in [1, 2] { try network.vote(["approve", "1", "--unsafe"], by: node) }
      let dropped = try network.outcome(of: 1)
      #expect(dropped["state"].text == "dropped" && dropped["reason"].text == "cannotVote", "\(dropped.rendered)")
      #expect(dropped["explanation"].text.contains("node4, which cannot vote because its node.role"))
      #expect(warns(4, of: "declined a seat", in: devnet), devnet.logs())
      #expect(network.members == [0, 1, 2, 3])
      network.expectSigning(by: [0, 1, 2])
    }

    @Test func `CHANGE-8 a newcomer that follows one validator dials the others in time`() throws {
      let network = try ChangingNetwork()
      let devnet = network.devnet
      let feed = network.candidate(0)
      try #require(devnet.signal(SIGTERM, 4))
      try devnet.configure(4, "peers = []", "peers = [\"\(feed[1])@\(feed[2])\"]")
      try network.restart(4)
      let id = try network.decide(["replace", "node3"] + network.candidate(4))
      #expect(try network.outcome(of: id)["state"].text == "inForce")
      #expect(!devnet.log(0).contains("is tried again"), devnet.logs())
      network.expectSigning(by: [0, 1, 2, 4])
    }

    @Test func `CHANGE-10 a dead validator that stays costs no attempt, and gets its share when it is back`() throws {
      let network = try ChangingNetwork()
      let devnet = network.devnet
      try #require(devnet.signal(SIGKILL, 3))
      let id = try network.decide(["replace", "node2"] + network.candidate(4))
      let isExplained = Moment.wait {
        network.validators()["changes"].list.contains { $0["waitsFor"].text.contains("node3 is not connected") }
      }
      #expect(isExplained, devnet.logs())
      #expect(try network.outcome(of: id)["state"].text == "inForce")
      #expect(!devnet.log(0).contains("is tried again"), devnet.logs())
      network.expectSigning(by: [0, 1, 4])
      try network.restart(3)
      network.expectSigning(by: [0, 1, 3, 4])
    }

    /// Under version 4 the new shares wait for the end of the epoch, and 800 blocks leave 80 s for two restarts. The repair of
    /// a member that stays needs the newcomer's help.
    @Test func `SHARE-9 the successors' shares are repaired before they take over`() throws {
      let network = try ChangingNetwork(["--protocol-version", "4", "--epoch-blocks", "800"])
      let devnet = network.devnet
      try network.decide(["add"] + network.candidate(4))
      let isReady = Moment.wait(4 * Timeout.hang) { network.validators()["changes"][0]["state"].text == "ready" }
      try #require(isReady, devnet.logs())
      // A validator lacks the present share and the next one, and the newcomer only the next one.
      for (node, shares) in [(1, 2), (4, 1)] {
        try #require(devnet.signal(SIGKILL, node))
        try FileManager.default.removeItem(atPath: devnet.home(node) + "/shares")
        try network.restart(node)
        let isRepaired = Moment.wait {
          devnet.api(node).get("/metrics").body.contains("\nnovation_shares_repaired_total \(shares)\n")
        }
        try #require(isRepaired, devnet.logs())
      }
      #expect(network.members == [0, 1, 2, 3])
      try #require(Moment.wait(4 * Timeout.hang) { network.members.count == 5 }, devnet.logs())
      network.expectSigning(by: [0, 1, 2, 3, 4])
    }
  }
}
