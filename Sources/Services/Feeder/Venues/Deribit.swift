// Deribit's API v2 over HTTP: `public/get_index_price` and `public/get_book_summary_by_currency`, in JSON-RPC envelopes.

package import Platform
package import Primitives
package import SmileFit

/// Deribit's options on one underlying.
package struct OptionChain: Sendable {
  package struct Expiry: Sendable {
    package var time: Timestamp
    var forward: Double
    package var options: [ChainQuote]

    package init(time: Timestamp, forward: Double, options: [ChainQuote]) {
      self.time = time
      self.forward = forward
      self.options = options
    }
  }

  /// Deribit's timestamp.
  package var time: Timestamp
  /// Deribit's index at that time, if the reply gives it.
  package var index: Double?
  /// By time; never empty.
  package var expiries: [Expiry]

  package init(time: Timestamp, index: Double?, expiries: [Expiry]) {
    self.time = time
    self.index = index
    self.expiries = expiries
  }
}

package enum Deribit {
  private static let tooManyRequests: Int64 = 10_028

  static func indexTarget(_ name: String) -> String { "/api/v2/public/get_index_price?index_name=\(name)" }

  /// Options are listed under the currency in which they settle: BTC for BTC, and USDC for SOL_USDC.
  static func chainTarget(_ symbol: String) -> String {
    "/api/v2/public/get_book_summary_by_currency?currency=\(symbol.split(separator: "_").last ?? "")&kind=option"
  }

  static func error(in document: JSONValue) -> SourceFault? {
    if let error = document["error"], error != .null {
      let code: Int64 = error["code"]?.integer ?? 0
      return SourceFault(
        code == tooManyRequests ? .limited : .refused, "\(error["message"]?.string ?? "error") (\(code))")
    }
    return document["testnet"]?.bool == true ? SourceFault(.refused, "the reply is from Deribit's test network") : nil
  }

  /// `usOut` dates the reply, not the index, so only a change of price shows activity.
  static func quote(in document: JSONValue, size: Double) throws(SourceFault) -> Quote {
    guard let result = document["result"] else { throw SourceFault(.malformed, "the reply has no result") }
    guard let price = Quote.price(result["index_price"], size: size) else {
      throw SourceFault(.empty, "no usable index price" + Quote.rangeNote)
    }
    return Quote(price: price, time: sendingTime(document), activity: [.number(price)])
  }

  /// Skips rows that are not options on `symbol`, or lack a forward or a volatility.
  package static func chain(_ symbol: String, in document: JSONValue, size: Double = 1) throws(SourceFault)
    -> OptionChain
  {
    guard let entries = document["result"]?.array else { throw SourceFault(.malformed, "the reply has no result") }
    let rows: [Row] = entries.compactMap { Row($0, symbol: symbol, size: size) }
    guard !rows.isEmpty else { throw SourceFault(.empty, "no option has a forward and a volatility") }
    guard let time = rows.compactMap(\.time).max() ?? sendingTime(document) else {
      throw SourceFault(.malformed, "the chain has no time")
    }
    // The rows of one expiry are not all computed at the same instant.
    let expiries: [OptionChain.Expiry] = Dictionary(grouping: rows, by: \.expiry).compactMap { expiry, rows in
      median(rows.map(\.forward)).map { OptionChain.Expiry(time: expiry, forward: $0, options: rows.map(\.option)) }
    }
    return OptionChain(
      time: time, index: median(rows.compactMap(\.index)), expiries: expiries.sorted { $0.time < $1.time })
  }

  private static func sendingTime(_ document: JSONValue) -> Timestamp? {
    document["usOut"]?.integer?.multiplied(by: Duration64.microsecond)
  }

  private struct Row {
    /// Deribit gives `mark_iv` in percent.
    private static let percentages: ClosedRange<Double> = 1...2_000

    let expiry: Timestamp
    let forward: Double
    let option: ChainQuote
    /// The estimated delivery price is the index, except in an expiry's last half hour.
    let index: Double?
    let time: Timestamp?

    init?(_ entry: JSONValue, symbol: String, size: Double) {
      let name: [Substring] = entry["instrument_name"]?.string?.split(separator: "-") ?? []
      guard name.count == 4, name[0] == symbol, name[3] == "C" || name[3] == "P",
        let expiry = ExpiryName.parse(String(name[1])),
        // A strike of 0.625 is written 0d625.
        let strike = Quote.price(.string(String(name[2].map { $0 == "d" ? "." : $0 })), size: size),
        let forward = Quote.price(entry["underlying_price"], size: size), let percentage = entry["mark_iv"]?.double,
        Self.percentages.contains(percentage)
      else { return nil }
      self.expiry = expiry
      self.forward = forward
      // Marks are in the currency of settlement: the underlying, or a dollar coin.
      option = ChainQuote(
        strike: strike, isCall: name[3] == "C", volatility: percentage / 100,
        mark: entry["mark_price"]?.double.map { symbol.contains("_") ? $0 * size : $0 * forward })
      index = Quote.price(entry["estimated_delivery_price"], size: size)
      time = entry["creation_timestamp"]?.integer?.multiplied(by: Duration64.millisecond)
    }
  }
}
