// Everything that the marks of one expiry are computed from.
//
// Equal sources give equal marks. `Marks` therefore prices an expiry again only when its source differs from the last
// one, and whatever a mark or a scenario depends on must be a field here.

public import Primitives

public struct MarkSource: Equatable, Sendable {
  /// The expiry's latest round, or else that of the index. The index will do for a future, but an option needs
  /// volatilities.
  let feed: FeedRecord
  let risk: RiskParameters
  /// The underlying's price range, which is the largest ordinary move in the scenarios, in 1e-6 (Z4).
  let range: Int64
  let rules: ProtocolRules
  /// The round's volatilities as the oracle has checked and repaired them.
  public var smile: SmileRecord?
  /// A fitted curve that the tables still hold from before an upgrade. See `VolatilityCurve.slice`.
  public var slice: SurfaceRecord?
  /// Whether the validators have reported the surface, or the engine carries an older one on the live index.
  public var origin: SurfaceOrigin = .observed
  /// The expected settlement price (MARK-1), or nil outside the settlement window.
  public var forecast: SettlementForecast?
  /// The index round and the least number of rounds that `forecast` was derived for. Deriving it is slow, so it is used
  /// again while these stay the same.
  public var forecastIndex: FeedRecord?
  public var forecastRounds: Int = 0
  /// The share of the settlement price that the scenarios still move, in 1e-6 (COVER-4). It is 0 once the index has
  /// passed the expiry. If it is nil, they move the forecast by its open share, or else the whole forward.
  public var movingShare: Int64?
  /// The index, of which a gap is a share (GAP-1). If it is nil, a gap is a share of the forward.
  public var gapBase: Price?
  /// The funding total of a perpetual (PERP-3).
  public var funding: FundingTotal = .zero

  public init(_ feed: FeedRecord, risk: RiskParameters, range: Int64, rules: ProtocolRules) {
    self.feed = feed
    self.risk = risk
    self.range = range
    self.rules = rules
  }

  /// Prepares what all contracts of the expiry share.
  public func market(expiry: Timestamp) -> ExpiryMarket {
    let curve = VolatilityCurve(medians: feed.volatilities, smile: smile, slice: slice, rules: rules)
    return ExpiryMarket(
      feed, expiry: expiry, risk: risk, range: range, curve: curve, origin: origin, forecast: forecast,
      movingShare: movingShare, gapBase: gapBase, funding: funding)
  }
}
