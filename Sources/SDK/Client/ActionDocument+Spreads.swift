// Legs in JSON actions: those of a new combo, of an order, and of firm quotes.

import APIModel
import ClearingModel
public import Platform
import Primitives
import Wire

extension ActionDocument {
  /// The document with a combo's name in each `place` action that has `legs`, and with that order's side, quantities and
  /// price turned to match. `directory` creates the combos that are missing, but only if all these orders are valid.
  public static func namingCombos(in document: JSONValue, terms: NetworkTerms, directory: ComboDirectory)
    async throws(CommandFailure) -> JSONValue
  {
    guard var members = document.object, var actions = members["actions"]?.array else { return document }
    var spreads: [(index: Int, spread: Spread)] = []
    for (index, entry) in actions.enumerated() where isOrderByLegs(entry) {
      let place = "actions[\(index)]"
      let spread = try spread(entry, at: place, terms)
      actions[index] = try turned(entry, with: spread, at: place, terms)
      spreads.append((index, spread))
    }
    guard !spreads.isEmpty else { return document }

    for (index, spread) in spreads {
      var order = actions[index].object ?? [:]
      order["instrument"] = name(of: try await directory.combo(for: spread), terms)
      actions[index] = .object(order)
    }
    members["actions"] = .array(actions)
    return .object(members)
  }

  /// `{"type": "createCombo", "legs": [{"instrument": ..., "ratio": "-2"}, ...]}`
  static func createCombo(_ entry: JSONValue, at place: String, _ terms: NetworkTerms) throws(CommandFailure) -> Action
  {
    _ = try JSONFields(entry, at: place, allowed: ["type", "legs"])
    let advice = "to trade them as you entered them, give a place action these legs instead of an instrument"
    return .createCombo(try spread(entry, at: place, terms).legsToCreate(terms: terms, advice: advice))
  }

  /// `{"type": "negotiate", "quotes": [{"bytes": ..., "quantity": "2"}, ...]}`: firm quotes by their canonical bytes, as
  /// their makers gave them away, each with the quantity to take.
  static func negotiate(_ entry: JSONValue, at place: String) throws(CommandFailure) -> Action {
    _ = try JSONFields(entry, at: place, allowed: ["type", "quotes"])
    guard let list = entry["quotes"]?.array, (1...Limits.maxFirmQuotes).contains(list.count) else {
      throw CommandFailure(.failed, "\(place).quotes: expected a list of 1 to \(Limits.maxFirmQuotes) firm quotes")
    }
    var uses: [QuoteUse] = []
    for (index, use) in list.enumerated() {
      let fields = try JSONFields(use, at: "\(place).quotes[\(index)]", allowed: ["bytes", "quantity"])
      guard let bytes = Hex.decode(try fields.text("bytes")),
        let quote = try? WireReader.decode(FirmQuote.self, from: bytes)
      else { throw fields.refusal("bytes", "expected the bytes of a firm quote in hexadecimal digits") }
      uses.append(QuoteUse(quote: quote, quantity: try fields.quantity("quantity")))
    }
    try CompetingQuotes.requireOneRequest(uses.map(\.quote))
    return .negotiate(uses)
  }

  private static func isOrderByLegs(_ entry: JSONValue) -> Bool {
    entry["legs"] != nil && TypedName.match(entry["type"]?.string ?? "", in: ["place"]) != nil
  }

  private static func spread(_ entry: JSONValue, at place: String, _ terms: NetworkTerms) throws(CommandFailure)
    -> Spread
  {
    guard let list = entry["legs"]?.array, (2...Limits.maxComboLegs).contains(list.count) else {
      throw CommandFailure(.failed, "\(place).legs: expected a list of 2 to \(Limits.maxComboLegs) legs")
    }
    var legs: [ComboLeg] = []
    for (index, leg) in list.enumerated() {
      let fields = try JSONFields(leg, at: "\(place).legs[\(index)]", allowed: ["instrument", "ratio"])
      guard let ratio = Int64(try fields.text("ratio")) else {
        throw fields.refusal("ratio", "expected a whole number such as -1")
      }
      legs.append(ComboLeg(instrument: try terms.instrument(try fields.text("instrument")), ratio: ratio))
    }
    return try Spread(legs)
  }

  /// The order in the terms of the listed legs. Until its combo is known, it names one that does not exist.
  private static func turned(_ entry: JSONValue, with spread: Spread, at place: String, _ terms: NetworkTerms)
    throws(CommandFailure) -> JSONValue
  {
    var members = entry.object ?? [:]
    guard members["instrument"] == nil else {
      throw CommandFailure(.failed, "\(place): give instrument or legs, not both")
    }
    members["legs"] = nil
    members["instrument"] = name(of: InstrumentID(combo: .max, of: 0), terms)
    let entered = try order(.object(members), at: place, terms)
    members["side"] = .string(spread.listed(side: entered.side) == .buy ? "buy" : "sell")
    members["quantity"] = .string(lots(try spread.listed(quantity: entered.quantity)))
    members["price"] = .string(money(try spread.listed(price: entered.price)))
    if entered.display != 0 { members["display"] = .string(lots(try spread.listed(quantity: entered.display))) }
    return .object(members)
  }

  private static func name(of combo: InstrumentID, _ terms: NetworkTerms) -> JSONValue {
    .string(InstrumentName.format(combo, underlyings: terms.underlyings))
  }
}
