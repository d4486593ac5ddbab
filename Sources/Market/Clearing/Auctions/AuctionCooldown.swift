// AUCTION-1: after a volatility auction an instrument trades continuously for a multiple of the auction's length.
//
// The cooldown does not depend on who called the auction or on what it traded: keys are free, and so is a trade of one lot
// between them. The band holds throughout, so nothing trades at a price that the auction would have guarded against.

import Governance
import Ledger
import Primitives

extension ClearingHouse {
  /// Called when an auction ends, which no transaction does.
  mutating func beginCooldown(_ id: InstrumentID, after reason: AuctionReason) {
    guard rules.coolsDownAfterAuctions, reason == .volatility, !Mutant.has(.auctionHeldForFree) else { return }
    let span: Timestamp = terms.trading.volatilityAuction * parameter(.auctionCooldownFactor)
    tables.cooldowns.put(CooldownRecord(until: totals.timestamp.saturatingAdding(span)), for: id)
  }

  func isCoolingDown(_ instrument: InstrumentIndex) -> Bool {
    guard let record = tables.cooldowns[marks[instrument].id] else { return false }
    return totals.timestamp < record.until
  }

  /// Cancels a resting bid above the band, or offer below it, that a taker meets during a cooldown. No auction can trade such an
  /// order away then, and it would block its side of the book. Returns whether it is gone.
  mutating func cancelInCooldown(_ id: OrderID, beyond band: ClosedRange<Price>, in instrument: InstrumentIndex) -> Bool
  {
    guard isCoolingDown(instrument), let record = tables.orders[OrderKey(id)],
      record.side == .buy ? record.price > band.upperBound : record.price < band.lowerBound
    else { return false }
    cancelOrder(id, record, .band)
    return true
  }
}
