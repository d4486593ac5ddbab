// What the volatility of an order is compared with: the lowest and the highest that the oracle has for its expiry.
// Only the five pillars in the middle count, because the wings can be so high that they would excuse twice a fair price.

import ClearingModel
import Platform
import Primitives

struct MarkedVolatilities: Sendable {
  private struct Expiry: Hashable {
    let underlying: String
    let time: Timestamp
  }

  let readAt: ContinuousClock.Instant = .now
  /// In 1e-6.
  private var ranges: [Expiry: ClosedRange<Int64>] = [:]

  /// From the document of `/v1/oracle`.
  init(_ oracle: JSONValue) {
    for underlying in oracle["underlyings"]?.array ?? [] {
      for expiry in underlying["expiries"]?.array ?? [] {
        let values = (expiry["volatilities"]?.array ?? []).dropFirst(2).dropLast(2).compactMap { value in
          value.decimalText.flatMap { Decimal.parse($0, scale: 6) }
        }
        guard let symbol = underlying["name"]?.string, let time = expiry["expiry"]?.string.flatMap(ISO8601.parse),
          let lowest = values.min(), let highest = values.max(), lowest > 0
        else { continue }
        ranges[Expiry(underlying: symbol, time: time)] = lowest...highest
      }
    }
  }

  /// Nil unless the order buys at over 1.5 times the highest volatility, or sells below two thirds of the lowest.
  func remark(on wanted: VolatilityOrder, named name: String) -> String? {
    let order = wanted.order
    let expiry = Expiry(underlying: String(name.prefix { $0 != "-" }), time: order.instrument.expiry)
    guard let range = ranges[expiry] else { return nil }
    let isFar =
      order.side == .buy
      ? wanted.volatility / 3 > range.upperBound / 2 : wanted.volatility / 2 < range.lowerBound / 3
    guard isFar else { return nil }
    return
      "\(order.side == .buy ? "buying" : "selling") \(name) at a volatility of \(Self.percent(wanted.volatility)) is far "
      + "from the marks of its expiry, \(Self.percent(range.lowerBound)) to \(Self.percent(range.upperBound))"
  }

  private static func percent(_ volatility: Int64) -> String {
    HumanText.decimal(Decimal.format(volatility / 1000, scale: 1)) + "%"
  }
}
