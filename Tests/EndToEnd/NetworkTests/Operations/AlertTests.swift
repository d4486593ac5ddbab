// The alert rules under promtool: with the cases of Tests/EndToEnd/Alerts, and with the series of a real network that loses
// validators.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct AlertTests {
    private static let rules: String = "deploy/monitoring/prometheus.rules.yml"
    private static let cases: String = "Tests/EndToEnd/Alerts/prometheus.rules.test.yml"
    private static let hasPromtool: Bool = Program.runTool(["promtool", "--version"]).code == 0
    private static let noPromtool: Comment = "no promtool: run deploy/dev/test-tools.sh"
    /// Only a vault's attester exports these series, and it needs an Ethereum node. test-vault.sh scrapes a real one.
    private static let vaultPrefix: String = "novation_vault_"

    @Test func everyAlertHasAFiringCaseAndAQuietCase() {
      let alerts: Set<Substring> = Set(Package.text(Self.rules).matches(of: /- alert: (\w+)/).map(\.1))
      let cases: String = Package.text(Self.cases)
      #expect(!alerts.isEmpty)
      #expect(Set(cases.matches(of: /alertname: (\w+)\n +exp_alerts:\n +-/).map(\.1)) == alerts)
      #expect(Set(cases.matches(of: /alertname: (\w+), exp_alerts: \[\]/).map(\.1)) == alerts)
    }

    @Test(.enabled(if: hasPromtool, noPromtool)) func theCasesPass() {
      let script = Package.path("Tests/EndToEnd/Alerts/run_cases.py")
      for arguments in [
        ["promtool", "check", "rules", "--lint-fatal", Package.path(Self.rules)],
        ["python3", script, Package.path(Self.rules), Package.path(Self.cases)],
      ] {
        let result: Program.Result = Program.runTool(arguments)
        #expect(result.code == 0, result.summary)
      }
    }

    @Test(.enabled(if: hasPromtool, noPromtool)) func alertsFollowARealNetworkThatLosesValidators() throws {
      let devnet: Devnet = try Devnet(["--observers", "1"], nodes: 5)
      defer { devnet.tearDown() }
      try #require(
        Moment.wait { Self.watched.allSatisfy { devnet.api($1).metric("novation_ledger_days_left") != nil } })
      try #require(Moment.wait { devnet.api(0).get("/v1/reliability").json["probes"][5]["share"] != .null })
      let backup = devnet.run([
        "backup", "--config", devnet.home(0) + "/novation.toml", "--into", devnet.folder.path("backups"),
      ])
      try #require(backup.code == 0, backup.summary)
      try expectAlerts([], devnet, validatorsUp: 4)
      try expectOnlyRealSeries(in: scrapeWithSources(devnet), scrapeFeeder(of: devnet))
      #expect(try scrape(devnet, 4).value("novation_surface_age_seconds", ["underlying": "BTC"]) != nil)

      #expect(devnet.signal(SIGTERM, 3))
      try expectAlerts([("NovationPeerLost", "validator")], devnet, validatorsUp: 3)

      #expect(devnet.signal(SIGTERM, 2))
      try expectAlerts(
        [
          ("NovationPeerLost", "validator"), ("NovationFewPeers", "validator"), ("NovationNoFinality", "validator"),
          ("NovationNoFinality", "observer"),
        ], devnet, validatorsUp: 2)
    }

    /// The scraped nodes, by their `instance` label.
    private static let watched: [(instance: String, node: Int)] = [("validator", 0), ("observer", 4)]

    private func scrape(_ devnet: Devnet, _ node: Int) throws -> Exposition {
      try Exposition(devnet.api(node).get("/metrics").body)
    }

    /// A validator has series about sources only while a line names some. One repeats the network's index here, and has lapsed when
    /// this returns.
    private func scrapeWithSources(_ devnet: Devnet) throws -> Exposition {
      let api = devnet.api(0)
      let series = #"novation_oracle_source_live{underlying="BTC",kind="index",source="kraken"} 1"#
      var page = ""
      let isNamed = Moment.wait {
        let price = api.get("/v1/oracle?consistency=local").json["underlyings"][0]["index"].text
        let time = Date().timeIntervalSince1970
        let line = #"{"underlying": "BTC", "price": "\#(price)", "time": \#(time), "sources": "kraken"}"#
        guard api.post("/v1/oracle/lines", Array(line.utf8)).status == 200 else { return false }
        page = api.get("/metrics").body
        return page.contains(series) && page.contains("novation_surface_age_seconds{")
          && api.status["priceWarnings"].list.contains(
            .string("BTC has only one index source at this validator: kraken"))
      }
      try #require(isNamed, devnet.logs())
      #expect(Moment.wait { !api.get("/metrics").body.contains(series) })
      return try Exposition(page)
    }

    /// The feeder talks to the observer, which takes no prices, so the market stays as it is.
    private func scrapeFeeder(of devnet: Devnet) throws -> Exposition {
      let venues: Venues = try Venues(certificate: "none")
      let feeder: RunningFeeder = try RunningFeeder(venues, socket: devnet.socket(4))
      try #require(Moment.wait { feeder.isUp("deribit-chain") == true }, feeder.summary)
      return try Exposition(feeder.metrics)
    }

    /// A rule or a case that is written against a made-up name or label proves nothing.
    private func expectOnlyRealSeries(in pages: Exposition...) {
      let samples = pages.flatMap(\.families.values).flatMap(\.samples)
      let names: Set<String> = Set(Package.text(Self.rules).matches(of: /novation_\w+/).map { String($0.0) })
      #expect(names.subtracting(samples.map(\.name)).filter { !$0.hasPrefix(Self.vaultPrefix) }.sorted() == [])
      let inputs = Package.text(Self.cases).matches(of: /series: '(novation_\w+)\{(.*)\}'/)
      #expect(Set(inputs.map { String($0.1) }).isSuperset(of: names))
      for input in inputs where !input.1.hasPrefix(Self.vaultPrefix) {
        var labels: [String: String] = [:]
        for label in input.2.matches(of: /(\w+)="([^"]*)"/) { labels[String(label.1)] = String(label.2) }
        let keys: Set<String> = Set(labels.keys).subtracting(["job", "instance"])
        #expect(
          samples.contains { $0.name == input.1 && Set($0.labels.keys) == keys && $0.labels["le"] == labels["le"] },
          "no node exports \(input.0)")
      }
    }

    /// Scrapes the nodes twice, continues every series for ten minutes as it went, and has promtool evaluate the rules.
    /// Alerts that depend on timing or on the machine's disk are left out.
    private func expectAlerts(_ expected: [(name: String, instance: String)], _ devnet: Devnet, validatorsUp: Int)
      throws
    {
      let isLive: Bool = validatorsUp >= 3
      var input: String = ""
      try #require(
        Moment.wait {
          devnet.api(0).metric("novation_peers") == Double(validatorsUp - 1)
            && devnet.api(4).metric("novation_peers") == Double(validatorsUp)
        }, devnet.logs())
      if !isLive { try #require(Moment.wait { !devnet.advances([0, 4], by: 1, seconds: 2) }) }
      let before: [Exposition] = try Self.watched.map { try scrape(devnet, $0.node) }
      #expect(devnet.advances([0, 4], by: 1, seconds: isLive ? Timeout.hang : 1) == isLive, devnet.logs())
      for ((instance, node), earlier) in zip(Self.watched, before) {
        for (name, family) in try scrape(devnet, node).families where family.kind != "histogram" {
          for sample in family.samples where sample.value.isFinite && sample.value >= 0 {
            let grows: Bool = family.kind == "counter" || name.hasSuffix("_height")
            let step: Double = grows ? max(0, sample.value - (earlier.value(name, sample.labels) ?? 0)) : 0
            let labels: String = sample.labels.map { ",\($0)=\"\($1)\"" }.joined()
            input += "      - series: '\(name){job=\"novation\",instance=\"\(instance)\"\(labels)}'\n"
            input += "        values: '\(sample.value)+\(step)x10'\n"
          }
        }
      }
      let samples: [String] = expected.map { "{labels: '{alertname=\"\($0)\",instance=\"\($1)\"}', value: 1}" }
      let leftOut: String =
        "Novation(SlowFinality|SlowDisk|ViewsSkipped|Stale.*|UnderlyingNotOpen|NoSpare.*|Disk.*|Ledger.*|Behind)"
      devnet.folder.write(
        "real.yml",
        """
        rule_files: ['\(Package.path(Self.rules))']
        tests:
          - interval: 1m
            input_series:
        \(input)
            promql_expr_test:
              - expr: 'count by (alertname, instance) (ALERTS{alertstate="firing",alertname!~"\(leftOut)"})'
                eval_time: 10m
                exp_samples: [\(samples.joined(separator: ", "))]

        """)
      let result: Program.Result = Program.runTool(["promtool", "test", "rules", devnet.folder.path("real.yml")])
      #expect(result.code == 0, "\(validatorsUp) validators up: \(result.output)\(result.error)")
    }
  }
}
