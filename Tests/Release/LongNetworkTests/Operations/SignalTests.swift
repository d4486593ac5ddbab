// Signals that arrive while a node starts, or while it restarts itself after a state sync.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct SignalTests {
    /// Node 0 is the validator. Node 1 is an observer, and is stopped.
    private let devnet: Devnet

    init() throws {
      devnet = try Devnet(["--validators", "1", "--observers", "1", "--no-instruments"], nodes: 2)
      #expect(devnet.signal(SIGTERM, 1))
    }

    private func startObserver() throws -> ForegroundNode {
      try ForegroundNode(devnet.home(1) + "/novation.toml", log: devnet.folder.path("observer"))
    }

    private var observerAnswers: Bool { devnet.api(1).get("/healthz").status == 200 }

    /// Sends SIGHUP every millisecond until `isDone` holds. False if the node ends first or time runs out.
    private func reloadRepeatedly(_ node: ForegroundNode, until isDone: () -> Bool) -> Bool {
      let deadline: Double = Moment.now + Timeout.hang
      while node.exitCode == nil, Moment.now < deadline {
        for _ in 0..<20 {
          node.send(SIGHUP)
          usleep(1_000)
        }
        if isDone() { return true }
      }
      return false
    }

    @Test func aReloadDuringStartUpIsAppliedOnceTheNodeServes() throws {
      defer { devnet.tearDown() }
      // The node reads its password from a pipe, so it stays in start-up until the test writes to it.
      let pipe: String = devnet.folder.path("pipe")
      try #require(mkfifo(pipe, 0o600) == 0)
      devnet.folder.write("password", "a password for this test\n")
      let made: Program.Result = devnet.run(
        ["key", "new", "observer", "--password-file", devnet.folder.path("password"), "--json"])
      try #require(made.code == 0, made.summary)
      try devnet.configure(1, devnet.home(1) + "/identity.key", made.json["path"].text)
      try devnet.configure(1, "password_file = \"\"", "password_file = \"\(pipe)\"")
      try FileManager.default.removeItem(atPath: devnet.home(1) + "/ledger")

      let node: ForegroundNode = try startObserver()
      var writer: Int32 = -1
      let isReading: Bool = Moment.wait {
        writer = open(pipe, O_WRONLY | O_NONBLOCK | O_CLOEXEC)
        return writer >= 0
      }
      try #require(isReading, node.summary)
      // A reader of our own: writing to a node that has died must not raise SIGPIPE here.
      let reader: Int32 = open(pipe, O_RDONLY | O_NONBLOCK | O_CLOEXEC)
      defer { close(reader) }
      try devnet.configure(1, "level = \"info\"", "level = \"debug\"")
      node.send(SIGHUP)
      let password: String = devnet.folder.read("password")
      #expect(write(writer, password, password.utf8.count) == password.utf8.count)
      close(writer)
      _ = Moment.wait { node.exitCode != nil || node.log.contains("log.level=debug") }
      #expect(node.log.contains("log.level=debug") && observerAnswers, node.summary)
    }

    @Test func theRestartAfterAStateSyncSurvivesReloadsAndObeysAStop() throws {
      defer { devnet.tearDown() }
      #expect(devnet.signal(SIGTERM, 0))
      try devnet.configure(0, "history = \"full\"", "history = \"pruned\"")
      try devnet.configure(0, "keep_blocks = 1000000", "keep_blocks = 100")
      try devnet.configure(0, "heartbeat = \"1s\"", "heartbeat = \"100ms\"")
      #expect(devnet.restart(0).code == 0, devnet.logs())
      try devnet.grow(beyond: 110, on: 0)
      try #require(Moment.wait { devnet.api(0).get("/v1/blocks/3").status == 404 && devnet.api(0).height > 100 })
      try expectReloadsAreSurvived()
      try expectAStopCancelsTheRestart()
    }

    /// An observer without a ledger that serves but has not heard from the validator yet; `prepare` runs at that point.
    private func beginStateSync(prepare: () -> Void = {}) throws -> ForegroundNode {
      try FileManager.default.removeItem(atPath: devnet.home(1) + "/ledger")
      let validator: pid_t = try #require(devnet.pid(0))
      kill(validator, SIGSTOP)
      defer { kill(validator, SIGCONT) }
      let node: ForegroundNode = try startObserver()
      try #require(Moment.wait { observerAnswers }, node.summary)
      prepare()
      return node
    }

    private func expectReloadsAreSurvived() throws {
      let node: ForegroundNode = try beginStateSync()
      let restarted: Bool = reloadRepeatedly(node) { node.log.components(separatedBy: "node started").count > 2 }
      #expect(restarted, node.summary)
      guard restarted else { return }
      #expect(Moment.wait { devnet.api(1).height > 100 }, node.summary)
      node.send(SIGTERM)
      #expect(node.waitForExit() == 0, node.summary)
    }

    private func expectAStopCancelsTheRestart() throws {
      // An unfinished request keeps the node in its graceful shutdown for two seconds.
      var client: Socket?
      let node: ForegroundNode = try beginStateSync {
        client = Socket(unix: devnet.socket(1))
        client?.send(
          "POST /v1/transactions HTTP/1.1\r\nHost: node\r\nContent-Type: application/json\r\nContent-Length: 9\r\n\r\n{"
        )
      }
      defer { withExtendedLifetime(client) {} }
      let isRestarting = Moment.wait(every: 0.02) {
        Socket(unix: devnet.socket(1)) == nil || node.log.components(separatedBy: "node started").count > 2
      }
      try #require(isRestarting, node.summary)
      node.send(SIGTERM)
      // On a slow machine the signal may reach the new program instead, which it ends outright.
      let code: Int32? = node.waitForExit()
      #expect(code == 0 || code == 128 + SIGTERM, node.summary)
    }
  }
}
