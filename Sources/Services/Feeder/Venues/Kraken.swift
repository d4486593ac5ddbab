// Kraken's spot API: `GET /0/public/Ticker`. Errors come with status 200, as texts in the `error` array.

import Platform
import Primitives

struct Kraken: TickerAPI {
  let url: String = "https://api.kraken.com"
  /// The limit is about one request a second, so one request asks for all pairs.
  let requestSpacing: Instant = Duration64.second
  let joinsTickers: Bool = true
  let standardTickers: [String: String] = ["BTC": "XBTUSD", "ETH": "ETHUSD"]

  func tickerTarget(_ pairs: String) -> String { "/0/public/Ticker?pair=\(pairs)" }

  /// An entry that starts with W is only a warning.
  func fault(in document: JSONValue, status: Int, now: Timestamp) -> SourceFault? {
    guard let text = document["error"]?.array?.compactMap(\.string).first(where: { !$0.hasPrefix("W") }) else {
      return nil
    }
    let limits: [String] = ["too many requests", "rate limit exceeded", "throttled", "temporary lockout"]
    guard limits.contains(where: { text.lowercased().contains($0) }) else { return SourceFault(.refused, text) }
    // "EService: Throttled: 1774598400" ends in the time at which to try again.
    let until: Timestamp? = text.split { $0 == ":" || $0 == " " }.last.flatMap { Int64($0) }?
      .multiplied(by: Duration64.second)
    return SourceFault(.limited, text, retryAfter: until?.subtracting(now))
  }

  /// The ticker has no timestamp. Its best bid and ask with their sizes, last trade, volume and trade count show activity.
  func quote(_ pair: String, in document: JSONValue, size: Double) throws(SourceFault) -> Quote {
    guard let result = document["result"] else { throw SourceFault(.malformed, "the reply has no result") }
    // Older pairs are answered under another name than the one that was asked for: XBTUSD as XXBTZUSD.
    guard let ticker = result["X\(pair.dropLast(3))Z\(pair.suffix(3))"] ?? result[pair] else {
      throw SourceFault(.empty, "the reply has no ticker for \(pair)")
    }
    let price: Double = try Quote.mid(bid: ticker["b"]?.array?.first, ask: ticker["a"]?.array?.first, size: size)
    return Quote(price: price, time: nil, activity: ["a", "b", "c", "v", "t"].compactMap { ticker[$0] })
  }
}
