// Real processes that join a network whose genesis names no validator that still exists.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct JoiningTests {
    private let network: GrownNetwork

    init() throws { network = try GrownNetwork() }

    /// Ends with the validators heir, a, b and c. The heir joins through `network.peers`, and listens at the founder's
    /// address while the others still dial it for the founder's key.
    private func outgrowTheFounder() throws {
      try #require(Moment.wait { network.devnet.groupKey.count == 64 }, network.devnet.logs())
      try network.add("a", by: ["node0"])
      try network.add("b", by: ["node0", "a"])
      try network.add("c", by: ["node0", "a"])
      try #require(Moment.wait { network.api("a").status["shares"]["holders"].integer == 4 }, network.logs())
      try network.stop("node0")
      try network.create("heir", at: network.address("node0"))
      try network.name("a", asPeerOf: "heir")
      try network.start("heir")
      try #require(network.catchesUp("heir", with: "a", as: "observer"), network.logs())
      try network.change(["rotate-key", network.key("heir")], by: ["node0", "a", "b"], through: "a")
      try #require(network.catchesUp("heir", with: "a", as: "validator"), network.logs())
      try #require(isDispensable("c"), network.logs())
    }

    /// Whether all other validators vote, hold a share and reach each other.
    private func isDispensable(_ name: String) -> Bool {
      Moment.wait { network.api(name).status["safeToStop"]["safe"].flag }
    }

    private func restart(_ name: String, after prepare: () throws -> Void) throws {
      try #require(isDispensable(name), network.logs())
      try network.stop(name)
      try prepare()
      try network.start(name)
    }

    @Test func `RECONF-6 nodes replay the blocks of every committee`() throws {
      defer { network.tearDown() }
      try outgrowTheFounder()

      // The others dial a validator, so it needs no setting.
      try restart("c") { try network.wipe("c") }
      try #require(network.catchesUp("c", with: "a", as: "validator"), network.logs())
      #expect(network.log("c").contains("journal is missing or damaged"), network.logs())
      try restart("b") {
        try network.wipe("b")
        try network.name("a", asPeerOf: "b")
      }
      try #require(network.catchesUp("b", with: "a", as: "validator"), network.logs())
      #expect(isDispensable("a"), network.logs())

      // Nobody dials an observer, and the advice of its warning is all that it needs.
      try network.create("watcher", role: "observer")
      try network.start("watcher")
      #expect(Moment.wait { network.warns("watcher", of: "get an invitation") }, network.logs())
      try network.stop("watcher")
      try network.invite("watcher", from: "b")
      try network.start("watcher")
      #expect(network.catchesUp("watcher", with: "a", as: "observer"), network.logs())

      // The founder missed its replacement, and takes itself for the only validator.
      try network.wipe("node0")
      try network.set("listen", to: "\"127.0.0.1:\(Socket.freePort())\"", on: "node0")
      try network.name("a", asPeerOf: "node0")
      try network.start("node0")
      #expect(network.catchesUp("node0", with: "a", as: "observer"), network.logs())
    }

    @Test func `JOIN-3 with an invitation, nodes fetch the state from pruned validators`() throws {
      defer { network.tearDown() }
      try outgrowTheFounder()
      let lastChange: Int = network.api("a").height
      for name in ["a", "b", "heir"] {
        try restart(name) {
          try network.set("history", to: "\"pruned\"", on: name)
          try network.set("keep_blocks", to: "100", on: name)
        }
        try #require(network.catchesUp(name, with: "c", as: "validator"), network.logs())
      }
      try #require(try BlockProducer(directory: network.devnet.directory, node: "a").reaches(lastChange + 200))
      for name in ["a", "b", "heir"] {
        try #require(Moment.wait { network.api(name).get("/v1/blocks/1").status != 200 }, network.logs())
      }

      try restart("c") { try network.wipe("c") }
      try #require(Moment.wait { network.warns("c", of: "novation invite") }, network.logs())
      try network.stop("c")
      try network.invite("c", from: "a")
      try network.start("c")
      try #require(network.catchesUp("c", with: "a", as: "validator"), network.logs())
      #expect(network.log("c").contains("state sync downloaded the state"), network.logs())
      #expect(isDispensable("a"), network.logs())

      try network.create("watcher", role: "observer")
      try network.invite("watcher", from: "b")
      try network.start("watcher")
      #expect(network.catchesUp("watcher", with: "a", as: "observer"), network.logs())
      #expect(network.log("watcher").contains("state sync downloaded the state"), network.logs())

      // JOIN-2: a node that loses only its ledger's database remembers whom it trusted.
      try restart("b") { try FileManager.default.removeItem(atPath: network.home("b") + "/ledger/state") }
      #expect(network.catchesUp("b", with: "a", as: "validator"), network.logs())
    }

    @Test func `JOIN-5 a resumed chain is joined without its state file`() throws {
      defer { network.tearDown() }
      let resumed = try ResumedDevnet(network.devnet)
      defer { resumed.stop() }
      let invitation = network.devnet.run(["invite", "--socket", network.api("node0").socket])
      let joined = network.devnet.run(
        [
          "init", "--home", network.home("watcher"), "--role", "observer", "--unencrypted", "--join", "-", "--listen",
          "127.0.0.1:\(Socket.freePort())",
        ], input: invitation.output)
      try #require(joined.code == 0, "\(invitation.summary)\n\(joined.summary)")
      try network.start("watcher")
      #expect(network.catchesUp("watcher", with: "node0", as: "observer"), network.logs())
      #expect(network.api("watcher").status["chainId"] == network.api("node0").status["chainId"])
    }
  }
}
