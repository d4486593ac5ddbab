// OKX's API v5: `GET /api/v5/public/opt-summary`. Every number is a string, and a `code` other than "0" is an error.

import Platform
import Primitives

struct OKX: ChainAPI {
  /// The codes for the endpoint's limit, too frequent operations, and the account's limit.
  private static let rateLimits: Set<String> = ["50011", "50040", "50061"]

  let url: String = "https://www.okx.com"
  /// The limit is 20 requests in two seconds.
  let requestSpacing: Instant = 110 * Duration64.millisecond
  let standardOptions: [String: String] = ["BTC": "BTC-USD", "ETH": "ETH-USD"]

  func chainTarget(_ family: String) -> String { "/api/v5/public/opt-summary?instFamily=\(family)" }

  func fault(in document: JSONValue, status: Int, now: Timestamp) -> SourceFault? {
    guard let code = document["code"]?.scalarText, code != "0" else { return nil }
    return SourceFault(
      Self.rateLimits.contains(code) ? .limited : .refused, "\(document["msg"]?.string ?? "error") (\(code))")
  }

  /// The summary has neither marks nor an index.
  func chain(_ family: String, in document: JSONValue, size: Double) throws(SourceFault) -> OptionChain {
    guard let entries = document["data"]?.array else { throw SourceFault(.malformed, "the reply has no data") }
    return try OptionChain(entries.compactMap { row($0, family: family, size: size) }, sentAt: nil)
  }

  /// Reads an option such as BTC-USD-260327-70000-C. `markVol` is a fraction. The family BTC-USD settles in the coin, and
  /// BTC-USD_UM in dollars. Both give their forwards in USD.
  private func row(_ entry: JSONValue, family: String, size: Double) -> OptionRow? {
    let name = OptionRow.parts(ofName: entry["instId"])
    guard name.count == 5, "\(name[0])-\(name[1])" == family else { return nil }
    var row = OptionRow(
      expiry: expiry(name[2]), strike: name[3], kind: name[4], forward: entry["fwdPx"],
      volatility: entry["markVol"]?.double, size: size)
    row?.time = entry["ts"]?.timestamp(in: Duration64.millisecond)
    return row
  }

  /// Reads a date as YYMMDD. Options expire at 08:00 UTC.
  private func expiry(_ date: String) -> Timestamp? {
    guard date.utf8.count == 6 else { return nil }
    let text = "20\(date.prefix(2))-\(date.dropFirst(2).prefix(2))-\(date.suffix(2))T08:00:00Z"
    return ISO8601.parse(text)
  }
}
