// Two final histories, made by putting old copies of three validators' homes back (FORK-1).

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ForkTests {
    @Test func `FORK-1 both sides name a conflicting certificate, save the evidence and remember it`() throws {
      let devnet = try Devnet(Devnet.lively)
      defer { devnet.tearDown() }
      func shell(_ script: String) -> Bool {
        Program.runTool(["sh", "-ec", "cd \"$0\"; " + script, devnet.directory]).code == 0
      }
      func start(_ nodes: Int...) throws -> [ForegroundNode] {
        try nodes.map { try ForegroundNode(devnet.home($0) + "/novation.toml", log: devnet.folder.path("log\($0)")) }
      }
      func stop(_ nodes: [ForegroundNode]) {
        for node in nodes { node.send(SIGTERM) }
        for node in nodes { #expect(node.waitForExit() == 0, node.summary) }
      }
      #expect(devnet.gauge("novation_forked", on: 0) == 0 && devnet.signal(SIGTERM, 0, 1, 2, 3))
      try #require(shell("cp -a node1 old1; cp -a node2 old2"))
      let first = try start(0, 1, 2)
      try #require(Moment.wait { devnet.api(0).height > 0 } && devnet.advances([0, 1, 2], by: 5), first[0].summary)
      let height = devnet.api(0).height
      stop(first)
      try #require(shell("rm -r node1 node2; mv old1 node1; mv old2 node2"))
      let second = try start(1, 2, 3)
      try #require(Moment.wait { devnet.api(3).height > height + 30 }, second[0].summary)

      var lone = try start(0)
      for node in [0, 3] {
        devnet.expectWarning(on: node, "the chain has forked", "Two final histories")
        #expect(devnet.gauge("novation_forked", on: node) == 1 && devnet.doctor(of: node).code == 1)
        let saved = JSON.parse(TemporaryFolder.contents(of: "\(devnet.home(node))/fork-\(devnet.chain.prefix(8)).json"))
        let (ours, theirs) = (try #require(saved)["ours"], try #require(saved)["theirs"])
        #expect(ours["block"] != theirs["block"] && ours["voters"].list.count >= 3 && theirs["voters"].list.count >= 3)
        #expect(!devnet.allWarnings(node).contains { $0.contains("cut links") })
      }
      stop(second + lone)
      lone = try start(0)
      devnet.expectWarning(on: 0, "the chain has forked")
      stop(lone)
    }
  }
}
