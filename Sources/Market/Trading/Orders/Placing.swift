// The path of a new order: it is checked (Admission.swift), it trades with the book (Match.swift), and what is left of
// it either rests or is cancelled.

import Ledger
public import MarketState
import Primitives

/// Where an arriving order comes from.
enum OrderOrigin {
  /// A transaction has placed or amended it.
  case transaction
  /// A trigger has placed it, and is gone.
  case trigger
  /// A stop or a take-profit has sent it, and keeps whatever it does not trade (REDUCE-2).
  case attempt
}

extension Trading {
  /// Places an order under the next order number, and adds its outcome to the receipt.
  ///
  /// - Parameter actionIndex: The position of the action in its transaction, for the receipt.
  /// - Throws: The first check that fails. Nothing has changed then.
  public mutating func place(
    _ order: PlaceOrder, at actionIndex: UInt16, account: AccountIndex, in market: inout MarketState
  ) throws(Rejection) {
    _ = try placeOrder(order, at: actionIndex, account: account, in: &market)
  }

  /// Like `place`, for callers that go on to use what became of the order.
  mutating func placeOrder(
    _ order: PlaceOrder, at actionIndex: UInt16, account: AccountIndex, in market: inout MarketState
  ) throws(Rejection) -> Taker {
    try checkClientID(of: order, account, in: market)
    let id = market.totals.nextOrder
    let taker = try submit(order, id: id, account: account, in: &market)
    if let clientID = order.clientID { market.commands.use(.order(clientID, id), by: account) }
    report(order, taker, at: actionIndex, in: &market)
    return taker
  }

  /// Checks an order, matches it, and rests what is left if it may rest. Nothing has changed when this throws.
  ///
  /// - Parameter placed: When the order was first placed, if that was not now.
  mutating func submit(
    _ order: PlaceOrder, id: OrderID, account: AccountIndex, placed: Timestamp? = nil,
    origin: OrderOrigin = .transaction, in market: inout MarketState
  ) throws(Rejection) -> Taker {
    // A fill-or-kill order may have to be rolled back, and each owner has a budget for that in a block (rule 5).
    guard order.timeInForce != .fok || market.mayTakeBack(account) else { throw Rejection(.limitReached) }
    guard let number = market.marks.numbers[order.instrument] else { throw Rejection(.unknownInstrument) }
    let placed = placed ?? market.now
    guard order.timeInForce == .fok else {
      return try admitAndMatch(order, id: id, at: (account, number), placed: placed, origin: origin, in: &market)
    }
    // Only matching shows whether all of it can fill, because makers may fail their checks on the way.
    let point = savepoint(in: &market)
    let taker = try admitAndMatch(order, id: id, at: (account, number), placed: placed, origin: origin, in: &market)
    guard taker.remaining > 0 || taker.decremented > 0 else { return taker }
    takeBack(to: point, of: account, in: &market)
    throw Rejection(.cannotFill, by: taker.stoppingFailure?.rule, deposit: taker.stoppingFailure?.deposit)
  }

  /// The part of `submit` that is the same for every time in force. It throws only before it has changed anything.
  ///
  /// - Parameter replaced: The lots that an amended order had in the book.
  mutating func admitAndMatch(
    _ order: PlaceOrder, id: OrderID, at numbers: OrderPlace, placed: Timestamp, origin: OrderOrigin = .transaction,
    replacing replaced: Quantity = 0, in market: inout MarketState
  ) throws(Rejection) -> Taker {
    let account = numbers.account
    let number = numbers.instrument
    if !prevented.isEmpty { prevented.removeAll(keepingCapacity: true) }

    var order = order
    let isExit = order.reduceOnly && isExit(order, at: numbers, origin: origin, in: market)
    let state = try checkTerms(of: &order, account, number, isExit: isExit, in: market)
    if isExit { order.quantity = min(order.quantity, exitLots(order.side, at: numbers, in: market)) }
    let role = try Self.admitRisk(of: order, at: numbers, state: state, isExit: isExit, in: &market)

    // A new order's priority equals its number. An amended order keeps its number, but goes to the back of the queue.
    let priority = market.log.takeOrderNumber()
    var taker = Taker(order, id: id, account: account, instrument: number, priority: priority)
    taker.placed = placed
    taker.role = role
    taker.isImmediateExit = isExit && order.timeInForce.isImmediate
    if order.instrument.isCombo {
      matchCombo(&taker, in: &market)
    } else if state != .auction {
      match(&taker, in: &market)
    }
    if origin == .trigger { order.price = restingPrice(ofTriggered: order, number, in: market) }
    if taker.remaining > 0, origin != .attempt { restOrCancel(&taker, order, state: state, in: &market) }
    if isExit { makeWay(forExit: taker, replacing: replaced, in: &market) }
    return taker
  }

