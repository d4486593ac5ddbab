// What the marks of one expiry are computed from. Equal sources give equal marks.

public import Primitives

public struct MarkSource: Equatable, Sendable {
  /// The expiry's round, or else the index. A future can do with that; an option needs volatilities.
  let feed: FeedRecord
  let risk: RiskParameters
  let range: Int64
  let rules: ProtocolRules
  public var smile: SmileRecord?
  public var slice: SurfaceRecord?
  public var origin: SurfaceOrigin = .observed
  /// MARK-1, with the index round and the least number of rounds that it was derived for.
  public var forecast: SettlementForecast?
  public var forecastIndex: FeedRecord?
  public var forecastRounds: Int = 0
  /// COVER-4: the part of the settlement price that scenarios still move, in 1e-6. Nil before the window, and before version 4.
  public var movingShare: Int64?

  public init(_ feed: FeedRecord, risk: RiskParameters, range: Int64, rules: ProtocolRules) {
    (self.feed, self.risk, self.range, self.rules) = (feed, risk, range, rules)
  }

  public func market(expiry: Timestamp) -> ExpiryMarket {
    let curve = VolatilityCurve(medians: feed.volatilities, smile: smile, slice: slice, rules: rules)
    return ExpiryMarket(
      feed, expiry: expiry, risk: risk, range: range, curve: curve, origin: origin, forecast: forecast,
      movingShare: movingShare)
  }
}

public struct SettlementForecast: Equatable, Sendable {
  /// The expected settlement price, rounded down like the real one.
  public let price: Price
  /// The index that stands in for the rest of the window.
  let index: Price
  /// The weight of the rest of the window in the mean, in 1e-6, rounded up, and at least `openShareMin`.
  let openShare: Int64
  /// The same without that floor.
  public let exactShare: Int64

  /// Without a floor, margin would round to nothing in the last seconds, although missing rounds can still change the mean.
  static let openShareMin: Int64 = 50_000

  public init(price: Price, index: Price, openShare: Int64) {
    (self.price, self.index, self.openShare) = (price, index, max(Self.openShareMin, openShare))
    exactShare = openShare
  }

  /// The expected settlement price if the index moves now by `move`, in 1e-6.
  public func price(afterMove move: Int64, share: Int64? = nil) -> Price {
    let change: Int128 = Int128(index) * Int128(share ?? openShare) * Int128(move) / 1_000_000_000_000
    return max(Limits.pricePerLot, price + Int64(change))
  }

  /// The time over which the index would accumulate the variance that is left in the mean: volatility counts by the open share.
  public func horizon(remaining: Int64) -> Int64 {
    Int64(Int128(remaining) * Int128(openShare) * Int128(openShare) / 1_000_000_000_000)
  }

  /// The open share of a value.
  public func open(_ value: Int64) -> Int64 { Int64(Int128(value) * Int128(openShare) / 1_000_000) }
}
