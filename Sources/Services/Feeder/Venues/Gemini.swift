// Gemini's REST API: `GET /v1/pubticker/{symbol}`. Errors are an HTTP status with `{"result": "error", "reason": ...}`.

import Platform
import Primitives

struct Gemini: TickerAPI {
  let url: String = "https://api.gemini.com"
  /// The limit is 120 requests a minute.
  let requestSpacing: Instant = 600 * Duration64.millisecond
  /// Gemini recommends one request a second, so two underlyings are each asked for every 2 s.
  let preferredSpacing: Instant = Duration64.second
  let standardTickers: [String: String] = ["BTC": "btcusd", "ETH": "ethusd"]

  func tickerTarget(_ symbol: String) -> String { "/v1/pubticker/\(symbol)" }

  func fault(in document: JSONValue, status: Int, now: Timestamp) -> SourceFault? {
    guard document["result"]?.string == "error" else { return nil }
    let reason = document["reason"]?.string ?? "error"
    let message = document["message"]?.string.map { ": \($0)" } ?? ""
    return SourceFault(reason.hasPrefix("RateLimit") ? .limited : .refused, reason + message)
  }

  /// The only timestamp ends the period of the volume and says nothing about the book, so the quote has no time.
  func quote(_ symbol: String, in document: JSONValue, size: Double) throws(SourceFault) -> Quote {
    let price = try Quote.mid(bid: document["bid"], ask: document["ask"], size: size)
    return Quote(price: price, time: nil, activity: ["bid", "ask", "last"].compactMap { document[$0] })
  }
}
