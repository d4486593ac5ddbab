// What operators and traders are told while a main network has no usable prices.

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct StoppedMarketTests {
    private let network: MainNetwork
    private let port: Int = Socket.freePort()
    private let future: String = "BTC-25DEC99"
    private var api: API { API(socket: network.socket(0)) }
    private var warning: String { api.status["marketWarnings"][0].text }

    init() throws {
      network = try MainNetwork(validators: 4, underlyings: ["BTC"], traders: ["alice"])
      let configuration = network.folder.read("node0/novation.toml")
      network.folder.write(
        "node0/novation.toml",
        configuration.replacing("\nlisten = \"\"", with: "\nlisten = \"127.0.0.1:\(port)\"", maxReplacements: 1))
      try network.start()
    }

    @Test func everyScreenLeadsWithTheTrouble() throws {
      try expectNoPricesYet()
      try submit(#"{"type": "list", "instruments": [{"instrument": "\#(future)", "tick": "1", "lot": "0.001"}]}"#)
      try expect("BTC is disputed: the validators have disagreed", feeding: [97_000, 99_000, 101_000, 103_000])
      try expectOpen()
      // GUARD-3: this is no test network, so the missing standby gets a warning of its own.
      #expect(
        Moment.wait { feed(Self.agreed) && show("status").output.contains("warning: no standby is ready") },
        show("status").summary)
      try submit(#"{"type": "setState", "instrument": "\#(future)", "state": "halted"}"#)
      try expect("BTC is halted: the listing authority", feeding: Self.agreed)
      try submit(#"{"type": "setState", "instrument": "\#(future)", "state": "open"}"#)
      try expectOpen()
      try expectStoppedPrices()
      try expectOpen()
      #expect(
        Moment.wait { feed(Self.agreed) && log.contains(/(?s)BTC is stale.*BTC is open for trading/) }, "\(log)")
      let summary = api.get("/v1/reliability").json["summary"].text
      #expect(summary.contains(/^Trading was possible for \d\d?(\.\d)? % of the last/), "\(summary)")

      // The state of a stalled chain keeps its fresh price.
      for node in [2, 3] { network.kill(node) }
      #expect(
        Moment.wait { warning.contains(/^BTC is stale: no price for \d+ s; no block for \d+ s/) }, "\(warning)")
    }

    private func expectNoPricesYet() throws {
      try expect("BTC is not trading: no price yet; 0 of 4 validators are fed", feeding: [])
      #expect(try gauge("unpriced") == 1)
      #expect(try gauge("open") == 0)
      let oracle = show("query oracle").output
      #expect(oracle.contains("0 of 4 validators are fed") && oracle.contains("No prices yet."), "\(oracle)")
      let chain = show("chain BTC")
      #expect(chain.code == 1 && chain.error.contains("no price yet"), chain.summary)
    }

    private func expectOpen() throws {
      try #require(Moment.wait { feed(Self.agreed) && api.status["marketWarnings"] == .array([]) }, "\(warning)")
      #expect(api.status["underlyings"][0]["condition"].text == "open")
      #expect(try gauge("open") == 1)
    }

    private func gauge(_ condition: String) throws -> Double? {
      try Exposition(api.get("/metrics").body)
        .value("novation_underlying_condition", ["underlying": "BTC", "condition": condition])
    }

    /// Only one feeder goes on.
    private func expectStoppedPrices() throws {
      let isStale = Moment.wait(every: 0.2) {
        let status = api.status
        // Rule 19: the warning is there as soon as the price is over 3 s old.
        if status["underlyings"][0]["priceAgeSeconds"].integer > 3 { #expect(!status["marketWarnings"].list.isEmpty) }
        return feed([100_000]) && warning.hasPrefix("BTC is stale: no price for")
          && warning.contains("1 of 4 validators is fed (3 needed); check the feeders")
      }
      try #require(isStale, "\(warning)")
      let doctor = ["doctor", "--config", network.home(0) + "/novation.toml"]
      for screen in [show("status"), show("chain BTC"), Program.run(doctor), show("top --once")] {
        #expect(screen.code == 0 && screen.output.hasPrefix("warning: BTC is stale: no price for"), screen.summary)
      }
      let page = API(socket: String(port)).get("/").body
      #expect(page.contains(/<body>\s*(<[^>]*>)+BTC is stale: no price for/), "\(page.suffix(2000))")

      let findings = Program.run(doctor + ["--json"]).json["findings"].list
      #expect(findings.contains { $0["check"].text == "market" && $0["state"].text == "warning" })
      #expect(try OpenAPI().problems("get", "/v1/status", api.get("/v1/status")) == [])
      #expect(show("reliability").output.hasPrefix("BTC is stale: no price for"))

      try #require(Moment.wait { api.status["underlyings"][0]["priceAgeSeconds"].integer > 10 })
      let order = network.run(
        ["order", "place", "--side", "sell", "--reduce-only", "--instrument", future, "--quantity", "1"]
          + ["--price", "100000", "--key", network.key("alice")])
      #expect(order.code == 1 && order.json["error"]["code"].text == "stalePrice", order.summary)
      #expect(order.error.contains(/BTC\s+is\s+stale/) && order.error.contains(/only\s+cancellations/), order.summary)
    }

    private static let agreed: [Int] = [100_000, 100_000, 100_000, 100_000]

    private var log: String { network.folder.read("node0/log") }

    private func expect(_ prefix: String, feeding prices: [Int]) throws {
      try #require(Moment.wait(every: 0.2) { feed(prices) && warning.hasPrefix(prefix) }, "\(warning)")
    }

    /// Gives the first validators one index price each.
    private func feed(_ prices: [Int]) -> Bool {
      prices.enumerated().allSatisfy { node, price in
        let line = #"{"underlying": "BTC", "price": \#(price), "time": \#(Date().timeIntervalSince1970)}"#
        return API(socket: network.socket(node)).post("/v1/oracle/lines", Array(line.utf8)).status == 200
      }
    }

    private func submit(_ action: String) throws {
      let result = network.run(["submit", "-", "--key", network.key("listing")], input: #"{"actions": [\#(action)]}"#)
      try #require(result.code == 0, result.summary)
    }

    private func show(_ command: String) -> Program.Result {
      Program.run(command.components(separatedBy: " ") + ["--socket", network.socket(0)])
    }
  }
}
