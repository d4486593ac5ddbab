// Icebergs: orders of which the book shows a slice at a time. All of an iceberg is in the order's record, so margin and limits
// count it whole (I3); what is shown is beside it.

import Ledger
import Primitives

extension ClearingHouse {
  /// I1: whole lots, and at least a hundredth of the order, so that a sweep meets few slices.
  func checkDisplay(_ order: PlaceOrder, lot: Quantity) throws(Rejection) {
    guard order.display != 0 else { return }
    guard order.display > 0, order.display.isMultiple(of: lot), order.display <= order.quantity,
      order.quantity / order.display <= Limits.maxIcebergSlices, !order.instrument.isCombo, !order.isQuote,
      order.timeInForce.mayRest
    else { throw Rejection(.badDisplay) }
  }

  /// Lots of a resting order that the book shows.
  func shownLots(_ id: OrderID, of remaining: Quantity) -> Quantity {
    guard tables.icebergs.count > 0, let iceberg = tables.icebergs[OrderKey(id)] else { return remaining }
    return iceberg.shown
  }

  /// I2: a fill of a part of it. With the slice gone the next one goes to the end of the queue; an auction takes from
  /// what is hidden first, so that the order keeps its place until all of it has traded. Nil if the order is no iceberg.
  mutating func fillIceberg(
    _ id: OrderID, _ record: OrderRecord, by lots: Quantity, at numbers: OrderPlace, isAuction: Bool
  ) -> BookEvent? {
    guard tables.icebergs.count > 0, let iceberg = tables.icebergs[OrderKey(id)] else { return nil }
    let remaining = record.remaining - lots
    if isAuction || lots < iceberg.shown {
      let shown = isAuction ? min(iceberg.shown, remaining) : iceberg.shown - lots
      tables.icebergs.update(OrderKey(id)) { $0.shown = shown }
      let level = resizeOrder(id, record, to: remaining, at: numbers)
      tables.orders.update(OrderKey(id)) { $0.remaining = remaining }
      return BookEvent(id, record, shown: shown, level: level)
    }
    var next = record
    next.remaining = remaining
    next.priority = totals.nextOrder
    totals.nextOrder &+= 1
    portfolios.reserve(remaining, for: id, next, at: numbers, isRequeued: true)
    orderBooks.remove(record, from: numbers.instrument)
    let shown = min(iceberg.display, remaining)
    tables.icebergs.update(OrderKey(id)) { $0.shown = shown }
    tables.orders.put(next, for: OrderKey(id))
    return BookEvent(id, next, shown: shown, level: orderBooks.insert(id, next, shown: shown, at: numbers))
  }

  /// Made smaller without a trade: what is hidden goes first.
  mutating func shrinkIceberg(_ id: OrderID, to remaining: Quantity) {
    guard tables.icebergs.count > 0 else { return }
    tables.icebergs.update(OrderKey(id)) { $0.shown = min($0.shown, remaining) }
  }
}
