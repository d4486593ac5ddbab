// Limits of the ledger, retention and the days left, as an operator meets them.

import Foundation
import Glibc
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .devnet) struct RetentionTests {
    private let devnet: Devnet
    init() throws { devnet = try Devnet.current() }

    private func configuration(_ node: Int) -> String { devnet.home(node) + "/novation.toml" }

    private func setMapSize(_ size: String, of node: Int) throws {
      let text: String = try String(contentsOfFile: configuration(node), encoding: .utf8)
      try devnet.configure(
        node, String(try #require(text.firstMatch(of: /map_size = ".*"/)).0), "map_size = \"\(size)\"")
    }

    private func gauge(_ name: String, of node: Int) throws -> Double? {
      try Exposition(devnet.api(node).get("/metrics").body).value(name)
    }

    private func growthFinding(of node: Int) -> JSON? {
      devnet.run(["doctor", "--config", configuration(node), "--json"]).json["findings"].list.first {
        $0["check"].text == "growth"
      }
    }

    @Test func aSmallMapIsHonouredAndWarnedOf() throws {
      #expect(Moment.wait { devnet.api(2).status["ledger"]["growthBytesPerDay"].integer > 0 })
      #expect(devnet.api(2).status["ledger"]["limitedBy"].text == "disk")
      #expect(devnet.signal(SIGTERM, 2))
      try setMapSize("48MiB", of: 2)
      #expect(growthFinding(of: 2)?["state"].text == "warning")
      try #require(devnet.restart(2).code == 0, devnet.logs())
      #expect(try gauge("novation_ledger_map_max_bytes", of: 2) == Double(48 << 20))
      #expect(try gauge("novation_ledger_days_left", of: 2) ?? .infinity < 14)
      let status: String = devnet.run(["status", "--socket", devnet.socket(2)]).output
      #expect(status.contains("warning:") && status.contains("left until ledger.map_size (48MiB)"), "\(status)")
    }

    @Test func aLimitBelowTheFileIsRefused() throws {
      #expect(devnet.signal(SIGTERM, 1))
      try #require(truncate(devnet.home(1) + "/ledger/state/ledger.mdb", 40 << 20) == 0)
      try setMapSize("32MiB", of: 1)
      let checked: Program.Result = devnet.run(["start", "--check", "--config", configuration(1)])
      #expect(checked.code != 0 && checked.summary.description.contains("less than the 40.0 MiB"), checked.summary)
      try setMapSize("1TiB", of: 1)
      #expect(devnet.restart(1).code == 0, devnet.logs())
    }

    @Test func retentionByAgeStopsTheGrowth() throws {
      try devnet.grow(beyond: 150, on: 3)
      #expect(devnet.signal(SIGTERM, 3))
      try devnet.configure(3, "history = \"full\"", "history = \"pruned\"\nkeep_age = \"1s\"")
      let trial: Program.Result = devnet.run(["prune", "--config", configuration(3), "--dry-run", "--json"])
      #expect(trial.json["forgotten"].integer > 0 && trial.json["kept"].integer >= 100, trial.summary)
      try #require(devnet.restart(3).code == 0, devnet.logs())
      #expect(Moment.wait { devnet.api(3).get("/v1/blocks/30").status == 404 }, devnet.logs())
      #expect(devnet.api(0).get("/v1/blocks/30").status == 200)
      // Growth is known only after five seconds of blocks.
      #expect(Moment.wait { devnet.run(["status", "--socket", devnet.socket(3)]).output.contains("not growing") })
      #expect(try gauge("novation_ledger_days_left", of: 3) == .infinity)
      #expect(growthFinding(of: 3)?["detail"].text.contains("not growing") == true)
      #expect(devnet.advances([3]) && devnet.agrees(), devnet.logs())
    }

    private static let canMount: Bool =
      Program.runTool(["unshare", "-m", "mount", "-t", "tmpfs", "none", "/mnt"]).code == 0

    @Test(.enabled(if: canMount, "this account cannot mount a small disk"))
    func theLedgerLeavesAReserveOnItsDisk() throws {
      let ledger: String = devnet.home(0) + "/ledger"
      #expect(devnet.signal(SIGTERM, 0))
      try FileManager.default.moveItem(atPath: ledger, toPath: ledger + ".moved")
      try FileManager.default.createDirectory(atPath: ledger, withIntermediateDirectories: false)
      try #require(Program.runTool(["mount", "-t", "tmpfs", "-o", "size=100m,mode=700", "small", ledger]).code == 0)
      defer {
        if devnet.isAlive(0) { devnet.signal(SIGKILL, 0) }
        Program.runTool(["umount", ledger])
      }
      try #require(Program.runTool(["cp", "-a", ledger + ".moved/.", ledger]).code == 0)
      try #require(devnet.restart(0).code == 0, devnet.logs())
      try #require(Program.runTool(["fallocate", "-l", "75M", ledger + "/other"]).code == 0)
      #expect(Moment.wait { !devnet.isAlive(0) }, devnet.logs())
      #expect(devnet.log(0).contains("32 MiB are reserved for the journal and logs"), devnet.logs())
      unlink(ledger + "/other")
      #expect(devnet.restart(0).code == 0 && devnet.advances([0]) && devnet.agrees(), devnet.logs())
    }
  }
}
