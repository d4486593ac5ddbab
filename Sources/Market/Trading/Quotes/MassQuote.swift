// Mass quotes: a market maker's bids and asks for many instruments, each of which replaces the previous one (Q1).
//
// An account has at most one quote on each side of an instrument. A quote is a post-only order, so it never takes
// liquidity. Replacing a side has two steps: `makeWay` deals with the previous quote, and `enter` places the new one.

import Ledger
public import MarketState
import Primitives

/// One side of a quote on its way into the book.
struct QuoteSide {
  let instrument: InstrumentID
  let side: Side
  let price: Price
  /// Zero withdraws the side.
  let quantity: Quantity
  /// The previous quote, if it stays in the book or the new one takes over its record.
  var former: (id: OrderID, record: OrderRecord)?
  /// The previous quote stays in the book, with its time priority.
  var keepsPriority: Bool = false
}

extension Trading {
  /// Replaces the account's quotes. A side that is refused is named in the receipt and leaves no quote behind, while the
  /// other sides go ahead. This throws only if the transaction has too many quotes.
  public mutating func quote(
    _ quotes: [Quote], at actionIndex: UInt16, account: AccountIndex, in market: inout MarketState
  ) throws(Rejection) {
    guard market.transaction.spendQuotes(quotes.count) else { throw Rejection(.limitReached) }
    market.transaction.outcome.orders.reserveCapacity(2 * quotes.count)
    for quote in quotes {
      var bid = QuoteSide(instrument: quote.instrument, side: .buy, price: quote.bidPrice, quantity: quote.bidQuantity)
      var ask = QuoteSide(instrument: quote.instrument, side: .sell, price: quote.askPrice, quantity: quote.askQuantity)
      replaceSides(&bid, &ask, at: actionIndex, account: account, in: &market)
    }
  }

  /// Replaces both sides of one quote. Both leave before either enters, so that a maker can move its bid to or beyond its
  /// previous ask (QUOTE-1).
  @inline(__always)
  private mutating func replaceSides(
    _ bid: inout QuoteSide, _ ask: inout QuoteSide, at actionIndex: UInt16, account: AccountIndex,
    in market: inout MarketState
  ) {
    guard market.era.rules.replacesQuotesTogether, !Mutant.has(.quoteMeetsOwnFormerSide) else {
      return EarlierRules.replaceSides(&bid, &ask, at: actionIndex, account: account, trading: &self, in: &market)
    }
    makeWay(for: &bid, account: account, in: &market)
    makeWay(for: &ask, account: account, in: &market)
    enter(bid, at: actionIndex, account: account, in: &market)
    enter(ask, at: actionIndex, account: account, in: &market)
  }

  /// Keeps the previous quote if the new one has its price and is no larger. Otherwise takes it out of the book.
  mutating func makeWay(for new: inout QuoteSide, account: AccountIndex, in market: inout MarketState) {
    guard let number = market.marks.numbers[new.instrument] else { return }
    let formerID = market.portfolios.orders(account, number).quote(new.side)
    guard formerID != 0, let record = tables.orders[OrderKey(formerID)] else { return }

    let instrument = new.instrument
    let quantity = new.quantity
    let isSameOrSmaller = record.price == new.price && quantity > 0 && quantity <= record.remaining
    if isSameOrSmaller, mayKeepQuote(of: instrument, quantity: quantity, in: market) {
      if quantity < record.remaining { shrinkOrder(formerID, record, to: quantity, in: &market) }
      new.former = (formerID, record)
      new.keepsPriority = true
    } else if quantity != 0 {
      passOn(formerID, record, at: (account, number), to: &new, in: &market)
    } else {
      cancelOrder(formerID, record, .requested, in: &market)
    }
  }

  /// Takes the previous quote out of the book, and leaves its number and its record to the new one. The state then changes
  /// one record instead of two (QUOTE-2).
  @inline(__always)
  private mutating func passOn(
    _ formerID: OrderID, _ record: OrderRecord, at place: OrderPlace, to new: inout QuoteSide,
    in market: inout MarketState
  ) {
    guard market.era.rules.replacesQuotesTogether else { return cancelOrder(formerID, record, .requested, in: &market) }
    let level = unindexOrder(formerID, record, at: place, in: &market)
    market.emit(.book(BookEvent(formerID, record, shown: 0, level: level)))
    new.former = (formerID, record)
  }

  /// A quote that stays is not submitted again, so it has to pass the checks of an amend here.
  private func mayKeepQuote(of id: InstrumentID, quantity: Quantity, in market: MarketState) -> Bool {
    guard let instrument = tables.instruments[id], !market.terms.controls.halts(id.underlying) else { return false }
    return instrument.state.takesOrders && quantity.isMultiple(of: instrument.lot)
  }

  /// Submits the new quote unless the previous one stayed, and reports the outcome in the receipt.
  mutating func enter(
    _ new: QuoteSide, at actionIndex: UInt16, account: AccountIndex, in market: inout MarketState
  ) {
    if new.keepsPriority, let former = new.former {
      report(former.record, former.id, remaining: new.quantity, .open, at: actionIndex, in: &market)
      return
    }
    guard new.quantity != 0 else { return }
    var order = PlaceOrder(
      instrument: new.instrument, side: new.side, quantity: new.quantity, price: new.price, postOnly: true)
    order.isQuote = true
    let underlying = new.instrument.underlying
    let id = new.former?.id ?? market.totals.nextOrder
    do throws(Rejection) {
      try checkFrozen(underlying, account, in: market)
      let taker = try submit(order, id: id, account: account, in: &market)
      if !taker.rests, new.former != nil { removeOrder(id) }
      report(order, taker, at: actionIndex, in: &market)
    } catch {
      refuse(new, with: error, at: actionIndex, in: &market)
    }
  }

  /// Reports a refused side, and removes the record that it would have taken over.
  private mutating func refuse(
    _ new: QuoteSide, with rejection: Rejection, at actionIndex: UInt16, in market: inout MarketState
  ) {
    if let (id, record) = new.former {
      removeOrder(id)
      market.emit(
        .orderCancelled(
          id, account: record.account, instrument: record.instrument, remaining: record.remaining, .requested))
    }
    market.transaction.outcome.orders.append(
      OrderOutcome(
        action: actionIndex, id: 0, clientID: nil, instrument: new.instrument, filled: 0, remaining: new.quantity,
        state: .rejected, error: rejection.code, rule: rejection.rule, deposit: rejection.deposit))
  }
}
