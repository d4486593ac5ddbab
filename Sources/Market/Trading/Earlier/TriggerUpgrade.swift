// How the triggers that wait at the upgrade to version 7 become exits. Earlier clients did not make them reduce-only.

import Ledger
public import MarketState
import Primitives

extension Trading {
  /// Makes each trigger reduce-only that belongs to a bracket, or that would close a position and no more. One whose position
  /// has ended is cancelled. A take-profit that has fired, and is chasing the mark, waits for its level again.
  public mutating func convertTriggersToExits(in market: inout MarketState) {
    guard market.era.guardsPositions else { return }
    for key in tables.triggers.sortedKeys() {
      guard let stored = tables.triggers[key], let place = Self.place(of: stored, in: market) else { continue }
      var record = stored
      let closable = exitLots(record.order.side, at: place, in: market)
      let isInBracket = tables.links[OrderKey(record.parent)]?.kind == .oneTriggersOther
      if isInBracket { record.order.quantity = min(record.order.quantity, closable) }
      if isInBracket || record.order.quantity <= closable { record.order.reduceOnly = true }
      if record.isTakeProfit { record.fired = nil }

      let isBeforeItsPosition = stored.fired == nil && awaitsPosition(record, at: place, in: market)
      if record.order.reduceOnly, closable == 0, !isBeforeItsPosition {
        cancelTrigger(key.id, stored, .reduceOnly, in: &market)
      } else if record != stored {
        changeTrigger(key.id, in: &market) { $0 = record }
      }
    }
  }
}
