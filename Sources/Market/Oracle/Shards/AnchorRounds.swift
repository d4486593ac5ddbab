// Prices between networks: an anchor publishes its price history, and a shard adopts the anchor's rounds with it (SHARD-2,
// SHARD-12).

public import ClearingModel
import Ledger
import Outage
public import Primitives
public import Rulebook

// MARK: On an anchor

extension Oracle {
  /// What shards need beside the latest rounds. `roundsMin` and `roundSpan` are those of `settlementForecast`.
  public func priceHistory(expiries: [FeedKey], roundsMin: Int, roundSpan: Timestamp) -> PriceHistory {
    var indexes: [IndexHistory] = []
    var smiles: [PriceHistory.CheckedSmile] = []
    for key in tables.feeds.sortedKeys() {
      guard let feed = tables.feeds[key] else { continue }
      if key.isIndex {
        let nextExpiry = expiries.first { $0.underlying == key.underlying && $0.expiry > feed.marketTime }
        let mean = nextExpiry.flatMap { fixedMean($0, index: feed, roundsMin: roundsMin, roundSpan: roundSpan) }
        indexes.append(indexHistory(of: key, mean: mean))
      } else if let smile = tables.smiles[key], !smile.accepts(feed.volatilities) {
        smiles.append(PriceHistory.CheckedSmile(smile, of: key))
      }
    }
    return PriceHistory(indexes: indexes, smiles: smiles)
  }

  private func indexHistory(of key: FeedKey, mean: FixedMean?) -> IndexHistory {
    IndexHistory(
      underlying: key.underlying, graceUntil: tables.graces[key]?.until ?? 0, range: tables.ranges[key],
      addOn: tables.outages.addOn(of: key.underlying), mean: mean)
  }
}

// MARK: On a shard

extension Oracle {
  /// How many rounds the anchor's clock may be ahead of the shard's.
  private static let anchorLeadMaxRounds: Round = 3

  /// Adopts a round that the anchor has proven. Nil if it is not newer than the stored one, or cannot be used here.
  public mutating func adoptAnchorRound(
    _ proven: FeedRecord, of key: FeedKey, history: PriceHistory?, _ context: RoundContext, under rulebook: Rulebook
  ) -> CompletedRound? {
    if let last = tables.feeds[key], last.round >= proven.round {
      // The anchor's carried prices repeat the last observed round, and only their time moves on (CARRY-6).
      let isCarried = !key.isIndex && proven.carriedFor(under: rulebook) > 0
      guard isCarried, proven.round == last.round, proven.time > last.time else { return nil }
    }
    guard Self.isUsable(proven, of: key, context, under: rulebook) else { return nil }
    let anchorTime = max(proven.time, rulebook.genesis.time)
    var record = proven
    record.time = min(anchorTime, context.now)
    // With a history, marks follow the anchor's market time even if this clock is a moment behind (SHARD-12).
    let lead = history == nil ? 0 : Limits.roundLength
    record.marketTime = rulebook.marketTime(at: min(anchorTime, context.now + lead))
    return adopt(record, of: key, unroundedPrice: record.price, history: history, context, under: rulebook)
  }

  /// A proof shows only that the anchor stored the round. Its values must also be within the limits that the engine computes
  /// with, and its feed must be one that trades here.
  private static func isUsable(
    _ proven: FeedRecord, of key: FeedKey, _ context: RoundContext, under rulebook: Rulebook
  ) -> Bool {
    let pillars = key.isIndex ? 0 : SurfaceQuote.pillars.count
    guard Int(key.underlying) < rulebook.terms.underlyings.count, Limits.observedPrices.contains(proven.price),
      proven.round <= rulebook.round(at: context.now) + anchorLeadMaxRounds,
      (0...Units.onePpm).contains(proven.confidence), proven.volatilities.count == pillars,
      proven.volatilities.allSatisfy(Limits.observedVolatilities.contains)
    else { return false }
    if key.isIndex { return true }
    return key.expiry > rulebook.marketTime(at: context.now) && context.expiries.contains(key)
  }

  /// Takes the history that came with an index round, or forgets the last one if none came. The anchor's grace can only extend
  /// the shard's own, because the shard's traders had no prices during its own outage either.
  mutating func adoptAnchorHistory(
    _ history: IndexHistory?, of key: FeedKey, under rulebook: Rulebook, at now: Timestamp
  ) {
    guard let history else {
      tables.anchorHistories.remove(key)
      return
    }
    if history != tables.anchorHistories[key] { tables.anchorHistories.put(history, for: key) }
    if let range = history.range, range.isPlausible, range != tables.ranges[key],
      !Self.isUnderNotice(range, under: rulebook)
    {
      tables.ranges.put(range, for: key)
    }
    let ownGraceEnd = tables.graces[key]?.until ?? 0
    if history.graceUntil > max(now, ownGraceEnd) {
      tables.graces.put(GraceRecord(until: history.graceUntil), for: key)
    }
  }

  /// Whether the anchor's range may stem from a higher minimum whose notice is still running for the shard's traders (GOV-8).
  private static func isUnderNotice(_ record: RangeRecord, under rulebook: Rulebook) -> Bool {
    let announcedMinimum = rulebook.amendments.announcedTerms(after: rulebook.terms).risk.priceRange
    return announcedMinimum > rulebook.terms.risk.priceRange && record.range <= announcedMinimum
  }
}
