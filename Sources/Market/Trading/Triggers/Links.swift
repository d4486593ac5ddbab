// How linked orders and triggers follow one another when one of them trades, shrinks or leaves the book.
//
// A one-cancels-the-other trigger is an alternative to the order, and loses what the order trades (TRIG-6). A
// one-triggers-the-other trigger protects the position that the order builds, and gains what it trades (TRIG-7). If an
// order for 10 lots fills 4, the first kind shrinks from 10 to 6, and the second grows from 0 to 4.

import Ledger
import MarketState
import Primitives

extension Trading {
  // MARK: Triggers follow their order

  /// Follows a fill of `lots`, before the position has changed. `isGone` says that the fill took the order out of the book.
  mutating func resizeLinkedTriggers(
    afterFillOf id: OrderID, lots: Quantity, isGone: Bool, in market: inout MarketState
  ) {
    guard tables.links.count > 0, let link = tables.links[OrderKey(id)] else { return }
    for trigger in link.triggers {
      guard let record = tables.triggers[OrderKey(trigger)] else { continue }
      switch link.kind {
      case .oneCancelsOther: shrinkTrigger(trigger, by: lots, in: &market)
      case .oneTriggersOther:
        let opened = lotsToGuard(of: lots, by: record, in: market)
        changeTrigger(trigger, in: &market) { $0.order.quantity &+= opened }
      }
    }
    if isGone { unlinkTriggers(id, in: &market) }
  }

  /// The part of an entry's coming fill that opens a position. The rest closes an opposite one, and leaves nothing to guard.
  private func lotsToGuard(of lots: Quantity, by exit: TriggerRecord, in market: MarketState) -> Quantity {
    guard market.era.guardsPositions else { return lots }
    guard let place = Self.place(of: exit, in: market) else { return lots }
    return max(0, lots - exitLots(exit.order.side.opposite, at: place, in: market))
  }

  /// Follows an order that was made smaller without a trade.
  mutating func resizeLinkedTriggers(afterShrinking id: OrderID, to remaining: Quantity, in market: inout MarketState) {
    guard tables.links.count > 0, let link = tables.links[OrderKey(id)] else { return }
    for trigger in link.triggers {
      guard let record = tables.triggers[OrderKey(trigger)] else { continue }
      let isAlternative = link.kind == .oneCancelsOther
      let lots = isAlternative ? Self.lots(of: record, besideOrderOf: remaining, in: market) : record.order.quantity
      changeTrigger(trigger, in: &market) { $0.order.quantity = lots }
    }
  }

  /// An exit still has its whole position to guard. Only an entry shrinks with its order (REDUCE-5).
  private static func lots(of trigger: TriggerRecord, besideOrderOf remaining: Quantity, in market: MarketState)
    -> Quantity
  {
    guard market.era.guardsPositions else { return remaining }
    return trigger.order.reduceOnly ? trigger.order.quantity : min(trigger.order.quantity, remaining)
  }

  /// Detaches the triggers of an order that has left the book. Those without a quantity can never get one now, so they
  /// are cancelled.
  mutating func unlinkTriggers(_ id: OrderID, in market: inout MarketState) {
    guard tables.links.count > 0, let link = tables.links.remove(OrderKey(id)) else { return }
    for trigger in link.triggers {
      guard var record = tables.triggers[OrderKey(trigger)] else { continue }
      record.parent = 0
      if record.order.quantity == 0 {
        cancelTrigger(trigger, record, .linked, in: &market)
      } else {
        changeTrigger(trigger, in: &market) { $0.parent = 0 }
      }
    }
  }

  // MARK: Partners follow a trigger

  /// Cancels an entry's partners before it places its order, so that its margin check does not count them. A reduce-only
  /// trigger stays, because the entry may never trade (TRIG-6).
  mutating func cancelPartners(ofEntry entry: TriggerRecord, in market: inout MarketState) {
    if let partner = tables.triggers[OrderKey(entry.partner)], !partner.order.reduceOnly {
      cancelTrigger(entry.partner, partner, .linked, in: &market)
    }
    if let order = tables.orders[OrderKey(entry.parent)] { cancelOrder(entry.parent, order, .linked, in: &market) }
  }

  /// Takes the lots that an exit has traded from its partner trigger, or from the order to which it is the alternative. A
  /// bracket's entry is cancelled instead (REDUCE-5).
  ///
  /// - Parameter orderLots: What that order had open before the exit traded. It may have made way for the exit since.
  mutating func shrinkPartners(
    of exit: TriggerRecord, by lots: Quantity, orderLots: Quantity, in market: inout MarketState
  ) {
    shrinkTrigger(exit.partner, by: lots, in: &market)
    guard let order = tables.orders[OrderKey(exit.parent)] else { return }
    if order.side != exit.order.side || lots >= orderLots {
      cancelOrder(exit.parent, order, .linked, in: &market)
    } else if order.remaining > orderLots - lots {
      shrinkOrder(exit.parent, order, to: orderLots - lots, in: &market)
    }
  }

  /// Cancels what remains of a bracket's entry, which must not build up the position that its stop is closing (TRIG-7).
  mutating func cancelEntry(guardedBy id: OrderID, in market: inout MarketState) {
    guard let exit = tables.triggers[OrderKey(id)], let entry = tables.orders[OrderKey(exit.parent)],
      entry.side != exit.order.side
    else { return }
    cancelOrder(exit.parent, entry, .linked, in: &market)
  }

  private mutating func shrinkTrigger(_ id: OrderID, by lots: Quantity, in market: inout MarketState) {
    guard let record = tables.triggers[OrderKey(id)] else { return }
    if lots >= record.order.quantity {
      cancelTrigger(id, record, .linked, in: &market)
    } else {
      changeTrigger(id, in: &market) { $0.order.quantity &-= lots }
    }
  }
}
