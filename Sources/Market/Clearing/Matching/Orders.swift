// Placing, amending and cancelling orders.

import Ledger
import Primitives

extension ClearingHouse {
  // MARK: Place

  @discardableResult mutating func place(
    _ order: PlaceOrder, at place: UInt16, account: AccountIndex
  ) throws(Rejection) -> Taker {
    try checkClientID(of: order, account)
    let id = totals.nextOrder
    let taker = try submit(order, id: id, account: account)
    if let client = order.clientID { live.commands.use(.order(client, id), by: account) }
    report(order, taker, at: place)
    return taker
  }

  func checkClientID(of order: PlaceOrder, _ account: AccountIndex) throws(Rejection) {
    if let client = order.clientID, number(of: .client(client), account) != nil { throw Rejection(.duplicateClientId) }
  }

  /// Checks an order, matches it, and rests what is left if it may. Nothing has changed when this throws.
  mutating func submit(
    _ order: PlaceOrder, id: OrderID, account: AccountIndex, placed: Timestamp? = nil
  ) throws(Rejection) -> Taker {
    guard order.timeInForce != .fok || mayTakeBack(account) else { throw Rejection(.limitReached) }
    guard let number = marks.numbers[order.instrument] else { throw Rejection(.unknownInstrument) }
    let placed = placed ?? totals.timestamp
    guard order.timeInForce == .fok else { return try submit(order, id: id, at: (account, number), placed: placed) }
    let point = savepoint()
    let taker = try submit(order, id: id, at: (account, number), placed: placed)
    guard taker.remaining > 0 || taker.decremented > 0 else { return taker }
    takeBack(to: point, of: account)
    throw Rejection(.cannotFill)
  }

  private mutating func submit(
    _ order: PlaceOrder, id: OrderID, at numbers: OrderPlace, placed: Timestamp
  ) throws(Rejection) -> Taker {
    let (account, number) = numbers
    if !prevented.isEmpty { prevented.removeAll(keepingCapacity: true) }
    var order = order
    let state = try check(&order, account, number)
    let reducingOnly = state == .reduceOnly || terms.controls.restricts(order.instrument.underlying)
    let role = try checkRisk(order, account, number, reducingOnly: reducingOnly)
    if marks.countsGaps { try requireGapRoom(for: order.side.sign * order.quantity, at: numbers) }
    // A new order's number is its priority; an amended order keeps its number and goes to the end of the queue.
    var taker = Taker(order, id: id, account: account, instrument: number, priority: totals.nextOrder)
    totals.nextOrder &+= 1
    (taker.placed, taker.role) = (placed, role)
    if order.instrument.isCombo { matchCombo(&taker) } else if state != .auction { match(&taker) }
    guard taker.remaining > 0 else { return taker }
    let mayStay = !order.timeInForce.isImmediate
    // An auction ends in the state open: no trader may end reduceOnly by it.
    if taker.isBarred { bar(&taker, mayCall: mayStay && state == .open) }
    if mayStay, order.instrument.isCombo, !taker.stopped, givesTooMuch(taker.side, taker.price, number) {
      taker.stopReason = .band
    }
    if mayStay, !taker.stopped, !makeRoom(for: taker) { taker.stopReason = .bookFull }
    if !mayStay || taker.stopped {
      let reason = taker.stopReason ?? .timeInForce
      emit(
        .orderCancelled(
          id, account: portfolios[account].id, instrument: order.instrument, remaining: taker.remaining, reason)
      )
    } else {
      rest(order, taker)
      taker.rests = true
    }
    return taker
  }

  /// B2: the rest of the order would trade beyond the band. If it may stay it does so in an auction, but for AUCTION-1.
  private mutating func bar(_ taker: inout Taker, mayCall: Bool) {
    guard mayCall, terms.trading.volatilityAuction > 0, !isCoolingDown(taker.instrument) else {
      return taker.stopReason = .band
    }
    callAuction(taker.instrument, .volatility)
  }

  mutating func report(_ order: PlaceOrder, _ taker: Taker, at place: UInt16) {
    let isFilled = taker.remaining == 0 && taker.decremented == 0
    let state: OrderOutcomeState = isFilled ? .filled : taker.rests ? .open : .cancelled
    let filled = order.quantity - taker.remaining - taker.decremented
    let reason = taker.refusal ?? (filled == 0 ? .cannotFill : nil)
    transaction.outcome.orders.append(
      OrderOutcome(
        action: place, id: taker.id, clientID: order.clientID, instrument: order.instrument,
        price: taker.rests ? taker.price : nil, filled: filled, remaining: taker.remaining, state: state,
        error: state == .cancelled ? reason : nil))
    for var other in prevented {
      other.action = place
      transaction.outcome.orders.append(other)
    }
  }

