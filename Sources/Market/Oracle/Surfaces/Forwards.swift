// Measures each round of an expiry against its index, so that the basis can be bounded (BASIS-1). `BasisKeeper` has the arithmetic.
//
// The stored round has the bounded forward in place of the reported one. Marks, carrying, events and shards all read that record,
// so none of them needs to know of the bound.

import ClearingModel
import Ledger
import Portfolios
import Primitives
import Rulebook

extension Oracle {
  /// The newest round that a feed may complete, given the one that a quorum has reached. Nil if it may complete none.
  ///
  /// An expiry waits for its index. A forward that showed a gap first would be taken for a move of the basis, and would then look
  /// current while it lacked that gap.
  func completableRound(of key: FeedKey, reached round: Round, under rulebook: Rulebook) -> Round? {
    guard rulebook.era.rules.boundsBasisMoves else { return round }
    if key.isIndex { return round }
    guard let index = tables.feeds[FeedKey(key.underlying)] else { return nil }
    return min(round, index.round)
  }

  /// Notes that the expiries of each observed index must be examined too, because their rounds may be waiting for it.
  mutating func observeWaitingExpiries(_ context: RoundContext, under rulebook: Rulebook) {
    guard rulebook.era.rules.boundsBasisMoves else { return }
    for expiry in context.expiries where !observedFeeds.contains(expiry) {
      if observedFeeds.contains(FeedKey(expiry.underlying)) { observedFeeds.append(expiry) }
    }
  }

  /// Replaces the forward of an expiry's next record, observed or carried, with the one that its marks may use.
  mutating func boundForward(
    of record: inout FeedRecord, of key: FeedKey, _ context: RoundContext, under rulebook: Rulebook
  ) {
    guard rulebook.era.rules.boundsBasisMoves, !Mutant.has(.basisUnbounded) else { return }
    guard !key.isIndex, let latestIndex = tables.feeds[FeedKey(key.underlying)] else { return }
    // A round that completes late belongs to an earlier index. Its marks then lag, and are known to (CHARGE-1).
    let isLate = record.time < latestIndex.time
    let index = (isLate ? trustedIndex(of: key.underlying, atOrBefore: record.round) : nil) ?? latestIndex.price

    if !tables.bases.hasBasis(of: key) {
      // Until now the expiry's future was marked on the index, and its holders have margin only for small moves from there.
      if context.heldNewExpiries.contains(key) {
        tables.bases.start(key, at: Basis(marketTime: record.marketTime, index: index, forward: index))
      }
      // This step only serves an expiry whose last round came before the upgrade that bounds bases.
      EarlierRules.startAtMarkedBasis(of: key, under: rulebook, in: &self)
    }
    // The forward moves with this index, and would look usable if the next index came before the expiry's next round.
    if latestIndex.isInDoubt { record.confidence = min(record.confidence, latestIndex.confidence) }
    let report = BasisKeeper.Report(
      basis: Basis(marketTime: record.marketTime, index: index, forward: record.price),
      isTrusted: !record.isInDoubt, clockRate: rulebook.genesis.clockRate)
    follow(report, of: key, into: &record, under: rulebook.era.rules)
    invariant(Limits.observedPrices.contains(record.price), "a bounded forward is no price")
  }

  /// The forward moves with the index, however far that has moved and whatever forward was reported (BASIS-1).
  private mutating func follow(
    _ report: BasisKeeper.Report, of key: FeedKey, into record: inout FeedRecord, under rules: ProtocolRules
  ) {
    guard rules.forwardsFollowGaps else {
      return EarlierRules.follow(report, of: key, into: &record, in: &tables.bases)
    }
    let next = tables.bases.next(after: report, of: key)
    record.price = tables.bases.advance(to: next, after: report, of: key)
  }
}
