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

    /// A network that begins anew with the keys of an old one: what a node has said there is no word in this one.
    @Test func aJournalOfAnotherChainIsRefused() throws {
      defer { devnet.tearDown() }
      #expect(devnet.advances([3]), devnet.logs())
      #expect(devnet.signal(SIGTERM, 3))
      let genesis = try String(contentsOfFile: devnet.directory + "/genesis.json", encoding: .utf8)
      let other = genesis.replacingOccurrences(of: "\"1000000.000000\"", with: "\"1000001.000000\"")
      try #require(other != genesis)
      devnet.folder.write("other.json", other)
      try devnet.configure(3, devnet.directory + "/genesis.json", devnet.folder.path("other.json"))
      try FileManager.default.removeItem(atPath: devnet.home(3) + "/ledger/state")
      let refused = devnet.run(["start", "--config", config])
      #expect(refused.code == 1 && refused.error.contains("another chain"), refused.summary)
    }

    /// What rots is put aside by the node itself, which fetches the chain from its peers; but not twice in a day.
    @Test func aDamagedLedgerIsFetchedAnew() throws {
      defer { devnet.tearDown() }
      let future = try devnet.future()
      #expect(devnet.place("buy", future.name, "0.01", at: future.low).code == 0)
      #expect(devnet.advances([3]), devnet.logs())
      let ledger = devnet.home(3) + "/ledger"
      func damage() throws {
        #expect(devnet.signal(SIGTERM, 3))
        let size = try #require(
          try FileManager.default.attributesOfItem(atPath: database)[.size] as? UInt64)
        // Where the entries of each page are said to be.
        for page in 3..<size / 4096 {
          try overwrite(database, at: page * 4096 + 16, [UInt8](repeating: 0xa5, count: 8))
        }
      }
      try damage()
      #expect(devnet.restart(3).code == 0, devnet.logs())
      let aside = try FileManager.default.contentsOfDirectory(atPath: ledger).filter { $0.hasPrefix("damaged-") }
      #expect(aside.count == 1)
      let log = FileManager.default.contents(atPath: devnet.home(3) + "/log") ?? Data()
      #expect(String(decoding: log, as: UTF8.self).contains("quarantining it"), devnet.logs())
      #expect(devnet.place("buy", future.name, "0.02", at: future.low, node: 3).code == 0)
      #expect(devnet.advances([0, 1, 2, 3]) && devnet.agrees(), devnet.logs())
      #expect(devnet.api(3).status["warnings"].list.contains { $0.text.contains("damaged-") })
      // It votes as before: the network goes on without another.
      #expect(devnet.signal(SIGKILL, 0))
      #expect(devnet.advances([1, 2, 3]), devnet.logs())

      try damage()
      #expect(doctor().findings["quarantine"] == "warning")
      let again = devnet.run(["start", "--config", config])
      #expect(again.code == 1 && again.error.contains("less than a day"), again.summary)
      #expect(FileManager.default.fileExists(atPath: database), "nothing was touched")
    }

    /// The state is intact and the node goes on: what is damaged of the past comes back from its peers.
    @Test func aDamagedBlockOfThePastIsFetchedAgain() throws {
      defer { devnet.tearDown() }
      let future = try devnet.future()
      // A compressed block cannot be found in the file, but its certificate can.
      var height: Int = 0
      let isCertified: Bool = Moment.wait {
        height = devnet.place("buy", future.name, "0.01", at: future.low, node: 3, ["--proven"]).json["height"].integer
        return height > 0 && devnet.api(3).get("/v1/certificates/\(height)").json["height"].integer == height
      }
      try #require(isCertified, devnet.logs())
      // A start reads the latest blocks.
      try devnet.grow(beyond: height + 30, on: 3)
      let path = "/v1/blocks/\(height)"
      let hash = devnet.api(3).get(path).json["hash"].text
      #expect(devnet.signal(SIGTERM, 3))
      // What is stored begins with height and hash; pages that were written again have it more than once.
      let beginning =
        withUnsafeBytes(of: UInt64(height).littleEndian) { Data($0) }
        + Data(stride(from: 0, to: hash.count, by: 2).compactMap { UInt8(hash.dropFirst($0).prefix(2), radix: 16) })
      let file = try Data(contentsOf: URL(fileURLWithPath: database))
      var rest = file.startIndex..<file.endIndex
      while let found = file.range(of: beginning, in: rest) {
        try overwrite(database, at: UInt64(found.upperBound), [0xa5, 0x5a])
        rest = found.upperBound..<file.endIndex
      }
      #expect(rest != file.startIndex..<file.endIndex, "block \(height) was not found")

      let ill = devnet.run(["doctor", "--config", config, "--json"])
      #expect(ill.code == 1 && ill.output.contains("The state is intact"), ill.summary)
      #expect(ill.output.contains("novation restore --config \(config) --from-peers"), ill.summary)
      #expect(devnet.run(["restore", "--config", config, "--from-peers", "--from", "x"]).code == 2)
      let emptied = devnet.run(["restore", "--config", config, "--from-peers", "--json"])
      #expect(emptied.code == 0 && emptied.json["kept"].text.contains("damaged-"), emptied.summary)
      #expect(devnet.restart(3).code == 0, devnet.logs())
      #expect(devnet.advances([0, 1, 2, 3]) && devnet.agrees(), devnet.logs())
      #expect(devnet.api(3).get(path).body == devnet.api(0).get(path).body)
      #expect(doctor().code == 0, doctor().text)
    }

    /// A node that runs is backed up while it goes on, again and again; each backup is whole with the history that it shares.
    @Test func aRunningNodeIsBackedUp() throws {
      defer { devnet.tearDown() }
      let future = try devnet.future()
      let folder = devnet.home(3) + "/copies"
      /// Blocks that are a hundred below the newest certificate go into the history.
      func trade(_ count: Int) throws {
        #expect(devnet.place("buy", future.name, "0.001", at: future.low, by: "maker1").code == 0)
        let height = devnet.api(3).status["storedHeight"].integer
        try devnet.grow(beyond: height + count, on: 3)
      }
      var lastBackup: Double = 0
      func backup(_ options: String...) -> (code: Int32, json: JSON, summary: Comment) {
        // They are named after the second.
        usleep(UInt32(max(0, lastBackup + 1.1 - Moment.now) * 1e6))
        defer { lastBackup = Moment.now }
        let made = devnet.run(["backup", "--config", config, "--into", folder, "--json"] + options)
        return (made.code, made.json, made.summary)
      }
      func names(_ path: String) -> [String] {
        ((try? FileManager.default.contentsOfDirectory(atPath: path)) ?? []).filter { $0.hasPrefix("novation-") }
          .sorted()
      }
      try trade(120)
      let first = backup()
      #expect(first.code == 0 && first.json["isFull"].flag, first.summary)
      #expect(first.json["backup"]["history"].list.count == 1, first.summary)
      try trade(30)
      let second = backup()
      #expect(second.code == 0 && !second.json["isFull"].flag, second.summary)
      let history = second.json["backup"]["history"].list
      #expect(history.count == 2 && history[0]["file"].text == names(folder)[0], second.summary)
      #expect(history[1]["firstHeight"].integer == history[0]["lastHeight"].integer + 1)

      // The oldest goes, and what the newer ones need of it stays.
      try trade(10)
      let third = backup("--keep", "2")
      #expect(third.code == 0 && third.json["removed"].list.count == 1, third.summary)
      #expect(names(folder).count == 2 && names(folder + "/history").count == 3)

      #expect(devnet.signal(SIGTERM, 3))
      let newest = "\(folder)/\(names(folder)[1])"
      let lost = folder + "/history/" + names(folder + "/history")[0]
      let kept = try Data(contentsOf: URL(fileURLWithPath: lost))
      try overwrite(lost, at: UInt64(kept.count / 2), [0, 1, 2, 3, 4, 5])
      let refused = devnet.run(["restore", "--config", config, "--from", newest])
      #expect(refused.code == 1 && refused.error.contains("does not match its checksum"), refused.summary)
      #expect(FileManager.default.fileExists(atPath: journal), "nothing was touched")
      // A backup does not build on it either.
      let anew = backup("--keep", "3")
      #expect(anew.code == 0 && anew.json["isFull"].flag && anew.json["reason"].text.contains("checksum"), anew.summary)
      try kept.write(to: URL(fileURLWithPath: lost))

      let restored = devnet.run(["restore", "--config", config, "--from", newest, "--json"])
      #expect(restored.code == 0, restored.summary)
      #expect(restored.json["restored"]["height"].integer == third.json["backup"]["height"].integer)
      #expect(doctor().findings["events"] == "fine")
      #expect(devnet.restart(3).code == 0)
      #expect(devnet.advances([0, 1, 2, 3]) && devnet.agrees(), devnet.logs())
      for height in [1, 50, history[1]["firstHeight"].integer] {
        let path = "/v1/blocks/\(height)"
        #expect(devnet.api(3).get(path).body == devnet.api(0).get(path).body)
      }

      // Only one backup needs the old files, and then none.
      let full = backup("--full", "--keep", "1")
      #expect(full.code == 0 && full.json["isFull"].flag, full.summary)
      #expect(names(folder).count == 1 && names(folder + "/history") == names(folder))
    }

    @Test func oldBlocksAreForgottenOnRequest() throws {
      defer { devnet.tearDown() }
      let future = try devnet.future()
      #expect(devnet.place("buy", future.name, "0.001", at: future.low, by: "maker1").code == 0)
      try devnet.grow(beyond: 250, on: 3)
      let prune = ["prune", "--config", config, "--keep-blocks", "100", "--json"]
      let running = devnet.run(prune)
      #expect(running.code == 1, running.summary)
      #expect(devnet.signal(SIGTERM, 3))
      let full = devnet.run(prune)
      #expect(full.code == 1 && full.error.contains("at least f + 1"), full.summary)
      try devnet.configure(3, "history = \"full\"", "history = \"pruned\"")
      #expect(devnet.run(prune + ["--keep-blocks", "99"]).code == 2)

      let size = try FileManager.default.attributesOfItem(atPath: database)[.size] as? Int ?? 0
      let trial = devnet.run(prune + ["--dry-run", "--compact"])
      #expect(trial.code == 0 && !trial.json["isDone"].flag, trial.summary)
      #expect(trial.json["forgotten"].integer > 140 && trial.json["bytesAfter"].integer < size, trial.summary)
      let half = devnet.run(["prune", "--config", config, "--keep-blocks", "200", "--json"])
      #expect(half.code == 0 && half.json["bytesAfter"].integer == size, half.summary)
      let done = devnet.run(prune + ["--compact"])
      #expect(done.code == 0 && done.json["firstHeight"].integer == trial.json["firstHeight"].integer, done.summary)
      #expect(done.json["bytesAfter"].integer < size, done.summary)
      #expect(
        try FileManager.default.attributesOfItem(atPath: database)[.size] as? Int == done.json["bytesAfter"].integer)
      #expect(doctor().code == 0, doctor().text)
      #expect(
        devnet.restart(3).code == 0 && devnet.advances([0, 1, 2, 3]) && devnet.agrees(), devnet.logs())
      #expect(devnet.api(3).get("/v1/blocks/20").status == 404 && devnet.api(0).get("/v1/blocks/20").status == 200)
    }

    @Test func aSnapshotHasTheStateAndNoHistory() throws {
      defer { devnet.tearDown() }
      let future = try devnet.future()
      let began = devnet.place("buy", future.name, "0.01", at: future.low)
      #expect(began.code == 0, began.summary)
      let height = began.json["height"].integer
      try devnet.grow(beyond: height + 130, on: 3)
      let snapshot = devnet.home(3) + "/../snapshot"
      let made = devnet.run(["snapshot", "--config", config, "--to", snapshot, "--json"])
      #expect(made.code == 0 && made.json["certifiedHeight"].integer > height + 100, made.summary)
      #expect(made.json["stateRoot"].text.count == 64, made.summary)
      #expect(devnet.run(["snapshot", "--config", config, "--to", snapshot]).code == 1)
      let files = try FileManager.default.contentsOfDirectory(atPath: snapshot)
      #expect(!files.contains { $0.hasSuffix(".whole") }, "\(files)")

      #expect(devnet.signal(SIGTERM, 3))
      let restored = devnet.run(["restore", "--config", config, "--from", snapshot, "--json"])
      #expect(restored.code == 0, restored.summary)
      #expect(devnet.restart(3).code == 0)
      #expect(devnet.advances([0, 1, 2, 3]) && devnet.agrees(), devnet.logs())
      #expect(devnet.api(3).get("/v1/blocks/\(height)").status == 404)
      #expect(devnet.api(3).get("/v1/events?from=\(height)").status == 410)
      #expect(devnet.api(0).get("/v1/events?from=\(height)").status == 200)
    }

    @Test func whatIsWrongIsNamed() throws {
      defer { devnet.tearDown() }
      #expect(devnet.signal(SIGTERM, 3))
      try FileManager.default.removeItem(atPath: journal)
      let forgetful = doctor()
      #expect(forgetful.code == 0 && forgetful.findings["journal"] == "warning", forgetful.text)
      try FileManager.default.removeItem(atPath: devnet.home(3) + "/identity.key")
      let nameless = doctor()
      #expect(nameless.code == 1 && nameless.findings["identity"] == "bad", nameless.text)
      let settings = try String(contentsOfFile: config, encoding: .utf8)
      #expect(settings.contains("genesis.json"))
      try settings.replacingOccurrences(of: "genesis.json", with: "none.json")
        .write(toFile: config + ".unborn", atomically: true, encoding: .utf8)
      let unborn = devnet.run(["doctor", "--config", config + ".unborn", "--json"])
      let finding = unborn.json["findings"].list.last ?? .null
      #expect(unborn.code == 1 && finding["check"].text == "genesis" && finding["state"].text == "bad", unborn.summary)
      #expect(finding["advice"].text.contains("none.json"), unborn.summary)
      let nowhere = devnet.run(["doctor", "--config", config + ".none"])
      #expect(nowhere.code == 1 && nowhere.error.contains(".none"), nowhere.summary)
      for command in [["backup", "--to", "/proc/none/x"], ["restore", "--from", "/proc/none/x"]] {
        let result = devnet.run(command + ["--config", config])
        #expect(result.code == 1, result.summary)
      }
    }
  }
}
