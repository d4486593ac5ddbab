// What must hold of triggers, links and icebergs after every block.

import Clearing
import Ledger
import Primitives

extension Trading {
  /// Checks that no number is both an order and a trigger, that links lead both ways, that the indices hold exactly the
  /// stored triggers, and that every iceberg shows a possible quantity (INV-6).
  ///
  /// - Parameter tradingHeight: The height that trading has reached, which is behind while a sealed batch waits.
  func checkTriggers(at tradingHeight: Height, in market: MarketState) -> [Violation] {
    var faults: [String] = []
    tables.triggers.forEach { key, _, record in
      if let fault = fault(ofTrigger: key.id, record, at: tradingHeight, in: market) {
        faults.append("trigger \(key.id) \(fault)")
      }
    }
    faults += triggerIndexFaults()

    tables.links.forEach { key, _, link in
      if let fault = fault(ofLink: link, from: key, in: market) { faults.append("order \(key.id) \(fault)") }
    }
    tables.icebergs.forEach { key, _, iceberg in
      let remaining = tables.orders[key]?.remaining ?? 0
      if iceberg.shown <= 0 || iceberg.shown > min(iceberg.display, remaining) {
        faults.append("iceberg \(key.id) shows \(iceberg.shown) of \(remaining)")
      }
    }
    return faults.map { Violation(invariant: 6, detail: $0) }
  }

  /// Describes the first thing that is wrong with a trigger. Nil if it is sound.
  private func fault(
    ofTrigger id: OrderID, _ record: TriggerRecord, at tradingHeight: Height, in market: MarketState
  ) -> String? {
    if tables.orders.contains(OrderKey(id)) { return "is an order as well" }
    guard let instrument = tables.instruments[record.order.instrument], !instrument.state.hasExpired,
      market.portfolios.tables.accounts.contains(AccountKey(record.account))
    else { return "is of nobody or nothing" }
    if hasEnded(record.order.timeInForce, record.order.goodTill, at: tradingHeight, in: market) {
      return "outlived its end"
    }
    if record.fired != nil, let fault = fault(ofFired: record, in: market) { return "has fired, and \(fault)" }
    if record.partner != 0, tables.triggers[OrderKey(record.partner)]?.partner != id { return "has lost its partner" }
    // Only a trigger that waits for its parent order to fill may be without a quantity.
    guard record.parent != 0 else { return record.order.quantity > 0 ? nil : "would place nothing" }
    guard let link = tables.links[OrderKey(record.parent)] else { return "has lost its order" }
    return link.triggers.contains(id) ? nil : "is not linked back"
  }

  /// Only a stop keeps trying, only to close a position that exists, and never beside its bracket's entry (REDUCE-3 to
  /// REDUCE-6). Before version 7 it had lost all of its links instead.
  private func fault(ofFired record: TriggerRecord, in market: MarketState) -> String? {
    guard record.order.reduceOnly else { return "could open a position" }
    guard market.era.guardsPositions else { return record.partner == 0 && record.parent == 0 ? nil : "is still linked" }
    if record.isTakeProfit { return "is a take-profit" }
    if tables.links[OrderKey(record.parent)]?.kind == .oneTriggersOther { return "its entry still rests" }
    let held = market.portfolios.tables.positions[PositionKey(record.account, record.order.instrument)]?.quantity ?? 0
    return held.signum() == -record.order.side.sign ? nil : "has outlived its position"
  }

  /// Describes the first thing that is wrong with an order's link to its triggers. Nil if it is sound.
  private func fault(ofLink link: LinkRecord, from key: OrderKey, in market: MarketState) -> String? {
    guard let order = tables.orders[key] else { return "is gone and linked" }
    guard (1...LinkedOrders.maxTriggers).contains(link.triggers.count) else { return "is linked to nothing" }
    for id in link.triggers {
      guard let trigger = tables.triggers[OrderKey(id)], trigger.parent == key.id, trigger.account == order.account
      else { return "is linked to no trigger of its own" }
      if !Self.fits(trigger.order, order, link.kind, in: market) {
        return "has \(order.remaining) of \(order.quantity) lots open beside a trigger of \(trigger.order.quantity)"
      }
    }
    return nil
  }

  /// An alternative has lots of its own, which its owner can amend (TRIG-6). A protective trigger only reduces, and covers no
  /// more than the order has filled (TRIG-7). Before version 7 both quantities followed the order exactly.
  private static func fits(_ trigger: PlaceOrder, _ order: OrderRecord, _ kind: LinkKind, in market: MarketState)
    -> Bool
  {
    let filled = order.quantity - order.remaining
    guard market.era.guardsPositions else {
      return trigger.quantity == (kind == .oneCancelsOther ? order.remaining : filled)
    }
    return kind == .oneCancelsOther
      ? trigger.quantity > 0 : trigger.reduceOnly && (0...filled).contains(trigger.quantity)
  }
}
