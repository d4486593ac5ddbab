// A backup is good or says that it is not, never replaces a better one, and restores to no more than its source.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) final class BackupTests {
    private let devnet: Devnet
    private var configuration: String { devnet.home(0) + "/novation.toml" }
    private var ledger: String { devnet.home(0) + "/ledger/state/ledger.mdb" }
    private var accounts: String { devnet.home(0) + "/ledger/state/accounts.mdb" }
    private var folder: String { devnet.folder.path("copies") }

    init() throws { devnet = try Devnet(["--validators", "1"], nodes: 1) }

    deinit { devnet.tearDown() }

    private func run(_ arguments: String...) -> Program.Result {
      devnet.run(arguments + ["--config", configuration, "--json"])
    }

    private func backup(exiting code: Int32 = 0) throws -> JSON {
      let made = run("backup", "--into", folder, "--keep", "1")
      try #require(made.code == code, made.summary)
      return made.json
    }

    private func expectFolder(holds backups: JSON...) throws {
      let names = try FileManager.default.contentsOfDirectory(atPath: folder).filter { $0 != "history" }
      #expect(names.sorted().map { folder + "/" + $0 } == backups.map { $0["path"].text })
      let needed = backups.flatMap { $0["backup"]["history"].list.map { $0["file"].text } }
      #expect(try Set(FileManager.default.contentsOfDirectory(atPath: folder + "/history")) == Set(needed))
    }

    private func size(_ path: String) -> Int { FileManager.default.contents(atPath: path)?.count ?? 0 }

    /// Flips a bit wherever the file has these bytes, since free pages may have them too.
    private func damage(_ path: String, at pattern: Data) throws {
      var bytes = try Data(contentsOf: URL(fileURLWithPath: path))
      var start = 0
      while let found = bytes.range(of: pattern, in: start..<bytes.count) {
        bytes[found.upperBound - 1] ^= 1
        start = found.upperBound
      }
      try #require(start > 0, "\(path)")
      try bytes.write(to: URL(fileURLWithPath: path))
    }

    private func bytes(_ hex: String) -> Data {
      Data(stride(from: 0, to: hex.count, by: 2).compactMap { UInt8(hex.dropFirst($0).prefix(2), radix: 16) })
    }

    private func growAndStop(by blocks: Int) throws {
      if !devnet.isAlive(0) { try #require(devnet.restart(0).code == 0, devnet.logs()) }
      try devnet.grow(beyond: devnet.api(0).height + blocks, on: 0)
      try #require(devnet.signal(SIGTERM, 0))
    }

    @Test func aDamagedAccountHistoryNeverDisplacesItsLastCopy() throws {
      try #require(devnet.signal(SIGTERM, 0))
      try devnet.keepFewBlocks("node0")
      try devnet.configure(0, "\n[api]\n", "\n[api]\naccount_history = \"always\"\n")
      try #require(devnet.restart(0).code == 0, devnet.logs())
      try devnet.grow(beyond: 150, on: 0)
      try #require(Moment.wait { self.devnet.api(0).firstHeight > 1 })
      try growAndStop(by: 1)
      let good = try backup()

      try damage(accounts, at: bytes(devnet.chain))
      let ill = run("doctor")
      let finding = ill.json["findings"].list.first { $0["state"].text == "bad" } ?? .null
      #expect(ill.code == 1 && finding["detail"].text.contains(accounts), ill.summary)
      #expect(finding["advice"].text.contains("novation restore"), ill.summary)
      _ = try backup(exiting: 1)
      let incomplete = try backup(exiting: 1)
      #expect(incomplete["backup"]["missing"][0].text.contains(accounts))
      try expectFolder(holds: good, incomplete)
      for command in ["backup", "snapshot"] {
        let single = run(command, "--to", devnet.folder.path(command))
        #expect(single.code == 1 && single.error.contains(accounts), single.summary)
      }

      // The node goes on with the fresh ledger and a new history, which has less than the old one.
      let restored = run("restore", "--from", incomplete["path"].text)
      #expect(restored.code == 0 && restored.error.contains("incomplete"), restored.summary)
      try growAndStop(by: 5)
      try expectFolder(holds: good, backup())
      #expect(run("restore", "--from", good["path"].text).code == 0 && size(accounts) > 0)

      // Without its signature, the ledger vouches only for the state of a backup that must have had one.
      try FileManager.default.removeItem(atPath: good["path"].text + "/signature")
      try FileManager.default.removeItem(atPath: accounts)
      let stripped = run("restore", "--from", good["path"].text)
      #expect(stripped.code == 0 && stripped.error.contains("left out") && size(accounts) == 0, stripped.summary)
    }

    @Test func aDamagedBlockLeavesAnIncompleteBackupOfTheRest() throws {
      try growAndStop(by: 5)
      let good = try backup()
      try growAndStop(by: 250)
      let whole = try Data(contentsOf: URL(fileURLWithPath: ledger))
      // The key of the first piece of the first run.
      let key = try #require(whole.range(of: Data([0, 0, 0, 0, 0, 0, 0, 63, 2, 64, 0, 0, 0, 0])))
      try damage(ledger, at: firstRun(in: whole, after: key.upperBound))
      _ = try backup(exiting: 1)
      let incomplete = try backup(exiting: 1)
      #expect(incomplete["backup"]["history"][0]["firstHeight"].integer == 64)
      try expectFolder(holds: good, incomplete)
      let single = run("backup", "--to", devnet.folder.path("single"))
      #expect(single.code == 1 && single.error.contains(ledger), single.summary)
      #expect(!FileManager.default.fileExists(atPath: devnet.folder.path("single.partial")))

      try whole.write(to: URL(fileURLWithPath: ledger))
      let repaired = try backup()
      #expect(repaired["backup"]["history"][0]["firstHeight"] == .number(0))
      try expectFolder(holds: repaired)
    }

    /// The beginning of a large value, whose page number follows its key.
    private func firstRun(in file: Data, after key: Int) -> Data {
      let page = file[key..<key + 4].reversed().reduce(0) { $0 << 8 | Int($1) }
      return Data(file.dropFirst(page * 4096 + 16).prefix(32))
    }

    @Test func aRestoreIsNoLargerThanItsSource() throws {
      try growAndStop(by: 400)
      let first = try backup()
      try growAndStop(by: 200)
      let (second, source) = (try backup(), size(ledger))
      #expect(first["backup"]["history"][0]["bytes"].integer + second["newBytes"].integer <= source)
      #expect(run("restore", "--from", second["path"].text).code == 0 && size(ledger) <= source)

      // A history file may still have blocks that the node has pruned.
      try devnet.keepFewBlocks("node0")
      let pruned = run("prune", "--compact", "--keep-blocks", "400").json["bytesAfter"].integer
      let third = try backup()
      #expect(third["backup"]["history"].list.count == 2)
      #expect(run("restore", "--from", third["path"].text).code == 0 && size(ledger) <= pruned)
      try growAndStop(by: 5)
    }

    @Test func theDoctorNamesEachDamagedFile() throws {
      try #require(Moment.wait { self.size(self.devnet.home(0) + "/probes") > 0 })
      try growAndStop(by: 5)
      for name in ["probes", "shares", "identity.key", "ledger/journal", "ledger/holds.json", "ledger/checkpoint-3"] {
        let file = URL(fileURLWithPath: devnet.home(0) + "/" + name)
        let whole = try? Data(contentsOf: file)
        var damaged = whole ?? Data(repeating: 7, count: 100)
        damaged[name == "identity.key" ? damaged.count - 5 : 20] ^= 1
        try damaged.write(to: file)
        let ill = run("doctor")
        let findings = ill.json["findings"].list.filter { !$0["advice"].text.isEmpty }
        #expect(findings.contains { ($0["detail"].text + $0["advice"].text).contains(file.path) }, ill.summary)
        #expect(try Data(contentsOf: file) == damaged)
        try whole?.write(to: file)
      }
    }
  }
}
