// ZK-13 and ZK-15: the time that does not count towards a book's periods of silence and notice.
//
// The periods do run while only the member's own account lacks prices. A member could otherwise hold its clients with
// one lot on a dead feed.

import Clearing
import Primitives

extension BookRecord {
  /// At the end of each block. `prices` are those of the term, if it has any.
  mutating func pauseIfBlocked(_ pool: PoolState, at prices: TermPrices?, isQueued: Bool, house: borrowing HousePort) {
    // `forgiveWait` decides about the time in the queue, so that none counts twice.
    guard !(isQueued && Self.protectsMembers(house)), isBlocked(pool, at: prices, house: house) else { return }
    paused = paused.saturatingAdding(house.time - house.previousTime - house.outage)
  }

  /// ZK-15: other members decide how long a batch waits, and the market what happens meanwhile.
  mutating func forgiveWait(of batch: PendingBatch, house: borrowing HousePort) {
    guard Self.protectsMembers(house) else { return }
    paused = paused.saturatingAdding(batch.due - batch.admitted)
  }

  /// A member cannot commit without the prices for a sheet. After settlement it can choose any series that has them, and
  /// needs none to honour a notice.
  private func isBlocked(_ pool: PoolState, at prices: TermPrices?, house: borrowing HousePort) -> Bool {
    if house.holdsPayouts { return true }
    guard payoffs == nil else {
      // HALT-10: it need not move to another underlying.
      let isRestricted = series.contains { house.restricts($0.underlying) }
      return Self.protectsMembers(house) && oldestNotice == nil && (isRestricted || !house.hasFreshTerm)
    }
    return prices?.isUsable != true || lacksNewMargin(pool, at: prices)
  }

  /// MARGIN-5: whether only the new initial margin keeps the member from committing, and no client is waiting to leave.
  private func lacksNewMargin(_ pool: PoolState, at prices: TermPrices?) -> Bool {
    guard pool.newMargin > 0, oldestNotice == nil, let prices else { return false }
    let (share, reserve) = (MemberShare(of: self, pool: pool), Int128(terms.reserve))
    return share.spare(at: prices.series, poolMargin: pool.initialMargin) < reserve
      && share.spare(at: prices.series, poolMargin: pool.initialMargin - pool.newMargin) >= reserve
  }

  private static func protectsMembers(_ house: borrowing HousePort) -> Bool {
    house.rules.pausesBlockedBooks && !Mutant.has(.blockedBookClockRuns)
  }
}