  /// Rule 11: what does not depend on the risk. Returns the instrument's state. An order that slides has its price afterwards.
  private func check(
    _ order: inout PlaceOrder, _ account: AccountIndex, _ number: InstrumentIndex
  ) throws(Rejection) -> InstrumentState {
    let record = record(of: number)
    guard record.state.takes(order) else { throw Rejection(.instrumentNotOpen) }
    guard order.price.isMultiple(of: record.tick), order.price.magnitude <= UInt64(Limits.maxPrice),
      order.price > 0 || order.instrument.isCombo
    else { throw Rejection(.badPrice) }
    if order.slides, record.state != .auction { slide(&order, number, tick: record.tick) }
    if order.instrument.isCombo { try checkCombo(order, number) }
    guard order.quantity > 0, order.quantity <= Limits.maxOrderQuantity, order.quantity.isMultiple(of: record.lot)
    else { throw Rejection(.badQuantity) }
    try checkDisplay(order, lot: record.lot)
    guard !order.postOnly || !order.timeInForce.isImmediate else { throw Rejection(.wouldCross) }
    guard !isOver(order.timeInForce, order.goodTill) else { throw Rejection(.badTime) }
    guard !order.postOnly || record.state == .auction || !crosses(order, number) else { throw Rejection(.wouldCross) }
    guard isWithinLimit(order, number) else { throw Rejection(.outsideBand) }
    guard portfolios[account].openOrders < Limits.maxOpenOrders else { throw Rejection(.limitReached) }
    try portfolios.checkCollateralised(order, account, number)
    // At the limit what is held can still be traded.
    let more = order.instrument.isCombo ? marks[number].combo?.legs.count ?? 0 : 0
    guard
      portfolios[account].holdingCount + more < Limits.maxPositionsPerAccount
        || portfolios.holding(account, number) != nil
    else { throw Rejection(.limitReached) }
    return record.state
  }

  /// SPREAD-2: what else holds for a combo's order.
  private func checkCombo(_ order: PlaceOrder, _ number: InstrumentIndex) throws(Rejection) {
    guard areLegsOpen(number), let combo = marks[number].combo else { throw Rejection(.instrumentNotOpen) }
    guard (1...Limits.maxOrderQuantity / combo.weight).contains(order.quantity) else { throw Rejection(.badQuantity) }
    guard marks[number].mark == nil || legPrices(number, order.price) != nil else { throw Rejection(.badPrice) }
  }

  /// Rules 19 and 24: age of the prices, margin call, and the margin with the whole order resting (which covers every fill
  /// of it, 2.6).
  private mutating func checkRisk(
    _ order: PlaceOrder, _ account: AccountIndex, _ number: InstrumentIndex, reducingOnly: Bool
  ) throws(Rejection) -> SolvencyCheck.Role {
    guard marks[number].mark != nil, let standing = priceStanding(of: number) else { throw Rejection(.noMark) }
    let reducing = portfolios.lots(account, number).closable(order.side) >= order.quantity
    let use: PriceUse = reducing ? .reduce : .trade
    guard permits(use, standing) else { throw Rejection(.stalePrice) }
    guard reducing || !order.reduceOnly && !reducingOnly else { throw Rejection(.notReducing) }
    guard portfolios.hasRoom(account) else { throw Rejection(.tooLarge) }
    if !reducing {
      let weight = marks[number].weight
      guard portfolios[account].grossLots + order.quantity * weight <= Limits.maxAccountLots else {
        throw Rejection(.tooLarge)
      }
      guard !portfolios.record(account).marginCall || restoresHedge(order, account, number) else {
        throw Rejection(.marginCall)
      }
    }
    var hypothesis = Hypothesis(
      instrument: number, lots: order.side.sign * order.quantity, price: order.price, fills: false)
    if !marks[number].isDegraded, portfolios.isClearlyCovered(account, with: hypothesis) { return .covered }
    let requirement =
      marks[number].isDegraded
      ? portfolios.requirement(account, with: hypothesis) : portfolios.sufficientRequirement(account, with: hypothesis)
    if requirement.excess >= 0 {
      guard reducing || hasReserve(requirement, number, account) else { throw Rejection(.degradedSurface) }
      if requirement.free < 0, !reducing, !transaction.repricesRestingOrders, increasesRisk(hypothesis, of: account) {
        throw Rejection(.insufficientMargin)
      }
      return .covered
    }
    if requirement.base.excess >= 0, closesSpread(hypothesis, of: account) { return .covered }
    if Mutant.has(.marginUnchecked) || Mutant.has(.takerFillUnchecked) && reducing { return .covered }
    guard reducing || checksSolvency || restoresHedge(order, account, number) else {
      throw Rejection(.insufficientMargin)
    }
    // While such an order rests its worst case may be above the equity: every fill is looked at by itself.
    hypothesis.fills = true
    guard mayReduce(account, hypothesis) else { throw Rejection(.insufficientMargin) }
    return .uncovered
  }

