// Mass quotes: two-sided prices of many instruments, replaced in place.

import Ledger
import Primitives

/// One side of a quote on its way into the book.
private struct QuoteSide {
  let instrument: InstrumentID
  let side: Side
  let price: Price
  let quantity: Quantity
  /// The previous quote, if it stays in the book or the new one takes over its record.
  var former: (id: OrderID, record: OrderRecord)?
  var keepsPlace: Bool = false
}

extension ClearingHouse {
  /// Q1: each side becomes what the quote says: refused sides are named in the receipt and leave no quote. An unchanged or
  /// smaller quote at its price keeps its place in the queue. A quote never takes.
  mutating func quote(_ quotes: [Quote], at place: UInt16, account: AccountIndex) throws(Rejection) {
    guard transaction.spendQuotes(quotes.count) else { throw Rejection(.limitReached) }
    let isTogether = rules.replacesQuotesTogether && !Mutant.has(.quoteMeetsOwnFormerSide)
    transaction.outcome.orders.reserveCapacity(2 * quotes.count)
    for quote in quotes {
      var bid = QuoteSide(instrument: quote.instrument, side: .buy, price: quote.bidPrice, quantity: quote.bidQuantity)
      var ask = QuoteSide(instrument: quote.instrument, side: .sell, price: quote.askPrice, quantity: quote.askQuantity)
      makeWay(for: &bid, account: account)
      // QUOTE-1
      if isTogether { makeWay(for: &ask, account: account) }
      enter(bid, at: place, account: account)
      if !isTogether { makeWay(for: &ask, account: account) }
      enter(ask, at: place, account: account)
    }
  }

  /// Shrinks the previous quote, or takes it out of the book.
  private mutating func makeWay(for new: inout QuoteSide, account: AccountIndex) {
    guard let number = marks.numbers[new.instrument] else { return }
    let old = portfolios.orders(account, number).quote(new.side)
    guard old != 0, let record = tables.orders[OrderKey(old)] else { return }
    let (id, quantity) = (new.instrument, new.quantity)
    if record.price == new.price, quantity > 0, quantity <= record.remaining, canKeep(id, quantity) {
      if quantity < record.remaining { shrink(old, record, to: quantity) }
      (new.former, new.keepsPlace) = ((old, record), true)
    } else if quantity != 0, rules.replacesQuotesTogether {
      // QUOTE-2
      let level = unindexOrder(old, record, at: (account, number))
      emit(.book(BookEvent(old, record, shown: 0, level: level)))
      new.former = (old, record)
    } else {
      cancelOrder(old, record, .requested)
    }
  }

  private mutating func enter(_ new: QuoteSide, at place: UInt16, account: AccountIndex) {
    if new.keepsPlace, let (id, record) = new.former {
      return report(record, id, remaining: new.quantity, .open, at: place)
    }
    guard new.quantity != 0 else { return }
    var order = PlaceOrder(
      instrument: new.instrument, side: new.side, quantity: new.quantity, price: new.price, postOnly: true)
    order.isQuote = true
    let (underlying, id) = (new.instrument.underlying, new.former?.id ?? totals.nextOrder)
    do throws(Rejection) {
      try checkFrozen(underlying, account)
      let taker = try submit(order, id: id, account: account)
      if !taker.rests, new.former != nil { removeOrder(id) }
      report(order, taker, at: place)
    } catch {
      if let record = new.former?.record {
        removeOrder(id)
        emit(
          .orderCancelled(
            id, account: record.account, instrument: record.instrument, remaining: record.remaining, .requested))
      }
      transaction.outcome.orders.append(
        OrderOutcome(
          action: place, id: 0, clientID: nil, instrument: new.instrument, filled: 0, remaining: new.quantity,
          state: .rejected, error: error.code))
    }
  }

  /// What an amend would accept.
  private func canKeep(_ id: InstrumentID, _ quantity: Quantity) -> Bool {
    guard let record = tables.instruments[id], !terms.controls.halts(id.underlying) else { return false }
    return record.state.takesOrders && quantity.isMultiple(of: record.lot)
  }
}
