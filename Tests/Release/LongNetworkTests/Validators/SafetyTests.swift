// The node's safety check on real processes: for a stop, for a change and for a standby (docs/spec/operations/safety.md).

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct SafetyTests {
    /// Restarts a node without the devnet's synthetic prices. It runs for as long as the result is kept.
    private func unfeed(_ node: Int, in devnet: Devnet) throws -> ForegroundNode {
      try #require(devnet.signal(SIGTERM, node))
      let running = try ForegroundNode(devnet.home(node) + "/novation.toml", log: devnet.home(node) + "/log")
      try #require(devnet.advances([0, node]), devnet.logs())
      return running
    }

    private func vote(_ words: [String], by node: Int, in devnet: Devnet) -> Program.Result {
      devnet.ask(["validator"] + words + ["--key", devnet.home(node) + "/identity.key"])
    }

    private func kinds(_ concerns: JSON) -> [String] { concerns.list.map { $0["kind"].text } }

    private func fedValidators(in devnet: Devnet) -> Int {
      devnet.api(0).status["underlyings"][0]["fedValidators"].integer
    }

    @Test func `GUARD-1 and GUARD-2 Neither a stop nor a change may take the market's last spare prices`() throws {
      let network = try ChangingNetwork()
      let devnet = network.devnet
      func safeToStop(_ node: Int, _ options: String...) -> Program.Result {
        devnet.ask(["validator", "safe-to-stop"] + options, node: node)
      }
      try #require(safeToStop(0, "--wait", "60").code == 0, devnet.logs())
      var unfed = [try unfeed(3, in: devnet), try unfeed(4, in: devnet)]
      defer { for node in unfed { node.send(SIGKILL) } }
      try #require(Moment.wait { kinds(safeToStop(0).json["obstacles"]) == ["prices"] }, safeToStop(0).summary)
      let refused = safeToStop(0, "--wait", "2")
      #expect(refused.code == 1 && refused.error.contains("check the feeder of node3"), refused.summary)
      #expect(safeToStop(3, "--wait", "60").code == 0 && safeToStop(4).code == 0, devnet.logs())

      let replacement = ["propose", "replace", "node0"] + network.candidate(4)
      for words in [replacement, ["propose", "add"] + network.candidate(4)] {
        let result = vote(words + ["--timeout", "3"], by: 0, in: devnet)
        #expect(
          result.code == 1 && result.error.contains("feeder of node") && result.error.contains("--unsafe"),
          result.summary)
      }
      #expect(network.validators()["changes"].list.isEmpty)
      // The seat that has no prices loses nothing.
      let harmless = vote(["propose", "replace", "node3"] + network.candidate(4) + ["--dry-run"], by: 0, in: devnet)
      #expect(harmless.json["refusal"] == .null && harmless.error.contains("node4 has no prices"), harmless.summary)
      // Each operator decides for themselves.
      let forced = try network.vote(replacement + ["--unsafe"], by: 0)
      #expect(forced.error.contains("warning: 2 validators would publish prices"), forced.summary)
      #expect(vote(["approve", "1", "--timeout", "3"], by: 1, in: devnet).code == 1)
      #expect(try OpenAPI().problems("get", "/v1/status", devnet.api(0).get("/v1/status")) == [])

      // A market that has stopped keeps nobody from restarting.
      unfed.append(try unfeed(2, in: devnet))
      #expect(safeToStop(0, "--wait", "60").code == 0, devnet.logs())
      #expect(devnet.api(0).status["underlyings"][0]["condition"].text != "open")
    }

    @Test func `GUARD-2 Operators who run the same commands make one change, and hear of its gateway`() throws {
      // The devnet's validators name node4 as their gateway, and node5 does not.
      let network = try ChangingNetwork(spares: 2)
      let devnet = network.devnet
      let parts = network.candidate(5)
      let proposal = ["propose", "replace", "node3", "\(parts[0])=\(parts[1])@\(parts[2])"]
      try #require(
        Moment.wait { vote(proposal + ["--dry-run"], by: 0, in: devnet).error.contains("4 validators serve") })
      try #require(devnet.signal(SIGKILL, 3))

      let first = try network.vote(proposal, by: 0)
      #expect(first.error.contains("node5 does not name the gateway \(network.candidate(4)[1])"), first.summary)
      for words in [proposal, ["approve", "1"]] {
        let again = try network.vote(words, by: 0).json
        #expect(again["status"].text == "alreadyApproved" && again["changeId"].integer == 1 && !again["hasQuorum"].flag)
      }
      #expect(try network.vote(proposal, by: 1).json["changeId"].integer == 1)
      let changes = network.validators()["changes"].list
      #expect(changes.map { $0["approvals"].list.count } == [2])
      #expect(changes.first?["waitsFor"].text.hasSuffix("node3 is not connected to this node") == true)

      let repeated = Thread.detached { [self] in vote(["approve", "1", "--wait"], by: 1, in: devnet) }
      for result in [vote(proposal + ["--wait"], by: 2, in: devnet), repeated()] {
        #expect(result.code == 0 && result.json["outcome"]["state"].text == "inForce", result.summary)
      }
      #expect(network.members == [0, 1, 2, 5])

      // The change is in force, and the set no longer has the name. The second form is that of a newcomer who took the old name.
      for words in [proposal, ["propose", "replace", "node5"] + parts] {
        let late = try network.vote(words + ["--wait"], by: 0).json
        #expect(late["status"].text == "alreadyApproved" && late["changeId"].integer == 1, "\(late.rendered)")
        #expect(late["outcome"]["state"].text == "inForce", "\(late.rendered)")
      }
      for words in [["propose", "remove", "node33"], ["propose", "replace", "node3"] + network.candidate(4)] {
        let other = vote(words, by: 0, in: devnet)
        #expect(other.code == 1, other.summary)
      }

      // Proposals that cross on their way end in one change too.
      let crossing = (0..<3).map { node in
        Thread.detached { [self] in vote(["propose", "data", "node0", "--country", "FI"], by: node, in: devnet) }
      }
      #expect(crossing.map { $0().code } == [0, 0, 0])
      #expect(Moment.wait { network.validators()["validators"][0]["country"].text == "FI" }, devnet.logs())
      let again = try network.vote(["propose", "data", "node0", "--country", "FI"], by: 5).json
      #expect(again["status"].text == "alreadyApproved", "\(again.rendered)")
      #expect(network.validators()["changes"].list.isEmpty)

      try expectRepetitionsOfStandbyVotes(in: network)
      try expectRepetitionsOfChanges(in: network)
    }

    /// The validators are node0, node1, node2 and node5.
    private func expectRepetitionsOfStandbyVotes(in network: ChangingNetwork) throws {
      func status(_ words: [String], by node: Int) throws -> String {
        try network.vote(words, by: node).json["status"].text
      }
      let nomination = ["nominate"] + network.candidate(4)
      let dismissal = ["dismiss", network.candidate(4)[1]]
      let nominations = try [0, 0, 1, 2, 5].map { try status(nomination, by: $0) }
      #expect(nominations == ["final", "alreadyDone", "final", "final", "alreadyDone"])
      #expect(vote(nomination + ["--operator", "Other"], by: 5, in: network.devnet).code == 1)
      // The standby's node may have declared itself ready first.
      try network.vote(["rejoin"], by: 4)
      #expect(try status(["rejoin"], by: 4) == "alreadyDone")
      let dismissals = try [0, 0, 1, 2].map { try status(dismissal, by: $0) }
      #expect(dismissals == ["final", "alreadyDone", "final", "final"])
      // The chain keeps no record of a dismissed standby.
      #expect(vote(dismissal, by: 5, in: network.devnet).code == 1)
    }

    /// Adds node4 to the same four, and removes it again.
    private func expectRepetitionsOfChanges(in network: ChangingNetwork) throws {
      func enact(_ words: [String], by voters: [Int]) throws -> Int {
        var id = 0
        for node in voters { id = try network.vote(words, by: node).json["changeId"].integer }
        let outcome = try network.outcome(of: id)
        try #require(outcome["state"].text == "inForce", "\(outcome.rendered)")
        return id
      }
      func expectRepetition(_ words: [String], by node: Int, of id: Int) throws {
        let late = try network.vote(words, by: node).json
        #expect(late["status"].text == "alreadyApproved" && late["changeId"].integer == id, "\(late.rendered)")
      }
      let addition = ["propose", "add"] + network.candidate(4)
      let added = try enact(addition, by: [0, 1, 2])
      try expectRepetition(addition, by: 5, of: added)
      let removal = ["propose", "remove", "node4"]
      let removed = try enact(removal, by: [0, 1, 2, 5])
      try expectRepetition(removal, by: 0, of: removed)
      try expectRepetition(["retire"], by: 4, of: removed)
      #expect(network.validators()["changes"].list.isEmpty)
    }

    @Test func `GUARD-3 and GUARD-5 A standby without prices is not ready, and takes no seat that the market needs`()
      throws
    {
      let network = try ChangingNetwork(["--epoch-blocks", "64"] + Devnet.brisk)
      let devnet = network.devnet
      func healing(_ node: Int = 0) -> JSON { devnet.api(node).status["healing"] }
      #expect(
        healing()["warning"].text.hasPrefix("no standby is ready")
          && devnet.api(0).metric("novation_standbys_ready") == 0)
      let screen = devnet.run(["status", "--socket", devnet.socket(0)])
      #expect(screen.output.contains(/standbys +none ready/), screen.summary)
      #expect(!screen.output.contains("warning: no standby"), screen.summary)
      // HEAL-2 then lets the standby take only the seat of node0.
      #expect(try network.outcome(of: network.decide(["data", "node0", "--operator", "A"]))["state"].text == "inForce")
      for node in 0..<3 { try network.vote(["nominate"] + network.candidate(4) + ["--operator", "A"], by: node) }
      try network.vote(["rejoin"], by: 4)
      #expect(Moment.wait { devnet.api(0).metric("novation_standbys_ready") == 1 }, "\(healing().rendered)")

      let unfed = [try unfeed(4, in: devnet), try unfeed(3, in: devnet)]
      defer { for node in unfed { node.send(SIGKILL) } }
      for node in [0, 4] {
        #expect(
          Moment.wait { kinds(healing(node)["standbys"][0]["obstacles"]) == ["prices"] }, "\(healing(node).rendered)")
      }
      #expect(
        healing()["warning"].text.contains("node4 has no prices")
          && devnet.api(0).metric("novation_standbys_ready") == 0)

      // With prices that are a tenth off, node0 is faulty, and yet one of the three that complete each round.
      let indices = devnet.api(0).get("/v1/oracle?consistency=local").json["underlyings"].list
      func prices(times factor: Double) -> [String] {
        zip(["BTC", "ETH"], indices).map {
          #""underlying": "\#($0)", "price": "\#(Int((Double($1["index"].text) ?? 0) * factor))""#
        }
      }
      func publish(times factor: Double, on node: Int) throws {
        let body = #"{"surfaces": [], "prices": [\#(prices(times: factor).map { "{\($0)}" }.joined(separator: ", "))]}"#
        let answer = devnet.api(node).post("/v1/test/observations", Array(body.utf8))
        try #require(answer.status == 200, answer.summary)
      }
      try publish(times: 1.1, on: 0)
      try #require(
        Moment.wait(4 * Timeout.hang) { unfed[0].log.contains("this standby declines a seat") }, devnet.logs())
      #expect(try network.outcome(of: 2)["state"].text == "dropped")
      #expect(network.members == [0, 1, 2, 3] && fedValidators(in: devnet) == 3)

      // It takes a feeder's lines before it has a seat, and with prices it accepts the next one.
      let line = "{\(prices(times: 1)[0]), \"time\": \(Date().timeIntervalSince1970)}"
      #expect(devnet.ask(["oracle", "publish"], node: 4, input: line).json["accepted"].integer == 1)
      try publish(times: 1, on: 4)
      #expect(Moment.wait(4 * Timeout.hang) { network.members == [1, 2, 3, 4] }, devnet.logs())
    }

    @Test func aValidatorWarnsWhileItListensOnAnotherPortThanThePublishedOne() throws {
      let network = try ChangingNetwork(spares: 0)
      let devnet = network.devnet
      let moved = "127.0.0.1:\(Socket.freePort())"
      func warning(_ node: Int) -> String? { devnet.api(node).warnings.first { $0.contains("published port") } }
      try #require(devnet.signal(SIGTERM, 3))
      func warnsOfStall(moving name: String) -> Bool {
        let rehearsal = vote(["propose", "address", name, moved, "--dry-run"], by: 0, in: devnet)
        return rehearsal.error.contains("no validator to spare")
      }
      #expect(Moment.wait { warnsOfStall(moving: "node2") && !warnsOfStall(moving: "node3") }, devnet.logs())
      try devnet.configure(3, "listen = \"\(network.candidate(3)[2])\"", "listen = \"\(moved)\"")
      try network.restart(3)
      #expect(Moment.wait { warning(3)?.contains("propose address node3 \(moved)") == true }, devnet.logs())
      #expect(warning(0) == nil && Moment.wait { devnet.log(3).contains("published port") })
      let findings = devnet.run(["doctor", "--config", devnet.home(3) + "/novation.toml", "--json"]).json["findings"]
      #expect(findings.list.contains { $0["check"].text == "address" && $0["state"].text == "warning" })

      try network.decide(["address", "node3", moved])
      #expect(Moment.wait { warning(3) == nil }, devnet.logs())
      let again = try network.vote(["propose", "address", "node3", moved], by: 3)
      #expect(again.json["status"].text == "alreadyApproved", again.summary)
    }
  }
}
