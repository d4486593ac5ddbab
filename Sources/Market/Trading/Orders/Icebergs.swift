// Icebergs: orders of which the book shows one slice at a time.
//
// The order's record holds all of its lots, so margin and limits count it whole (I3). A separate record says how many
// are shown.

import Ledger
import MarketState
import Primitives

extension Trading {
  /// A display size is in whole lots, and at least a hundredth of the order, so that a sweep of the book meets few
  /// slices. Only an order that can rest may have one, and neither a combo's order nor a quote (I1).
  func checkDisplay(_ order: PlaceOrder, lot: Quantity) throws(Rejection) {
    guard order.display != 0 else { return }
    guard order.display > 0, order.display.isMultiple(of: lot), order.display <= order.quantity,
      order.quantity / order.display <= Limits.maxIcebergSlices
    else { throw Rejection(.badDisplay) }
    guard !order.instrument.isCombo, !order.isQuote, order.timeInForce.mayRest else { throw Rejection(.badDisplay) }
  }

  /// How many of a resting order's remaining lots the book shows.
  func shownLots(_ id: OrderID, of remaining: Quantity) -> Quantity {
    guard tables.icebergs.count > 0, let iceberg = tables.icebergs[OrderKey(id)] else { return remaining }
    return iceberg.shown
  }

  /// Fills part of an iceberg, and returns the event for the book's feed. Returns nil, and does nothing, for any other
  /// order.
  ///
  /// Continuous trading takes from the slice that is shown. An auction takes the hidden lots first, so that the order
  /// keeps its place in the queue until all of it has traded (I2).
  mutating func fillIceberg(
    _ id: OrderID, _ record: OrderRecord, by lots: Quantity, at numbers: OrderPlace, isAuction: Bool,
    in market: inout MarketState
  ) -> BookEvent? {
    guard tables.icebergs.count > 0, let iceberg = tables.icebergs[OrderKey(id)] else { return nil }
    let remaining = record.remaining - lots
    guard isAuction || lots < iceberg.shown else {
      return showNextSlice(id, record, display: iceberg.display, remaining: remaining, at: numbers, in: &market)
    }
    let shown = isAuction ? min(iceberg.shown, remaining) : iceberg.shown - lots
    tables.icebergs.update(OrderKey(id)) { $0.shown = shown }
    let level = resizeOrder(id, record, to: remaining, at: numbers, in: &market)
    tables.orders.update(OrderKey(id)) { $0.remaining = remaining }
    return BookEvent(id, record, shown: shown, level: level)
  }

  /// The next slice joins the back of the queue, so that lots that were shown trade before lots that were hidden (I2).
  private mutating func showNextSlice(
    _ id: OrderID, _ record: OrderRecord, display: Quantity, remaining: Quantity, at numbers: OrderPlace,
    in market: inout MarketState
  ) -> BookEvent {
    var requeued = record
    requeued.remaining = remaining
    requeued.priority = market.log.takeOrderNumber()
    market.portfolios.reserve(remaining, for: id, requeued, at: numbers, isRequeued: true)
    orderBooks.remove(record, from: numbers.instrument)
    let shown = min(display, remaining)
    tables.icebergs.update(OrderKey(id)) { $0.shown = shown }
    tables.orders.put(requeued, for: OrderKey(id))
    let level = orderBooks.insert(id, requeued, shown: shown, at: numbers)
    return BookEvent(id, requeued, shown: shown, level: level)
  }

  /// An iceberg that is made smaller without a trade loses its hidden lots first.
  mutating func shrinkIceberg(_ id: OrderID, to remaining: Quantity) {
    guard tables.icebergs.count > 0 else { return }
    tables.icebergs.update(OrderKey(id)) { $0.shown = min($0.shown, remaining) }
  }
}
