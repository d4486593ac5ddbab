// BACKUP-1 on real files: somebody without any key of the network moves 900,000 USD in a copy of a snapshot.

import Execution
import Foundation
import Glibc
import Ledger
import Primitives
import Simulator
import Sodium
import Storage
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) final class ForgedBackupTests {
    private let devnet: Devnet
    private var config: String { devnet.home(3) + "/novation.toml" }
    private var honest: String { devnet.folder.path("honest") }
    private var forged: String { devnet.folder.path("forged") }

    init() throws { devnet = try Devnet() }

    deinit { devnet.tearDown() }

    @Test func backup1_anEditedSnapshotIsNeverServed() throws {
      let older = try invite("older")
      try #require(devnet.advances([3]), devnet.logs())
      try #require(devnet.run(["snapshot", "--config", config, "--to", honest]).code == 0)
      try forge()
      try #require(devnet.advances([0, 3], by: 5), devnet.logs())
      let newer = try invite("newer")
      try #require(devnet.signal(SIGTERM, 3))

      // With the signature of the true one, without any, and against the node's ledger.
      expect(restore(forged), exits: 1, "altered after it was signed")
      expect(verify(forged), exits: 1, "altered after it was signed")
      try FileManager.default.removeItem(atPath: forged + "/signature")
      expect(restore(forged), exits: 1, "this node's ledger has another block or state")
      expect(verify(forged, "--config", config), exits: 1, "may be forged")

      try FileManager.default.removeItem(atPath: devnet.home(3) + "/ledger/state")
      expect(restore(forged), exits: 1, "nothing vouches")
      expect(restore(forged, "--invitation", older), exits: 1, "nothing vouches")
      expect(verify(forged), exits: 4, "nothing vouches")
      #expect(!FileManager.default.fileExists(atPath: devnet.home(3) + "/ledger/state"))

      // The true one is good only for whoever knows its signer.
      expect(verify(honest), exits: 4, "anybody can sign")
      expect(verify(honest, "--signer", devnet.home(0) + "/identity.key"), exits: 4, "not the trusted key")
      expect(verify(honest, "--signer", devnet.home(3) + "/identity.key"), exits: 0, "vouched for by the signature")
      expect(verify(honest, "--invitation", older), exits: 0, "vouched for by the invitation")

      // Only the blocks up to a newer invitation can expose the forgery, and until then it goes nowhere.
      expect(restore(forged, "--invitation", newer), exits: 0, "not confirmed yet")
      for command in [["backup", "--to"], ["export-state", "--out"]] {
        expect(devnet.run(command + [devnet.folder.path("laundered"), "--config", config]), exits: 1, "unconfirmed")
      }
      try #require(FileManager.default.fileExists(atPath: devnet.home(3) + "/ledger/state"))
      try expectNothingServed()

      expect(restore(honest), exits: 0, "vouched for by the signature")
      #expect(devnet.restart(3).code == 0 && devnet.advances([0, 1, 2, 3]) && devnet.agrees(), devnet.logs())
    }

    /// The true blocks do not follow from the forged state, so the node never reaches the invitation's block.
    private func expectNothingServed() throws {
      let start = #""$0" start --config "$1/novation.toml" > "$1/forged.log" 2>&1 & echo $! > "$1/pid""#
      try #require(Program.runTool(["bash", "-c", start, try #require(Program.path), devnet.home(3)]).code == 0)
      try #require(
        Moment.wait { self.devnet.api(3).status["warnings"].list.contains { $0.text.hasPrefix("unconfirmed") } })
      #expect(devnet.advances([0], by: 10), devnet.logs())
      #expect(devnet.api(3).get("/v1/accounts/\(devnet.account("bob"))?consistency=local").status == 503)
      try #require(devnet.signal(SIGTERM, 3))
    }

    private func invite(_ name: String) throws -> String {
      let invited = devnet.ask(["invite"])
      try #require(invited.code == 0, invited.summary)
      try invited.json["invitation"].text.write(toFile: devnet.folder.path(name), atomically: false, encoding: .utf8)
      return devnet.folder.path(name)
    }

    private func restore(_ path: String, _ options: String...) -> Program.Result {
      devnet.run(["restore", "--config", config, "--from", path] + options)
    }

    private func verify(_ path: String, _ options: String...) -> Program.Result {
      devnet.run(["backup", "verify", path] + options)
    }

    private func expect(
      _ result: Program.Result, exits code: Int32, _ words: String, at location: SourceLocation = #_sourceLocation
    ) {
      #expect(
        result.code == code && (result.output + result.error).contains(words), result.summary, sourceLocation: location)
    }

    private func forge() throws {
      let chain = try #require(Digest(hex: devnet.chain))
      try FileManager.default.copyItem(atPath: honest, toPath: forged)
      try FileManager.default.removeItem(atPath: forged + "/state/ledger.mdb")
      let source = try LMDBStore(atRest: honest + "/state", chain: chain)
      let target = try LMDBStore(path: forged + "/state", chain: chain)
      defer { for store in [source, target] { store.close() } }
      let accounts = try ["alice", "bob"].map { AccountID(try SigningKey.read(devnet.keyPath($0)).publicKey) }
      try SnapshotEditor(chain: chain, scheme: .ed25519)
        .forge(source, into: target, moving: 900_000_000_000, from: accounts[0], to: accounts[1])
      let file = URL(fileURLWithPath: forged + "/backup.json")
      var manifest = try #require(try JSONSerialization.jsonObject(with: Data(contentsOf: file)) as? [String: Any])
      manifest["stateRoot"] = try target.head()?.stateRoot.hex
      manifest["records"] = try target.allRecords().count
      manifest["certifiedHeight"] = 0
      try JSONSerialization.data(withJSONObject: manifest).write(to: file)
    }
  }
}
