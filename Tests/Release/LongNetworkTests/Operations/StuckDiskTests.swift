// Real nodes and services on a disk that stops answering, is slow, or refuses writes, and then recovers.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .enabled(if: FaultyDisk.isAvailable, FaultyDisk.requirement)) struct StuckDiskTests {
    private static let prefix: String = "the disk does not answer: "

    /// A node of a devnet that runs as the test's child, with its log and its service manager on a sound disk.
    private final class Patient {
      let disk: FaultyDisk
      let process: StalledProcess
      let manager: NotifySocket
      let api: API

      /// Puts the faulty disk over `folder` of the node's home.
      init(_ node: Int, of devnet: Devnet, folder: String = "/ledger") throws {
        try #require(devnet.signal(SIGTERM, node))
        let socket: String = devnet.folder.path("patient.sock")
        let text: String = TemporaryFolder.contents(of: devnet.home(node) + "/novation.toml")
        try devnet.configure(
          node, String(try #require(text.firstMatch(of: /\nsocket = ".*"/)).0), "\nsocket = \"\(socket)\"")
        api = API(socket: socket)
        manager = try #require(NotifySocket(path: devnet.folder.path("notify")))
        disk = try FaultyDisk(over: devnet.home(node) + folder)
        process = try StalledProcess(
          ["start", "--config", devnet.home(node) + "/novation.toml"], in: devnet.folder,
          environment: ["NOTIFY_SOCKET=\(devnet.folder.path("notify"))", "WATCHDOG_USEC=30000000"])
      }

      var summary: Comment { Comment(rawValue: String(process.readLog().suffix(3000))) }
      var warning: String? { api.warnings.first { $0.hasPrefix(StuckDiskTests.prefix) } }

      func becomesReady() -> Bool { Moment.wait { api.get("/readyz").status == 200 } }

      func stop() {
        try? disk.release()
        kill(process.pid, SIGTERM)
        #expect(process.waitForExit() == 0, summary)
        disk.unmount()
      }
    }

    private func doctor(_ node: Int, of devnet: Devnet) -> (result: Program.Result, disk: JSON) {
      let result = devnet.run(["doctor", "--config", devnet.home(node) + "/novation.toml", "--json"])
      return (result, result.json["findings"].list.last { $0["check"].text == "disk" } ?? .null)
    }

    private func expectNamed(_ task: String, by patient: Patient, node: Int, of devnet: Devnet) throws {
      let directory: String = patient.disk.directory
      try #require(Moment.wait { patient.warning?.contains(task) == true }, patient.summary)
      let warning: String = try #require(patient.warning)
      #expect(warning.contains(directory) && warning.contains(/has waited for \d+ s/), "\(warning)")
      #expect(warning.contains("journalctl -k") && patient.api.warnings.first?.hasPrefix(Self.prefix) == true)
      let ready = patient.api.get("/readyz")
      #expect(ready.status == 503 && ready.body.contains(Self.prefix) && ready.body.contains(directory), ready.summary)
      #expect(patient.api.metric("novation_disk_stuck") == 1)
      #expect(patient.api.metric("novation_ledger_bytes") ?? 0 > 0)
      #expect(Moment.wait { patient.process.readLog().contains("error storage: " + Self.prefix) }, patient.summary)
      #expect(Moment.wait { patient.manager.receive()?.hasPrefix("WATCHDOG=1\nSTATUS=" + Self.prefix) == true })
      let (result, finding) = doctor(node, of: devnet)
      #expect(result.code == 1 && finding["state"].text == "bad", result.summary)
      #expect(finding["detail"].text.contains(directory) && finding["advice"].text.contains("journalctl -k"))
    }

    private func expectRecovery(of patient: Patient, node: Int, of devnet: Devnet) throws {
      let goal: Int = devnet.api(0).height + 3
      try patient.disk.release()
      #expect(Moment.wait { patient.api.status["storedHeight"].integer >= goal }, patient.summary)
      #expect(patient.becomesReady() && patient.warning == nil, patient.summary)
      #expect(patient.api.metric("novation_disk_stuck") == 0)
      #expect(Moment.wait { patient.process.readLog().contains("storage: recovered") }, patient.summary)
      #expect(Moment.wait { devnet.api(0).status["storedHeight"].integer >= goal })
      let roots = [patient.api, devnet.api(0)].map { $0.get("/v1/blocks/\(goal)").json["stateRoot"].text }
      #expect(roots[0].count == 64 && roots[0] == roots[1])
      let (result, finding) = doctor(node, of: devnet)
      #expect(result.code == 0 && finding["state"].text != "bad", result.summary)
    }

    @Test func aValidatorNamesItsDiskAndVotesAgain() throws {
      let devnet = try Devnet(["--no-instruments"])
      defer { devnet.tearDown() }
      let patient = try Patient(3, of: devnet)
      defer { patient.stop() }
      try #require(patient.becomesReady(), patient.summary)
      try patient.disk.hold(.sync)
      try expectNamed("the journal", by: patient, node: 3, of: devnet)
      try expectRecovery(of: patient, node: 3, of: devnet)
      // Three of four need its vote.
      try #require(devnet.signal(SIGTERM, 2))
      #expect(devnet.advances([0, 1]), patient.summary)
    }

    @Test func anObserverAnswersWhileEveryCallHangs() throws {
      let devnet = try Devnet(["--validators", "1", "--observers", "1", "--no-instruments"], nodes: 2)
      defer { devnet.tearDown() }
      let patient = try Patient(1, of: devnet)
      defer { patient.stop() }
      try #require(patient.becomesReady(), patient.summary)
      try patient.disk.hold(.sync, .write, .read)
      try expectNamed("a commit of the ledger", by: patient, node: 1, of: devnet)
      try expectRecovery(of: patient, node: 1, of: devnet)
    }

    @Test func aKeyShareThatWaitsHoldsBackTheVotesButNotTheStatus() throws {
      let devnet = try Devnet(["--no-instruments", "--epoch-blocks", "64"] + Devnet.lively)
      defer { devnet.tearDown() }
      let patient = try Patient(3, of: devnet, folder: "")
      defer { patient.stop() }
      try #require(patient.becomesReady(), patient.summary)
      try patient.disk.hold(.sync, inPathsWith: "shares")
      try #require(Moment.wait { patient.warning != nil }, patient.summary)
      func activity() -> [Double?] {
        ["novation_journal_write_seconds_count", "novation_stored_height", "novation_view"].map {
          patient.api.metric($0)
        }
      }
      let before: [Double?] = activity()
      try expectNamed("the file shares", by: patient, node: 3, of: devnet)
      #expect(devnet.advances([0, 1, 2]) && activity() == before && !before.contains(nil))
      try expectRecovery(of: patient, node: 3, of: devnet)
      try #require(devnet.signal(SIGTERM, 2))
      #expect(devnet.advances([0, 1]), patient.summary)
    }

    @Test func aSlowDiskIsNotStuck() throws {
      let devnet = try Devnet(["--validators", "1", "--observers", "1", "--no-instruments"], nodes: 2)
      defer { devnet.tearDown() }
      let patient = try Patient(1, of: devnet)
      defer { patient.stop() }
      try #require(patient.becomesReady(), patient.summary)
      // A commit has two syncs, so it takes longer than any single request may.
      try patient.disk.delaySyncs(seconds: 3)
      let before: Int = patient.disk.heldCalls
      _ = Moment.wait {
        let ready = patient.api.get("/readyz")
        #expect(!ready.body.contains(Self.prefix), ready.summary)
        return patient.disk.heldCalls >= before + 6
      }
      #expect(doctor(1, of: devnet).result.code == 0)
      #expect(!patient.process.readLog().contains(Self.prefix), patient.summary)
    }

    @Test func doctorAndStartNameTheDiskOfAStoppedNode() throws {
      let devnet = try Devnet(["--validators", "1", "--no-instruments"], nodes: 1)
      defer { devnet.tearDown() }
      try #require(devnet.signal(SIGTERM, 0))
      let disk = try FaultyDisk(over: devnet.home(0) + "/ledger")
      defer { disk.unmount() }
      for call in [FaultyDisk.Call.sync, .read] {
        try disk.release()
        try disk.hold(call)
        let (result, finding) = doctor(0, of: devnet)
        #expect(result.code == 1 && finding["detail"].text.hasPrefix(Self.prefix), result.summary)
        #expect(finding["detail"].text.contains(disk.directory), result.summary)
      }
      let configuration: String = devnet.home(0) + "/novation.toml"
      let check = try StalledProcess(["start", "--check", "--config", configuration], in: devnet.folder)
      #expect(Moment.wait { check.readLog().contains(Self.prefix) }, "\(check.readLog())")
      try disk.release()
      #expect(check.waitForExit() != nil)

      // Both take the ledger's lock, so the node starts after the check, as in its unit.
      try disk.hold(.read)
      let node = try ForegroundNode(configuration, log: devnet.folder.path("log"))
      #expect(Moment.wait { node.log.contains(Self.prefix) }, node.summary)
      try disk.release()
      #expect(Moment.wait { devnet.api(0).get("/readyz").status == 200 }, node.summary)
    }

    @Test(arguments: [(EROFS, "Read-only file system"), (ENOSPC, "No space left on device")])
    func aDiskThatRefusesWritesIsNamedAndLosesNothing(error: Int32, reason: String) throws {
      let devnet = try Devnet(["--validators", "1", "--no-instruments"], nodes: 1)
      defer { devnet.tearDown() }
      try #require(devnet.signal(SIGTERM, 0))
      let disk = try FaultyDisk(over: devnet.home(0) + "/ledger")
      defer { disk.unmount() }
      func start() throws -> ForegroundNode {
        try ForegroundNode(devnet.home(0) + "/novation.toml", log: devnet.folder.path("log"))
      }
      var node: ForegroundNode = try start()
      try #require(Moment.wait { devnet.api(0).get("/readyz").status == 200 }, node.summary)
      let height: Int = devnet.api(0).height
      try disk.refuseWrites(with: error)
      // The unit starts the node again after this exit code, however often.
      for _ in 0..<2 {
        #expect(node.waitForExit() == 1 && node.log.contains(reason) && node.log.contains(disk.directory), node.summary)
        node = try start()
      }
      #expect(node.waitForExit() == 1, node.summary)
      try disk.release()
      node = try start()
      #expect(Moment.wait { devnet.api(0).height > height + 2 }, node.summary)
      #expect(!devnet.api(0).warnings.contains { $0.contains("withheld") || $0.contains("quarantined") }, node.summary)
    }

    @Test func aShardServiceNamesTheDiskOfItsArchive() throws {
      let devnet = try Devnet(["--validators", "1", "--shards", "1", "--halt-period", "1h"], nodes: 1)
      defer { devnet.tearDown() }
      try devnet.end("shard0/watcher")
      let archive: String = devnet.folder.path("archive")
      mkdir(archive, 0o700)
      let disk = try FaultyDisk(over: archive)
      defer { disk.unmount() }
      try disk.hold(.write)
      let watcher = try RunningService(
        ["shard", "watch", "--shard", "shard0", "--socket", devnet.socket(0), "--key", devnet.keyPath("watcher")]
          + ["--dir", archive, "--from", devnet.document["shards"][0]["archive"].text], in: devnet.folder)
      #expect(watcher.logs("storage: " + Self.prefix) && watcher.log.contains("in \(archive) has"), watcher.summary)
      #expect(!watcher.isReady && watcher.has(problem: "duty"), watcher.summary)
      try disk.release()
      #expect(watcher.logs("storage: recovered") && Moment.wait { watcher.isReady }, watcher.summary)
      #expect(watcher.stop() == 0)
    }
  }
}
