// The venues, what they quote, and why a quote can be missing.

import Clearing
package import Platform
package import Primitives

package enum Venue: String, CaseIterable, Comparable, Sendable {
  case coinbase, kraken, deribit

  package static func < (left: Venue, right: Venue) -> Bool { left.rawValue < right.rawValue }
}

/// A venue's price of one underlying.
package struct Quote: Equatable, Sendable {
  /// In USD for a contract.
  package var price: Double
  /// The venue's own timestamp, if it sends one.
  package var time: Timestamp?
  /// Such a time gets old in a quiet market, while the book still moves.
  var isTimeOfLastTrade: Bool = false
  /// The parts of the reply that change when the market does. They reveal a venue that repeats itself.
  var activity: [JSONValue]

  static let rangeNote: String = " (a contract must cost 0.001 to 1,000,000 USD)"
  /// A book that is wider than this says little about the price.
  private static let spreadMax: Double = 0.02

  package init(price: Double, time: Timestamp?, activity: [JSONValue]) {
    self.price = price
    self.time = time
    self.activity = activity
  }

  /// A number, or a number in a string, that the engine accepts as a price once it is multiplied by the contract size.
  static func price(_ value: JSONValue?, size: Double = 1) -> Double? {
    let range: ClosedRange<Double> = Double(Limits.pricePerLot) / 1e6...Double(Limits.maxPrice) / 1e6
    guard let number = value?.double ?? value?.string.flatMap({ JSONNumber($0)?.double }) else { return nil }
    return range.contains(number * size) ? number * size : nil
  }

  static func mid(bid: JSONValue?, ask: JSONValue?, size: Double) throws(SourceFault) -> Double {
    guard let bid = price(bid, size: size), let ask = price(ask, size: size) else {
      throw SourceFault(.empty, "no usable bid and ask" + rangeNote)
    }
    guard abs(ask - bid) <= spreadMax * bid else { throw SourceFault(.empty, "bid \(bid) is far from ask \(ask)") }
    return (bid + ask) / 2
  }
}

/// Why a source is not used.
package struct SourceFault: Error, Equatable, Sendable {
  /// The label of `novation_feeder_source_dropped_total`.
  package enum Reason: String, CaseIterable, Sendable {
    case unreachable, certificate, timeout, limited, refused, malformed, empty, stale, outlier
  }

  private static let detailScalarsMax: Int = 300

  package let reason: Reason
  /// Safe to print, although it may quote the venue.
  package let detail: String
  /// How long the venue asked to be left alone.
  var retryAfter: Instant?

  package init(_ reason: Reason, _ detail: String, retryAfter: Instant? = nil) {
    self.reason = reason
    self.detail = printable(String(detail.unicodeScalars.prefix(Self.detailScalarsMax)))
    self.retryAfter = retryAfter
  }
}
