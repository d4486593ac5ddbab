// An option chain from what a node tells of instruments and prices: marks, and what they imply.

import APIModel
import CommandKit
import Platform
import Pricing
import Primitives

struct OptionChain {
  let instruments: JSONValue
  let oracle: JSONValue
  /// Why the underlying cannot be traded.
  let warnings: [String]

  /// One expiry, or all of them.
  func document(_ underlying: String, expiry wanted: String?) throws -> JSONValue {
    let options = (instruments["instruments"]?.array ?? []).filter {
      $0.text("underlying") == underlying && $0.text("kind") != "future" && $0.text("state") != "settled"
    }
    guard let feed = oracle["underlyings"]?.array?.first(where: { $0.text("name") == underlying }) else {
      if let warning = warnings.first { throw CommandFailure(.failed, printable(warning)) }
      throw CommandFailure(
        .failed, "no prices for the underlying \(printable(underlying))",
        hint: "check the name with `novation query oracle`; a new network needs a price feeder")
    }
    let byExpiry = Dictionary(grouping: options) { $0.text("expiry") }
    var expiries = byExpiry.keys.sorted()
    if let wanted, wanted != "ALL" {
      expiries = try Self.expiries(of: byExpiry, on: wanted)
    } else if wanted == nil {
      expiries = Array(expiries.prefix(1))
    }
    return [
      "underlying": .string(underlying), "index": .string(feed.text("index")),
      "marketTime": .string(oracle.text("marketTime")), "height": oracle["height"] ?? .null,
      "stateRoot": oracle["stateRoot"] ?? .null, "consistency": oracle["consistency"] ?? .null,
      "marketWarnings": .array(warnings.map(JSONValue.string)),
      "expiries": .array(expiries.map { slice(of: byExpiry[$0] ?? [], expiry: $0, feed: feed) }),
    ]
  }

  /// The expiry of that name, or else all that fall on that day.
  private static func expiries(of options: [String: [JSONValue]], on wanted: String) throws -> [String] {
    let all: [String] = options.keys.sorted()
    if let named: String = all.first(where: { label(options[$0]?.first) == wanted }) { return [named] }
    let listed: String = "listed: " + printable(all.compactMap { label(options[$0]?.first) }.joined(separator: ", "))
    let day: TypedTime
    do {
      day = try TypedTime(wanted)
    } catch {
      throw CommandFailure(.failed, "--expiry \(error)", hint: listed)
    }
    let found: [String] = all.filter { ISO8601.parse($0).map(day.contains) == true }
    guard !found.isEmpty else {
      throw CommandFailure(.failed, "no options expire on \(printable(wanted))", hint: listed)
    }
    return found
  }

  /// "27MAR26" of BTC-27MAR26-100000-C.
  private static func label(_ instrument: JSONValue?) -> String? {
    instrument.flatMap { $0.text("name").split(separator: "-").dropFirst().first.map(String.init) }
  }

  private func slice(of options: [JSONValue], expiry: String, feed: JSONValue) -> JSONValue {
    let prices = feed["expiries"]?.array?.first { $0.text("expiry") == expiry }
    let forward = prices?.text("forward") ?? ""
    let left = ISO8601.parse(expiry).flatMap { end in
      ISO8601.parse(oracle.text("marketTime")).flatMap { end.subtracting($0) }
    }
    let nanoseconds = max(0, left ?? 0)
    let strikes = Dictionary(grouping: options) { Decimal.parse($0.text("strike"), scale: Decimal.moneyScale) ?? 0 }
    let price = Decimal.parse(forward, scale: Decimal.moneyScale)
    let rows = strikes.keys.sorted().map { strike -> JSONValue in
      let options = strikes[strike] ?? []
      let volatility = price.flatMap { Self.volatility(options, strike, forward: $0, nanoseconds) }
      func side(_ kind: String) -> JSONValue {
        guard let option = options.first(where: { $0.text("kind") == kind }) else { return .null }
        return Self.side(option, strike, forward: price, nanoseconds, volatility)
      }
      return [
        "strike": .string(Decimal.format(strike, scale: Decimal.moneyScale)), "call": side("call"), "put": side("put"),
      ]
    }
    return [
      "expiry": .string(expiry), "name": .string(Self.label(options.first) ?? ""), "forward": .string(forward),
      "days": .string(Decimal.format(nanoseconds / 864_000_000_000, scale: 2)), "rows": .array(rows),
      "origin": prices?["origin"] ?? .null, "observedAt": prices?["observedAt"] ?? .null,
    ]
  }

  private static func volatility(
    _ options: [JSONValue], _ strike: Price, forward: Price, _ nanoseconds: Int64
  ) -> Int64? {
    func mark(_ kind: String) -> Price? {
      options.first { $0.text("kind") == kind }.flatMap {
        Decimal.parse($0.text("markPrice"), scale: Decimal.moneyScale)
      }
    }
    return ImpliedVolatility(forward: forward, strike: strike, nanoseconds: nanoseconds)
      .ofMarks(call: mark("call"), put: mark("put"))
  }

  /// The prices of one option, and the Greeks at a volatility; null where there is none.
  private static func side(
    _ option: JSONValue, _ strike: Price, forward: Price?, _ nanoseconds: Int64, _ volatility: Int64?
  ) -> JSONValue {
    var members: [String: JSONValue] = [
      "instrument": .string(option.text("name")), "mark": option["markPrice"] ?? .null, "volatility": .null,
      "delta": .null, "gamma": .null, "vega": .null, "theta": .null,
      "openInterest": .string(option.text("openInterest")),
    ]
    let kind: OptionKind = option.text("kind") == "call" ? .call : .put
    for (name, key) in [("bid", "bestBid"), ("ask", "bestAsk")] {
      var implied: Int64?
      if let forward, let price: Price = Decimal.parse(option.text(key), scale: Decimal.moneyScale) {
        implied = ImpliedVolatility(forward: forward, strike: strike, nanoseconds: nanoseconds).of(kind, at: price)
      }
      members[name] = option[key] ?? .null
      members[name + "Volatility"] = implied.flatMap { $0 > 0 ? .string(Decimal.format($0, scale: 9)) : nil } ?? .null
    }
    guard let forward, let volatility else { return .object(members) }
    let value = TheoreticalPrice.evaluate(
      kind, forward: forward, strike: strike, nanoseconds: nanoseconds, volatility: volatility)
    // A mark without time value implies none: the option is too deep in or out of the money to tell.
    if volatility > 0 { members["volatility"] = .string(Decimal.format(volatility, scale: 9)) }
    members["delta"] = .string(Decimal.format(value.delta, scale: TheoreticalPrice.deltaScale))
    members["gamma"] = .string(Decimal.format(value.gamma, scale: TheoreticalPrice.gammaScale))
    members["vega"] = .string(Decimal.format(value.vegaPerPoint, scale: TheoreticalPrice.vegaScale))
    members["theta"] = .string(Decimal.format(value.thetaPerDay, scale: TheoreticalPrice.thetaPerDayScale))
    return .object(members)
  }
}