  // MARK: What is left after matching

  private mutating func restOrCancel(
    _ taker: inout Taker, _ order: PlaceOrder, state: InstrumentState, in market: inout MarketState
  ) {
    let mayRest = !order.timeInForce.isImmediate
    if taker.isStoppedAtBand {
      // An instrument is open after an auction. If any other state allowed one, a trader could use it to end
      // reduce-only.
      stopAtBand(&taker, mayStartAuction: mayRest && state == .open, in: &market)
    }
    if mayRest, order.instrument.isCombo, !taker.stopped,
      overpaysBeyondBand(taker.side, taker.price, taker.instrument, in: market)
    {
      taker.stopReason = .band
    }
    if mayRest, !taker.stopped, !makeRoom(for: taker, at: order.price, in: &market) { taker.stopReason = .bookFull }

    if mayRest, !taker.stopped {
      rest(order, taker, in: &market)
      taker.rests = true
    } else {
      let owner = market.portfolios[taker.account].id
      let reason = taker.stopReason ?? .timeInForce
      market.emit(
        .orderCancelled(taker.id, account: owner, instrument: order.instrument, remaining: taker.remaining, reason))
    }
  }

  /// The next fill would lie outside the trading band. Starts a volatility auction if the order can rest and no
  /// cooldown is running. Otherwise the remainder is to be cancelled (B2, AUCTION-1).
  private mutating func stopAtBand(_ taker: inout Taker, mayStartAuction: Bool, in market: inout MarketState) {
    if mayStartAuction, market.terms.trading.volatilityAuction > 0, !isCoolingDown(taker.instrument, in: market) {
      callAuction(taker.instrument, .volatility, in: &market)
    } else {
      taker.stopReason = .band
    }
  }

  /// Returns whether the order's side of the book has room for it. A full side still takes a better price, and evicts
  /// the smallest of its worst orders, so that tiny orders do not push out the book's depth (rule 29).
  private mutating func makeRoom(for taker: Taker, at price: Price, in market: inout MarketState) -> Bool {
    let capacity = Limits.bookOrders(besides: tables.orders.count)
    if orderBooks[taker.instrument, taker.side].orders < capacity { return true }
    guard let victim = orderBooks[taker.instrument, taker.side].smallestOrder(amongWorst: Limits.worstBookOrders)
    else { return false }
    let isBetterPriced = taker.side == .buy ? price > victim.price : price < victim.price
    guard isBetterPriced, let record = tables.orders[OrderKey(victim.id)], Self.mayEvict(record, for: taker, in: market)
    else { return false }
    cancelOrder(victim.id, record, .bookFull, in: &market)
    return true
  }

  /// A smaller order evicts a larger one only if the larger one's account has more orders in this instrument. Otherwise
  /// tiny orders could evict all large ones, one by one (rule 29).
  private static func mayEvict(_ resting: OrderRecord, for taker: Taker, in market: MarketState) -> Bool {
    if taker.remaining >= resting.remaining { return true }
    guard let account = market.portfolios.find(resting.account) else { return false }
    let takerOrders = market.portfolios.orders(taker.account, taker.instrument).count
    return takerOrders < market.portfolios.orders(account, taker.instrument).count
  }

  /// Stores what is left of an order, and puts it into the book.
  private mutating func rest(_ order: PlaceOrder, _ taker: Taker, in market: inout MarketState) {
    invariant(taker.remaining > 0 && !taker.stopped, "an order rests that was filled or stopped")
    let owner = market.portfolios[taker.account].id
    var record = OrderRecord(order, account: owner, priority: taker.priority, placed: taker.placed)
    record.remaining = taker.remaining
    record.quantity &-= taker.decremented
    tables.orders.put(record, for: OrderKey(taker.id))
    if order.display > 0, order.display < taker.remaining {
      tables.icebergs.put(IcebergRecord(display: order.display, shown: order.display), for: OrderKey(taker.id))
    }
    if order.instrument.isCombo {
      let now = market.now
      tables.combos.update(order.instrument) { $0.used = now }
    }
    deadlines.insert(taker.id, record.timeInForce, record.goodTill)
    let level = indexOrder(taker.id, record, at: (taker.account, taker.instrument), in: &market)
    let shown = shownLots(taker.id, of: taker.remaining)
    market.emit(.book(BookEvent(taker.id, record, shown: shown, level: level)))
  }
}
