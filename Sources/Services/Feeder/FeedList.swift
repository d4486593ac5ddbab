// What the validator wants priced: its `FeedListDocument` in numbers.

package import APIModel
import Platform
package import Primitives

package struct FeedList: Sendable {
  package struct Underlying: Sendable {
    /// The network's latest index and its real time.
    var index: (price: Double, time: Timestamp)?
    /// Each with the average of the index since its settlement window opened.
    var expiries: [(time: Timestamp, average: Double?)]

    package init(index: (price: Double, time: Timestamp)?, expiries: [(time: Timestamp, average: Double?)]) {
      self.index = index
      self.expiries = expiries
    }
  }

  /// The validator's clock.
  var time: Timestamp?
  var marketTime: Timestamp
  var rules: ProtocolRules
  var underlyings: [String: Underlying]

  package init(marketTime: Timestamp, rules: ProtocolRules, underlyings: [String: Underlying]) {
    self.marketTime = marketTime
    self.rules = rules
    self.underlyings = underlyings
  }
}

extension FeedList {
  package init?(_ document: FeedListDocument) {
    guard let marketTime = ISO8601.parse(document.marketTime), marketTime > 0 else { return nil }
    self.init(marketTime: marketTime, rules: ProtocolRules(version: document.protocolVersion), underlyings: [:])
    time = ISO8601.parse(document.time).flatMap { $0 > 0 ? $0 : nil }
    for entry in document.underlyings {
      var underlying: Underlying = Underlying(index: nil, expiries: [])
      if let price = Quote.price(entry.index.map(JSONValue.string)), let time = entry.time.flatMap(ISO8601.parse) {
        underlying.index = (price, time)
      }
      for expiry in entry.expiries {
        guard let time = ISO8601.parse(expiry.expiry) else { return nil }
        underlying.expiries.append((time, Quote.price(expiry.average.map(JSONValue.string))))
      }
      underlyings[entry.name] = underlying
    }
  }
}
