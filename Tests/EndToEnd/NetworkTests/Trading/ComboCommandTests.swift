// A hedged block and a listed combo, through the commands that a desk uses.

import Foundation
import TestSupport
import Testing

@testable import NetworkFixtures

extension NetworkTests {
  @Suite(.serialized) struct ComboCommandTests {
    private static let options: [String] = ["--validators", "1", "--clock-start", "2026-03-25T09:00:00Z"]
    private static let low: String = "ETH-24JUN26-3500-C"
    private static let high: String = "ETH-24JUN26-3850-C"

    @Test func tenCallsAndThreePerpetualsTradeAsOneBlock() throws {
      let devnet = try Devnet(Self.options, nodes: 1)
      defer { devnet.tearDown() }
      let callMark = try mark(Self.low, devnet)
      let hedgeMark = try mark("ETH-PERP", devnet)
      let price = "\(10 * callMark - 3 * hedgeMark).001"
      let legs = "--leg \(Self.low):10 --leg ETH-PERP:-3"
      let quote = try must(
        "rfq quote --taker alice \(legs) --side sell --quantity 1 --price=\(price) --valid 3m", by: "maker1", devnet)
      let fills = try must("rfq take -", by: "alice", input: quote.output, devnet).json["fills"].list
      let values = fills.map { ($0["price"].decimal ?? 0) * ($0["quantity"].decimal ?? 0) }
      try #require(fills.map { $0["instrument"].text } == ["ETH-PERP", Self.low])
      #expect(values[1] - values[0] == Decimal(string: price))
      #expect(try positions(devnet) == ["ETH-PERP": -3, Self.low: 10])

      let single = "--leg \(Self.low) --side sell"
      let mistakes = [
        ("--taker alice \(single) --quantity 0.005 --price \(callMark)", "lot size 0.01"),
        ("--taker alice \(single) --quantity 1 --price \(callMark).0005", "multiple of 0.001"),
        ("--taker maker1 \(single) --quantity 1 --price \(callMark)", "maker's own account"),
        ("--taker alice --leg ETH-24JUN26-3501-C --side sell --quantity 1 --price \(callMark)", "is not listed"),
        ("--taker alice \(legs) --side sell --quantity 10000 --price=\(price)", "all legs together"),
      ]
      for (terms, reason) in mistakes {
        let refused = ask("rfq quote \(terms) --no-strict", by: "maker1", devnet)
        #expect(refused.code == 1 && refused.error.contains(reason), refused.summary)
      }
    }

    @Test func aComboIsAnInstrumentLikeAnyOther() throws {
      let devnet = try Devnet(Self.options, nodes: 1)
      defer { devnet.tearDown() }
      let offer = try mark(Self.low, devnet) + 2
      let bid = try mark(Self.high, devnet) - 2
      let net = offer - bid
      try must("order place --instrument \(Self.low) --side sell --quantity 2 --price \(offer)", by: "maker1", devnet)
      try must("order place --instrument \(Self.high) --side buy --quantity 3 --price \(bid)", by: "maker2", devnet)
      let legs = "--leg \(Self.low):1 --leg \(Self.high):-1"
      let combo = try must("combo create \(legs)", by: "alice", devnet).json["combos"][0].text

      let level = try must("book \(combo)", devnet).json["asks"][0]
      #expect(["price", "quantity", "implied"].map { level[$0].decimal } == [Decimal(net), 2, 2])
      let instrument = try must("query instrument \(combo)", devnet).json["instrument"]
      #expect(instrument["kind"].text == "combo" && instrument["bestAsk"].decimal == Decimal(net))
      #expect(instrument["legs"].list.map { $0["instrument"].text } == [Self.low, Self.high])
      let delta = try #require(try must("query greeks \(combo)", devnet).json["greeks"]["delta"].decimal)
      #expect(delta > 0 && delta < 0.3)
      let call = try must("query ticker \(Self.low)", devnet).json
      #expect(call["bestAskQuantity"].decimal == 2 && call["askVolatility"].decimal ?? 0 > 0.1)
      let question = #"{"positions": [{"instrument": "\#(combo)", "quantity": "1"}]}"#
      let supposed = try must("query margin alice --what-if -", input: question, devnet).json["positions"].list
      #expect(Set(supposed.map { $0["instrument"].text }) == [Self.low, Self.high])

      try must("combo place --instrument \(combo) --side buy --quantity 1 --price \(net)", by: "alice", devnet)
      let ticker = try must("query ticker \(combo)", devnet).json
      #expect(["last", "volume", "bestAskQuantity"].map { ticker[$0].decimal } == [Decimal(net), 1, 1])

      try must("combo place \(legs) --side buy --quantity 3 --price \(net - 4)", by: "bob", devnet)
      let exit = "combo place \(legs) --side sell --price \(net - 4) --reduce-only --quantity"
      let tooMuch = ask("\(exit) 2", by: "alice", devnet)
      #expect(tooMuch.json["error"]["code"].text == "notReducing", tooMuch.summary)
      try must("\(exit) 1", by: "alice", devnet)
      #expect(try positions(devnet).isEmpty)
    }

    /// A busy machine can leave the node without prices for a moment, and the command is then repeated.
    private func ask(_ command: String, by key: String? = nil, input: String? = nil, _ devnet: Devnet) -> Program.Result
    {
      let words = command.components(separatedBy: " ") + (key.map { ["--key", devnet.keyPath($0)] } ?? [])
      var result = devnet.ask(words, input: input)
      _ = Moment.wait {
        guard ["stalePrice", "noMark"].contains(result.json["error"]["code"].text) else { return true }
        result = devnet.ask(words, input: input)
        return false
      }
      return result
    }

    @discardableResult private func must(
      _ command: String, by key: String? = nil, input: String? = nil, _ devnet: Devnet
    )
      throws -> Program.Result
    {
      let result = ask(command, by: key, input: input, devnet)
      try #require(result.code == 0, result.summary)
      return result
    }

    /// In whole dollars.
    private func mark(_ name: String, _ devnet: Devnet) throws -> Int {
      var mark: Double?
      _ = Moment.wait {
        mark = Double(devnet.api(0).get("/v1/instruments/\(name)").json["instrument"]["markPrice"].text)
        return mark != nil
      }
      return Int(try #require(mark, "\(name) has no mark"))
    }

    private func positions(_ devnet: Devnet) throws -> [String: Decimal] {
      let held = try must("query position alice", devnet).json["positions"].list
      return Dictionary(uniqueKeysWithValues: held.map { ($0["instrument"].text, $0["quantity"].decimal ?? 0) })
    }
  }
}
