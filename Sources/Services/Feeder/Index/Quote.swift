// What a venue's ticker says.

import Clearing
package import Platform
package import Primitives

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