  private mutating func restoresHedge(_ order: PlaceOrder, _ account: AccountIndex, _ number: InstrumentIndex) -> Bool {
    let lots = order.side.sign * order.quantity
    return restoresHedge(account, Hypothesis(instrument: number, lots: lots, price: order.price, fills: true))
  }

  /// Rule 29: a full side has a place for a better price. Of its worst orders the smallest makes room, so that what is in
  /// the book is not pushed out by dust.
  private mutating func makeRoom(for taker: Taker) -> Bool {
    guard orderBooks[taker.instrument, taker.side].orders >= Limits.bookOrders(besides: tables.orders.count) else {
      return true
    }
    let least = orderBooks[taker.instrument, taker.side].least(ofWorst: Limits.worstBookOrders)
    guard let least, taker.side == .buy ? taker.price > least.price : taker.price < least.price,
      let record = tables.orders[OrderKey(least.id)], mayPushOut(record, taker)
    else { return false }
    cancelOrder(least.id, record, .bookFull)
    return true
  }

  /// Rule 29: what is smaller pushes out only orders of who has more of them here. Else dust would, one by one, push out all
  /// that is large.
  private func mayPushOut(_ order: OrderRecord, _ taker: Taker) -> Bool {
    guard taker.remaining < order.remaining else { return true }
    guard let account = portfolios.find(order.account) else { return false }
    return portfolios.orders(taker.account, taker.instrument).count < portfolios.orders(account, taker.instrument).count
  }

  /// Puts what is left of an order into the book.
  private mutating func rest(_ order: PlaceOrder, _ taker: Taker) {
    let id = portfolios[taker.account].id
    var record = OrderRecord(order, account: id, priority: taker.priority, placed: taker.placed)
    record.remaining = taker.remaining
    record.quantity &-= taker.decremented
    tables.orders.put(record, for: OrderKey(taker.id))
    if order.display > 0, order.display < taker.remaining {
      tables.icebergs.put(IcebergRecord(display: order.display, shown: order.display), for: OrderKey(taker.id))
    }
    if order.instrument.isCombo { tables.combos.update(order.instrument) { $0.used = totals.timestamp } }
    live.ends.insert(taker.id, record.timeInForce, record.goodTill)
    let level = indexOrder(taker.id, record, at: (taker.account, taker.instrument))
    emit(.book(BookEvent(taker.id, record, shown: shownLots(taker.id, of: taker.remaining), level: level)))
  }

  // MARK: Amend

  /// Rule 14: a smaller quantity at the same price keeps its place; anything else is a cancel and a new order under the
  /// same number, both or neither.
  mutating func amend(_ amend: AmendOrder, at place: UInt16, account: AccountIndex) throws(Rejection) {
    guard let id = number(of: amend.order, account), let record = tables.orders[OrderKey(id)],
      record.account == portfolios[account].id
    else { throw Rejection(.unknownOrder) }
    var amend = amend
    if amend.quantity == 0 { amend.quantity = record.remaining }
    guard let number = marks.numbers[record.instrument] else { throw Rejection(.unknownInstrument) }
    let (state, lot) = (self.record(of: number).state, self.record(of: number).lot)
    guard state.takesOrders else { throw Rejection(.instrumentNotOpen) }
    guard amend.quantity > 0, amend.quantity <= Limits.maxOrderQuantity, amend.quantity.isMultiple(of: lot)
    else { throw Rejection(.badQuantity) }
    if amend.price == record.price, amend.quantity <= record.remaining {
      shrink(id, record, to: amend.quantity)
      return report(record, id, remaining: amend.quantity, .open, at: place)
    }
    guard !tables.links.contains(OrderKey(id)) else { throw Rejection(.linkedOrder) }
    let iceberg = tables.icebergs[OrderKey(id)]
    var order = PlaceOrder(
      instrument: record.instrument, side: record.side, quantity: amend.quantity, price: amend.price,
      timeInForce: record.timeInForce, goodTill: record.goodTill,
      reduceOnly: record.reduceOnly, selfTrade: record.selfTrade, display: min(iceberg?.display ?? 0, amend.quantity))
    (order.clientID, order.label) = (record.clientID, record.label)
    (order.postOnly, order.slides) = (record.postOnly, record.slides)
    order.isQuote = record.quote
    try replace(id, record, iceberg, with: order, at: place, numbers: (account, number))
  }

