// The threads of the node, the services and the commands on a host with 1,024 processors.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

private let largeServer: [String] = [
  "python3", "-B", Package.path("Tests/EndToEnd/Processors/many_processors.py"), "1024",
]

extension NetworkTests {
  @Suite(
    .serialized,
    .enabled(
      if: Program.runTool(largeServer + ["getconf", "_NPROCESSORS_ONLN"]).output == "1024\n",
      "needs root, namespaces and seccomp"))
  struct ManyProcessorsTests {
    /// The bounds of docs/spec/operations/service.md.
    private static let nodeThreadsMax: Int = 40
    private static let serviceThreadsMax: Int = 24
    private static let proverThreadsMax: Int = 48
    /// `TasksMax` of the backup and the report.
    private static let commandThreadsMax: Int = 16

    /// The most threads that the process has while it answers many clients at once. Idle workers stay for some seconds.
    private func threadsUnderLoad(of process: LaunchedProcess, port: Int) throws -> Int {
      try #require(Moment.wait { API(socket: String(port)).get("/metrics").status > 0 || !process.isRunning })
      var most = process.threads
      for _ in 0..<3 {
        let load = Program.runTool(
          ["curl", "-s", "--noproxy", "*", "--parallel", "--parallel-immediate", "--parallel-max", "60"]
            + ["http://127.0.0.1:\(port)/metrics?timeout=[1-120]"])
        try #require(load.code == 0, process.summary)
        most = max(most, process.threads)
      }
      return most
    }

    @Test func everyServiceHasFewThreads() throws {
      let devnet = try Devnet(["--validators", "1"], nodes: 1)
      defer { devnet.tearDown() }
      try #require(devnet.signal(SIGTERM, 0))
      let venues = try Venues()
      for name in ["feeder"] + devnet.serviceCommands.keys {
        let port = Socket.freePort()
        var arguments =
          devnet.serviceCommands[name].map { $0 + ["--metrics-listen", "127.0.0.1:\(port)"] }
          ?? ["oracle", "feed", "--config", venues.configuration(socket: devnet.socket(0), metricsPort: port)]
        if arguments[0] == "shard" { arguments += ["--listen", "127.0.0.1:0"] }
        let service = try LaunchedProcess(arguments, behind: largeServer, in: devnet.folder)
        let threads = try threadsUnderLoad(of: service, port: port)
        #expect(threads <= (name == "prover" ? Self.proverThreadsMax : Self.serviceThreadsMax), "\(name)")
        #expect(service.stop() == 0, service.summary)
      }
    }

    @Test func theNodeAndItsCommandsHaveFewThreads() throws {
      let devnet = try Devnet(["--validators", "1", "--clock-start", "2026-03-25T23:59:59Z"], nodes: 1)
      defer { devnet.tearDown() }
      try #require(devnet.signal(SIGTERM, 0))
      let port = Socket.freePort()
      try devnet.configure(0, "\nlisten = \"\"", "\nlisten = \"127.0.0.1:\(port)\"")
      let config = ["--config", devnet.home(0) + "/novation.toml"]
      let node = try LaunchedProcess(["start"] + config, behind: largeServer, in: devnet.folder)
      #expect(try threadsUnderLoad(of: node, port: port) <= Self.nodeThreadsMax)
      try #require(devnet.advances([0], by: 5), node.summary)

      for arguments in [
        ["backup", "--into", devnet.folder.path("backups")] + config,
        ["report", "daily", "--into", devnet.folder.path("reports")] + config,
        ["status", "--socket", devnet.socket(0)],
      ] {
        let command = try LaunchedProcess(arguments, behind: largeServer, in: devnet.folder)
        var most = 0
        _ = Moment.wait(every: 0.001) {
          most = max(most, command.threads)
          return !command.isRunning
        }
        #expect(command.exitCode == 0, command.summary)
        #expect((1...Self.commandThreadsMax).contains(most), "\(arguments[0])")
      }
      #expect(node.stop() == 0, node.summary)
    }
  }
}
