// Care of a node: what is wrong is found and named, a backup is verified before it replaces anything, and a node
// restored from an old one comes back without ever voting twice.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct CareTests: CareFixture {
    let devnet: Devnet
    let config: String
    private let database: String
    private let journal: String

    init() throws {
      devnet = try Devnet()
      config = devnet.home(3) + "/novation.toml"
      database = devnet.home(3) + "/ledger/state/ledger.mdb"
      journal = devnet.home(3) + "/ledger/journal"
    }

    @Test func backupDamageRestoreAndReturn() throws {
      defer { devnet.tearDown() }
      let future = try devnet.future()
      #expect(devnet.place("buy", future.name, "0.01", at: future.low).code == 0)
      #expect(devnet.advances([3]), devnet.logs())

      let running = devnet.run(["doctor", "--config", config, "--json"])
      #expect(running.code == 0 && running.output.contains("in use, not read"), running.summary)
      #expect(devnet.signal(SIGTERM, 3))
      let well = doctor()
      #expect(well.code == 0, well.text)
      for check in ["configuration", "genesis", "disk", "ledger", "certificate", "journal", "clock"] {
        #expect(well.findings[check] == "fine", well.text)
      }

      let backup = devnet.home(3) + "/../backup"
      let made = devnet.run(["backup", "--config", config, "--to", backup, "--json"])
      #expect(made.code == 0 && made.json["certifiedHeight"].integer > 0, made.summary)
      #expect(!FileManager.default.fileExists(atPath: backup + "/journal"))
      let again = devnet.run(["backup", "--config", config, "--to", backup])
      #expect(again.code == 1 && again.error.contains("exists"), again.summary)

      // The node goes on and votes, so that the backup is old.
      #expect(devnet.restart(3).code == 0)
      #expect(devnet.place("buy", future.name, "0.02", at: future.low, node: 3).code == 0)
      #expect(devnet.advances([3]), devnet.logs())
      #expect(devnet.signal(SIGTERM, 3))

      let size = try #require(
        try FileManager.default.attributesOfItem(atPath: database)[.size] as? UInt64)
      // Past the two pages that LMDB heals by itself.
      for page in stride(from: UInt64(3), to: min(size / 4096, 60), by: 1) {
        try overwrite(database, at: page * 4096 + 2000, [UInt8](repeating: 0xa5, count: 64))
      }
      let ill = doctor()
      #expect(ill.code == 1 && ill.findings["ledger"] == "bad", ill.text)

      // A copy that was tampered with replaces nothing.
      let forged = backup + "-forged"
      try FileManager.default.copyItem(atPath: backup, toPath: forged)
      try overwrite(forged + "/state/ledger.mdb", at: 3 * 4096 + 2000, [UInt8](repeating: 0xa5, count: 64 * 1024))
      let refused = devnet.run(["restore", "--config", config, "--from", forged])
      #expect(refused.code == 1, refused.summary)
      #expect(FileManager.default.fileExists(atPath: journal), "nothing was touched")

      let restored = devnet.run(["restore", "--config", config, "--from", backup, "--json"])
      #expect(restored.code == 0, restored.summary)
      #expect(restored.json["restored"]["height"].integer == made.json["height"].integer)
      #expect(FileManager.default.fileExists(atPath: restored.json["kept"].text))
      #expect(doctor().findings["journal"] == "fine", "what it has promised stays with it")

      #expect(devnet.restart(3).code == 0)
      #expect(devnet.advances([0, 1, 2, 3]), devnet.logs())
      #expect(devnet.agrees(), devnet.logs())
    }
  }
}
