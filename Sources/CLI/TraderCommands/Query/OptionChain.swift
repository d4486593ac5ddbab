// An option chain from what a node tells of instruments, prices and Greeks.

import CommandKit
import Platform
import Pricing
import Primitives

struct OptionChain {
  let instruments: JSONValue
  let oracle: JSONValue
  /// Why the underlying cannot be traded.
  let warnings: [String]
  /// By expiry.
  let valuations: [String: ExpiryValuation]

  /// The expiries of which the node has Greeks, given its answer about the instruments.
  static func pricedExpiries(in instruments: JSONValue) -> Set<String> {
    let priced = (instruments["instruments"]?.array ?? []).filter {
      $0["markPrice"]?.string != nil && !["settling", "settled"].contains($0.text("state"))
    }
    return Set(priced.map { $0.text("expiry") })
  }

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
    let valuation = valuations[expiry]
    let forward = valuation?.forward ?? prices?.text("forward") ?? ""
    let left = ISO8601.parse(expiry).flatMap { end in
      ISO8601.parse(oracle.text("marketTime")).flatMap { end.subtracting($0) }
    }
    let nanoseconds = max(0, left ?? 0)
    let strikes = Dictionary(grouping: options) { Decimal.parse($0.text("strike"), scale: Decimal.moneyScale) ?? 0 }
    let contracts = valuation?.contracts ?? [:]
    let implied = valuation.flatMap { ImpliedVolatility($0, remaining: nanoseconds) }
    let rows = strikes.keys.sorted().map { strike -> JSONValue in
      let options = strikes[strike] ?? []
      func side(_ kind: String) -> JSONValue {
        guard let option = options.first(where: { $0.text("kind") == kind }) else { return .null }
        return Self.side(option, strike, valued: contracts[option.text("name")], implied)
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

  /// The prices of one option, with the node's volatility and Greeks; null where there are none.
  private static func side(
    _ option: JSONValue, _ strike: Price, valued: ExpiryValuation.Contract?, _ implied: ImpliedVolatility?
  ) -> JSONValue {
    func figure(_ text: String?) -> JSONValue { text.map(JSONValue.string) ?? .null }
    var members: [String: JSONValue] = [
      "instrument": .string(option.text("name")), "mark": figure(valued?.markPrice ?? option["markPrice"]?.string),
      "volatility": figure(valued?.volatility), "delta": figure(valued?.delta), "gamma": figure(valued?.gamma),
      "vega": figure(valued?.vegaPerPoint), "theta": figure(valued?.thetaPerDay),
      "openInterest": .string(option.text("openInterest")),
    ]
    let kind: OptionKind = option.text("kind") == "call" ? .call : .put
    for (name, key) in [("bid", "bestBid"), ("ask", "bestAsk")] {
      let price = Decimal.parse(option.text(key), scale: Decimal.moneyScale)
      let volatility = price.flatMap { implied?.of(kind, strike: strike, at: $0) }
      members[name] = option[key] ?? .null
      members[name + "Volatility"] = figure(volatility.flatMap { $0 > 0 ? Decimal.format($0, scale: 9) : nil })
    }
    return .object(members)
  }
}
