// An option chain from what a node tells of instruments, prices and Greeks.

import APIModel
import CommandKit
import Platform
import Pricing
import Primitives

struct OptionChain {
  let instruments: [InstrumentDocument]
  let oracle: OracleDocument
  /// Why the underlying cannot be traded.
  let warnings: [String]
  /// By expiry.
  let valuations: [String: ExpiryGreeksDocument]

  /// The expiries of which the node has Greeks.
  static func pricedExpiries(of instruments: [InstrumentDocument]) -> Set<String> {
    Set(instruments.filter { $0.markPrice != nil && !["settling", "settled"].contains($0.state) }.compactMap(\.expiry))
  }

  /// One expiry, or all of them.
  func document(_ underlying: String, expiry wanted: String?) throws -> OptionChainDocument {
    let options = instruments.filter { $0.underlying == underlying && $0.strike != nil && $0.state != "settled" }
    guard let feed = oracle.underlyings.first(where: { $0.name == underlying }) else {
      if let warning = warnings.first { throw CommandFailure(.failed, printable(warning)) }
      throw CommandFailure(
        .failed, "no prices for the underlying \(printable(underlying))",
        hint: "check the name with `novation query oracle`; a new network needs a price feeder")
    }
    let byExpiry = Dictionary(grouping: options) { $0.expiry ?? "" }
    var expiries = byExpiry.keys.sorted()
    if let wanted, wanted != "ALL" {
      expiries = try Self.expiries(of: byExpiry, on: wanted)
    } else if wanted == nil {
      expiries = Array(expiries.prefix(1))
    }
    return OptionChainDocument(
      underlying: underlying, index: feed.index, marketTime: oracle.marketTime, height: oracle.height,
      stateRoot: oracle.stateRoot, consistency: oracle.consistency, marketWarnings: warnings,
      expiries: expiries.map { slice(of: byExpiry[$0] ?? [], expiry: $0, feed: feed) })
  }

  /// The expiry of that name, or else all that fall on that day.
  private static func expiries(of options: [String: [InstrumentDocument]], on wanted: String) throws -> [String] {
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
  private static func label(_ instrument: InstrumentDocument?) -> String? {
    instrument?.name.split(separator: "-").dropFirst().first.map(String.init)
  }

  private func slice(of options: [InstrumentDocument], expiry: String, feed: OracleDocument.Underlying)
    -> OptionChainDocument.Expiry
  {
    let prices = feed.expiries.first { $0.expiry == expiry }
    let valuation = valuations[expiry]
    let left = ISO8601.parse(expiry).flatMap { end in ISO8601.parse(oracle.marketTime).flatMap { end.subtracting($0) } }
    let nanoseconds = max(0, left ?? 0)
    let strikes = Dictionary(grouping: options) { Decimal.parse($0.strike ?? "", scale: Decimal.moneyScale) ?? 0 }
    let contracts = valuation?.contracts ?? [:]
    let implied = valuation.flatMap { ImpliedVolatility($0) }
    let rows = strikes.sorted { $0.key < $1.key }.map { strike, options in
      func side(_ kind: String) -> OptionChainDocument.Contract? {
        options.first { $0.kind == kind }.map { Self.contract($0, strike, valued: contracts[$0.name], implied) }
      }
      return OptionChainDocument.Row(
        strike: Decimal.format(strike, scale: Decimal.moneyScale), call: side("call"), put: side("put"))
    }
    return OptionChainDocument.Expiry(
      expiry: expiry, name: Self.label(options.first) ?? "", forward: valuation?.forward ?? prices?.forward ?? "",
      days: Decimal.format(nanoseconds / (Duration64.day / 100), scale: 2), rows: rows, origin: prices?.origin,
      observedAt: prices?.observedAt)
  }

  private static func contract(
    _ option: InstrumentDocument, _ strike: Price, valued: ExpiryGreeksDocument.Mark?, _ implied: ImpliedVolatility?
  ) -> OptionChainDocument.Contract {
    func volatility(at price: String?) -> String? {
      guard let price = Decimal.parse(price ?? "", scale: Decimal.moneyScale),
        let volatility = implied?.of(option.kind == "call" ? .call : .put, strike: strike, at: price)
      else { return nil }
      return Decimal.format(volatility, scale: 9)
    }
    return OptionChainDocument.Contract(
      instrument: option.name, openInterest: option.openInterest, bid: option.bestBid, ask: option.bestAsk,
      bidVolatility: volatility(at: option.bestBid), askVolatility: volatility(at: option.bestAsk),
      mark: valued?.markPrice ?? option.markPrice, volatility: valued?.volatility, delta: valued?.delta,
      gamma: valued?.gamma, vega: valued?.vegaPerPoint, theta: valued?.thetaPerDay)
  }
}
