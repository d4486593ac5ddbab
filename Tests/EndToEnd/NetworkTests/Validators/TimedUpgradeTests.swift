// Upgrades that no traffic can bring forward, and approvals that are taken back, on real processes.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct TimedUpgradeTests {
    /// Runs `novation validator` with these words as one validator, through node0.
    private func run(_ line: String, as node: Int = 0, on devnet: Devnet) -> Program.Result {
      let signer = ["--key", devnet.home(node) + "/identity.key", "--socket", devnet.socket(0)]
      return devnet.run(["validator"] + line.split(separator: " ").map(String.init) + signer)
    }

    @discardableResult private func must(_ line: String, as node: Int = 0, on devnet: Devnet) throws -> Program.Result {
      let result = run(line, as: node, on: devnet)
      try #require(result.code == 0, "\(line): \(result.summary)")
      return result
    }

    /// Restarts a node as a release that runs `version` at most, and waits until node0 has seen that.
    private func install(_ version: Int, on node: Int, of devnet: Devnet) throws {
      let result = devnet.run([
        "devnet", "restart", "--dir", devnet.directory, "--node", "\(node)", "--claimed-version", "\(version)",
      ])
      try #require(result.code == 0, result.summary)
      let isSeen = Moment.wait {
        devnet.api(0).get("/v1/validators").json["validators"][node]["protocolVersion"].integer == version
      }
      try #require(isSeen, devnet.logs())
    }

    private func awaitUnready(_ names: [String], on devnet: Devnet) throws {
      let isShown = Moment.wait { devnet.api(0).status["timedUpgrade"]["unready"].list.map(\.text) == names }
      try #require(isShown, devnet.logs())
    }

    @Test func `UPGRADE-2 UPGRADE-3 VOTE-2: an upgrade waits for its time and for the nodes' word`() throws {
      let devnet = try Devnet(["--no-instruments", "--heartbeat", "125ms"])
      defer { devnet.tearDown() }
      #expect(run("propose upgrade 8 --from 1000", on: devnet).error.contains("use --at TIME"))
      #expect(run("propose upgrade 8 --at 2020-01-01", on: devnet).error.contains("a time that is still to come"))

      try must("propose upgrade 8 --at \(Int(Date().timeIntervalSince1970) + 86_400)", on: devnet)
      try must("approve 1", as: 1, on: devnet)
      #expect(try must("withdraw 1", as: 1, on: devnet).output.contains("waits for 2 more approvals"))
      for node in [2, 3] { try must("approve 1", as: node, on: devnet) }
      #expect(run("withdraw 1", as: 2, on: devnet).error.contains("its approvals stand"))

      for node in [1, 2] { try install(8, on: node, of: devnet) }
      try awaitUnready(["node0", "node3"], on: devnet)
      try install(7, on: 2, of: devnet)
      try awaitUnready(["node0", "node2", "node3"], on: devnet)
      for command in [["status"], ["validator", "status"]] {
        let shown = devnet.run(command + ["--socket", devnet.socket(0)]).output
        #expect(shown.contains("its time") && shown.contains("2 more of node0, node2, node3"), "\(shown)")
      }

      // A proposal lapses after half of its notice, so a slow machine needs a longer one.
      let isDecided = [8, 32, 128].contains { seconds in
        let line = "propose upgrade 8 --at \(Int(Date().timeIntervalSince1970) + seconds)"
        let id = run(line + " --json", on: devnet).json["changeId"].integer
        return [1, 2].allSatisfy { run("approve \(id)", as: $0, on: devnet).code == 0 }
      }
      try #require(isDecided, devnet.logs())
      try install(8, on: 2, of: devnet)
      let isOverdue = Moment.wait(4 * Timeout.hang) {
        devnet.api(0).status["timedUpgrade"]["waitsFor"].text == "1 more of node0, node3 to run version 8"
      }
      try #require(isOverdue && devnet.api(0).status["protocolVersion"].integer == 7, devnet.logs())
      try install(8, on: 0, of: devnet)
      try #require(Moment.wait { devnet.api(0).status["protocolVersion"].integer == 8 }, devnet.logs())
      let height = devnet.api(0).height
      #expect(Moment.wait { devnet.api(0).height > height + 5 }, devnet.logs())
    }

    @Test func `UPGRADE-4 V14: a vote on a height needs a ready quorum, and a stall names its cause`() throws {
      let devnet = try Devnet(["--no-instruments", "--protocol-version", "6", "--heartbeat", "125ms"])
      defer { devnet.tearDown() }
      #expect(run("propose upgrade 7 --at 2099-01-01", on: devnet).error.contains("use --from HEIGHT"))
      try install(6, on: 3, of: devnet)
      try must("propose upgrade 7 --from 1000000", on: devnet)
      try install(6, on: 2, of: devnet)
      for line in ["approve 1", "approve 1 --no-strict", "propose upgrade 7 --from 2000000 --no-strict"] {
        let refused = run(line, as: 1, on: devnet)
        #expect(
          refused.code == 1 && refused.error.contains("install the release first on node2, node3"), refused.summary)
      }

      try install(7, on: 2, of: devnet)
      let activation = devnet.api(0).height + 400
      try must("propose upgrade 7 --from \(activation)", on: devnet)
      for node in [1, 2] { try must("approve 2", as: node, on: devnet) }
      try install(6, on: 2, of: devnet)
      try #require(try BlockProducer(directory: devnet.directory).reaches(activation - 10), devnet.logs())
      var warnings: [String] = []
      let isNamed = Moment.wait {
        warnings = devnet.api(0).status["warnings"].list.map(\.text)
        return warnings.contains { $0.contains("stalls at the activation") }
          && devnet.api(0).status["peers"].integer == 1
      }
      #expect(isNamed && !warnings.contains { $0.contains("connected") || $0.contains("cannot reach") }, "\(warnings)")
      try install(7, on: 2, of: devnet)
      #expect(Moment.wait { devnet.api(0).height > activation + 2 }, devnet.logs())
    }
  }
}
