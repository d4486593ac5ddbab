// Coinbase Exchange: `GET /products/{id}/ticker`. Errors are an HTTP status with `{"message": ...}`.

import Platform
import Primitives

struct Coinbase: TickerAPI {
  let url: String = "https://api.exchange.coinbase.com"
  /// The limit is 10 requests a second.
  let requestSpacing: Instant = 110 * Duration64.millisecond
  let standardTickers: [String: String] = ["BTC": "BTC-USD", "ETH": "ETH-USD"]

  func tickerTarget(_ product: String) -> String { "/products/\(product)/ticker" }

  func fault(in document: JSONValue, status: Int, now: Timestamp) -> SourceFault? {
    document["message"]?.string.map { SourceFault(.refused, $0) }
  }

  /// `time` is that of the last trade. The book is current, so the price is its mid.
  func quote(_ product: String, in document: JSONValue, size: Double) throws(SourceFault) -> Quote {
    let price = try Quote.mid(bid: document["bid"], ask: document["ask"], size: size)
    guard let text = document["time"]?.string, let time = ISO8601.parse(text) else {
      throw SourceFault(.malformed, "the ticker has no time")
    }
    // A new time alone does not show activity, since a frozen ticker may keep its clock running.
    var quote = Quote(price: price, time: time, activity: [.number(price), document["trade_id"] ?? .null])
    quote.isTimeOfLastTrade = true
    return quote
  }
}
