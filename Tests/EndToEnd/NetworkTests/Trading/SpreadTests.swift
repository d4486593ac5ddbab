// What is signed is what was entered: spreads through the command and the Swift library. test_spreads.py has Python and ccxt.

import Foundation
import NovationClient
import Primitives
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct SpreadTests {
    /// The ways in which Alice can enter a spread. Bob takes the other side.
    private enum Route: CaseIterable {
      case order, submittedOrder, libraryOrder, createdCombo, firmQuote, firmQuoteTakenByLibrary
    }

    /// A spread as Alice says it. She trades one contract of it.
    private struct Entry {
      var legs: [(instrument: String, ratio: Int)]
      var isBuy: Bool
      var price: Int
      /// Whether no factor gives the network's form.
      var isInvalid: Bool = false

      var legOptions: [String] { legs.flatMap { ["--leg", "\($0.instrument):\($0.ratio)"] } }
      var terms: [String] { ["--side", isBuy ? "buy" : "sell", "--quantity", "1", "--price=\(price)"] }

      func order(isBuy: Bool) -> TradeAction {
        .place(isBuy ? .buy : .sell, 1, ofLegs: legs, at: FixedDecimal(integerLiteral: Int32(price)))
      }
    }

    private static let options: [String] = ["--validators", "1", "--clock-start", "2026-03-25T09:00:00Z"]
    /// In the network's order.
    private static let contracts: [String] = [
      "ETH-22APR26", "ETH-24JUN26", "ETH-22APR26-3500-C", "ETH-24JUN26-3500-C", "ETH-24JUN26-3850-C",
      "ETH-22APR26-3500-P", "ETH-24JUN26-3150-P", "ETH-24JUN26-3500-P",
    ]

    /// `NOVATION_SEED` gives other spreads.
    @Test func thePositionIsTheOneThatWasEnteredOrTheRequestIsRefused() async throws {
      let seed = ProcessInfo.processInfo.environment["NOVATION_SEED"].flatMap { UInt64($0) } ?? 1
      var random = SeededRandom(seed: seed)
      let devnet = try Devnet(Self.options, nodes: 1)
      defer { devnet.tearDown() }
      let node = try await NodeClient(.socket(devnet.socket(0)), groupKey: devnet.groupKey, timeout: .seconds(120))
      let factors = [-1, 1, -2, 3, -1]
      var accepted: [(route: Route, factor: Int)] = []
      for route in Route.allCases {
        for (round, factor) in factors.enumerated() {
          let entry = try Self.entry(factor: factor, isInvalid: round == 4, on: devnet, using: &random)
          let before = try await positions(node, devnet)
          let refusal = try await enter(entry, by: route, node, devnet)
          let after = try await positions(node, devnet)
          let comment: Comment = "seed \(seed), \(route): \(entry): \(refusal ?? "accepted")"
          for name in Self.contracts {
            let ratio = refusal == nil ? entry.legs.first { $0.instrument == name }?.ratio ?? 0 : 0
            let change = after[name, default: 0] - before[name, default: 0]
            #expect(change == FixedDecimal(integerLiteral: Int32(entry.isBuy ? ratio : -ratio)), comment)
          }
          #expect((refusal != nil) == (entry.isInvalid || route == .createdCombo && factor != 1), comment)
          if refusal == nil { accepted.append((route, factor)) }
        }
      }
      #expect(accepted.count * 2 > Route.allCases.count * factors.count)
      #expect(Set(accepted.filter { $0.factor < 0 }.map(\.route)) == Set(Route.allCases).subtracting([.createdCombo]))
      try expectAReversedPutSpreadIsBought(on: devnet)
    }

    /// The network lists the lower strike first, so it reverses every long put spread.
    private func expectAReversedPutSpreadIsBought(on devnet: Devnet) throws {
      let legs = ["--leg", "BTC-24JUN26-100000-P:1", "--leg", "BTC-24JUN26-90000-P:-1"]
      let key = ["--key", devnet.keyPath("maker1")]
      let created = devnet.ask(["combo", "create"] + legs + key)
      let advice = "novation combo place \(legs.joined(separator: " ")) --side buy"
      #expect(created.code == 1 && created.error.contains(advice), created.summary)

      let order = ["combo", "place", "--side", "buy", "--quantity", "1", "--price", "3000"]
      let placed = devnet.ask(order + legs + key)
      let words = "the order buys 1 BTC-24JUN26-100000-P and sells 1 BTC-24JUN26-90000-P"
      #expect(placed.code == 0 && placed.json["legsInWords"].text == words, placed.summary)
      #expect(placed.json["note"].text.contains("--side sell --quantity 1 --price=-3000"), placed.summary)

      let byName = devnet.ask(order + ["--instrument", placed.json["orders"][0]["instrument"].text] + key)
      #expect(byName.code == 1 && byName.error.contains("from -10000 to 0"), byName.summary)
      let amended = devnet.ask(["order", "amend", placed.json["orders"][0]["id"].text, "--price", "3100"] + key)
      #expect(amended.code == 1 && amended.error.contains("nothing was signed"), amended.summary)
      let sealed = devnet.ask(order + legs + key + ["--sealed"])
      #expect(sealed.code == 1 && sealed.error.contains("--side sell --quantity 1 --price=-3000"), sealed.summary)
    }

    /// Legs in the network's form, then multiplied and shuffled. The price is a multiple of the factor next to their mark.
    private static func entry(factor: Int, isInvalid: Bool, on devnet: Devnet, using random: inout SeededRandom) throws
      -> Entry
    {
      let chosen = contracts.indices.shuffled(using: &random).prefix(Int.random(in: 2...4, using: &random)).sorted()
      var ratios = [1] + chosen.dropFirst().map { _ in [-2, -1, -1, 1, 2][Int(random.below(5))] }
      if isInvalid { ratios = [2] + ratios.dropFirst().map { $0.signum() * 11 } }
      var mark = 0.0
      for (index, ratio) in zip(chosen, ratios) {
        var price: Double?
        try #require(
          Moment.wait {
            price = Double(
              devnet.api(0).get("/v1/instruments/\(contracts[index])").json["instrument"]["markPrice"].text)
            return price != nil
          }, "\(contracts[index]) has no mark")
        mark += Double(ratio) * (price ?? 0)
      }
      let legs = zip(chosen, ratios).map { (instrument: contracts[$0], ratio: $1 * factor) }
      return Entry(
        legs: legs.shuffled(using: &random), isBuy: Bool.random(using: &random), price: Int(mark.rounded()) * factor,
        isInvalid: isInvalid)
    }

    /// Returns the refusal, if there is one.
    private func enter(_ entry: Entry, by route: Route, _ node: NodeClient, _ devnet: Devnet) async throws -> String? {
      let bob = try Trader(node, key: TradingKey(file: devnet.keyPath("bob")))
      if route == .firmQuote || route == .firmQuoteTakenByLibrary {
        return try await quote(entry, takenBy: route == .firmQuote ? nil : bob, devnet)
      }
      let refusal = try await order(entry, by: route, node, devnet)
      guard refusal == nil else { return refusal }
      expectPrice(of: entry, in: try await Self.submit(entry.order(isBuy: !entry.isBuy), by: bob))
      return nil
    }

    private func order(_ entry: Entry, by route: Route, _ node: NodeClient, _ devnet: Devnet) async throws -> String? {
      let key = ["--key", devnet.keyPath("alice")]
      switch route {
      case .libraryOrder:
        let alice = try Trader(node, key: TradingKey(file: devnet.keyPath("alice")))
        do {
          try await Self.submit(entry.order(isBuy: entry.isBuy), by: alice)
          return nil
        } catch {
          guard case .invalid(let message)? = error as? NovationError else { throw error }
          return message
        }
      case .submittedOrder:
        let legs = entry.legs.map { #"{"instrument": "\#($0.instrument)", "ratio": \#($0.ratio)}"# }
        let order = """
          {"type": "place", "legs": [\(legs.joined(separator: ", "))], "side": "\(entry.isBuy ? "buy" : "sell")",
           "quantity": "1", "price": "\(entry.price)"}
          """
        return Self.refusal(devnet.ask(["submit", "-"] + key, input: #"{"actions": [\#(order)]}"#))
      case .createdCombo:
        let created = devnet.ask(["combo", "create"] + entry.legOptions + key)
        if created.json["error"]["code"].text == "alreadyListed" {
          return try await order(entry, by: .order, node, devnet)
        }
        return Self.refusal(created)
          ?? Self.refusal(
            devnet.ask(["combo", "place", "--instrument", created.json["combos"][0].text] + entry.terms + key))
      default: return Self.refusal(devnet.ask(["order", "place"] + entry.legOptions + entry.terms + key))
      }
    }

    /// Alice is the maker. Without a `taker`, Bob uses the command.
    private func quote(_ entry: Entry, takenBy taker: Trader?, _ devnet: Devnet) async throws -> String? {
      let parties = ["--taker", devnet.account("bob"), "--key", devnet.keyPath("alice"), "--valid", "3m"]
      let quote = devnet.ask(["rfq", "quote"] + entry.legOptions + entry.terms + parties)
      if let refusal = Self.refusal(quote) { return refusal }
      guard let taker else {
        let taken = devnet.ask(["rfq", "take", "-", "--key", devnet.keyPath("bob")], input: quote.output)
        #expect(taken.code == 0, taken.summary)
        return nil
      }
      let use = #"{"bytes": "\#(quote.json["bytes"].text)", "quantity": "\#(quote.json["quantity"].text)"}"#
      let action = try TradeAction(json: #"{"type": "negotiate", "quotes": [\#(use)]}"#)
      expectPrice(of: entry, in: try await Self.submit(action, by: taker))
      return nil
    }

    /// Bob's fills add up to the price that Alice has entered.
    private func expectPrice(of entry: Entry, in receipt: Receipt) {
      let received = receipt.fills.reduce(FixedDecimal.zero) { sum, fill in
        let value = fill.price.multiplied(by: fill.quantity) ?? 0
        return fill.side == .sell ? sum + value : sum - value
      }
      #expect(received == FixedDecimal(integerLiteral: Int32(entry.isBuy ? entry.price : -entry.price)), "\(entry)")
    }

    private func positions(_ node: NodeClient, _ devnet: Devnet) async throws -> [String: FixedDecimal] {
      let held = try await node.account(devnet.account("alice")).holdings.positions
      return Dictionary(held.map { ($0.instrument, $0.quantity) }, uniquingKeysWith: +)
    }

    private static func refusal(_ result: Program.Result) -> String? { result.code == 0 ? nil : result.error }

    /// A busy machine can leave the node without prices for a moment.
    @discardableResult private static func submit(_ action: TradeAction, by trader: Trader) async throws -> Receipt {
      for _ in 0..<120 {
        do {
          return try await trader.submit([action])
        } catch {
          guard case .rejected(let receipt) = error, ["stalePrice", "noMark"].contains(receipt.rejection) else {
            throw error
          }
          try await Task.sleep(for: .milliseconds(500))
        }
      }
      return try await trader.submit([action])
    }
  }
}
