// Validators whose files vanish, or whose descriptors run out, while they run (FILES-1).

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

    @Test func `FILES-1 a moved ledger gets no second journal`() throws {
      defer { devnet.tearDown() }
      let ledger = devnet.home(1) + "/ledger"
      try FileManager.default.moveItem(atPath: ledger, toPath: ledger + ".moved")
      devnet.expectWarning(on: 1, "journal was moved")
      #expect(devnet.advances([1], by: 6) && !FileManager.default.fileExists(atPath: ledger))
      try FileManager.default.moveItem(atPath: ledger + ".moved", toPath: ledger)
      #expect(Moment.wait { devnet.gauge("novation_files_lost", on: 1) == 0 }, devnet.logs())
    }

    @Test func aNodeWithoutDescriptorsSaysSoAndDoesNotSpin() throws {
      defer { devnet.tearDown() }
      let pid = try #require(devnet.pid(3))
      func limit(_ count: Int) -> Bool {
        Program.runTool(["prlimit", "--pid", "\(pid)", "--nofile=\(count):"]).code == 0
      }
      func processorSeconds() -> Double {
        let fields = TemporaryFolder.contents(of: "/proc/\(pid)/stat").split(separator: ")").last?.split(separator: " ")
        // The user and system times.
        return (fields ?? []).dropFirst(11).prefix(2).compactMap { Double($0) }.reduce(0, +)
          / Double(sysconf(Int32(_SC_CLK_TCK)))
      }
      let address = devnet.api(0).get("/v1/validators").json["validators"][3]["address"].text
      let port = try #require(address.split(separator: ":").last.flatMap { UInt16($0) })
      try #require(limit(8))
      let idle = (0..<8).flatMap { _ in [Socket(loopbackPort: port), Socket(unix: devnet.socket(3))] }
      #expect(Moment.wait { devnet.log(3).contains("no file descriptor left") }, devnet.logs())
      let before = processorSeconds()
      sleep(4)
      // A loop that spins takes a whole processor. Other load can only lower this figure.
      #expect(processorSeconds() - before < 2)
      withExtendedLifetime(idle) {}
      try #require(limit(1024))
      #expect(devnet.advances([3]), devnet.logs())
    }
  }
}
