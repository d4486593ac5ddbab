// STOP-5: how a forced sale meets the book, one order at a time.

import Ledger
import Primitives

extension ClearingHouse {
  /// The most of a position that the best order closes, and at what price. An order from before a gap may offer far more than the
  /// mark: it trades at the edge of the band, or in an auction where it just pays the fee.
  func forcedFill(closing number: InstrumentIndex, of account: AccountIndex, isUrgent: Bool) -> Hypothesis? {
    let (held, state) = (portfolios.held(account, number), record(of: number).state)
    guard held != 0, state == .open || state == .reduceOnly || isUrgent && state.takesOrders,
      portfolios.hasRoom(account), houseHasRoom(), let (price, order) = orderBooks[number, held > 0 ? .buy : .sell].head
    else { return nil }
    let mark = marks[number].price ?? 0
    let width = forcedWidth(number)
    let most = state == .auction ? marks.rates[marks[number].underlying].takerFee * Limits.pricePerLot : width
    let gain = min(held.signum() * (price - mark), most, width - width % Limits.pricePerLot)
    // HALT-8: where nobody may bid freely, no order earns a discount.
    guard gain >= (terms.controls.restricts(marks[number].id.underlying) ? 0 : -width) else { return nil }
    let lots = -held.signum() * min(abs(held), order.shown)
    return Hypothesis(instrument: number, lots: lots, price: mark + held.signum() * gain, fills: true)
  }

  /// Returns the lots that traded with the best order. If none did, that order has left the book.
  mutating func force(_ fill: Hypothesis, on account: AccountIndex) -> Quantity {
    let order = PlaceOrder(
      instrument: marks[fill.instrument].id, side: fill.lots > 0 ? .buy : .sell, quantity: abs(fill.lots),
      price: fill.price)
    var taker = Taker(order, id: totals.nextOrder, account: account, instrument: fill.instrument, priority: 0)
    taker.role = .forced
    totals.nextOrder &+= 1
    if let (_, maker) = orderBooks[fill.instrument, order.side.opposite].head,
      let record = tables.orders[OrderKey(maker.id)]
    {
      meet(&taker, maker, record)
    }
    return order.quantity - taker.remaining
  }
}
