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
      if let fault = fault(ofLink: link, from: key) { faults.append("order \(key.id) \(fault)") }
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
    if record.fired != nil, !record.order.reduceOnly || record.partner != 0 || record.parent != 0 {
      return "has fired, and is still linked or could open a position"
    }
    if record.partner != 0, tables.triggers[OrderKey(record.partner)]?.partner != id { return "has lost its partner" }
    // Only a trigger that waits for its parent order to fill may be without a quantity.
    guard record.parent != 0 else { return record.order.quantity > 0 ? nil : "would place nothing" }
    guard let link = tables.links[OrderKey(record.parent)] else { return "has lost its order" }
    return link.triggers.contains(id) ? nil : "is not linked back"
  }

  /// Describes the first thing that is wrong with an order's link to its triggers. Nil if it is sound.
  private func fault(ofLink link: LinkRecord, from key: OrderKey) -> String? {
    guard let order = tables.orders[key] else { return "is gone and linked" }
    guard (1...LinkedOrders.maxTriggers).contains(link.triggers.count) else { return "is linked to nothing" }
    for id in link.triggers {
      guard let trigger = tables.triggers[OrderKey(id)], trigger.parent == key.id, trigger.account == order.account
      else { return "is linked to no trigger of its own" }
      // Alternatives never trade more together than one of them would (TRIG-6). A protective trigger covers exactly what
      // the order has filled (TRIG-7).
      let expected = link.kind == .oneCancelsOther ? order.remaining : order.quantity - order.remaining
      if trigger.order.quantity != expected { return "has \(expected) lots for \(trigger.order.quantity)" }
    }
    return nil
  }
}
