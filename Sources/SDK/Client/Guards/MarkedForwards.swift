// The oracle's forwards, which turn the volatility of an order into the price that the network will give it.

import APIModel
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

  /// Without a document it has no forwards.
  init(_ oracle: OracleDocument?) {
    marketTime = oracle.flatMap { ISO8601.parse($0.marketTime) } ?? 0
    for underlying in oracle?.underlyings ?? [] {
      for expiry in underlying.expiries {
        guard let time = ISO8601.parse(expiry.expiry), let forward = Price(usd: expiry.forward),
          (1...Limits.maxPrice).contains(forward)
        else { continue }
        forwards[Expiry(underlying: underlying.name, time: time)] = forward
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