  /// The old order leaves the book and keeps its record, which is the new one's if that comes to rest. `submit` changes
  /// nothing when it refuses, so the old order only has to go back to its place.
  private mutating func replace(
    _ id: OrderID, _ record: OrderRecord, _ iceberg: IcebergRecord?, with order: PlaceOrder, at place: UInt16,
    numbers: OrderPlace
  ) throws(Rejection) {
    let (events, next) = (block.events.count, totals.nextEvent)
    let level = unindexOrder(id, record, at: numbers)
    if iceberg != nil { tables.icebergs.remove(OrderKey(id)) }
    emit(.book(BookEvent(id, record, shown: 0, level: level)))
    do throws(Rejection) {
      let taker = try submit(order, id: id, at: numbers, placed: record.placed)
      if !taker.rests {
        removeOrder(id)
        release(record.clientID, of: id, by: record.account, placed: record.placed)
      }
      report(order, taker, at: place)
    } catch {
      if let iceberg { tables.icebergs.put(iceberg, for: OrderKey(id)) }
      indexOrder(id, record, at: numbers)
      block.events.removeLast(block.events.count - events)
      totals.nextEvent = next
      throw error
    }
  }

  /// Takes lots away from a resting order, all of them or some.
  mutating func reduce(_ id: OrderID, _ record: OrderRecord, by lots: Quantity) {
    if lots >= record.remaining {
      cancelOrder(id, record, .selfTrade)
    } else {
      shrink(id, record, to: record.remaining - lots)
    }
  }

  mutating func shrink(_ id: OrderID, _ record: OrderRecord, to quantity: Quantity) {
    shrinkIceberg(id, to: quantity)
    let level = resizeOrder(id, record, to: quantity)
    tables.orders.update(OrderKey(id)) {
      $0.quantity &-= record.remaining &- quantity
      $0.remaining = quantity
    }
    emit(.book(BookEvent(id, record, shown: shownLots(id, of: quantity), level: level)))
    followShrink(id, to: quantity)
  }

  /// An open order, or a trigger that has not fired.
  func find(_ reference: OrderReference, _ account: AccountIndex) throws(Rejection) -> OrderID {
    guard let id = number(of: reference, account), owner(of: id) == portfolios[account].id else {
      throw Rejection(.unknownOrder)
    }
    return id
  }

  private func number(of reference: OrderReference, _ account: AccountIndex) -> OrderID? {
    switch reference {
    case .order(let number): number
    case .client(let client): live.commands.orders[AccountWord(account, client)]
    }
  }

  private func owner(of id: OrderID) -> AccountID? {
    if let slot = tables.orders.slot(of: OrderKey(id)) { return tables.orders.read(slot: slot) { $0.account } }
    return tables.triggers[OrderKey(id)]?.account
  }

  // MARK: Cancel

  /// Cancels are never charged and never refused for the state of the market; several go in the order of their numbers.
  mutating func cancel(_ selector: CancelSelector, at place: UInt16, account: AccountIndex) throws(Rejection) {
    var ids: [OrderID] = []
    let looks = looks(selector, account)
    guard transaction.spendLooks(looks) else { throw Rejection(.limitReached) }
    block.charge(work: looks)
    switch selector {
    case .order(let id): return cancel(try find(.order(id), account), at: place)
    case .client(let id): return cancel(try find(.client(id), account), at: place)
    case .instrument(let id):
      guard let number = marks.numbers[id] else { throw Rejection(.unknownInstrument) }
      ids = portfolios.orders(account, number).ids
    case .underlying(let underlying):
      ids = portfolios.orders(of: account) { $0.underlying == underlying }.flatMap(\.ids)
    case .all: ids = portfolios.orders(of: account).flatMap(\.ids)
    case .expiry(let underlying, let expiry):
      ids = portfolios.orders(of: account) { $0.underlying == underlying && $0.expiry == expiry }.flatMap(\.ids)
    case .side(let side): ids = portfolios.orders(of: account).flatMap { $0.ids(on: side) }
    case .label(let label): ids = portfolios.orders(of: account, labelled: label)
    case .quotes: ids = portfolios.orders(of: account).flatMap(\.quotes)
    case .triggers: break
    }
    ids.append(contentsOf: triggers(of: account, selector))
    cancel(all: ids, at: place)
  }

