// The cooldown after a volatility auction, in which no order can start another one. Without it, a trader could keep an
// instrument out of continuous trading for ever (AUCTION-1).
//
// The cooldown does not depend on who started the auction or on what it traded, because keys are free, and so is a
// trade of one lot between them. The band holds throughout, so nothing trades at a price that an auction would have
// guarded against.

import Governance
import Ledger
import MarketState
import Primitives

extension Trading {
  /// Starts the cooldown, a multiple of the auction's length, if the auction that has just ended was a volatility
  /// auction. Auctions end only in a phase of the block, never in a trader's transaction.
  mutating func beginCooldown(_ id: InstrumentID, after reason: AuctionReason, in market: MarketState) {
    guard market.era.rules.coolsDownAfterAuctions, !Mutant.has(.auctionHeldForFree) else { return }
    guard reason == .volatility else { return }
    let length = market.terms.trading.volatilityAuction * market.parameter(.auctionCooldownFactor)
    tables.cooldowns.put(CooldownRecord(until: market.now.saturatingAdding(length)), for: id)
  }

  func isCoolingDown(_ instrument: InstrumentIndex, in market: MarketState) -> Bool {
    guard let cooldown = tables.cooldowns[market.marks[instrument].id] else { return false }
    return market.now < cooldown.until
  }

  /// Cancels a resting bid above the band, or offer below it, that a taker meets during a cooldown. No auction can
  /// trade such an order away then, and it would block its side of the book. An immediate exit cannot start an auction
  /// either, so it does the same at any time (REDUCE-1). Returns whether the order was cancelled.
  mutating func cancelBlockingOrder(
    _ id: OrderID, beyond band: ClosedRange<Price>, for taker: Taker, in market: inout MarketState
  ) -> Bool {
    guard taker.isImmediateExit || isCoolingDown(taker.instrument, in: market),
      let record = tables.orders[OrderKey(id)]
    else { return false }
    let blocksBook =
      switch record.side {
      case .buy: record.price > band.upperBound
      case .sell: record.price < band.lowerBound
      }
    guard blocksBook else { return false }
    cancelOrder(id, record, .band, in: &market)
    return true
  }
}
