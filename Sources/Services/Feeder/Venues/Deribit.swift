// Deribit's API v2 over HTTP: `public/get_index_price` and `public/get_book_summary_by_currency`, in JSON-RPC envelopes.

import Platform
import Primitives

struct Deribit: TickerAPI, ChainAPI {
  private static let tooManyRequests: Int64 = 10_028

  let url: String = "https://www.deribit.com"
  /// A client with an account may send 20 requests a second, which tickers and chains share.
  let requestSpacing: Instant = 75 * Duration64.millisecond
  /// Deribit is stricter with clients without an account, such as the feeder, and publishes no figure for them.
  /// So the tickers keep to a tenth of that limit.
  let preferredSpacing: Instant = 500 * Duration64.millisecond
  let standardTickers: [String: String] = ["BTC": "btc_usd", "ETH": "eth_usd"]
  let standardOptions: [String: String] = ["BTC": "BTC", "ETH": "ETH"]

  func tickerTarget(_ name: String) -> String { "/api/v2/public/get_index_price?index_name=\(name)" }

  /// Options are listed under the currency in which they settle: BTC for BTC, and USDC for SOL_USDC.
  func chainTarget(_ symbol: String) -> String {
    "/api/v2/public/get_book_summary_by_currency?currency=\(symbol.split(separator: "_").last ?? "")&kind=option"
  }

  func fault(in document: JSONValue, status: Int, now: Timestamp) -> SourceFault? {
    if let error = document["error"], error != .null {
      let code = error["code"]?.integer ?? 0
      return SourceFault(
        code == Self.tooManyRequests ? .limited : .refused, "\(error["message"]?.string ?? "error") (\(code))")
    }
    return document["testnet"]?.bool == true ? SourceFault(.refused, "the reply is from Deribit's test network") : nil
  }

  /// `usOut` dates the reply, not the index, so only a change of price shows activity.
  func quote(_ name: String, in document: JSONValue, size: Double) throws(SourceFault) -> Quote {
    guard let result = document["result"] else { throw SourceFault(.malformed, "the reply has no result") }
    guard let price = Quote.price(result["index_price"], size: size) else {
      throw SourceFault(.empty, "no usable index price" + Quote.rangeNote)
    }
    return Quote(price: price, time: sendingTime(document), activity: [.number(price)])
  }

  func chain(_ symbol: String, in document: JSONValue, size: Double) throws(SourceFault) -> OptionChain {
    guard let entries = document["result"]?.array else { throw SourceFault(.malformed, "the reply has no result") }
    return try OptionChain(entries.compactMap { row($0, symbol: symbol, size: size) }, sentAt: sendingTime(document))
  }

  private func sendingTime(_ document: JSONValue) -> Timestamp? {
    document["usOut"]?.timestamp(in: Duration64.microsecond)
  }

  /// Reads an option such as BTC-27MAR26-70000-C. A strike of 0.625 is written 0d625, and `mark_iv` is in percent.
  private func row(_ entry: JSONValue, symbol: String, size: Double) -> OptionRow? {
    let name = OptionRow.parts(ofName: entry["instrument_name"])
    guard name.count == 4, name[0] == symbol,
      var row = OptionRow(
        expiry: ExpiryName.parse(name[1]), strike: name[2].replacing("d", with: "."), kind: name[3],
        forward: entry["underlying_price"], volatility: entry["mark_iv"]?.double.map { $0 / 100 }, size: size)
    else { return nil }
    // Marks are in the currency of settlement: the underlying, or a dollar coin.
    let markUnit = symbol.utf8.contains(UInt8(ascii: "_")) ? size : row.forward
    row.mark = entry["mark_price"]?.double.map { $0 * markUnit }
    // The estimated delivery price is the index, except in an expiry's last half hour.
    row.index = Quote.price(entry["estimated_delivery_price"], size: size)
    row.time = entry["creation_timestamp"]?.timestamp(in: Duration64.millisecond)
    return row
  }
}
