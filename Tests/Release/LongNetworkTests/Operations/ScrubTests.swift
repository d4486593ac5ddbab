// One flipped bit in a stopped node's file, and what the node makes of it.

import Foundation
import Glibc
import Primitives
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ScrubTests {
    /// Flips a bit wherever the file has these bytes, since free pages may hold copies.
    private func flip(_ bytes: [UInt8], offset: Int, in path: String) throws {
      var file = try Data(contentsOf: URL(fileURLWithPath: path))
      var start = 0
      while let found = file.range(of: Data(bytes), in: start..<file.count) {
        file[found.lowerBound + offset] ^= 1
        start = found.upperBound
      }
      try #require(start > 0)
      try file.write(to: URL(fileURLWithPath: path))
    }

    /// Stops node 0, and damages every compressed run of its blocks, which begin like any zstd frame. Block 30 is among them.
    private func damageBlocks(of devnet: Devnet) throws {
      try devnet.grow(beyond: 70, on: 0)
      try #require(devnet.signal(SIGTERM, 0))
      let path = devnet.home(0) + "/ledger/state/ledger.mdb"
      let file = try Data(contentsOf: URL(fileURLWithPath: path))
      var frames: [[UInt8]] = []
      for page in stride(from: 16 + 8, to: file.count - 64, by: 4096)
      where file[page...].starts(with: [0x28, 0xb5, 0x2f, 0xfd]) {
        frames.append(Array(file[page..<page + 64]))
      }
      // The newest block must be in none of them.
      try #require(devnet.restart(0).code == 0 && devnet.advances([0]) && devnet.signal(SIGTERM, 0), devnet.logs())
      for frame in Set(frames) { try flip(frame, offset: 40, in: path) }
    }

    private func metric(_ name: String, _ devnet: Devnet) -> Double {
      (try? Exposition(devnet.api(0).get("/metrics").body))?.value("novation_" + name) ?? -1
    }

    private func damageWarning(_ devnet: Devnet) -> String? {
      devnet.api(0).status["warnings"].list.map(\.text).first { $0.hasPrefix("damage: ") }
    }

    private func keepFewBlocks(_ devnet: Devnet) throws {
      try devnet.configure(0, "history = \"full\"", "history = \"pruned\"")
      try devnet.configure(0, "keep_blocks = 1000000", "keep_blocks = 100")
    }

    @Test func scrub3_blocksAndRecordsComeBackFromThePeers() throws {
      let devnet = try Devnet(Devnet.lively)
      defer { devnet.tearDown() }
      try damageBlocks(of: devnet)
      try #require(devnet.restart(0).code == 0, devnet.logs())
      let isHealed = Moment.wait { metric("damage_repaired_total", devnet) > 0 && metric("damaged_items", devnet) == 0 }
      #expect(isHealed && devnet.log(0).contains("found damage"), devnet.logs())
      let (own, other) = (devnet.api(0).get("/v1/blocks/30"), devnet.api(1).get("/v1/blocks/30"))
      #expect(own.status == 200 && own.json["stateRoot"] == other.json["stateRoot"])
      let doctor = devnet.run(["doctor", "--config", devnet.home(0) + "/novation.toml"])
      #expect(doctor.code == 0 && !devnet.log(0).contains("quarantining"), doctor.summary)

      try #require(devnet.signal(SIGTERM, 0))
      let account = try #require(Hex.decode(devnet.account("bob")))
      try flip(account, offset: 31, in: devnet.home(0) + "/ledger/state/ledger.mdb")
      #expect(devnet.restart(0).code == 0 && devnet.log(0).contains("quarantining"), devnet.logs())
      #expect(devnet.advances([0, 1]) && devnet.agrees(), devnet.logs())
    }

    /// The records still have the right root, so only the comparison of checksums can find this.
    @Test func aStartFindsARecordWhoseChecksumAloneRotted() throws {
      let devnet = try Devnet(Devnet.lively)
      defer { devnet.tearDown() }
      try #require(devnet.signal(SIGTERM, 0))
      // The key is the number of the accounts' table and the account, and the checksum follows it.
      let key = [2] + (try #require(Hex.decode(devnet.account("bob"))))
      try flip(key, offset: key.count, in: devnet.home(0) + "/ledger/state/ledger.mdb")
      #expect(devnet.restart(0).code == 0 && devnet.log(0).contains("quarantining"), devnet.logs())
    }

    @Test func scrub4_aLostBlockIsReportedSkippedAndPruned() throws {
      let devnet = try Devnet(["--validators", "1"] + Devnet.lively, nodes: 1)
      defer { devnet.tearDown() }
      try damageBlocks(of: devnet)
      try devnet.configure(0, "# account_history = \"auto\"", "account_history = \"always\"")
      try #require(devnet.restart(0).code == 0, devnet.logs())
      #expect(Moment.wait { devnet.log(0).contains("the account history starts again") }, devnet.logs())
      let warning = try #require(damageWarning(devnet))
      #expect(warning.contains("ledger.mdb") && warning.contains("novation restore"))
      #expect(metric("damaged_items", devnet) > 0)
      let height = devnet.api(0).height
      try #require(devnet.signal(SIGTERM, 0))
      try keepFewBlocks(devnet)
      try #require(devnet.restart(0).code == 0, devnet.logs())
      try devnet.grow(beyond: height + 110, on: 0)
      #expect(Moment.wait { devnet.api(0).get("/v1/blocks/\(height)").status == 404 }, devnet.logs())
      #expect(Moment.wait { metric("damaged_items", devnet) == 0 }, devnet.logs())
      let doctor = devnet.run(["doctor", "--config", devnet.home(0) + "/novation.toml"])
      #expect(doctor.code == 0, doctor.summary)
    }

    @Test func scrub1_servingAPeerReportsTheBlock() throws {
      let devnet = try Devnet(["--validators", "1", "--observers", "1"] + Devnet.lively, nodes: 2)
      defer { devnet.tearDown() }
      try #require(devnet.signal(SIGTERM, 1))
      try FileManager.default.removeItem(atPath: devnet.home(1) + "/ledger")
      try damageBlocks(of: devnet)
      try devnet.configure(0, "# scrub_percent = 1", "scrub_percent = 0")
      try #require(devnet.restart(0).code == 0 && devnet.restart(1).code == 0, devnet.logs())
      #expect(devnet.advances([0, 1]), devnet.logs())
      #expect(Moment.wait { damageWarning(devnet) != nil && devnet.log(0).contains("found damage") }, devnet.logs())
      #expect(metric("scrub_passes_total", devnet) == 0)
    }

    @Test func scrub2_theAccountHistoryIsRebuilt() throws {
      let devnet = try Devnet(["--validators", "1"] + Devnet.lively, nodes: 1)
      defer { devnet.tearDown() }
      let before = devnet.ask(["pnl", "bob"])
      try #require(before.code == 0 && devnet.signal(SIGTERM, 0), before.summary)
      let account = try #require(Hex.decode(devnet.account("bob")))
      try flip(account, offset: 31, in: devnet.home(0) + "/ledger/state/accounts.mdb")
      try #require(devnet.restart(0).code == 0, devnet.logs())
      #expect(Moment.wait { metric("damage_repaired_total", devnet) == 1 }, devnet.logs())
      #expect(devnet.ask(["pnl", "bob"]).json["reconciliation"] == before.json["reconciliation"])
      #expect(damageWarning(devnet) == nil)
    }
  }
}
