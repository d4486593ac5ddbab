// `novation oracle feed` against the local venue servers.

import Foundation
import Glibc
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct LiveFeedTests {
    /// A busy machine can make any venue too slow to use, so a fetch with a timeout is repeated.
    private func once(_ venues: Venues, trustsCA: Bool = true, sections: String = "", _ more: [String] = ["--json"])
      -> Program.Result
    {
      let path = venues.configuration(socket: venues.folder.path("none.sock"), trustsCA: trustsCA, more: sections)
      var result = Program.Result(code: 0, output: "", error: "")
      _ = Moment.wait {
        result = Program.run(["oracle", "feed", "--once", "--config", path] + more)
        return !result.output.contains("timeout")
      }
      return result
    }

    /// Why each source of BTC was dropped, with the tickers by name and then the chains.
    private func reasons(_ result: Program.Result) -> [String] {
      result.json["underlyings"][0]["sources"].list.map { $0["dropped"]["reason"].text }
    }

    @Test func oneFetchDropsAVenueThatIsTooSlowToUse() throws {
      let venues = try Venues(Venues.three, certificate: "none")
      venues.set(#"{"kraken": {"mode": "slow"}}"#)
      let configuration = venues.configuration(socket: "none.sock")
      let result = Program.run(["oracle", "feed", "--once", "--json", "--config", configuration])
      #expect(result.code == 1 && reasons(result)[2] == "timeout" && result.output.contains("too slow"), result.summary)
    }

    @Test func oneFetchShowsWhatEachVenueSays() throws {
      let venues = try Venues()
      venues.set(#"{"prices": {"BTC": 70000}, "coinbase": {"lie": 1.001}, "kraken": {"lie": 1.002}}"#)
      let good = once(venues)
      #expect(good.code == 0 && reasons(good) == Array(repeating: "", count: 8), good.summary)
      #expect(abs((Double(good.json["underlyings"][0]["index"].text) ?? 0) - 70_035) < 0.1, good.summary)

      func setAll(_ mode: String) {
        for name in venues.names { venues.set(#"{"\#(name)": {"mode": "\#(mode)"}}"#) }
      }
      for (mode, reason) in [
        ("down", "unreachable"), ("error", "refused"), ("limited", "limited"), ("empty", "empty"),
        ("garbage", "refused"), ("huge", "malformed"),
      ] {
        setAll(mode)
        let result = once(venues)
        #expect(result.code == 1 && reasons(result) == Array(repeating: reason, count: 8), result.summary)
        #expect(result.json["underlyings"][0]["index"] == .null)
      }

      setAll("ok")
      venues.set(#"{"kraken": {"lie": 1.1}, "okx": {"volatility_lie": 0.2}}"#)
      let table = once(venues, [])
      #expect(
        table.code == 1 && table.output.contains(/BTC +kraken +7\d+\.\d\d +(9\.9|10\.0)\d+ % +outlier/), table.summary)
      #expect(table.output.contains(/BTC +deribit .* standby/), table.summary)
      #expect(table.output.contains(/BTC-\w+ +7\d+ 55\.0% +7\d+ 55\.0% +~7\d+ 75\.0% +7\d+ 55\.0%/), table.summary)
      let last = try #require(once(venues).json["underlyings"][0]["expiries"].list.last)
      let said = (last["venues"].list + [last]).map { ((Double($0["volatility"].text) ?? 0) * 100).rounded() }
      #expect(said == [55, 75, 55, 55] && last["venues"][1]["name"].text == "okx", "\(last.rendered)")
    }

    @Test func aConfigurationOfThreeVenuesAsksNoOther() throws {
      let venues = try Venues(Venues.three, certificate: "none")
      let result = once(venues)
      let names = result.json["underlyings"][0]["sources"].list.map { $0["name"].text }
      #expect(result.code == 0 && names == ["coinbase", "deribit", "kraken", "deribit-chain"], result.summary)
    }

    @Test func theUpgradeStepAddsTheOtherFourVenues() throws {
      let venues = try Venues(Venues.three, certificate: "none")
      let step = try Package.runbook("add-venues", in: "docs/upgrades.md")
      venues.folder.write("upgraded.toml", venues.redirecting(step) + venues.section().replacing("[venues]", with: ""))
      let result = Program.run(["oracle", "feed", "--once", "--json", "--config", venues.folder.path("upgraded.toml")])
      #expect(reasons(result).count == 8, result.summary)
      #expect(Venues.all.allSatisfy { venues.state[$0]["requests"].integer > 0 })
    }

    @Test func aCoinWithoutDeribitIsPriced() throws {
      let venues = try Venues(certificate: "none")
      let sections = """
        [index]
        underlyings = ["SOL"]
        [SOL]
        bitstamp = "solusd"
        gemini = "solusd"
        bybit_options = "SOL"
        """
      let result = once(venues, sections: sections)
      let volatility = Double(result.json["underlyings"][0]["expiries"].list.last?["volatility"].text ?? "")
      #expect(result.code == 0 && abs((volatility ?? 0) - 0.55) < 0.002, result.summary)
      #expect(venues.state["deribit"]["requests"].integer == 0)
    }

    @Test func theManualsThirdUnderlyingIsPricedByEveryVenue() throws {
      let venues = try Venues(certificate: "none")
      let result = once(venues, sections: try Package.runbook("third-underlying", in: "docs/live-prices.md"))
      let third = result.json["underlyings"][2]
      #expect(result.code == 0 && third["name"].text == "SOL" && third["sources"].list.count == 8, result.summary)
      #expect(abs((Double(third["index"].text) ?? 0) - 150) < 0.1 && third["chainExpiries"].integer > 3, result.summary)
    }

    @Test func theManualsFurtherFeederLeavesKrakenAndGeminiAlone() throws {
      let venues = try Venues(certificate: "none")
      let block = try Package.runbook("without-kraken", in: "docs/live-prices.md")
      try #require(block.contains(/(?m)^kraken = ""$/), "the default is the live venue")
      let others = venues.section().replacing(/\[venues\]|(kraken|gemini) = .*/, with: "")
      venues.folder.write("further.toml", block + others)
      let result = Program.run(["oracle", "feed", "--once", "--json", "--config", venues.folder.path("further.toml")])
      #expect(reasons(result).count == 6, result.summary)
      #expect(["kraken", "gemini"].allSatisfy { venues.state[$0]["requests"].integer == 0 })
    }

    @Test(arguments: ["other-host", "expired", "other-ca", "good"]) func aBadCertificateGivesNoPrice(_ kind: String)
      throws
    {
      let venues = try Venues(certificate: kind)
      let result = once(venues, trustsCA: kind != "good")
      #expect(result.code == 1 && reasons(result) == Array(repeating: "certificate", count: 8), result.summary)
      #expect(venues.state["coinbase"]["requests"].integer == 0)
    }

    @Test func aBadConfigurationStopsTheFeederAtOnce() throws {
      let venues = try Venues(certificate: "none")
      let broken = venues.configuration(socket: "a.sock", more: "[chain]\ninterval = 5")
      let result = Program.run(["oracle", "feed", "--config", broken])
      #expect(
        result.code == 1 && result.error.contains(".toml: chain.interval: expected a duration"), result.summary)
      let taken = venues.configuration(socket: "a.sock", metricsPort: venues.controlPort)
      let second = Program.run(["oracle", "feed", "--config", taken])
      #expect(second.code == 1 && second.error.contains("metrics.listen: cannot listen on"), second.summary)
    }

    @Test func aHangingVenueAndARateLimitHoldUpNobodyElse() throws {
      let venues = try Venues()
      venues.set(#"{"coinbase": {"mode": "limited", "retry_after": 600}, "kraken": {"mode": "hang"}}"#)
      let feeder = try RunningFeeder(venues, socket: venues.folder.path("none.sock"))
      // Without Retry-After, Coinbase would be asked again after five seconds.
      #expect(Moment.wait { venues.state["deribit"]["requests"].integer >= 18 }, feeder.summary)
      #expect(Moment.wait { feeder.dropped("kraken", "timeout") >= 1 }, feeder.summary)
      let state = venues.state
      #expect(state["coinbase"]["requests"].integer <= 2)
      // Kraken is asked again only after a timeout. One request is open, and one timeout may not be counted yet.
      #expect(state["kraken"]["requests"].integer <= feeder.dropped("kraken", "timeout") + 2)
      #expect(state["deribit"]["connections"].integer < state["deribit"]["requests"].integer)
      #expect(feeder.isUp("kraken") == false, feeder.summary)
      #expect(feeder.value("novation_feeder_node_up") == 0 && feeder.log.contains("none.sock"), feeder.summary)
      _ = try Exposition(feeder.metrics)
      feeder.process.terminate()
      #expect(Moment.wait { !feeder.process.isRunning } && feeder.process.terminationStatus == 0, feeder.summary)
    }

    /// Six seconds are longer than the HTTP client keeps an idle connection by default.
    @Test func chainRequestsShareOneConnection() throws {
      let venues = try Venues()
      let sections = "[index]\nunderlyings = [\"BTC\"]\n[chain]\ninterval = \"6s\""
      let feeder = try RunningFeeder(venues, socket: venues.folder.path("none.sock"), more: sections)
      try #require(Moment.wait { venues.state["okx"]["requests"].integer >= 3 }, feeder.summary)
      #expect(venues.state["okx"]["connections"].integer == 1, feeder.summary)
    }

    @Test func aQuietVenueIsReportedOnlyWhenTheMarketLeavesIt() throws {
      let venues = try Venues(certificate: "none")
      let sections = "[index]\nunderlyings = [\"BTC\"]\nstale_after = \"4s\""
      let feeder = try RunningFeeder(venues, socket: venues.folder.path("none.sock"), more: sections)
      func indexVenues() -> Double? { feeder.value(#"novation_feeder_index_venues{underlying="BTC"}"#) }
      try #require(Moment.wait { indexVenues() == 4 }, feeder.summary)
      venues.set(#"{"gemini": {"mode": "frozen"}}"#)
      try #require(Moment.wait { indexVenues() == 3 && feeder.isUp("gemini") == true }, feeder.summary)
      #expect(feeder.dropped("gemini", "stale") == 0, feeder.summary)
      venues.set(#"{"prices": {"BTC": 101000}}"#)
      #expect(Moment.wait { feeder.log.contains(/gemini.*dropped \(stale\)/) }, feeder.summary)
    }

    /// Of three venues, the quick suite lets Kraken fail and Deribit lie. `IndexTests` has every case without the network.
    @Test(
      arguments: TestVolume.choose(
        quick: [["kraken", "deribit"]],
        full: [["kraken", "deribit"], ["deribit", "coinbase"], ["coinbase", "kraken"]]))
    func marksFollowTheOneHonestVenue(_ cast: [String]) throws {
      let venues = try Venues(Venues.three)
      venues.set(#"{"prices": {"BTC": 70000}, "market": {"volatility": 0.6, "skew": 0, "curve": 0, "carry": 0.1}}"#)
      let network = try MainNetwork(validators: 1, underlyings: ["BTC", "ETH"], traders: [])
      try network.start()
      let feeder = try RunningFeeder(venues, socket: network.socket(0), more: "[chain]\ninterval = \"2s\"")
      let listed = network.run(["instrument", "rule", "BTC", "--months", "0", "--key", network.key("listing")])
      try #require(listed.code == 0, listed.summary)
      try expectMarks(network, price: 70_000, feeder)

      venues.set(#"{"\#(cast[0])": {"mode": "down"}}"#)
      try #require(Moment.wait { feeder.isUp(cast[0]) == false }, feeder.summary)
      venues.set(#"{"\#(cast[1])": {"lie": 1.03}}"#)
      try #require(Moment.wait { feeder.dropped(cast[1], "outlier") >= 3 }, feeder.summary)
      try expectMarks(network, price: 70_000, feeder, within: 0)
      venues.set(#"{"prices": {"BTC": 67000}}"#)
      try expectMarks(network, price: 67_000, feeder)
      #expect(feeder.isUp(cast[1]) == false && feeder.dropped(cast[0], "unreachable") > 0, feeder.summary)
      #expect(feeder.value(#"novation_feeder_lines_total{verdict="malformed"}"#) == 0)
      let served = try Exposition(feeder.metrics).families
      let watched = Package.text("deploy/monitoring/prometheus.rules.yml").matches(of: /novation_feeder_[a-z_]+/)
      #expect(!watched.isEmpty && watched.allSatisfy { served[String($0.output)] != nil }, "\(served.keys)")
    }

    @Test(.enabled(if: TestVolume.isFull, "runs in the full suite"))
    func underVersionOneTheForwardBlendsInTheSettlementAverage() throws {
      let start = "2026-03-25T07:54:00Z"
      let devnet = try Devnet(
        ["--validators", "1", "--protocol-version", "1", "--clock-start", start, "--no-instruments"], nodes: 1)
      defer { devnet.tearDown() }
      let rule = """
        {"actions": [{"type": "setListingRule", "underlying": "BTC", "days": 1, "strikes": 1, "stepPpm": 20000,
          "tick": "5", "lot": "0.01", "futureTick": "0.5", "futureLot": "0.001"}]}
        """
      let listed = devnet.ask(["submit", "-", "--key", devnet.keyPath("authority")], input: rule)
      try #require(listed.code == 0, listed.summary)
      // The average begins with the synthetic 100,000.
      func average() -> Double? {
        Double(devnet.api(0).get("/v1/oracle/feeds").json["underlyings"][0]["expiries"][0]["average"].text)
      }
      try #require(Moment.wait { average() != nil }, devnet.logs())
      let venues = try Venues(certificate: "none")
      let ahead = try Date(start, strategy: .iso8601).timeIntervalSinceNow
      venues.set(#"{"prices": {"BTC": 110000}, "market": {"clock_ahead": \#(ahead)}}"#)
      let feeder = try RunningFeeder(venues, socket: devnet.socket(0))
      var surface = JSON.null
      let isBlended = Moment.wait {
        let oracle = devnet.api(0).get("/v1/oracle?consistency=local").json["underlyings"][0]
        surface = oracle["expiries"][0]
        return Double(oracle["index"].text) ?? 0 > 109_000 && Double(surface["volatilities"][4].text) ?? 1 < 0.07
      }
      try #require(isBlended, "\(surface.rendered)\n\(feeder.log)")
      // A fifth of the window is left, and the average has only risen since the line was made.
      let (forward, mean) = (try #require(Double(surface["forward"].text)), try #require(average()))
      #expect(forward > 101_000 && forward < 0.2 * 110_000 + 0.8 * mean + 100 && mean < 109_900)
    }

    /// Compares every mark with Black-76 on the venues' flat smile.
    private func expectMarks(
      _ network: MainNetwork, price: Double, _ feeder: RunningFeeder, within seconds: Double = Timeout.hang
    ) throws {
      var (count, worst) = (0, Double.infinity)
      let isRight = Moment.wait(seconds) {
        let listed = API(socket: network.socket(0)).get("/v1/instruments?consistency=local").json["instruments"].list
        let errors = listed.map { instrument in
          let expiry = ISO8601DateFormatter().date(from: instrument["expiry"].text) ?? .distantPast
          let years = expiry.timeIntervalSinceNow / (365 * 86_400)
          // An expiry in its settlement window is valued on an average.
          guard years > 1.0 / 8760 else { return 0.0 }
          let value = ExpectedMark.value(
            of: instrument, forward: price * exp(0.1 * years), deviation: 0.6 * sqrt(years))
          return Double(instrument["markPrice"].text).map { abs($0 - value) } ?? .infinity
        }
        (count, worst) = (errors.count, errors.max() ?? .infinity)
        return count > 40 && worst < 25
      }
      try #require(isRight, "\(count) marks are up to \(worst) USD off\n\(feeder.log)")
    }
  }
}
