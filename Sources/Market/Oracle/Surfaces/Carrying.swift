// When the oracle remembers a surface and when it carries one (CARRY-1, CARRY-2, CARRY-4). `SurfaceKeeper` has the arithmetic.
//
// A carried record is stored like an observed one, so marks, margins and steps are computed from it in the same way. It keeps the
// number of the last observed round, but has the time of the index. That is how anybody, a shard too, can tell its age.

public import ClearingModel
import Governance
import Ledger
import Portfolios
import Pricing
import Primitives
public import Rulebook

extension Oracle {
  /// An expiry is carried once it is so many rounds behind its index. One round is no sign of an outage, because two feeds can
  /// complete the same round in different blocks. With more, its prices would become too old to trade on (rule 19).
  static let carriedAfterRounds: Round = 2

  /// Remembers an expiry's surface if it is up to date, or carries it if it has fallen behind the index. Call it for each expiry
  /// after a block's rounds. Returns the carried round, if there is a new one.
  public mutating func carrySurface(
    of key: FeedKey, _ context: RoundContext, under rulebook: Rulebook
  ) -> CompletedRound? {
    guard rulebook.era.rules.carriesSurfaces else { return nil }
    guard let index = tables.feeds[FeedKey(key.underlying)], let last = tables.feeds[key], index.marketTime < key.expiry
    else { return nil }
    if last.round + Self.carriedAfterRounds > index.round {
      if !index.isInDoubt { rememberIfTrusted(last, of: key) }
      return nil
    }
    guard last.time < index.time, !Mutant.has(.surfaceNotCarried),
      var record = tables.keeper.carried(last, of: key, on: index)
    else { return nil }
    boundForward(of: &record, of: key, context, under: rulebook)
    return adopt(record, of: key, unroundedPrice: record.price, history: nil, context, under: rulebook)
  }

  /// Carrying a round makes it usable for hours. So neither it nor the index round of the same number may be in doubt, and of a
  /// jump only the confirmed part counts (SURF-4).
  private mutating func rememberIfTrusted(_ feed: FeedRecord, of key: FeedKey) {
    guard !feed.isInDoubt, let index = tables.history[HistoryKey(key.underlying, feed.round)] else { return }
    var trusted = feed
    if let checked = tables.smiles[key], checked.fault == .jump, !Mutant.has(.doubtedSurfaceCarried) {
      trusted.volatilities = checked.smile.volatilities
    }
    tables.keeper.remember(trusted, of: key, index: index.price)
  }

  /// Notes whether the record that an expiry has just got is overdue.
  mutating func judgeAge(of record: FeedRecord, of key: FeedKey, under rulebook: Rulebook) {
    guard rulebook.era.rules.carriesSurfaces else { return }
    guard !key.isIndex else { return }
    let ageMax = rulebook.parameter(.surfaceCarrySeconds) * Duration64.second
    let isOverdue = record.carriedFor(under: rulebook) > ageMax && !Mutant.has(.carriedSurfaceNeverOverdue)
    tables.keeper.setOverdue(isOverdue, of: key, at: record.time)
  }

  /// Where a stored record of a feed comes from.
  func origin(of record: FeedRecord, of key: FeedKey, under rulebook: Rulebook) -> SurfaceOrigin {
    guard !key.isIndex, record.carriedFor(under: rulebook) > 0 else { return .observed }
    return tables.keeper.isOverdue(key) ? .overdue : .carried
  }
}

extension FeedRecord {
  /// The real time from the last observed round to these prices. It is zero unless they are carried.
  func carriedFor(under rulebook: Rulebook) -> Timestamp {
    guard rulebook.era.rules.carriesSurfaces else { return 0 }
    let observedAt = Int128(rulebook.genesis.time) + Int128(round) * Int128(Limits.roundLength)
    return Timestamp(clamping: max(0, Int128(time) - observedAt))
  }
}
