// A real node whose log or service manager stops reading, and whose peers have hostile names.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct LogTests {
    /// A network of one validator, which is stopped: every block needs the vote of the node under test.
    private func stoppedNetwork() throws -> Devnet {
      let devnet: Devnet = try Devnet(["--validators", "1", "--no-instruments"], nodes: 1)
      #expect(devnet.signal(SIGTERM, 0))
      return devnet
    }

    private func start(_ devnet: Devnet, environment: [String] = []) throws -> StalledProcess {
      let node: StalledProcess = try StalledProcess(
        ["start", "--config", devnet.home(0) + "/novation.toml"], in: devnet.folder, environment: environment)
      try #require(Moment.wait { devnet.api(0).get("/healthz").status == 200 }, "the API is silent")
      return node
    }

    private func droppedLines(_ devnet: Devnet) -> Int {
      Int(devnet.api(0).metric("novation_log_lines_dropped_total") ?? -1)
    }

    @Test func aLogThatNobodyReadsBlocksNothing() throws {
      let devnet: Devnet = try stoppedNetwork()
      defer { devnet.tearDown() }
      let node: StalledProcess = try start(devnet)
      #expect(droppedLines(devnet) == 0)
      // Each reload now logs a long error.
      try devnet.configure(0, "[log]", "[log]\n" + (0..<40).map { "unknown\($0) = 1\n" }.joined())
      try #require(Moment.wait(every: 0.02) { kill(node.pid, SIGHUP) == 0 && droppedLines(devnet) > 0 })
      #expect(devnet.advances([0], by: 2))

      #expect(
        Moment.wait {
          let counts: [Int] = node.readLog().matches(of: /warning log lines were dropped .* dropped=(\d+)\n/)
            .compactMap { Int($0.1) }
          return counts.reduce(0, +) == droppedLines(devnet)
        })
      node.fillPipe()
      kill(node.pid, SIGTERM)
      #expect(node.waitForExit() == 0)
    }

    @Test func aClosedLogAndAStalledServiceManagerBlockNothing() throws {
      let devnet: Devnet = try stoppedNetwork()
      defer { devnet.tearDown() }
      let path: String = devnet.folder.path("notify")
      let manager: NotifySocket = try #require(NotifySocket(path: path))
      // A sign of life every millisecond fills the manager's queue.
      let node: StalledProcess = try start(devnet, environment: ["NOTIFY_SOCKET=\(path)", "WATCHDOG_USEC=3000"])
      node.closePipe()
      #expect(Moment.wait { droppedLines(devnet) > 0 })
      #expect(devnet.advances([0], by: 3))
      kill(node.pid, SIGTERM)
      #expect(node.waitForExit() == 0)
      #expect(manager.receive() != nil)
    }

    @Test func aFatalErrorEndsTheProcessAndReachesALateReader() throws {
      let folder: TemporaryFolder = try #require(TemporaryFolder())
      defer { folder.remove() }
      let arguments: [String] = ["start", "--config", folder.path("a\u{1b}[2J\nerror: forged")]
      #expect(try StalledProcess(arguments, in: folder).waitForExit() == 1)

      let node: StalledProcess = try StalledProcess(arguments, in: folder)
      #expect(Moment.wait { node.readLog().contains("forged") })
      #expect(node.waitForExit() == 1)
      let log: String = node.readLog()
      #expect(log.hasPrefix("error: ") && !log.contains("\nerror: forged") && !log.contains("\u{1b}"), "\(log)")
    }

    @Test func aCrashFlushesTheLogAndDoesNotWaitForEver() throws {
      let devnet: Devnet = try stoppedNetwork()
      defer { devnet.tearDown() }
      for isRead in [true, false] {
        let node: StalledProcess = try start(devnet)
        kill(node.pid, SIGABRT)
        if isRead { #expect(Moment.wait { node.readLog().contains("node started") }) }
        #expect(node.waitForExit() == 128 + SIGABRT)
      }
    }

    @Test func aDevnetInTheForegroundStopsThoughNobodyReadsItsTable() throws {
      let devnet: Devnet = try stoppedNetwork()
      defer { devnet.tearDown() }
      let command: StalledProcess = try StalledProcess(["devnet", "up", "--dir", devnet.directory], in: devnet.folder)
      try #require(Moment.wait { command.readLog().contains("^C stops it") && command.readLog().contains("node0") })
      command.fillPipe()
      kill(command.pid, SIGTERM)
      #expect(command.waitForExit() == 0 && !devnet.isAlive(0))
    }

    @Test func aValidatorsNameCannotForgeALine() throws {
      let devnet: Devnet = try Devnet(["--validators", "2", "--no-instruments"], nodes: 2)
      defer { devnet.tearDown() }
      #expect(devnet.signal(SIGTERM, 0, 1))
      // Another name makes another chain, which the node begins with an empty ledger.
      let genesis: String = devnet.folder.read("d/genesis.json")
      devnet.folder.write("d/genesis.json", genesis.replacing("\"node1\"", with: #""x\n<2>forged a=b\u202e""#))
      try FileManager.default.removeItem(atPath: devnet.home(0) + "/ledger")
      try devnet.configure(0, "level = \"info\"", "level = \"debug\"")
      let node: StalledProcess = try StalledProcess(
        ["start", "--config", devnet.home(0) + "/novation.toml"], in: devnet.folder)
      #expect(Moment.wait { node.readLog().contains("forged") })
      let log: String = node.readLog()
      #expect(log.contains(#"peer=x\n<2>forged a\=b\u202e "#) && !log.contains("\n<2>"), "\(log)")
    }
  }
}
