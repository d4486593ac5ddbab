// The oracle's forwards, which turn the volatility of an order into the price that the network will give it.

import ClearingModel
import Platform
import Pricing
import Primitives

struct MarkedForwards: Sendable {
  private struct Expiry: Hashable {
    let underlying: String
    let time: Timestamp
  }

  /// Orders state a volatility in millionths, and Black-76 takes it in billionths.
  private static let pricingUnitsPerVolatilityUnit: Int128 = 1000

  let readAt: ContinuousClock.Instant = .now
  private let marketTime: Timestamp
  private var forwards: [Expiry: Price] = [:]

  /// From the document of `/v1/oracle`.
  init(_ oracle: JSONValue) {
    marketTime = oracle["marketTime"]?.string.flatMap(ISO8601.parse) ?? 0
    for underlying in oracle["underlyings"]?.array ?? [] {
      for expiry in underlying["expiries"]?.array ?? [] {
        guard let symbol = underlying["name"]?.string, let time = expiry["expiry"]?.string.flatMap(ISO8601.parse),
          let forward = expiry.price("forward"), (1...Limits.maxPrice).contains(forward)
        else { continue }
        forwards[Expiry(underlying: symbol, time: time)] = forward
      }
    }
  }

  /// Nil unless the order is for an option whose expiry has a forward. The network rejects any other.
  func price(of wanted: VolatilityOrder, named name: String) -> Price? {
    let option = wanted.order.instrument
    let expiry = Expiry(underlying: String(name.prefix { $0 != "-" }), time: option.expiry)
    guard option.kind?.isOption == true, let forward = forwards[expiry] else { return nil }
    let totalVolatility = Black76.totalVolatility(
      volatility: Int64(clamping: Int128(wanted.volatility) * Self.pricingUnitsPerVolatilityUnit),
      nanoseconds: max(0, Int64(clamping: Int128(option.expiry) - Int128(marketTime))))
    return Black76.price(
      option.kind == .call ? .call : .put, forward: forward, strike: option.strike, totalVolatility: totalVolatility)
  }
}
