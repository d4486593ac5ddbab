// A main network from end to end: venues, feeders, four validators, nginx, the Python market maker and the Swift taker.
// The quick suite has one validator, and takes with the command line, because the taker has to be compiled first.

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized, .needsNginx, .needsPyNaCl)
  struct LiveMarketTests {
    @Test func aMarketTradesAndKeepsItsMarksWhenVenuesFail() throws {
      let taker = try TestVolume.isFull ? buildTaker() : nil
      let venues = try Venues()
      let network = try MainNetwork(
        validators: TestVolume.choose(quick: 1, full: 4), underlyings: ["BTC"], traders: ["maker", "alice"])
      let listener = "127.0.0.1:\(Ports.reserve())"
      try network.extendGenesis(["risk": .object(["surfaceMovePpm": .number(150_000)])])
      network.configure(0, adding: "[trading]\nlisten = \"\(listener)\"\ntrusted_proxies = [\"127.0.0.1\"]")
      try network.start()
      let feeders = try (0..<network.size).map {
        try RunningFeeder(venues, socket: network.socket($0), more: "[index]\nunderlyings = [\"BTC\"]")
      }
      let proxy = try Nginx(upstream: listener)
      defer { proxy.stop() }
      try listInstruments(on: network)
      try expectMarks(on: network, follow: venues, feeders[0])

      // The chain id and group key do not come from the node behind the proxy.
      let status = network.run(["status"], node: network.size - 1).json
      let remote = proxy.options + ["--chain", status["chainId"].text]
      let maker = try MarketMaker(remote + ["--key", network.key("maker"), "--count", "2"])
      let instrument = try maker.quoted(count: 2)[0]
      func buy(_ instrument: String) -> Program.Result {
        let order = ["--instrument", instrument, "--quantity", "0.1", "--key", network.key("alice")]
        let pin = ["--group-key", status["groupKey"].text]
        if let taker { return Program.runTool([taker] + remote + pin + order) }
        return buyWithCommand(proxy.options + order)
      }
      try take(instrument, with: buy, on: network, from: maker)

      venues.set(#"{"kraken": {"mode": "down"}}"#)
      try #require(Moment.wait { feeders.allSatisfy { $0.isUp("kraken") == false } }, feeders[0].summary)
      venues.set(#"{"prices": {"BTC": 100800}}"#)
      try expectMarks(on: network, follow: venues, feeders[0])

      venues.set(#"{"coinbase": {"lie": 1.05}}"#)
      try expectIndex(on: network, staysAt: 100_800) {
        feeders.allSatisfy { $0.isUp("coinbase") == false }
      }
      #expect(feeders.allSatisfy { $0.dropped("coinbase", "outlier") > 0 }, feeders[0].summary)
      // Marks that had merely frozen would not follow this move.
      venues.set(#"{"prices": {"BTC": 99500}, "market": {"volatility": 0.6}}"#)
      try expectMarks(on: network, follow: venues, feeders[0])
      // The round of quotes that is under way may have read the old marks, so only the one after it counts.
      for _ in 0..<2 {
        let height = maker.report["height"].integer
        try #require(Moment.wait { maker.report["height"].integer > height + 3 }, maker.summary)
      }
      let other = try #require(maker.quoted(count: 2).first { $0 != instrument })
      try take(other, with: buy, on: network, from: maker)

      #expect(maker.stop() == 0, maker.summary)
      #expect(network.run(["query", "account", network.account("maker")]).json["orders"] == .array([]))
    }

    /// docs/examples/taker, built against this package at a git URL. `NOVATION_TAKER` names one that is built already.
    private func buildTaker() throws -> String {
      if let path = ProcessInfo.processInfo.environment["NOVATION_TAKER"] { return path }
      let home = ProcessInfo.processInfo.environment["HOME"] ?? "/"
      let result = Program.runTool(
        ["HOME=\(home)", Package.path("deploy/dev/example-package.sh")], seconds: 12 * Timeout.hang)
      try #require(result.code == 0, result.summary)
      return result.output.trimmingCharacters(in: .whitespacesAndNewlines)
    }

    private func listInstruments(on network: MainNetwork) throws {
      let rule = """
        {"actions": [{"type": "setListingRule", "underlying": "BTC", "days": 2, "weeks": 2, "strikes": 4,
          "stepPpm": 20000, "tick": "5", "lot": "0.01", "futureTick": "0.5", "futureLot": "0.001"}]}
        """
      let result = network.run(["submit", "-", "--key", network.key("listing")], input: rule)
      try #require(result.code == 0, result.summary)
    }

    /// Repeats an order without a fill, because the maker's quotes lapse while it is held up.
    private func buyWithCommand(_ options: [String]) -> Program.Result {
      let terms = ["--side", "buy", "--market", "--json"]
      var result = Program.Result(code: 0, output: "", error: "")
      _ = Moment.wait(every: 1) {
        result = Program.run(["order", "place"] + terms + options)
        return (2...4).contains(result.code) || !result.json["fills"].list.isEmpty
      }
      return result
    }

    /// Buys 0.1, and compares the fill with the market and with both accounts.
    private func take(
      _ instrument: String, with buy: (String) -> Program.Result, on network: MainNetwork, from maker: MarketMaker
    ) throws {
      let result = buy(instrument)
      try #require(result.code == 0, result.summary)
      let fill = result.json["fills"][0]
      #expect(fill["maker"].text == network.account("maker") && Double(fill["quantity"].text) == 0.1, result.summary)
      let mark = try number(network.run(["query", "instrument", instrument]).json["instrument"]["markPrice"])
      #expect(abs(try number(fill["price"]) - 1.02 * mark) < 10, result.summary)
      let held = network.run(["query", "account", network.account("alice")], node: network.size / 2).json["positions"]
        .list
      #expect(held.contains { $0["instrument"].text == instrument && $0["quantity"].text == "0.100" })
      #expect(Moment.wait { maker.report["positions"][instrument].text == "-0.100" }, maker.summary)
    }

    private func instruments(of network: MainNetwork) -> [JSON] {
      API(socket: network.socket(network.size - 1)).get("/v1/instruments").json["instruments"].list
    }

    /// Waits until every instrument's mark is near its value in the venues' true market.
    private func expectMarks(on network: MainNetwork, follow venues: Venues, _ feeder: RunningFeeder) throws {
      let market = venues.state
      var misses: [String] = []
      let doFollow = Moment.wait {
        let listed = instruments(of: network)
        // The settlement window has marks of its own.
        let judged = listed.filter { (yearsLeft(until: $0["expiry"]) ?? 0) > 1.0 / (365 * 24) }
        misses = judged.compactMap { instrument in
          let (mark, expected) = (try? number(instrument["markPrice"]), try? value(of: instrument, in: market))
          return abs((mark ?? .nan) - (expected ?? .nan)) < 10 ? nil : "\(instrument["name"].text) \((mark, expected))"
        }
        return judged.count >= 20 && misses.isEmpty
      }
      try #require(doFollow, "\(misses.prefix(5))\n\(feeder.summary)")
    }

    /// Samples the index until `condition` holds, and for three more seconds.
    private func expectIndex(
      on network: MainNetwork, staysAt price: Double, until condition: () -> Bool
    ) throws {
      var seen: Set<Double> = []
      var end = Double.infinity
      let hasEnded = Moment.wait(every: 0.2) {
        let index = instruments(of: network).first?["index"] ?? .null
        if let index = try? number(index) { seen.insert(index) }
        if end.isInfinite, condition() { end = Moment.now + 3 }
        return Moment.now > end
      }
      try #require(hasEnded)
      #expect(!seen.isEmpty && seen.allSatisfy { abs($0 - price) < 20 }, "\(seen)")
    }

    /// Black-76 on the smile that Tests/EndToEnd/Venues/venues.py defines.
    private func value(of instrument: JSON, in state: JSON) throws -> Double {
      let years = try #require(yearsLeft(until: instrument["expiry"]))
      let market = state["market"]
      let forward = try number(state["prices"]["BTC"]) * exp(number(market["carry"]) * years)
      guard instrument["kind"].text != "future" else { return forward }
      let strike = try number(instrument["strike"])
      let middle = try number(market["volatility"]) * sqrt(years)
      let z = log(strike / forward) / middle
      let total = try middle * (1 + number(market["skew"]) * z + number(market["curve"]) * z * z)
      let d1 = log(forward / strike) / total + total / 2
      let call = (forward * erfc(-d1 / sqrt(2)) - strike * erfc((total - d1) / sqrt(2))) / 2
      return instrument["kind"].text == "call" ? call : call - forward + strike
    }

    private func yearsLeft(until time: JSON) -> Double? {
      (try? Date(time.text, strategy: .iso8601)).map { $0.timeIntervalSinceNow / (365 * 86400) }
    }

    private struct NotANumber: Error {}

    private func number(_ value: JSON) throws -> Double {
      if case .number(let number) = value { return number }
      guard let number = Double(value.text) else { throw NotANumber() }
      return number
    }
  }
}