  mutating func cancel(all ids: [OrderID], at place: UInt16) {
    orderBooks.beginRemovals()
    for id in ids.sorted() { cancel(id, at: place) }
    orderBooks.endRemovals()
  }

  /// Those that are still there, in the order of their numbers.
  mutating func cancelOrders(_ ids: [OrderID], _ reason: CancelReason) {
    orderBooks.beginRemovals()
    for id in ids.sorted() {
      if let record = tables.orders[OrderKey(id)] { cancelOrder(id, record, reason) }
    }
    orderBooks.endRemovals()
  }

  /// How many things a cancel goes through to find what it names.
  private func looks(_ selector: CancelSelector, _ account: AccountIndex) -> Int {
    let triggers = live.triggerPlaces.count(portfolios[account].owner)
    return switch selector {
    case .order, .client: 0
    case .instrument, .triggers, .label: 1 + triggers
    case .underlying, .all, .expiry, .quotes: 1 + triggers + portfolios[account].holdingCount
    // Where there are some of the side, the others are looked at as well.
    case .side(let side):
      portfolios.orders(of: account).reduce(1 + triggers + portfolios[account].holdingCount) {
        $0 + ($1.has(side) ? $1.count : 0)
      }
    }
  }

  /// An open order or a trigger, if it is still there.
  private mutating func cancel(_ id: OrderID, at place: UInt16) {
    if let record = tables.orders[OrderKey(id)] {
      cancelOrder(id, record, .requested)
      report(record, id, remaining: record.remaining, .cancelled, at: place)
    } else if let record = tables.triggers[OrderKey(id)] {
      cancelTrigger(id, record, .requested)
      report(record, id, .cancelled, at: place)
    }
  }

  mutating func cancelOrder(_ id: OrderID, _ record: OrderRecord, _ reason: CancelReason) {
    takeOut(id, record)
    emit(
      .orderCancelled(
        id, account: record.account, instrument: record.instrument, remaining: record.remaining, reason))
  }

  /// Removes an order from table and book. `record` is it as it stands.
  mutating func takeOut(_ id: OrderID, _ record: OrderRecord) {
    let level = unindexOrder(id, record)
    removeOrder(id)
    emit(.book(BookEvent(id, record, shown: 0, level: level)))
    release(record.clientID, of: id, by: record.account, placed: record.placed)
    unlink(id)
  }

  mutating func removeOrder(_ id: OrderID) {
    tables.orders.remove(OrderKey(id))
    if tables.icebergs.count > 0 { tables.icebergs.remove(OrderKey(id)) }
    tables.signers.forget(id)
  }

  /// An order or trigger that outlived the memory of its command gives its client id free now.
  mutating func release(_ client: UInt64?, of id: OrderID, by owner: AccountID, placed: Timestamp) {
    guard let client, placed + CommandMemory.lifetime < totals.timestamp else { return }
    if let account = portfolios.find(owner) { live.commands.forget(.order(client, id), of: account) }
  }

  mutating func report(
    _ record: OrderRecord, _ id: OrderID, remaining: Quantity, _ state: OrderOutcomeState, at place: UInt16
  ) {
    transaction.outcome.orders.append(
      OrderOutcome(
        action: place, id: id, clientID: record.clientID, instrument: record.instrument,
        price: state == .open ? record.price : nil, filled: record.quantity - record.remaining, remaining: remaining,
        state: state, error: nil))
  }
}

extension InstrumentState {
  /// Orders may be placed and amended, as far as the state takes them.
  var takesOrders: Bool { self == .open || self == .auction || self == .postOnly || self == .reduceOnly }

  /// Bids and offers may cross while nothing trades.
  var mayCross: Bool { self == .auction || self == .halted || self == .cancelOnly || self == .pending }

  /// Whether an order may be placed, its risk aside.
  func takes(_ order: PlaceOrder) -> Bool {
    switch self {
    case .open, .reduceOnly: order.timeInForce != .auctionOnly
    case .postOnly: order.timeInForce != .auctionOnly && order.postOnly
    case .auction: order.timeInForce != .ioc && order.timeInForce != .fok
    case .pending, .cancelOnly, .halted, .settling, .settled: false
    }
  }
}
