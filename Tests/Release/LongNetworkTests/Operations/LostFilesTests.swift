// Validators whose files vanish while they run (FILES-1), or that may open only a few.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct LostFilesTests {
    private let devnet: Devnet

    init() throws { devnet = try Devnet() }

    private func safeToStop(_ node: Int, _ options: [String] = []) -> Program.Result {
      devnet.ask(["validator", "safe-to-stop"] + options, node: node)
    }

    @Test func `FILES-1 two validators without their ledgers count as lost, and even killing them ends no chain`()
      throws
    {
      defer { devnet.tearDown() }
      try #require(safeToStop(0, ["--wait", "120"]).code == 0, devnet.logs())
      for node in [2, 3] { try FileManager.default.removeItem(atPath: devnet.home(node) + "/ledger") }
      for node in [2, 3] {
        #expect(Moment.wait { devnet.log(node).contains("journal had been deleted or replaced") }, devnet.logs())
      }
      for node in 0..<4 {
        #expect(Moment.wait { safeToStop(node).json["reason"].text.contains("without their files") }, devnet.logs())
      }
      #expect(devnet.signal(SIGKILL, 2, 3))
      let up = devnet.run(["devnet", "up", "--dir", devnet.directory, "--detach"])
      #expect(up.code == 0 && devnet.advances([0, 1, 2, 3]), devnet.logs())
      #expect(safeToStop(0, ["--wait", "120"]).code == 0, devnet.logs())
    }

    @Test func `FILES-1 old copies in the place of the ledger, the journal and the shares lose nothing`() throws {
      defer { devnet.tearDown() }
      let home = devnet.home(1)
      func shell(_ script: String) -> Bool { Program.runTool(["sh", "-ec", "cd \"$0\"; " + script, home]).code == 0 }
      try #require(shell("cp -r ledger old") && devnet.advances([1]))
      try #require(shell("rm -r ledger; mv old ledger; echo stale > shares"))
      devnet.expectWarning(on: 1, "ledger.mdb was deleted or replaced")
      #expect(Moment.wait { devnet.gauge("novation_files_lost", on: 1) == 1 }, devnet.logs())
      #expect(devnet.signal(SIGTERM, 1))
      #expect(shell("test -f ledger/journal.replaced; test -f ledger/replaced-*/ledger.mdb"), devnet.logs())
      #expect(devnet.restart(1).code == 0 && devnet.advances([1]), devnet.logs())
      #expect(!devnet.log(1).contains("journal is") && !devnet.log(1).contains("without a key share"), devnet.logs())
    }

    @Test func `FILES-1 a deleted home comes back with the ledger, the journal and the shares`() throws {
      defer { devnet.tearDown() }
      let (home, pid) = (devnet.home(1), try #require(devnet.pid(1)))
      try FileManager.default.removeItem(atPath: home)
      #expect(Moment.wait { FileManager.default.fileExists(atPath: home + "/ledger/journal") })
      kill(pid, SIGTERM)
      #expect(Moment.wait { !Devnet.isAlive(pid) })
      for name in ["ledger/state/ledger.mdb", "shares"] {
        #expect(FileManager.default.fileExists(atPath: "\(home)/\(name)"))
      }
    }

    @Test func `FILES-1 a moved ledger gets no second journal`() throws {
      defer { devnet.tearDown() }
      let ledger = devnet.home(1) + "/ledger"
      try FileManager.default.moveItem(atPath: ledger, toPath: ledger + ".moved")
      devnet.expectWarning(on: 1, "journal was moved")
      #expect(devnet.advances([1], by: 6) && !FileManager.default.fileExists(atPath: ledger))
      try FileManager.default.moveItem(atPath: ledger + ".moved", toPath: ledger)
      #expect(Moment.wait { devnet.gauge("novation_files_lost", on: 1) == 0 }, devnet.logs())
    }

    @Test func idleConnectionsDoNotExhaustTheSmallestLimitOnDescriptors() throws {
      defer { devnet.tearDown() }
      let address = devnet.api(0).get("/v1/validators").json["validators"][3]["address"].text
      let port = try #require(address.split(separator: ":").last.flatMap { UInt16($0) })
      #expect(devnet.signal(SIGTERM, 3))
      let command = [try #require(Program.path), "start", "--config", devnet.home(3) + "/novation.toml"]
      let log = devnet.folder.path("log3")
      let node = try ChildProcess(
        ["/bin/sh", "-c", "ulimit -n 640; exec \"$@\"", "sh"] + command, environment: Program.commonVariables,
        error: log)
      defer { node.end() }
      try #require(Moment.wait { devnet.api(3).get("/readyz").status == 200 }, "\(TemporaryFolder.contents(of: log))")
      do {
        let idle =
          (0..<700).map { _ in Socket(loopbackPort: port) } + (0..<100).map { _ in Socket(unix: devnet.socket(3)) }
        // The chain now needs this node's votes.
        #expect(devnet.signal(SIGTERM, 2) && devnet.advances([0, 1], by: 10), devnet.logs())
        withExtendedLifetime(idle) {}
      }
      #expect(devnet.advances([3]) && !TemporaryFolder.contents(of: log).contains("no file descriptor left"))
    }
  }
}
