// Bybit's API v5: `GET /v5/market/tickers`. Prices are strings, and a `retCode` other than 0 is an error.

import Platform
import Primitives

struct Bybit: ChainAPI {
  /// The codes for the endpoint's limit and the address's.
  private static let rateLimits: Set<Int64> = [10_006, 10_018]
  /// Bybit asks an address that it has banned to stay away for this long.
  private static let banTime: Instant = 10 * Duration64.minute

  let url: String = "https://api.bybit.com"
  /// The limit is 600 requests in five seconds.
  let requestSpacing: Instant = 10 * Duration64.millisecond
  let standardOptions: [String: String] = ["BTC": "BTC", "ETH": "ETH"]

  func chainTarget(_ coin: String) -> String { "/v5/market/tickers?category=option&baseCoin=\(coin)" }

  func fault(in document: JSONValue, status: Int, now: Timestamp) -> SourceFault? {
    if status == 403 {
      return SourceFault(.limited, "too many requests, or this country is not served", retryAfter: Self.banTime)
    }
    guard let code = document["retCode"]?.integer, code != 0 else { return nil }
    return SourceFault(
      Self.rateLimits.contains(code) ? .limited : .refused, "\(document["retMsg"]?.string ?? "error") (\(code))")
  }

  /// A reply may mix options that settle in USDC with those that settle in USDT. Their forwards differ when either coin is
  /// off its peg, so only the kind with more options is read.
  func chain(_ coin: String, in document: JSONValue, size: Double) throws(SourceFault) -> OptionChain {
    guard let entries = document["result"]?["list"]?.array else {
      throw SourceFault(.malformed, "the reply has no result")
    }
    var inUSDC: [OptionRow] = []
    var inUSDT: [OptionRow] = []
    for entry in entries {
      // BTC-27MAR26-70000-C settles in USDC, and BTC-27MAR26-70000-C-USDT in USDT.
      let name = OptionRow.parts(ofName: entry["symbol"])
      guard name.count >= 4, name[0] == coin, let row = row(entry, name: name, size: size) else { continue }
      if name.count == 4 { inUSDC.append(row) }
      if name.count == 5, name[4] == "USDT" { inUSDT.append(row) }
    }
    return try OptionChain(
      inUSDC.count > inUSDT.count ? inUSDC : inUSDT, sentAt: document["time"]?.timestamp(in: Duration64.millisecond))
  }

  /// `markIv` is a fraction, and all prices are in the currency of settlement.
  private func row(_ entry: JSONValue, name: [String], size: Double) -> OptionRow? {
    var row = OptionRow(
      expiry: ExpiryName.parse(name[1]), strike: name[2], kind: name[3], forward: entry["underlyingPrice"],
      volatility: entry["markIv"]?.double, size: size)
    row?.mark = entry["markPrice"]?.double.map { $0 * size }
    row?.index = Quote.price(entry["indexPrice"], size: size)
    return row
  }
}
