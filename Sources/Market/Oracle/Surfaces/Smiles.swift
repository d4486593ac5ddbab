// Checks each completed round of an expiry for static arbitrage and jumps, and stores the smile that its options are marked on
// (SURF-2 to SURF-5).

import ClearingModel
import Ledger
import Portfolios
import Pricing
import Primitives
import Rulebook

extension Oracle {
  /// Makes the surface of an expiry follow a round. Does nothing for an index, after the expiry, or if the terms do not ask for
  /// checked surfaces. A shard takes the smile that its anchor made of the round, if `history` has it (SHARD-12).
  mutating func fitSurface(
    of key: FeedKey, to feed: FeedRecord, following history: PriceHistory?, expiries: [FeedKey],
    under rulebook: Rulebook
  ) {
    let timeLeft = key.expiry.subtracting(feed.marketTime) ?? 0
    let jumpLimitPpm = rulebook.terms.risk.surfaceMove
    guard jumpLimitPpm > 0, timeLeft > 0, feed.volatilities.count == SurfaceQuote.pillars.count else { return }
    if let smile = history?.smile(of: key, medians: feed.volatilities, timeLeft: timeLeft) {
      store(smile, of: key)
    } else {
      updateSmile(of: key, to: feed, timeLeft: timeLeft, expiries: expiries, under: rulebook)
    }
  }

  /// Checks and repairs the medians of a round with `timeLeft` nanoseconds to its expiry, and stores the resulting smile.
  private mutating func updateSmile(
    of key: FeedKey, to feed: FeedRecord, timeLeft: Int64, expiries: [FeedKey], under rulebook: Rulebook
  ) {
    guard rulebook.era.rules.repairsSurfaces else {
      return EarlierRules.updateSlice(
        of: key, to: feed, timeLeft: timeLeft, expiries: expiries, under: rulebook, in: &self)
    }
    guard let medians = Smile(feed.volatilities) else { return }
    var previous = tables.smiles[key]
    // This step only serves an expiry whose last round came before the upgrade that brought smiles (SURF-6).
    EarlierRules.fallBackOnSlice(&previous, of: key, timeLeft: timeLeft, in: self)
    let earlier = confirmedSmile(before: key, asOf: feed, expiries: expiries, under: rulebook)
    let checks = ArbitrageChecks(nanoseconds: timeLeft, earlier: earlier)
    let smile = SmileRecord(
      medians: medians, previous: previous, checks: checks, jumpLimit: rulebook.terms.risk.surfaceMove)
    store(smile, of: key)
  }

  private mutating func store(_ smile: SmileRecord, of key: FeedKey) {
    tables.smiles.put(smile, for: key)
    tables.surfaces.remove(key)
  }

  /// The smile that the calendar check compares with: that of the nearest earlier expiry which is fresh and confirmed. Any other
  /// might lift this one to a wrong level (SURF-2). For the same reason, a carried smile never lifts an observed one.
  private func confirmedSmile(
    before key: FeedKey, asOf feed: FeedRecord, expiries: [FeedKey], under rulebook: Rulebook
  ) -> ArbitrageChecks.Earlier? {
    let isObserved = feed.carriedFor(under: rulebook) == 0
    for earlier in expiries.reversed() where earlier.underlying == key.underlying && earlier.expiry < key.expiry {
      guard let record = tables.smiles[earlier], record.fault != .jump, let standing = standing(ofFeed: earlier),
        standing.permits(.trade, at: feed.time, under: rulebook.rules)
      else { continue }
      if isObserved, tables.feeds[earlier]?.carriedFor(under: rulebook) != 0 { continue }
      return ArbitrageChecks.Earlier(smile: record.smile, nanoseconds: earlier.expiry - feed.marketTime)
    }
    return nil
  }
}
