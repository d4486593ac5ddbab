// The validators of a running network change: the commands of docs/validator-changes.md, exactly as they stand there.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ValidatorTests {
    private let folder: TemporaryFolder
    private var directory: String { folder.path("d") }

    init() throws { folder = try #require(TemporaryFolder()) }

    private func tearDown() {
      for pid in Nodes.processes(below: directory + "/") { kill(pid, SIGKILL) }
      _ = Moment.wait { Nodes.processes(below: directory + "/").isEmpty }
      folder.remove()
    }

    private func vote(_ words: [String], by node: Int, on devnet: Devnet) throws -> Program.Result {
      let result = devnet.ask(["validator"] + words + ["--key", devnet.home(node) + "/identity.key"], node: node)
      try #require(result.code == 0, result.summary)
      return result
    }

    /// Node5 is an observer that is away meanwhile, and finds the blocks of both hand-overs pruned.
    @Test func `REKEY-7 REKEY-8: a retirement and a vote each bring a new key, which a node that was away follows`()
      throws
    {
      defer { tearDown() }
      let devnet = try Devnet(
        ["--validators", "5", "--observers", "1", "--epoch-blocks", "64"] + Devnet.brisk, nodes: 6)
      defer { devnet.tearDown() }
      try #require(Moment.wait { devnet.api(5).status["certifiedHeight"].integer > 0 }, devnet.logs())
      try #require(devnet.advances([5]) && devnet.signal(SIGTERM, 5))
      let firstKey = devnet.groupKey
      for node in [4, 0, 1, 2] { _ = try vote(node == 4 ? ["retire"] : ["approve", "1"], by: node, on: devnet) }
      try #require(Moment.wait { devnet.api(4).status["role"].text == "observer" }, devnet.logs())
      let height = devnet.api(4).height
      #expect(Moment.wait { devnet.api(0).status["certifiedHeight"].integer > height }, devnet.logs())
      #expect(devnet.api(0).status["validators"].integer == 4 && devnet.agrees(), devnet.logs())
      try #require(devnet.signal(SIGTERM, 4))

      for node in [1, 2] { _ = try vote(["propose", "group-key"], by: node, on: devnet) }
      let outcome = try vote(["propose", "group-key", "--wait"], by: 0, on: devnet).json["outcome"]
      #expect(outcome["state"].text == "inForce" && outcome["summary"].text == "replace the group key")
      expectTwoSuccessions(from: firstKey, on: devnet)
      try expectToComeBack(5, on: devnet)
    }

    private func expectTwoSuccessions(from firstKey: String, on devnet: Devnet) {
      func newKeys(_ query: String) -> [String] {
        devnet.api(0).get("/v1/keys" + query).json["successions"].list.map { $0["newKey"].text }
      }
      let (keys, document) = (newKeys(""), devnet.api(0).get("/v1/keys").json)
      #expect(Set(keys + [firstKey]).count == 3 && keys.last == devnet.groupKey && document["state"].text == "active")
      #expect(document["successions"].list.allSatisfy { !$0["certified"].text.isEmpty })
      #expect(newKeys("?from=" + firstKey) == keys && newKeys("?from=" + devnet.chain) == [])
      #expect(newKeys("?after=1") == [devnet.groupKey] && newKeys("?from=\(keys.first ?? "")") == [devnet.groupKey])
      #expect(newKeys("?after=4294967295") == [] && newKeys("?from=" + devnet.groupKey) == [])
      for query in ["after=-1", "from=0"] { #expect(devnet.api(0).get("/v1/keys?" + query).status == 400) }
      let shown = devnet.run(["query", "keys", "--after", "1", "--socket", devnet.socket(0)])
      #expect(shown.output.ranges(of: "the old key").count == 1, shown.summary)
      for node in 0..<4 { #expect(!devnet.log(node).contains("group key is lost"), devnet.logs()) }
    }

    private func expectToComeBack(_ absent: Int, on devnet: Devnet) throws {
      for node in 0..<4 {
        try #require(devnet.signal(SIGTERM, node))
        try devnet.configure(node, "history = \"full\"", "history = \"pruned\"")
        try devnet.configure(node, "keep_blocks = 1000000", "keep_blocks = 100")
        try #require(devnet.restart(node).code == 0, devnet.logs())
      }
      let goal = devnet.api(0).height + 200
      for node in 0..<4 { try devnet.grow(beyond: goal, on: node) }
      try #require(devnet.restart(absent).code == 0, devnet.logs())
      #expect(Moment.wait { devnet.api(absent).status["certifiedHeight"].integer > goal }, devnet.logs())
      #expect(devnet.log(absent).contains("state sync downloaded the state"), devnet.logs())
      #expect(devnet.api(absent).status["groupKey"].text == devnet.groupKey)
      #expect(devnet.signal(SIGTERM, absent))
      let examined = devnet.run(["doctor", "--config", devnet.home(absent) + "/novation.toml"])
      #expect(examined.code == 0, examined.summary)
    }
  }
}
