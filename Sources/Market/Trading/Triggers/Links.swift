// How the triggers that are linked to a resting order follow it when it trades, shrinks or leaves the book.
//
// A one-cancels-the-other trigger is an alternative to the order, and is as large as what remains of it (TRIG-6). A
// one-triggers-the-other trigger protects the position that the order builds, and is as large as what it has filled
// (TRIG-7). If an order for 10 lots fills 4, the first kind shrinks from 10 to 6, and the second grows from 0 to 4.

import Ledger
import MarketState
import Primitives

extension Trading {
  /// Follows a fill of `lots`. `isGone` says that the fill took the order out of the book.
  mutating func resizeLinkedTriggers(
    afterFillOf id: OrderID, lots: Quantity, isGone: Bool, in market: inout MarketState
  ) {
    guard tables.links.count > 0, let link = tables.links[OrderKey(id)] else { return }
    for trigger in link.triggers {
      guard let record = tables.triggers[OrderKey(trigger)] else { continue }
      switch link.kind {
      case .oneCancelsOther:
        if lots >= record.order.quantity {
          cancelTrigger(trigger, record, .linked, in: &market)
        } else {
          tables.triggers.update(OrderKey(trigger)) { $0.order.quantity &-= lots }
        }
      case .oneTriggersOther:
        tables.triggers.update(OrderKey(trigger)) { $0.order.quantity &+= lots }
      }
    }
    if isGone { unlinkTriggers(id, in: &market) }
  }

  /// Follows an order that was made smaller without a trade.
  mutating func resizeLinkedTriggers(afterShrinking id: OrderID, to remaining: Quantity) {
    guard tables.links.count > 0, let link = tables.links[OrderKey(id)], link.kind == .oneCancelsOther else { return }
    for trigger in link.triggers {
      tables.triggers.update(OrderKey(trigger)) { $0.order.quantity = remaining }
    }
  }

  /// Detaches the triggers of an order that has left the book. Those without a quantity can never get one now, so they
  /// are cancelled.
  mutating func unlinkTriggers(_ id: OrderID, in market: inout MarketState) {
    guard tables.links.count > 0, let link = tables.links.remove(OrderKey(id)) else { return }
    for trigger in link.triggers {
      tables.triggers.update(OrderKey(trigger)) { $0.parent = 0 }
      guard let record = tables.triggers[OrderKey(trigger)], record.order.quantity == 0 else { continue }
      cancelTrigger(trigger, record, .linked, in: &market)
    }
  }
}
