// One option of a venue's reply, in the feeder's units.

import Platform
import Primitives
import SmileFit

/// Prices are in USD for a contract. A dollar coin counts as a dollar.
struct OptionRow {
  let expiry: Timestamp
  let strike: Double
  let isCall: Bool
  let forward: Double
  /// Annual, as a fraction.
  let volatility: Double
  var mark: Double?
  /// The venue's index, if the row gives it.
  var index: Double?
  /// When the venue computed the row, if it says so.
  var time: Timestamp?

  /// Nil unless every part is usable.
  /// - Parameters:
  ///   - kind: "C" for a call or "P" for a put.
  ///   - size: the number of coins in a contract. The strike and the forward are those of one coin.
  init?(expiry: Timestamp?, strike: String, kind: String, forward: JSONValue?, volatility: Double?, size: Double) {
    guard let expiry, kind == "C" || kind == "P", let volatility, FittedSmile.range.contains(volatility),
      let strike = Quote.price(.string(strike), size: size), let forward = Quote.price(forward, size: size)
    else { return nil }
    self.expiry = expiry
    self.strike = strike
    self.isCall = kind == "C"
    self.forward = forward
    self.volatility = volatility
  }

  /// Splits an option's name at its hyphens.
  static func parts(ofName name: JSONValue?) -> [String] {
    name?.string?.utf8.split(separator: UInt8(ascii: "-")).map { String(decoding: $0, as: UTF8.self) } ?? []
  }
}
