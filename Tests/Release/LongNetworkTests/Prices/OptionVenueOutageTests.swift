// A protected network of four validators with real feeders loses every option venue, restarts, and then sees its index fall 30 %.

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct OptionVenueOutageTests {
    /// Half an hour of market time is a real minute.
    private static let clockRate: Double = 30
    /// The insurance fund and the house's capital.
    private static let funds: Double = 105_000
    private static let optionVenues: [String] = ["deribit", "okx", "bybit"]

    private let venues: Venues
    private let network: MainNetwork
    private let future: String
    private var put: String { future + "-100000-P" }
    private var api: API { API(socket: network.socket(0)) }

    /// The network is no devnet, so no synthetic price fills in for a missing surface.
    init() throws {
      venues = try Venues(certificate: "none")
      network = try MainNetwork(
        validators: 4, underlyings: ["BTC"], traders: ["maker", "holder", "long"], kind: "test",
        options: ["--protected", "--insurance", "100000", "--house-capital", "5000"]
          + ["--clock-rate", "\(Int(Self.clockRate))"])
      try network.extendGenesis(["listingRules": .array([])])
      let names = DateFormatter()
      names.locale = Locale(identifier: "en_US_POSIX")
      names.timeZone = .gmt
      names.dateFormat = "dMMMyy"
      future = "BTC-" + names.string(from: Date() + 14 * 86_400).uppercased()
    }

    @Test func `CARRY-2 Without option venues, holders close and withdraw, and a slide costs the house nothing`() throws
    {
      try network.start()
      var feeders = try startFeeders()
      try openPositions()
      try expectSources(feeders)

      setOptionVenues(to: "down")
      try wait(for: "the feeders to leave the surface to the engine", feeders) {
        surface["carriedExpiries"].integer == 1
      }
      feeders = []
      try network.restart()
      feeders = try startFeeders()
      try wait(for: "the carry", feeders) { surface["carriedExpiries"].integer == 1 && condition == "open" }
      let observedAt = oracle["expiries"][0]["observedAt"].text

      try slide(feeders)
      try wait(for: "half an hour", feeders) { Double(surface["ageSeconds"].integer) * Self.clockRate >= 1_800 }
      try expectCarryIsShown(since: observedAt, feeders)
      #expect(position("long", future) < 5 && margin("long")["equity"].amount >= 0, "\(account("long").rendered)")

      // The first withdrawal stands on carried prices, because the account still has both positions.
      try must(["withdraw", "--amount", "50000", "--destination", "bank"], by: "holder")
      try trade("holder", -1, future)
      try trade("holder", -1, put)
      #expect(account("holder")["positions"] == .array([]))
      try must(["withdraw", "--amount", "40000", "--destination", "bank"], by: "holder")
      expectNoLoss()

      // The venues return with volatilities that are 60 points higher.
      venues.set(#"{"market": {"volatility": 1.15}}"#)
      setOptionVenues(to: "ok")
      try wait(for: "a new surface", feeders) {
        let expiry = oracle["expiries"][0]
        return expiry["origin"].text == "observed" && expiry["volatilities"][4].amount > 1.1
          && surface["carriedExpiries"].integer == 0
      }
      expectNoLoss()
    }

    // MARK: Stages

    private func startFeeders() throws -> [RunningFeeder] {
      let sections = "[index]\nunderlyings = [\"BTC\"]"
      return try (0..<network.size).map { try RunningFeeder(venues, socket: network.socket($0), more: sections) }
    }

    private func setOptionVenues(to mode: String) {
      for name in Self.optionVenues { venues.set(#"{"\#(name)": {"mode": "\#(mode)"}}"#) }
    }

    /// The holder gets a future and a put. The other trader gets five futures, and keeps little more than their initial margin.
    private func openPositions() throws {
      let listings = [future, put].map { #"{"instrument": "\#($0)", "tick": "5", "lot": "0.01"}"# }
      let action = #"{"type": "list", "instruments": [\#(listings.joined(separator: ","))]}"#
      try must(["submit", "-"], by: "listing", input: #"{"actions": [\#(action)]}"#)
      try wait(for: "the first surface") { condition == "open" && surface["expiries"].integer == 1 }
      try trade("holder", 1, future)
      try trade("holder", 1, put)
      try trade("long", 5, future)
      let before = margin("long")
      let spare = Int(before["equity"].amount - before["initial"].amount) - 1_000
      try must(["transfer", "--to", network.account("maker"), "--amount", "\(spare)"], by: "long")
      let after = margin("long")
      #expect(after["equity"].amount < 1.02 * after["initial"].amount, "\(after.rendered)")
    }

    /// Lowers every venue's price by 0.5 % a second until it has lost 30 %. The venues wait for a network that is two steps behind,
    /// so that a busy machine does not turn the slide into a gap.
    private func slide(_ feeders: [RunningFeeder]) throws {
      var price = 100_000.0
      func waitForIndex(within steps: Double) throws {
        try wait(for: "an index near \(price)", feeders) {
          let index = oracle
          return index["confidence"].amount >= 0.55 && index["index"].amount < price / pow(0.995, steps) + 10
        }
      }
      while price > 70_000 {
        price *= 0.995
        venues.set(#"{"prices": {"BTC": \#(price)}}"#)
        Thread.sleep(forTimeInterval: 1)
        try waitForIndex(within: 2)
      }
      try waitForIndex(within: 0)
    }

    // MARK: Expectations

    private func expectSources(_ feeders: [RunningFeeder]) throws {
      try wait(for: "the names of the sources", feeders) {
        let feeder = api.status["underlyings"][0]["feeder"]
        return feeder["indexSources"].list.contains(.string("kraken"))
          && feeder["optionSources"].list.contains(.string("deribit")) && feeder["surfaceAgeSeconds"].integer >= 0
      }
    }

    private func expectCarryIsShown(since observedAt: String, _ feeders: [RunningFeeder]) throws {
      try wait(for: "the warning of `status`", feeders) {
        let screen = Program.run(["status", "--socket", network.socket(0)])
        return screen.code == 0 && screen.output.contains("warning: BTC has a carried surface")
          && screen.output.contains(/surface\s+carried,\s+last\s+observed/)
      }
      let metrics = try Exposition(api.get("/metrics").body)
      #expect(metrics.value("novation_surface_carried_expiries", ["underlying": "BTC"]) == 1)
      #expect(metrics.value("novation_surface_overdue_expiries", ["underlying": "BTC"]) == 0)
      #expect(metrics.value("novation_surface_age_seconds", ["underlying": "BTC"]) ?? 0 >= 1_800 / Self.clockRate)

      let prices = oracle
      let expiry = prices["expiries"][0]
      #expect(expiry["origin"].text == "carried" && expiry["observedAt"].text == observedAt, "\(prices.rendered)")
      #expect(abs(expiry["forward"].amount / prices["index"].amount - 1) < 0.01, "\(prices.rendered)")
      let table = Program.run(["query", "oracle", "--socket", network.socket(0)])
      #expect(table.output.contains("carried surface, last observed"), table.summary)
      for path in ["/v1/status", "/v1/oracle"] { #expect(try OpenAPI().problems("get", path, api.get(path)) == []) }
    }

    private func expectNoLoss() {
      let funds = api.get("/v1/liquidations").json["funds"]
      #expect(funds["insurance"].amount + funds["houseCapital"].amount >= Self.funds, "\(funds.rendered)")
      #expect(funds["claims"].amount == 0, "\(funds.rendered)")
    }

    // MARK: Commands and reads

    /// Trades signed contracts with the maker at the mark.
    private func trade(_ trader: String, _ size: Int, _ instrument: String) throws {
      let mark = network.run(["query", "instrument", instrument]).json["instrument"]["markPrice"].amount
      try #require(mark > 0, "\(instrument) has no mark")
      let goal = position(trader, instrument) + Double(size)
      for (party, isBuying) in [(trader, size > 0), ("maker", size < 0)] {
        let terms = [
          "--side", isBuying ? "buy" : "sell", "--quantity", "\(abs(size))", "--price", "\(Int(mark / 5) * 5)",
        ]
        try must(["order", "place", "--instrument", instrument] + terms, by: party)
      }
      try wait(for: "a trade in \(instrument)") { position(trader, instrument) == goal }
    }

    private func must(_ arguments: [String], by trader: String, input: String? = nil) throws {
      let result = Program.atFreshPrices { network.run(arguments + ["--key", network.key(trader)], input: input) }
      try #require(result.code == 0, "\(arguments): \(result.summary)")
    }

    private func wait(for event: String, _ feeders: [RunningFeeder] = [], until isMet: () -> Bool) throws {
      let hasHappened = Moment.wait(every: 0.1, until: isMet)
      try #require(
        hasHappened, "waited for \(event)\n\(api.status.rendered)\n\(feeders.first?.log.suffix(2_000) ?? "")")
    }

    private var condition: String { api.status["underlyings"][0]["condition"].text }
    private var surface: JSON { api.status["underlyings"][0]["surface"] }
    private var oracle: JSON { api.get("/v1/oracle?consistency=local").json["underlyings"][0] }

    private func account(_ trader: String) -> JSON { network.run(["query", "account", network.account(trader)]).json }
    private func margin(_ trader: String) -> JSON { account(trader)["margin"] }

    private func position(_ trader: String, _ instrument: String) -> Double {
      account(trader)["positions"].list.first { $0["instrument"].text == instrument }?["quantity"].amount ?? 0
    }
  }
}
