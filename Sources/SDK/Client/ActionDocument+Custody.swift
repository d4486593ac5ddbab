// Actions on money elsewhere and on rules of listing, as JSON.

import ClearingModel
public import Platform
import Primitives

extension ActionDocument {
  /// Whether reading these actions needs a `DestinationCipher`.
  public static func encryptsDestinations(_ actions: [JSONValue], terms: NetworkTerms) -> Bool {
    actions.contains { (try? withdrawal(withCanonicalType($0), at: "", terms))?.isEncrypted == true }
  }

  /// `{"type": "withdraw", "amount": "100", "destination": "...", "source": "bank", "public": false}`. Nil for another type.
  static func withdrawal(_ entry: JSONValue, at place: String, _ terms: NetworkTerms) throws(CommandFailure)
    -> WithdrawalRequest?
  {
    guard entry["type"] == .string("withdraw") else { return nil }
    let fields = try JSONFields(entry, at: place, allowed: ["type", "amount", "destination", "source", "public"])
    let destination = try fields.text("destination")
    guard !destination.isEmpty else { throw fields.refusal("destination", "must say where to pay") }
    return try WithdrawalRequest(
      of: try fields.money("amount"), to: destination, source: try fields.optionalText("source"),
      isPublic: try fields.flag("public"), terms: terms)
  }

  /// `{"type": "cancelWithdrawal", "withdrawal": 7}`,
  /// `{"type": "attest", "source": "bank", "number": 17, "account": ..., "amount": "100"}` (without a source for a custodian),
  /// `{"type": "attest", "withdrawal": 7, "paid": true}`
  static func custody(
    _ entry: JSONValue, at place: String, _ terms: NetworkTerms
  ) throws(CommandFailure) -> Action {
    switch entry["type"]?.string {
    case "cancelWithdrawal":
      let fields = try JSONFields(entry, at: place, allowed: ["type", "withdrawal"])
      return .cancelWithdrawal(number: try number(fields, "withdrawal"))
    default:
      guard entry["withdrawal"] == nil else {
        let fields = try JSONFields(entry, at: place, allowed: ["type", "withdrawal", "paid"])
        guard let paid = entry["paid"]?.bool else { throw fields.refusal("paid", "expected true or false") }
        return terms.payment(of: try number(fields, "withdrawal"), paid: paid)
      }
      let fields = try JSONFields(entry, at: place, allowed: ["type", "source", "number", "account", "amount"])
      let account = try fields.account("account")
      return try terms.deposit(
        try fields.money("amount"), for: account, number: try number(fields, "number"),
        source: try fields.optionalText("source"))
    }
  }

  private static func number(_ fields: JSONFields, _ name: String) throws(CommandFailure) -> UInt64 {
    guard let number = try fields.optionalNumber(name), number < ordinalLimit else {
      throw fields.refusal(name, "expected a number")
    }
    return number
  }

  /// `{"type": "list", "instruments": [{"instrument": "BTC-27MAR26-100000-C", "tick": "5", "lot": "0.01"}, ...]}`
  static func listings(
    _ entry: JSONValue, at place: String, _ terms: NetworkTerms
  ) throws(CommandFailure) -> [Listing] {
    _ = try JSONFields(entry, at: place, allowed: ["type", "instruments"])
    guard let list = entry["instruments"]?.array, (1...Limits.maxListingsPerAction).contains(list.count) else {
      throw CommandFailure(
        .failed, "\(place).instruments: expected a list of 1 to \(Limits.maxListingsPerAction) instruments")
    }
    var listings: [Listing] = []
    for (index, item) in list.enumerated() {
      let fields = try JSONFields(
        item, at: "\(place).instruments[\(index)]", allowed: ["instrument", "tick", "lot"])
      listings.append(
        Listing(
          instrument: try terms.instrument(try fields.text("instrument")), tick: try fields.money("tick"),
          lot: try fields.quantity("lot")))
    }
    return listings
  }

  /// `{"type": "setListingRule", "underlying": "BTC", "days": 2, "weeks": 3, "strikes": 8, "stepPpm": 20000, "tick": "5",
  /// "lot": "0.01", "futureTick": "0.5", "futureLot": "0.001"}`; what is left out is 0, the hour 8, the limit 1000.
  static func listingRule(
    _ entry: JSONValue, at place: String, _ terms: NetworkTerms
  ) throws(CommandFailure) -> Action {
    let fields = try JSONFields(
      entry, at: place,
      allowed: [
        "type", "underlying", "days", "weeks", "months", "quarters", "hour", "strikes", "stepPpm", "tick", "lot",
        "futureTick", "futureLot", "limit",
      ])
    func small<Number: FixedWidthInteger>(_ name: String, _ standard: Number) throws(CommandFailure) -> Number {
      guard let given = try fields.optionalNumber(name) else { return standard }
      guard let number = Number(exactly: given) else { throw fields.refusal(name, "expected at most \(Number.max)") }
      return number
    }
    var rule = ListingRule(underlying: try terms.underlying(try fields.text("underlying")))
    rule.days = try small("days", 0)
    rule.weeks = try small("weeks", 0)
    rule.months = try small("months", 0)
    rule.quarters = try small("quarters", 0)
    rule.hour = try small("hour", rule.hour)
    rule.strikes = try small("strikes", 0)
    rule.step = try small("stepPpm", 0)
    rule.limit = try small("limit", rule.limit)
    rule.tick = try fields.optionalText("tick") == nil ? 0 : try fields.money("tick")
    rule.lot = try fields.optionalQuantity("lot")
    rule.futureTick = try fields.optionalText("futureTick") == nil ? 0 : try fields.money("futureTick")
    rule.futureLot = try fields.optionalQuantity("futureLot")
    guard rule.isEmpty || rule.isAcceptable else {
      throw CommandFailure(
        .failed, "\(place): the rule describes instruments that cannot be listed",
        hint:
          """
          ticks must be multiples of 0.001 USD, and strikes need stepPpm, tick and lot; see LIST-1 to LIST-4 in \
          docs/spec/market/clearing/orders.md
          """
      )
    }
    return .setListingRule(rule)
  }
}
