// A start, and the commands that read a stopped node or a backup, on a disk that cannot read a page.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .enabled(if: FaultyDisk.isAvailable, FaultyDisk.requirement)) struct BadSectorStartTests {
    private let network: BadSectorNetwork

    init() throws { network = try BadSectorNetwork(validators: 1) }

    /// One page of each kind without which a node cannot start.
    private static let positions: [@Sendable (LedgerPages) throws -> Range<Int>] = [
      { _ in LedgerPages.pageBytes..<2 * LedgerPages.pageBytes },
      { try $0.first(.leaf, of: LedgerPages.freeList) },
      { try $0.first(.leaf, of: LedgerPages.tableList) },
      { try $0.first(.branch, of: "records") },
      { try $0.last(.leaf, of: "records") },
      { try $0.last(.leaf, of: "blocks") },
      { try $0.first(.leaf, of: "transactions") },
    ]

    /// Starts the node, and ends the fault once the log has all these words. The node must then go on as if nothing had been.
    private func expectRecovery(afterLogging words: String...) throws {
      let check = network.run("start", "--check")
      #expect(check.code == 0, check.summary)
      let node = try network.launch()
      #expect(Moment.wait { words.allSatisfy(node.log.contains) || node.exitCode != nil }, node.summary)
      try network.disk.heal()
      try #require(node.exitCode == nil && Moment.wait { node.log.contains("node started") }, node.summary)
      #expect(network.devnet.advances([0]) && network.quarantined.isEmpty, node.summary)
      #expect(!node.log.contains("journal is") && !node.log.contains("without a key share"), node.summary)
      node.send(SIGTERM)
      try #require(node.waitForExit() == 0, node.summary)
    }

    private func expectRefusal(_ result: Program.Result, naming place: String) {
      #expect(result.code == 1 && result.error.contains(place), result.summary)
    }

    @Test func scrub8_aStartWaitsForEveryKindOfPage() throws {
      defer { network.tearDown() }
      try network.grow(until: "transactions", hasLeaves: 1)
      for position in Self.positions {
        let place = try network.spoil(position(network.pages()))
        let finding = network.finding("ledger")
        #expect(finding.contains(place) && finding.contains("novation restore"), "\(finding)")
        try expectRecovery(afterLogging: place, "restore")
      }
    }

    @Test func scrub8_anUnreadableJournalIsNeitherCutNorReplaced() throws {
      defer { network.tearDown() }
      let path = network.path(BadSectorNetwork.journal)
      for isInHeader in [true, false] {
        let lastUsed = try #require(Data(contentsOf: URL(fileURLWithPath: path)).lastIndex { $0 != 0 })
        let start = isInHeader ? 0 : lastUsed - lastUsed % LedgerPages.pageBytes
        let place = try network.spoil(start..<start + LedgerPages.pageBytes, of: BadSectorNetwork.journal)
        let finding = network.finding("journal")
        #expect(finding.contains(place) && finding.contains("mv \(path) "), "\(finding)")
        try expectRecovery(afterLogging: place, "mv \(path) ")
      }
    }

    @Test func scrub8_aKeyShareOutlastsAPassingFault() throws {
      defer { network.tearDown() }
      try network.spoil(0..<LedgerPages.pageBytes, of: "shares")
      try expectRecovery(afterLogging: network.path("shares"))
    }

    @Test func scrub6_anUnreadableLockFileIsReplaced() throws {
      defer { network.tearDown() }
      try network.spoil(0..<LedgerPages.pageBytes, of: BadSectorNetwork.ledger + "-lock")
      try network.start()
      #expect(network.devnet.advances([0]) && network.disk.failedReads > 0 && network.quarantined.isEmpty)
    }

    @Test func scrub6_commandsNameThePageAndLeaveNothingBehind() throws {
      defer { network.tearDown() }
      let target = network.devnet.folder.path("out")
      let pages = try network.pages()
      var place = try network.spoil(pages.last(.leaf, of: "records"))
      expectRefusal(network.run("snapshot", "--to", target), naming: place)
      expectRefusal(network.run("export-state", "--out", target), naming: place)
      expectRefusal(network.run("report", "daily", "--cut-off", "now", "--into", target + "-reports"), naming: place)
      try network.disk.heal()
      place = try network.spoilOldBlocks()
      expectRefusal(network.run("backup", "--to", target), naming: place)
      #expect(
        !FileManager.default.fileExists(atPath: target) && !FileManager.default.fileExists(atPath: target + ".partial"))
      let incomplete = network.run("backup", "--into", target)
      #expect(incomplete.code == 1 && (incomplete.output + incomplete.error).contains(place), incomplete.summary)

      try network.devnet.keepFewBlocks("node0")
      expectRefusal(network.run("prune", "--compact"), naming: place)
      try network.disk.heal()
      let doctor = network.run("doctor")
      #expect(doctor.code == 0, doctor.summary)
    }

    @Test func scrub6_anUnreadableBackupIsNeitherRestoredNorDeleted() throws {
      defer { network.tearDown() }
      let folder = network.path("backups")
      try #require(network.run("backup", "--into", folder).code == 0)
      let name = try #require(
        FileManager.default.contentsOfDirectory(atPath: folder).first { $0.hasPrefix("novation-") })
      let ledger = "backups/\(name)/state/ledger.mdb"
      let faults = [
        (ledger, try network.pages(of: ledger).first(.largeValue, of: "blocks")),
        (ledger, try network.pages(of: ledger).first(.branch, of: "records")),
        ("backups/\(name)/../history/\(name)", 0..<LedgerPages.pageBytes),
      ]
      for (file, bytes) in faults {
        let place = try network.spoil(bytes, of: file)
        expectRefusal(network.run("restore", "--from", folder + "/" + name), naming: place)
        try network.disk.heal()
      }

      try network.spoil(0..<LedgerPages.pageBytes, of: "backups/\(name)/backup.json")
      let next = network.run("backup", "--into", folder, "--keep", "1")
      #expect(next.code == 0 && next.output.contains("kept beyond --keep: \(name)"), next.summary)
      try network.disk.heal()
      let restored = network.run("restore", "--from", folder + "/" + name)
      #expect(restored.code == 0, restored.summary)
    }
  }
}
