// Bitstamp's API v2: `GET /api/v2/ticker/{market}/`. An error has a `reason` or an `error`, and may have a `response_code`.

import Platform
import Primitives

struct Bitstamp: TickerAPI {
  /// The response codes for the general limit, the client's and the market's.
  private static let rateLimits: Set<String> = ["400.002", "400.067", "400.068"]

  let url: String = "https://www.bitstamp.net"
  /// The limit is 10,000 requests in ten minutes.
  let requestSpacing: Instant = 75 * Duration64.millisecond
  let standardTickers: [String: String] = ["BTC": "btcusd", "ETH": "ethusd"]

  func tickerTarget(_ market: String) -> String { "/api/v2/ticker/\(market)/" }

  func fault(in document: JSONValue, status: Int, now: Timestamp) -> SourceFault? {
    let code = document["response_code"]?.string
    let text = ["response_explanation", "reason", "error"].compactMap { document[$0]?.string }.first
    guard code != nil || text != nil || document["status"]?.string == "error" else { return nil }
    let isLimited = code.map(Self.rateLimits.contains) ?? false
    return SourceFault(isLimited ? .limited : .refused, (text ?? "error") + (code.map { " (\($0))" } ?? ""))
  }

  /// Bitstamp does not say which event `timestamp` dates. It may therefore be as old as a last trade, and shows no activity.
  func quote(_ market: String, in document: JSONValue, size: Double) throws(SourceFault) -> Quote {
    let price = try Quote.mid(bid: document["bid"], ask: document["ask"], size: size)
    guard let time = document["timestamp"]?.timestamp(in: Duration64.second) else {
      throw SourceFault(.malformed, "the ticker has no time")
    }
    var quote = Quote(price: price, time: time, activity: ["bid", "ask", "last"].compactMap { document[$0] })
    quote.isTimeOfLastTrade = true
    return quote
  }
}
