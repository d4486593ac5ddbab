// What an operator's machines see of a node: metrics, the read-only listener, signals, notifications of systemd, and no
// secret anywhere.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .devnet) struct MetricsTests {
    private let devnet: Devnet
    init() throws { devnet = try Devnet.current() }

    private func metrics(_ node: Int = 0) throws -> Exposition {
      let answer = devnet.api(node).get("/metrics")
      #expect(answer.status == 200, answer.summary)
      #expect(answer.headers["content-type"] == "text/plain; version=0.0.4; charset=utf-8")
      return try Exposition(answer.body)
    }

    @Test func everyFamilyIsWellFormed() throws {
      let page = try metrics()
      #expect(page.families.count > 60)
      for (name, family) in page.families {
        #expect(!family.kind.isEmpty && family.help.hasSuffix("."), "\(name)")
        #expect(name.hasPrefix("novation_") || name.hasPrefix("process_"))
        #expect((family.kind == "counter") == name.hasSuffix("_total"), "\(name)")
        guard family.kind == "histogram" else { continue }
        let buckets = family.samples.filter { $0.name.hasSuffix("_bucket") }
        for series in Dictionary(grouping: buckets, by: { $0.labels.filter { $0.key != "le" } }).values {
          #expect(series.map(\.value) == series.map(\.value).sorted(), "\(name): buckets count from below")
        }
      }
    }

    @Test func whatHappensIsCounted() throws {
      let before = try metrics()
      let future = try devnet.future()
      #expect(devnet.place("sell", future.name, "0.01", at: String(future.mark), by: "maker1").code == 0)
      #expect(devnet.place("buy", future.name, "0.01", at: String(future.mark), by: "maker2").code == 0)
      #expect(devnet.place("buy", future.name, "0.001", at: future.low, ["--reduce-only"]).code == 1)
      _ = devnet.api(0).get("/nowhere/\(UInt64.random(in: 0...UInt64.max))")
      let after = try metrics()
      func grew(_ name: String, _ labels: [String: String] = [:]) -> Double {
        (after.value(name, labels) ?? -1) - (before.value(name, labels) ?? 0)
      }
      #expect(grew("novation_trades_total") == 1)
      #expect(grew("novation_finality_seconds_count") >= 3)
      // An order goes unmeasured if another batch is sealed just before it in the same turn, which is rare.
      let measured: Double = grew("novation_order_stage_seconds_count", ["stage": "checked"])
      #expect(measured >= 2)
      var staged: Double = 0
      for stage in ["checked", "sealed", "sent", "proposed", "notarized", "executed", "final", "answered"] {
        #expect(grew("novation_order_stage_seconds_count", ["stage": stage]) == measured, "\(stage)")
        staged += grew("novation_order_stage_seconds_sum", ["stage": stage])
      }
      if measured == grew("novation_finality_seconds_count") {
        #expect(staged >= grew("novation_finality_seconds_sum"), "the stages cover the whole way")
      }
      #expect(grew("novation_rejections_total", ["reason": "notReducing"]) == 1)
      #expect(
        grew("novation_requests_total", ["route": "NotFound", "status": "404"]) == 1, "no path that a client made up")
      #expect(grew("novation_block_finality_seconds_count") > 0)
      let commits = try #require(before.value("novation_commit_seconds_count", [:]))
      #expect(Moment.wait { (devnet.api(0).metric("novation_commit_seconds_count") ?? 0) > commits })
      #expect(grew("novation_journal_write_seconds_count") > 0)
      #expect((after.value("novation_open_interest_contracts") ?? 0) > 0)
      #expect((after.value("process_resident_memory_bytes") ?? 0) > 1e6)
      #expect((after.value("novation_ledger_bytes") ?? 0) > 1e5)
    }

    /// An alert on a metric that does not exist never fires.
    @Test(arguments: ["deploy/monitoring/prometheus.rules.yml", "deploy/monitoring/grafana.json"])
    func everyMetricThatIsWatchedExists(_ file: String) throws {
      // A new chain has no estimate for its first few seconds.
      #expect(Moment.wait { devnet.api(0).metric("novation_ledger_days_left") != nil })
      // Backups have no age until the first attempt.
      let backup = devnet.run([
        "backup", "--config", devnet.home(0) + "/novation.toml", "--into", devnet.folder.path("backups"),
      ])
      #expect(Moment.wait { devnet.api(0).metric("novation_backup_age_seconds") != nil }, backup.summary)
      let text = Package.text(file)
      let page = try metrics()
      let served = Set(page.families.keys).union(page.families.values.flatMap { $0.samples.map(\.name) })
      let watched = Set(text.matches(of: /\b(?:novation|process)_[a-z0-9_]+/).map { String($0.output) })
      #expect(watched.count > 10)
      // LiveFeedTests, ServiceRuntimeTests and AlertTests look for the services' metrics.
      let missing = watched.subtracting(served).filter {
        !$0.hasPrefix("novation_feeder_") && !$0.hasPrefix("novation_vault_") && !$0.hasPrefix("novation_service_")
      }
      #expect(missing.sorted() == [], "watched in \(file), and not served")
    }

    /// One screen where nobody looks at a terminal.
    @Test func topShowsRates() throws {
      let top = devnet.run(["top", "--socket", devnet.socket(0)])
      #expect(top.code == 0, top.summary)
      for part in ["transactions", "skipped views", "node3", "BTC", "in liquidation"] {
        #expect(top.output.contains(part), top.summary)
      }
      #expect(!top.output.contains("\u{1b}"))
      // The interval that it measures may be one without a block.
      var document = top
      _ = Moment.wait {
        document = devnet.run(["top", "--json", "--socket", devnet.socket(0)])
        return document.json["perSecond"]["blocks"] != JSON.number(0)
      }
      #expect(document.code == 0 && document.error.isEmpty, document.summary)
      #expect(document.json.keys == ["status", "validators", "oracle", "liquidations", "perSecond"], document.summary)
      guard case .number(let blocks) = document.json["perSecond"]["blocks"] else {
        Issue.record(document.summary)
        return
      }
      #expect(blocks > 0 && document.json["status"]["chainId"].text == devnet.chain, document.summary)
    }

    /// The kinds are read from the first two bytes of a message: every message that validators send has a name.
    @Test func everyMessageHasAKind() throws {
      let page = try metrics(1)
      for kind in ["proposal", "vote", "batch", "tip", "status"] {
        for direction in ["sent", "received"] {
          let count = page.sum("novation_peer_messages_total") { $0["kind"] == kind && $0["direction"] == direction }
          #expect(count > 0, "\(kind) \(direction)")
        }
      }
      #expect(page.sum("novation_peer_messages_total") { $0["kind"] == "other" } == 0)
      #expect(page.sum("novation_peer_connected") == 3)
    }
  }

  /// One node of a network, stopped and started again in other circumstances.
  @Suite(.serialized) struct ServiceTests {
    private let devnet: Devnet
    init() throws { devnet = try Devnet() }

    /// sd_notify(3): READY only when requests are answered, signs of life, and the end.
    @Test func theServiceManagerIsTold() throws {
      defer { devnet.tearDown() }
      #expect(devnet.signal(SIGTERM, 2))
      let manager = try #require(NotifySocket(path: devnet.folder.path("notify")))
      devnet.folder.write("journal", "")
      var journal = stat()
      try #require(stat(devnet.folder.path("journal"), &journal) == 0)
      let node: Process = try Program.process(
        ["start", "--config", devnet.home(2) + "/novation.toml", "--synthetic-seed", "1"],
        environment: [
          "NOTIFY_SOCKET=\(devnet.folder.path("notify"))", "WATCHDOG_USEC=600000",
          "JOURNAL_STREAM=\(journal.st_dev):\(journal.st_ino)",
        ])
      node.standardError = FileHandle(forWritingAtPath: devnet.folder.path("journal"))
      try node.run()
      var isAnswering = false
      var messages: [String] = []
      let became = Moment.wait(every: 0.02) {
        guard let message = manager.receive() else { return false }
        messages.append(message)
        guard message.contains("READY=1") else { return false }
        isAnswering = devnet.api(2).get("/healthz").status == 200
        return true
      }
      #expect(became && isAnswering, "\(messages)")
      #expect(messages[0].contains("EXTEND_TIMEOUT_USEC="), "\(messages)")
      var fed = 0
      #expect(
        Moment.wait(every: 0.02) {
          guard let message = manager.receive() else { return false }
          if message.hasPrefix("WATCHDOG=1\nSTATUS=height ") { fed += 1 }
          return fed >= 5
        })
      node.terminate()
      var isStopping = false
      _ = Moment.wait(every: 0.02) {
        if manager.receive()?.contains("STOPPING=1") == true { isStopping = true }
        return isStopping
      }
      node.waitUntilExit()
      #expect(isStopping && node.terminationStatus == 0)
      // sd-daemon(3): how grave each line is.
      let lines = devnet.folder.read("journal").split(separator: "\n")
      #expect(!lines.isEmpty && lines.allSatisfy { $0.contains(/^<[2-7]>/) }, "\(lines)")
    }

    /// Secrets of identity and trading keys, and a password, in no log, answer, backup or ledger.
    @Test func aPlantedSecretIsNowhere() throws {
      defer { devnet.tearDown() }
      let secrets = try [devnet.home(3) + "/identity.key", devnet.keyPath("alice")].map { path -> String in
        let text = String(decoding: try #require(FileManager.default.contents(atPath: path)), as: UTF8.self)
        return String(try #require(text.firstMatch(of: /secret = ([0-9a-f]{64})/)).1)
      }
      let word = "planted-password-5e1f"
      devnet.folder.write("password", word + "\n")
      let made = devnet.run(["key", "new", "planted", "--password-file", devnet.folder.path("password"), "--json"])
      #expect(made.code == 0, made.summary)
      #expect(devnet.signal(SIGTERM, 3))
      try devnet.configure(3, "level = \"info\"", "level = \"trace\"")
      #expect(devnet.restart(3).code == 0)
      let future = try devnet.future()
      let placed = devnet.place("buy", future.name, "0.01", at: future.low, node: 3)
      #expect(placed.code == 0, placed.summary)
      let limits = String(
        decoding: FileManager.default.contents(atPath: "/proc/\(devnet.pid(3) ?? 0)/limits") ?? Data(), as: UTF8.self)
      #expect(limits.contains(#/Max core file size +0 +0 /#), "no core dump may hold them")
      var said = placed.output + placed.error + made.output + made.error
      for path in ["status", "validators", "genesis", "accounts/\(devnet.account("alice"))?proof=true", "oracle"] {
        said += devnet.api(3).get("/v1/" + path).body
      }
      said += devnet.api(3).get("/metrics").body
      let config = devnet.home(3) + "/novation.toml"
      #expect(devnet.signal(SIGTERM, 3))
      for command in [["doctor"], ["backup", "--to", devnet.home(3) + "/backup"], ["start", "--check"]] {
        let result = devnet.run(command + ["--config", config])
        #expect(result.code == 0, result.summary)
        said += result.output + result.error
      }
      let planted = secrets.map { Array($0.utf8) } + secrets.map(Self.bytes) + [Array(word.utf8)]
      #expect(planted.allSatisfy { !Self.contains(Array(said.utf8), $0) })
      let files = FileManager.default.enumerator(atPath: devnet.home(3))?.compactMap { $0 as? String } ?? []
      #expect(files.contains("log") && files.contains("backup/state/ledger.mdb"))
      for file in files where file != "identity.key" {
        guard let data = FileManager.default.contents(atPath: devnet.home(3) + "/" + file) else { continue }
        #expect(planted.allSatisfy { data.range(of: Data($0)) == nil }, "\(file)")
      }
    }

    private static func bytes(_ hex: String) -> [UInt8] {
      var digits = hex[...]
      var bytes: [UInt8] = []
      while !digits.isEmpty {
        bytes.append(UInt8(digits.prefix(2), radix: 16) ?? 0)
        digits = digits.dropFirst(2)
      }
      return bytes
    }

    private static func contains(_ text: [UInt8], _ part: [UInt8]) -> Bool { Data(text).range(of: Data(part)) != nil }
  }
}
