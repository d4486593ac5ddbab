// Coinbase Exchange: `GET /products/{id}/ticker`. Errors are an HTTP status with `{"message": ...}`.

import Platform
import Primitives

enum Coinbase {
  static func tickerTarget(_ product: String) -> String { "/products/\(product)/ticker" }

  static func error(in document: JSONValue) -> SourceFault? {
    document["message"]?.string.map { SourceFault(.refused, $0) }
  }

  /// `time` is that of the last trade. The book is current, so the price is its mid.
  static func quote(in document: JSONValue, size: Double) throws(SourceFault) -> Quote {
    let price: Double = try Quote.mid(bid: document["bid"], ask: document["ask"], size: size)
    guard let text = document["time"]?.string, let time = ISO8601.parse(text) else {
      throw SourceFault(.malformed, "the ticker has no time")
    }
    var quote = Quote(price: price, time: time, activity: [.number(price), .string(text)])
    quote.isTimeOfLastTrade = true
    return quote
  }
}
