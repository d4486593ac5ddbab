// The surface that an expiry keeps while the validators report none: CARRY-1, CARRY-2 and the age of CARRY-4.

import Clearing
import Governance
import Primitives

/// An expiry's last trusted round, with the index that belongs to its forward.
struct TrustedSurface {
  var marketTime: Timestamp
  var index: Price
  var forward: Price
  var volatilities: [Int64]
}

extension Model {
  /// How long after the start of its round a record was made. That is positive only if it is carried.
  private func age(_ feed: Feed) -> Timestamp { feed.time - genesis.time - Int64(feed.round) * Self.second }

  func isCarried(_ series: Series) -> Bool { state.feeds[series].map(age) ?? 0 > 0 }

  /// A future needs no volatility, so only options count as carried or overdue.
  func isCarriedOption(_ id: InstrumentID) -> Bool { (id.kind == .call || id.kind == .put) && isCarried(id.series) }

  func isOverdueOption(_ id: InstrumentID) -> Bool { isCarriedOption(id) && state.overdueSince[id.series] != nil }

  /// After a block's rounds, for each expiry of the underlyings that have had one.
  mutating func keepSurfaces(of underlyings: Set<UnderlyingID>) {
    for series in state.feeds.keys.sorted() where series.expiry > 0 && underlyings.contains(series.underlying) {
      guard let own = state.feeds[series], let index = state.feeds[Series(underlying: series.underlying)],
        index.marketTime < series.expiry
      else { continue }
      if own.round == index.round { remember(own, of: series, beside: index, indexPrice: index.price) }
      if own.round + 1 == index.round,
        let then = state.history[series.underlying]?.last(where: { $0.round == own.round })
      {
        remember(own, of: series, beside: index, indexPrice: then.price)
      }
      if own.round + 2 <= index.round, own.time < index.time { carry(series, observedIn: own.round, on: index) }
    }
  }

  /// CARRY-1. `index` is the latest, and `indexPrice` that of the expiry's own round.
  private mutating func remember(_ own: Feed, of series: Series, beside index: Feed, indexPrice: Price) {
    guard !isInDoubt(own), !isInDoubt(index) else { return reach(carry: .doubtPassedOver) }
    var trusted = TrustedSurface(
      marketTime: own.marketTime, index: indexPrice, forward: own.price, volatilities: own.volatilities)
    if let smile = state.smiles[series], smile.pending != nil {
      trusted.volatilities = smile.volatilities
      reach(carry: .jumpPassedOver)
    }
    if let known = state.trustedSurfaces[series], known.forward == own.price, known.index != indexPrice {
      trusted.index = known.index
    }
    state.trustedSurfaces[series] = trusted
  }

  /// CARRY-2. Neither the basis nor the forward goes beyond the limits of a price.
  private mutating func carry(_ series: Series, observedIn round: Round, on index: Feed) {
    guard let trusted = state.trustedSurfaces[series] else { return }
    let limit = Int128(Self.maxPrice)
    let wholeBasis = Int128(index.price) * Int128(trusted.forward - trusted.index) / Int128(trusted.index)
    let basis =
      min(limit, wholeBasis) * Int128(series.expiry - index.marketTime) / Int128(series.expiry - trusted.marketTime)
    let forward = Price(min(limit, max(1_000, Int128(index.price) + basis)))
    let carried = Feed(
      round: round, time: index.time, marketTime: index.marketTime, price: forward, volatilities: trusted.volatilities,
      confidence: index.confidence)
    publish(bounded(carried, of: series), of: series)
    reach(carry: .carried)
    if series.expiry - index.marketTime < 1_800 * Self.second { reach(carry: .carriedInWindow) }
  }

  /// CARRY-2: whether a quorum's round is at least 2 s older than the carried prices, and so is ignored.
  func isOvertaken(_ feed: Feed, of series: Series) -> Bool {
    isCarried(series) && state.feeds[series]?.time ?? .min >= feed.time + 2 * Self.second
  }

  /// CARRY-4, for the record that an expiry has just got.
  mutating func judgeAge(of feed: Feed, _ series: Series) {
    if age(feed) <= parameter(.surfaceCarrySeconds) * Self.second {
      state.overdueSince[series] = nil
    } else if state.overdueSince[series] == nil {
      state.overdueSince[series] = feed.time
      reach(carry: .overdue)
    }
  }

  mutating func forgetTrustedSurface(of series: Series) {
    state.trustedSurfaces[series] = nil
    state.overdueSince[series] = nil
  }
}
