// The reliability report as its readers get it: the route, the command, the metrics and the dashboard.

import Foundation
import Glibc
import Primitives
import Reliability
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ReliabilityReportTests {
    private static let hasChromium = Program.runTool(["sh", "-c", "command -v chromium"]).code == 0

    @Test func aDayWithOutagesIsReportedByEveryReader() throws {
      let devnet = try Devnet(["--observers", "1"], nodes: 5)
      defer { devnet.tearDown() }
      let api = API(socket: "\(try restartWithADay(devnet, node: 0))")
      try expectTheDay(api)
      try expectTheMetrics(api)
      try expectTheScreen(devnet)
      try expectOnlyClientFigures(devnet, observer: 4)

      // Two of four are gone: the command still answers, and leads with the outage.
      #expect(devnet.signal(SIGTERM, 2, 3))
      var shown = ""
      #expect(
        Moment.wait {
          shown = devnet.run(["reliability", "--socket", devnet.socket(0)], columns: 80).output
          return shown.hasPrefix("Orders have been failing for ") && shown.contains("2 of 4 reachable")
        }, "\(shown)")
      #expect(shown.contains("2 of 4 reachable, 3 needed, too few"), "\(shown)")
      #expect(!shown.contains("predicted"), "\(shown)")
      expectAScreen(shown)
    }

    @Test(.enabled(if: TestVolume.isFull, "takes 40 s"), .enabled(if: hasChromium, "chromium is not installed"))
    func theDashboardDrawsTheDay() throws {
      let devnet = try Devnet(["--epoch-blocks", "64"] + Devnet.brisk)
      defer { devnet.tearDown() }
      let name = "<img src=x>\"&lt;"
      for (number, node) in [(1, 0), (2, 1), (3, 2)] {
        for (index, words) in [
          ["propose", "data", "node\(node)", "--operator", name], ["approve", "\(number)"], ["approve", "\(number)"],
        ].enumerated() {
          let result = devnet.ask(["validator"] + words + ["--key", devnet.home(index) + "/identity.key"], node: index)
          try #require(result.code == 0, result.summary)
        }
      }
      try #require(
        Moment.wait {
          devnet.api(0).get("/v1/reliability").json["structure"]["operators"][0]["name"].text == name
        }, devnet.logs())
      let port = try restartWithADay(devnet, node: 0)
      try #require(Moment.wait { !devnet.api(0).get("/v1/reliability").json["predicted"].list.isEmpty })
      let pictures = ProcessInfo.processInfo.environment["NOVATION_SCREENSHOTS"].map { ["--screenshots", $0] } ?? []
      let script = Package.path("Tests/EndToEnd/Browser/reliability.py")
      let result = Program.runTool(
        ["HOME=\(devnet.folder.directory)", "python3", "-B", script, "http://127.0.0.1:\(port)/", name] + pictures)
      #expect(result.code == 0, result.summary)
    }

    /// Gives the node 20 hours of probes that took 4 ms and 40 ms in turn. It was down for half an hour ten hours ago, and
    /// the network stalled for six minutes half an hour ago. Returns the port of its new listener.
    private func restartWithADay(_ devnet: Devnet, node: Int) throws -> Int {
      let validator = devnet.api(node).get("/v1/validators").json["validators"][node]["publicKey"].text
      let format = ProbeFileFormat(
        chain: try #require(Digest(hex: devnet.chain)), validator: try #require(PublicKey(hex: validator)))
      let results = (0..<72_000).reversed().map { age -> ProbeResult? in
        switch age {
        case 36_000..<37_800: ProbeResult(.down)
        case 1_800..<2_160: ProbeResult(.unfinished)
        default: ProbeResult(.measured, latency: (age % 2 == 0 ? 4 : 40) * Duration64.millisecond)
        }
      }
      let port = Socket.freePort()
      try #require(devnet.signal(SIGTERM, node))
      let log = ProbeLog(first: Int64(Date().timeIntervalSince1970) - 72_000, results: results)
      try Data(format.encode(log)).write(to: URL(fileURLWithPath: devnet.home(node) + "/probes"))
      try devnet.configure(node, "\nlisten = \"\"", "\nlisten = \"127.0.0.1:\(port)\"")
      try #require(devnet.restart(node).code == 0 && devnet.advances([node]), devnet.logs())
      try #require(
        Moment.wait { devnet.api(node).get("/v1/reliability").json["probeWindow"]["failingSeconds"].integer == 0 })
      return port
    }

    private func expectTheDay(_ api: API) throws {
      let answers = ["", "?window=24h&target=20"].map { api.get("/v1/reliability" + $0) }
      let described = try OpenAPI()
      for answer in answers { #expect(described.problems("get", "/v1/reliability", answer) == []) }
      let (hour, day) = (answers[0].json, answers[1].json)
      #expect(
        hour["summary"].text.contains(
          /(^|\. )(8\d|90)(\.\d)? % of orders were final within \d+ m?s in the last hour\.$/))
      #expect(day["summary"].text.contains(/^48\.\d % of orders were final within 20 ms in the last 20 h( \d min)?\.$/))
      #expect(day["probes"].list.map { $0["milliseconds"].integer } == [10, 20, 50, 100, 250, 500, 1000])
      #expect(hour["probes"][5].keys == ["milliseconds", "share", "low", "high", "effectiveSamples"])
      let (share, low) = (
        try #require(hour["probes"][5]["share"].decimal), try #require(hour["probes"][5]["low"].decimal)
      )
      #expect(share > 0.85 && share <= 0.9001 && low < 0.5, "six minutes of failures leave five effective samples")
      #expect(hour["probeWindow"]["outcomes"]["unfinished"].integer >= 360)
      #expect(
        hour["probeWindow"]["outcomes"]["down"].integer < 120 && day["probeWindow"]["outcomes"]["down"].integer >= 1800)
      #expect(hour["probeWindow"]["latency"]["p50Milliseconds"].integer == 40)
      #expect(hour["probeWindow"]["latency"]["p99Milliseconds"] == .null, "failures are infinite")
      #expect(hour["window"]["samples"].integer < 1000, "probes are not accepted transactions")
      let intervals = hour["timeline"]["intervals"].list
      #expect(intervals.count == 96 && intervals[0]["samples"].integer == 0)
      #expect(intervals.contains { $0["samples"].integer == 900 && $0["within"].integer == 0 })
      let concentration = hour["structure"]["concentration"].list
      #expect(concentration.map { $0["by"].text } == ["operator", "host", "network", "country", "version"])
      #expect(concentration.allSatisfy { $0["toStop"].integer == 1 && $0["effectiveGroups"].integer == 1 })
      for window in ["", "2h", "3600"] {
        let answer = api.get("/v1/reliability?window=" + window)
        #expect(answer.status == 400 && answer.body.contains("Use 1h or 24h."), answer.summary)
      }
    }

    private func expectTheMetrics(_ api: API) throws {
      let page = try Exposition(api.get("/metrics").body)
      let share = try #require(page.value("novation_reliability_ratio", ["window": "24h", "deadline": "0.05"]))
      let low = try #require(page.value("novation_reliability_low_ratio", ["window": "24h", "deadline": "0.05"]))
      #expect(share > 0.96 && share < 0.971 && low < 0.9)
      #expect((0.96..<0.971).contains(page.value("novation_tradable_ratio", ["window": "24h"]) ?? 0))
      #expect(page.value("novation_reliability_window_seconds", ["window": "1h"]) == 3600)
      let final = page.sum("novation_probes_total") { ["measured", "carried"].contains($0["outcome"]) }
      #expect(final < 1000 && page.value("novation_probe_seconds_count") != nil, "counted since start")
      #expect(Moment.wait { api.metric("novation_probe_seconds_count") ?? 0 > final })
      #expect(page.value("novation_concentration_to_stop", ["attribute": "host"]) == 1)
    }

    private func expectTheScreen(_ devnet: Devnet) throws {
      let shown = devnet.run(
        ["reliability", "--window", "24h", "--target", "59999", "--socket", devnet.socket(0)], columns: 80)
      #expect(shown.code == 0, shown.summary)
      let words = shown.output.replacing("\n", with: " ")
      #expect(words.contains(/9[67](\.\d)? % of orders were final within 59,999 ms in the last 20 h/), shown.summary)
      #expect(shown.output.contains(/\ntradable +9[67](\.\d)? % of the time/), shown.summary)
      #expect(shown.output.contains(/\nlast 24 h +_{7,8}\.+[!#]+\.+[!#]/), shown.summary)
      #expect(shown.output.contains(/1,8\d\d\s+while\s+this\s+node\s+was\s+down/), shown.summary)
      expectAScreen(shown.output)
      let wrong = devnet.run(["reliability", "--window", "2h", "--socket", devnet.socket(0)])
      #expect(wrong.code == 2 && wrong.error.contains("24h"), wrong.summary)
    }

    private func expectOnlyClientFigures(_ devnet: Devnet, observer: Int) throws {
      let before = devnet.api(observer).get("/v1/reliability?window=24h")
      #expect(try OpenAPI().problems("get", "/v1/reliability", before) == [])
      #expect(before.json["summary"].text.hasPrefix("There is no result yet"), before.summary)
      #expect(before.json["probes"] == .array([]) && before.json["timeline"] == .null, before.summary)
      let future = try devnet.future()
      #expect(devnet.place("buy", future.name, "0.001", at: future.low, node: observer).code == 0)
      var shown = ""
      #expect(
        Moment.wait {
          shown = devnet.run(["reliability", "--socket", devnet.socket(observer)], columns: 80).output
          return shown.replacing("\n", with: " ").contains("% of the transactions that this node accepted")
            && shown.contains("1 from clients")
        }, "\(shown)")
      expectAScreen(shown)
      let page = try Exposition(devnet.api(observer).get("/metrics").body)
      #expect(page.families["novation_reliability_ratio"]?.samples.isEmpty == true)
    }

    private func expectAScreen(_ text: String) {
      #expect(text.split(separator: "\n").filter { $0.count > 80 } == [])
    }
  }
}
