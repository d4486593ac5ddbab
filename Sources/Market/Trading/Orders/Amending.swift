// Changing the price or the quantity of a resting order. What an amendment does not name stays as it is (AMEND-2).
//
// An amendment gives either the lots that shall remain, or the order's new total. They differ if the order trades while the
// amendment is on its way. Suppose that Alice lowers an order from 1 to 0.9, and 0.5 of it fills first. A remainder of 0.9 lets her
// trade 1.4 in all, whereas a total of 0.9 leaves 0.4 open (AMEND-1).

import Ledger
public import MarketState
import Primitives

extension Trading {
  /// Amends an order. A smaller quantity at the same price keeps its place in the queue. Anything else cancels the
  /// order and places a new one under the same number, and either both happen or neither (rule 14). A total that is filled
  /// already cancels the order (AMEND-1).
  public mutating func amend(
    _ amendment: AmendOrder, at actionIndex: UInt16, account: AccountIndex, in market: inout MarketState
  ) throws(Rejection) {
    guard let id = Self.resolve(amendment.order, account, in: market), let resting = tables.orders[OrderKey(id)],
      resting.account == market.portfolios[account].id
    else { return try amendTrigger(amendment, at: actionIndex, account: account, in: &market) }
    guard amendment.level == nil else { throw Rejection(.badTrigger) }
    let quantity = amendment.remainder(of: resting)
    let price = amendment.price ?? resting.price
    guard let number = market.marks.numbers[resting.instrument] else { throw Rejection(.unknownInstrument) }
    let instrument = record(of: number, in: market)
    guard instrument.state.takesOrders else { throw Rejection(.instrumentNotOpen) }
    if quantity == 0 {
      cancelOrder(id, resting, .requested, in: &market)
      report(resting, id, remaining: resting.remaining, .cancelled, at: actionIndex, in: &market)
      return
    }
    try Self.checkOrderQuantity(quantity, lot: instrument.lot)

    if price == resting.price, quantity <= resting.remaining {
      shrinkOrder(id, resting, to: quantity, in: &market)
      report(resting, id, remaining: quantity, .open, at: actionIndex, in: &market)
      return
    }
    guard !tables.links.contains(OrderKey(id)) else { throw Rejection(.linkedOrder) }
    let iceberg = tables.icebergs[OrderKey(id)]
    let display = min(iceberg?.display ?? 0, quantity)
    let order = resting.replacement(quantity: quantity, price: price, display: display)
    try replace(id, resting, iceberg, with: order, at: actionIndex, numbers: (account, number), in: &market)
  }

  /// The old order leaves the book but keeps its record, which the new order overwrites if it comes to rest. A rejected
  /// order changes nothing, so no savepoint is needed: the old order only has to return to the book.
  private mutating func replace(
    _ id: OrderID, _ old: OrderRecord, _ iceberg: IcebergRecord?, with order: PlaceOrder, at actionIndex: UInt16,
    numbers: OrderPlace, in market: inout MarketState
  ) throws(Rejection) {
    let logPosition = market.log.position
    let level = unindexOrder(id, old, at: numbers, in: &market)
    if iceberg != nil { tables.icebergs.remove(OrderKey(id)) }
    market.emit(.book(BookEvent(id, old, shown: 0, level: level)))
    do throws(Rejection) {
      let taker = try admitAndMatch(
        order, id: id, at: numbers, placed: old.placed, replacing: old.remaining, in: &market)
      if taker.rests {
        carryFills(of: old, to: id, in: market)
      } else {
        removeOrder(id)
        releaseClientID(old.clientID, of: id, by: old.account, placed: old.placed, in: &market)
      }
      report(order, taker, at: actionIndex, in: &market)
    } catch {
      if let iceberg { tables.icebergs.put(iceberg, for: OrderKey(id)) }
      indexOrder(id, old, at: numbers, in: &market)
      market.log.discardEvents(after: logPosition)
      throw error
    }
  }

  /// Adds what a replaced order had filled to the total of its successor, so that a later amendment counts it (AMEND-1).
  private mutating func carryFills(of old: OrderRecord, to id: OrderID, in market: borrowing MarketState) {
    guard market.era.rules.amendsToTotal else { return }
    let filled = old.quantity - old.remaining
    if filled > 0 { tables.orders.update(OrderKey(id)) { $0.quantity = $0.quantity.saturatingAdding(filled) } }
  }

  /// Takes lots from a resting order to prevent a self-trade, and cancels the order if it has no more than that.
  mutating func decrementOrder(_ id: OrderID, _ record: OrderRecord, by lots: Quantity, in market: inout MarketState) {
    if lots >= record.remaining {
      cancelOrder(id, record, .selfTrade, in: &market)
    } else {
      shrinkOrder(id, record, to: record.remaining - lots, in: &market)
    }
  }

  /// Lowers what remains of a resting order without a trade. The order keeps its place in the queue.
  mutating func shrinkOrder(_ id: OrderID, _ record: OrderRecord, to quantity: Quantity, in market: inout MarketState) {
    shrinkIceberg(id, to: quantity)
    let level = resizeOrder(id, record, to: quantity, in: &market)
    tables.orders.update(OrderKey(id)) {
      // The total falls by as much, because the difference between the two is what has been filled.
      $0.quantity &-= record.remaining &- quantity
      $0.remaining = quantity
    }
    let shown = shownLots(id, of: quantity)
    market.emit(.book(BookEvent(id, record, shown: shown, level: level)))
    resizeLinkedTriggers(afterShrinking: id, to: quantity, in: &market)
  }
}

extension AmendOrder {
  /// The lots that the amendment leaves open. The result is zero only for a total that is filled already, and negative for a
  /// negative quantity, which is refused later.
  private func remainder(open: Quantity, filled: Quantity) -> Quantity {
    // A remainder of zero leaves the quantity alone.
    guard isTotal else { return quantity == 0 ? open : quantity }
    if quantity < 0 || Mutant.has(.amendedTotalIgnoresFills) { return quantity }
    return max(0, quantity - filled)
  }

  func remainder(of resting: OrderRecord) -> Quantity {
    remainder(open: resting.remaining, filled: resting.quantity - resting.remaining)
  }

  func remainder(of trigger: TriggerRecord) -> Quantity {
    remainder(open: trigger.order.quantity, filled: trigger.attempts.filled)
  }
}

extension OrderRecord {
  /// A new order that has all other terms of this one.
  fileprivate func replacement(quantity: Quantity, price: Price, display: Quantity) -> PlaceOrder {
    var order = PlaceOrder(
      instrument: instrument, side: side, quantity: quantity, price: price, timeInForce: timeInForce,
      goodTill: goodTill, reduceOnly: reduceOnly, selfTrade: selfTrade, display: display)
    order.clientID = clientID
    order.label = label
    order.postOnly = postOnly
    order.slides = slides
    order.isQuote = quote
    return order
  }
}
