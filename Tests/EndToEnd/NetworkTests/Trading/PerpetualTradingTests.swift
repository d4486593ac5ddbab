// A trader's day with a perpetual on a real node: the lists, a trade, its stop, the rate, the position and the screen.

import Foundation
import NovationClient
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct PerpetualTradingTests {
    private static let name: String = "BTC-PERP"

    /// The market clock is fast, so that each period's funding is a few cents.
    @Test func aPerpetualIsTradedGuardedAndShownWithItsFunding() async throws {
      let clock = ["--clock-start", "2026-03-25T09:00:00Z", "--clock-rate", "60"]
      let devnet = try Devnet(["--validators", "1"] + clock + Devnet.lively, nodes: 1)
      defer { devnet.tearDown() }
      try expectListed(on: devnet)

      let mark = try #require(try ask("query instrument btc-perp", devnet)["instrument"]["markPrice"].decimal)
      let price = NSDecimalNumber(decimal: mark).intValue
      for (side, key) in [("sell", "bob"), ("buy", "alice")] {
        let result = devnet.place(side, Self.name, "1", at: String(price), by: key)
        try #require(result.code == 0, result.summary)
      }
      let stop = "order place --side sell --instrument btc-perp --quantity 1 --market --stop \(price - 10_000)"
      _ = try ask(stop + " --key \(devnet.keyPath("alice"))", devnet)
      #expect(try ask("query account alice", devnet)["triggers"].list.map { $0["instrument"].text } == [Self.name])

      try expectFunding(onEntryAt: Decimal(price), devnet)
      try expectScreens(devnet)
      try await expectLibrary(devnet)
    }

    private func ask(_ command: String, _ devnet: Devnet) throws -> JSON {
      let result = devnet.ask(command.split(separator: " ").map(String.init))
      try #require(result.code == 0, result.summary)
      return result.json
    }

    /// Programs of release 0.6.0 need an expiry in every row of `instruments`.
    private func expectListed(on devnet: Devnet) throws {
      let all = devnet.api(0).get("/v1/instruments")
      #expect(try OpenAPI().problems("get", "/v1/instruments", all) == [])
      #expect(all.json["instruments"].list.allSatisfy { $0["expiry"].text.hasPrefix("2026-") })
      #expect(all.json["perpetuals"].list.map { $0["name"].text } == [Self.name, "ETH-PERP"])
      #expect(all.json["perpetuals"].list.allSatisfy { $0["kind"].text == "perpetual" && $0["expiry"] == .null })
      #expect(try ask("query instruments --kind future", devnet)["perpetuals"] == .array([]))
      let only = try ask("query instruments ETH --kind perpetual", devnet)
      #expect(only["instruments"] == .array([]) && only["perpetuals"].list.map { $0["name"].text } == ["ETH-PERP"])
      let proven = devnet.ask(["query", "instrument", Self.name, "--proof"])
      #expect(proven.code == 0 && proven.json["instrument"]["kind"].text == "perpetual", proven.summary)
    }

    private func expectFunding(onEntryAt price: Decimal, _ devnet: Devnet) throws {
      var breakEven = price
      let hasPaid = Moment.wait {
        let account = devnet.api(0).get("/v1/accounts/\(devnet.account("alice"))").json
        breakEven = account["positions"][0]["averagePrice"].decimal ?? price
        return breakEven > price
      }
      try #require(hasPaid, devnet.logs())
      let answer = devnet.api(0).get("/v1/funding")
      #expect(try OpenAPI().problems("get", "/v1/funding", answer) == [])
      let funding = answer.json["perpetuals"][0]
      let total = try #require(funding["total"].decimal)
      let carry = try #require(funding["carry"].decimal)
      let premium = try #require(funding["premium"].decimal)
      #expect(funding["instrument"].text == Self.name && breakEven - price <= total, answer.summary)
      #expect(funding["rate"].decimal == carry + premium, answer.summary)
      // The synthetic forwards imply 3 % a year, which is 27.4 millionths in eight hours.
      #expect(carry * 1_000_000 > 20 && carry * 1_000_000 < 35, answer.summary)
      #expect(try ask("query ticker \(Self.name)", devnet)["fundingRate"].decimal != nil)
      let risk = devnet.api(0).get("/v1/accounts/\(devnet.account("alice"))/risk").json
      #expect(risk["positions"][0]["fundingRate"].decimal != nil && !risk.keys.contains("nextExpiry"), "\(risk)")
    }

    private func expectScreens(_ devnet: Devnet) throws {
      let screens: [(command: String, shows: [String])] = [
        ("query instruments BTC", [Self.name]),
        ("query instrument \(Self.name)", ["never", "% in 8 h", "a long has paid"]),
        ("query ticker \(Self.name)", ["funding", "% in 8 h"]),
        ("query position alice", ["BREAK-EVEN", Self.name]),
        ("query greeks alice", ["BTC PERP"]),
        ("query account alice --watch --count 1", ["funding of BTC-PERP:", "% in 8 h", "BREAK-EVEN"]),
      ]
      for (command, shows) in screens {
        let words = command.split(separator: " ").map(String.init) + ["--socket", devnet.socket(0)]
        let screen = devnet.run(words, columns: 200)
        #expect(screen.code == 0 && shows.allSatisfy { screen.output.contains($0) }, screen.summary)
        // The engine keeps a day of the year 2209 in place of the expiry.
        #expect(!screen.output.contains("2209-") && !screen.output.contains(/[A-Z]{3}09/), screen.summary)
      }
    }

    private func expectLibrary(_ devnet: Devnet) async throws {
      let node = try await NodeClient(.socket(devnet.socket(0)))
      let perpetuals = try await node.instruments().map(\.contract).filter { $0.kind == .perpetual }
      #expect(perpetuals.map(\.name) == [Self.name, "ETH-PERP"])
      #expect(perpetuals.allSatisfy { $0.expiry == .distantFuture })
      let funding = try await node.funding()
      #expect(funding.map(\.instrument) == [Self.name, "ETH-PERP"] && funding.allSatisfy { $0.carry > 0 })
    }
  }
}
