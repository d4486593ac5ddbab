// Placing, amending, cancelling and ending orders: rules 7 and 11 to 14.

import Clearing
package import Primitives

/// What became of an order on its way through the market.
struct Placed {
  var order: Order
  var rests = false
  /// Why what is left of it may not rest.
  var stop: CancelReason?
  /// REDUCE-1: the lots by which it was larger than the position.
  var cut: Quantity = 0
  /// REDUCE-1: the resting orders that were cancelled for it, and why.
  var displaced: [(order: Order, code: RejectionCode)] = []
  /// Lots.
  var filled: Quantity { order.quantity - order.remaining }
}

extension Model {
  static let maxPrice: Price = 1_000_000_000_000
  package static let maxQuantity: Quantity = 100_000_000

  @discardableResult mutating func place(
    _ order: PlaceOrder, _ place: UInt16, _ account: AccountID, path: AdmissionPath = .order
  ) throws(Rejection) -> Placed {
    if let client = order.clientID, isTaken(client, account) { throw Rejection(.duplicateClientId) }
    let id = state.nextOrder
    let placed = try submit(order, id: id, account, placed: placingTime(of: order), path: path)
    take(order.clientID, by: id, account)
    report(order, placed, place)
    return placed
  }

  /// Remembered for its time, and as long as the order or trigger is open.
  func isTaken(_ client: UInt64, _ account: AccountID) -> Bool {
    guard let used = state.clientOrders[OwnNumber(account: account, number: client)] else { return false }
    let isOpen = state.orders[used.order] != nil || state.triggers[used.order] != nil
    return isOpen || used.time + Self.memory >= state.timestamp
  }

  /// An order's client id is remembered from this time.
  func placingTime(of order: PlaceOrder) -> Timestamp { order.clientID == nil ? state.timestamp : clientIDTime }

  mutating func take(_ client: UInt64?, by order: OrderID, _ account: AccountID) {
    guard let client else { return }
    state.clientOrders[OwnNumber(account: account, number: client)] = (order, clientIDTime)
  }

  /// Lets an order trade, and puts what is left of it into the book if it may stay there.
  mutating func submit(
    _ order: PlaceOrder, id: OrderID, _ account: AccountID, placed: Timestamp, _ isQuote: Bool = false,
    path: AdmissionPath?, keepsRest: Bool = false, replacing replaced: Quantity = 0, alternative: OrderID = 0
  ) throws(Rejection) -> Placed {
    var order = order
    let isExit = isExit(order, by: account, isFired: path == .firedTrigger)
    try checkTerms(&order, account, isExit: isExit)
    let cut = isExit ? max(0, order.quantity - closable(order, by: account)) : 0
    order.quantity -= cut
    let entry = Order(
      id: id, account: account, instrument: order.instrument, side: order.side, price: order.price,
      quantity: order.quantity, remaining: order.quantity, priority: state.nextOrder,
      timeInForce: order.timeInForce,
      goodTill: [.gtt, .gth].contains(order.timeInForce) && order.goodTill < .max ? order.goodTill : nil,
      placed: placed,
      reduceOnly: order.reduceOnly, postOnly: order.postOnly, slides: order.slides, selfTrade: order.selfTrade,
      clientID: order.clientID, label: order.label, isQuote: isQuote)
    let role = try checkRisk(entry, isExit: isExit)
    if !isExit {
      try requireReserve(for: entry)
      try requireAddOn(for: entry, path)
    } else if isShortOfAddOn(account) {
      reach(.exemption(.closingOrder))
    }
    let atMark = entry.part(entry.quantity, at: Int64(mark(order.instrument)) * 1_000)
    let highestFee = Fees(taker: account, takerFee: cost(atMark) + edge(atMark))
    guard beyondAllowance([party(account, role, fills: [atMark])], fees: [highestFee]) == nil else {
      gapRefusals += 1
      throw Rejection(.insufficientMargin)
    }
    state.nextOrder += 1
    (state.prevented, state.takerFailure) = ([], nil)
    var result = Placed(order: entry, cut: cut)
    if state.combos[order.instrument] != nil {
      result.stop = matchCombo(&result.order)
    } else if state.instruments[order.instrument]?.state != .auction {
      result.stop = match(&result.order, as: role)
    }
    if order.timeInForce == .fok, result.filled < order.quantity { throw Rejection(.cannotFill) }
    if path == .firedTrigger, !keepsRest { result.order.price = restingPrice(ofTriggered: result.order) }
    if result.order.remaining > 0, !keepsRest { result = restOrCancel(result, order) }
    if isExit { makeWay(for: &result, as: role, replacing: replaced, alternative: alternative) }
    return result
  }

  private mutating func restOrCancel(_ placed: Placed, _ order: PlaceOrder) -> Placed {
    var result = placed
    let (id, account) = (placed.order.id, placed.order.account)
    let mayStay = order.timeInForce != .ioc && order.timeInForce != .fok
    // B2.
    let isOpen = state.combos[order.instrument] == nil && tradesFreely(order.instrument)
    if result.stop == .band, mayStay, isOpen, inForce.trading.volatilityAuction > 0, !isCoolingDown(order.instrument) {
      callAuction(order.instrument, .volatility, lasting: inForce.trading.volatilityAuction)
      result.stop = nil
    }
    if mayStay, result.stop == nil, givesTooMuch(result.order) { result.stop = .band }
    if mayStay, result.stop == nil, !makeRoom(for: result.order) { result.stop = .bookFull }
    guard mayStay, result.stop == nil else {
      state.emit(
        .orderCancelled(
          id, account: account, instrument: order.instrument, remaining: result.order.remaining,
          result.stop ?? .timeInForce))
      return result
    }
    if order.display > 0, order.display < result.order.remaining {
      (result.order.display, result.order.slice) = (order.display, order.display)
    }
    result.rests = true
    state.orders[id] = result.order
    state.combos[order.instrument]?.used = state.timestamp
    emitBook(result.order)
    return result
  }

  mutating func report(_ order: PlaceOrder, _ placed: Placed, _ place: UInt16) {
    let reasons: [CancelReason: RejectionCode] = [
      .selfTrade: .selfTrade, .limit: .limitReached, .bookFull: .bookFull, .band: .outsideBand,
    ]
    let isFilled = placed.filled == order.quantity - placed.cut
    let reason = placed.stop.flatMap { reasons[$0] ?? state.takerFailure } ?? (placed.filled == 0 ? .cannotFill : nil)
    state.outcome.orders.append(
      OrderOutcome(
        action: place, id: placed.order.id, clientID: order.clientID, instrument: order.instrument,
        price: placed.rests ? placed.order.price : nil, filled: placed.filled, remaining: placed.order.remaining,
        state: isFilled ? .filled : placed.rests ? .open : .cancelled,
        error: isFilled || placed.rests ? nil : reason))
    for other in state.prevented { report(other, other.remaining, .cancelled, place, .selfTrade) }
    for (other, code) in placed.displaced.prefix(500 - state.prevented.count) {
      report(other, other.remaining, .cancelled, place, code)
    }
  }

  /// Rule 29: the smallest of the 64 worst orders of a full side makes room for a better price.
  private mutating func makeRoom(for order: Order) -> Bool {
    let side = state.orders.values.filter { $0.instrument == order.instrument && $0.side == order.side }
    // An order that is amended, and so has an older number than its place in time, is still one of the market's.
    let all = state.orders.count + (order.id == order.priority ? 0 : 1)
    guard side.count >= max(64, min(10_000, (1_048_576 - all) / 100)) else { return true }
    func badness(_ order: Order) -> Price { order.side == .buy ? -order.price : order.price }
    let worst = side.sorted { (badness($0), $0.priority) > (badness($1), $1.priority) }.prefix(64)
    guard let least = worst.map(\.remaining).min(), let smallest = worst.first(where: { $0.remaining == least }),
      badness(order) < badness(smallest), order.remaining >= least || held(order) < held(smallest)
    else { return false }
    remove(smallest, .bookFull)
    return true
  }

  /// Orders of the same account for the same instrument.
  private func held(_ order: Order) -> Int {
    state.orders.values.count { $0.instrument == order.instrument && $0.account == order.account }
  }

  // MARK: Terms

  /// Rule 11, PHASE-1 and B1. An order that slides has its price afterwards.
  private func checkTerms(_ order: inout PlaceOrder, _ account: AccountID, isExit: Bool) throws(Rejection) {
    let id = order.instrument
    guard let instrument = state.instruments[id] else { throw Rejection(.unknownInstrument) }
    guard instrument.state.takes(order), !isHalted(id.underlying) else { throw Rejection(.instrumentNotOpen) }
    let (combo, isAuction) = (state.combos[id], instrument.state == .auction)
    guard order.price.magnitude <= Self.maxPrice.magnitude, order.price % instrument.tick == 0,
      order.price > 0 || combo != nil
    else {
      throw Rejection(.badPrice)
    }
    if order.slides, !isAuction {
      let price = passivePrice(order.price, order.side, id)
      if abs(price) <= Self.maxPrice, price > 0 || combo != nil { order.price = price }
    }
    if let combo { try checkTerms(order, combo) }
    try checkQuantity(order, instrument)
    if order.postOnly, order.timeInForce == .ioc || order.timeInForce == .fok { throw Rejection(.wouldCross) }
    if isOver(order.timeInForce, order.goodTill) { throw Rejection(.badTime) }
    if order.postOnly, !isAuction, passivePrice(order.price, order.side, id) != order.price {
      throw Rejection(.wouldCross)
    }
    guard isWithinLimit(order) else { throw Rejection(.outsideBand) }
    if !isAuction, !mayChangeHands(id), passivePrice(order.price, order.side, id) != order.price {
      throw Rejection(.stalePrice)
    }
    if isExit, order.timeInForce == .ioc || order.timeInForce == .fok { return }
    let mine = portfolio(account)
    guard mine.orders.count < 20_000 else { throw Rejection(.limitReached) }
    if mine.isCollateralised, combo != nil { throw Rejection(.noCombos) }
    try requireMayHold(id, account)
    let used = Set(mine.positions.keys).union(mine.orders.map(\.instrument))
    let rests = order.timeInForce != .ioc && order.timeInForce != .fok
    guard !mine.isCollateralised || used.union([id]).count + mine.orders.count + (rests ? 1 : 0) <= 64 else {
      throw Rejection(.limitReached)
    }
    guard used.count < 4_096 || used.contains(id) else { throw Rejection(.limitReached) }
  }

  /// Rule 11 and I1.
  func checkQuantity(_ order: PlaceOrder, _ instrument: Instrument) throws(Rejection) {
    guard order.quantity > 0, order.quantity <= Self.maxQuantity, order.quantity % instrument.lot == 0 else {
      throw Rejection(.badQuantity)
    }
    guard order.display != 0 else { return }
    guard order.display > 0, order.display % instrument.lot == 0, order.display <= order.quantity,
      order.quantity / order.display <= 100, [.gtc, .gtt, .gth].contains(order.timeInForce),
      state.combos[order.instrument] == nil
    else { throw Rejection(.badDisplay) }
  }

  /// A time is over when it is there, a height after its block.
  func isOver(_ force: TimeInForce, _ end: Int64) -> Bool {
    force == .gtt && end <= state.timestamp || force == .gth && end < Int64(state.height)
  }

  /// The price, or the best one on the tick at which an order of this side takes nothing.
  func passivePrice(_ price: Price, _ side: Side, _ id: InstrumentID) -> Price {
    let best = [state.best(id, against: side)?.price, impliedPrice(id, side)].compactMap { $0 }
    let tick = state.instruments[id]?.tick ?? 1
    /// To the tick below; prices of combos may be negative.
    func down(_ price: Price) -> Price { price - ((price % tick) + tick) % tick }
    if side == .buy { return best.reduce(price) { min($0, down($1 - 1)) } }
    return best.reduce(price) { max($0, -down(-$1 - 1)) }
  }

  // MARK: Amend

  mutating func amend(
    _ amend: AmendOrder, _ place: UInt16, _ account: AccountID, path: AdmissionPath?
  ) throws(Rejection) {
    if let (id, trigger) = findTrigger(amend.order, account) { return try amendTrigger(id, trigger, amend, place) }
    let old = try find(amend.order, account)
    guard amend.level == nil else { throw Rejection(.badTrigger) }
    guard let instrument = state.instruments[old.instrument] else { throw Rejection(.unknownInstrument) }
    guard instrument.state.isTrading, !isHalted(old.instrument.underlying) else { throw Rejection(.instrumentNotOpen) }
    var amend = amend
    let filled = old.quantity - old.remaining
    if amend.isTotal {
      // AMEND-1
      guard amend.quantity >= 0 else { throw Rejection(.badQuantity) }
      guard amend.quantity > filled else { return try cancel(.order(old.id), place, account) }
      amend.quantity -= filled
    }
    if amend.quantity == 0 { amend.quantity = old.remaining }
    guard amend.quantity > 0, amend.quantity <= Self.maxQuantity, amend.quantity % instrument.lot == 0 else {
      throw Rejection(.badQuantity)
    }
    let price = amend.price ?? old.price
    if price == old.price, amend.quantity <= old.remaining {
      shrink(old, to: amend.quantity)
      return report(old, amend.quantity, .open, place)
    }
    guard !state.triggers.values.contains(where: { $0.parent == old.id }) else { throw Rejection(.linkedOrder) }
    state.orders[old.id] = nil
    emitBook(old)
    let order = PlaceOrder(
      instrument: old.instrument, side: old.side, quantity: amend.quantity, price: price,
      timeInForce: old.timeInForce, goodTill: old.goodTill ?? .max, postOnly: old.postOnly,
      slides: old.slides, reduceOnly: old.reduceOnly, selfTrade: old.selfTrade, clientID: old.clientID,
      label: old.label, display: min(old.display, amend.quantity))
    let placed = try submit(
      order, id: old.id, account, placed: old.placed, old.isQuote, path: path, replacing: old.remaining)
    state.orders[old.id]?.quantity += filled
    report(order, placed, place)
  }

  /// Made smaller without a trade: of an iceberg what is hidden goes first, and an entry that is its alternative gets
  /// as small (TRIG-6, REDUCE-5).
  mutating func shrink(_ order: Order, to quantity: Quantity) {
    var order = order
    order.quantity -= order.remaining - quantity
    order.remaining = quantity
    order.slice = min(order.slice, quantity)
    state.orders[order.id] = order
    emitBook(order)
    for id in triggers(of: order.id) {
      if let trigger = state.triggers[id], trigger.kind == .oneCancelsOther,
        !state.hasExitRules || !trigger.order.reduceOnly
      {
        state.triggers[id]?.order.quantity = min(trigger.order.quantity, quantity)
      }
      announce(id)
    }
  }

  /// An open order as it was before, with what is left of it now.
  mutating func report(
    _ order: Order, _ remaining: Quantity, _ now: OrderOutcomeState, _ place: UInt16, _ error: RejectionCode? = nil
  ) {
    state.outcome.orders.append(
      OrderOutcome(
        action: place, id: order.id, clientID: order.clientID, instrument: order.instrument,
        price: now == .open ? order.price : nil, filled: order.quantity - order.remaining, remaining: remaining,
        state: now, error: error))
  }

  func find(_ reference: OrderReference, _ account: AccountID) throws(Rejection) -> Order {
    let found = state.ordersOf(account).first {
      switch reference {
      case .order(let id): $0.id == id
      case .client(let client): $0.clientID == client
      }
    }
    guard let found else { throw Rejection(.unknownOrder) }
    return found
  }

  // MARK: Cancel

  mutating func cancel(_ selector: CancelSelector, _ place: UInt16, _ account: AccountID) throws(Rejection) {
    let named = selector
    var selector = selector
    if case .resting(let scope) = named { selector = scope.withTriggers }
    if case .instrument(let id) = selector, state.instruments[id] == nil { throw Rejection(.unknownInstrument) }
    func isMeant(_ id: OrderID, _ instrument: InstrumentID, _ side: Side, _ client: UInt64?, _ label: UInt32) -> Bool {
      switch selector {
      case .order(let wanted): id == wanted
      case .client(let wanted): client == wanted
      case .instrument(let wanted): instrument == wanted
      case .underlying(let underlying): self.underlying(instrument) == underlying
      case .expiry(let underlying, let time):
        // A combo's expiry is 0.
        self.underlying(instrument) == underlying && Terms(instrument)?.expiry ?? 0 == time
      case .label(let wanted): label == wanted
      case .side(let wanted): side == wanted
      case .all: true
      case .quotes: state.orders[id]?.isQuote ?? false
      case .triggers: state.triggers[id] != nil
      case .resting: false
      }
    }
    let orders = state.ordersOf(account).filter { isMeant($0.id, $0.instrument, $0.side, $0.clientID, $0.label) }
    let triggers = state.triggers.filter {
      let order = $0.value.order
      return $0.value.account == account && isMeant($0.key, order.instrument, order.side, order.clientID, order.label)
    }
    let chosen = (orders.map(\.id) + (named == selector ? Array(triggers.keys) : [])).sorted()
    switch selector {
    case .order, .client: if chosen.isEmpty { throw Rejection(.unknownOrder) }
    default: break
    }
    // One that goes can take others along.
    for id in chosen {
      if let order = state.orders[id] {
        remove(order, .requested)
        report(order, order.remaining, .cancelled, place)
      } else if let trigger = state.triggers[id] {
        drop(id, .requested)
        report(id, trigger, .cancelled, place)
      }
    }
  }

  mutating func remove(_ order: Order, _ reason: CancelReason) {
    state.orders[order.id] = nil
    emitBook(order)
    unlink(order.id)
    state.emit(
      .orderCancelled(
        order.id, account: order.account, instrument: order.instrument, remaining: order.remaining, reason))
  }

  /// OB1: what is left of the order now, and what is open at its price.
  mutating func emitBook(_ order: Order) {
    let now = state.orders[order.id]
    state.emit(
      .book(
        BookEvent(
          order: order.id, instrument: order.instrument, side: order.side, price: order.price,
          priority: now?.priority ?? order.priority, shown: now?.shown ?? 0,
          level: state.level(order.instrument, order.side, order.price))))
  }

  mutating func endTimedOrders() {
    for force in [TimeInForce.gtt, .gth] {
      var ended = state.orders.values.filter { $0.timeInForce == force }.map { ($0.goodTill ?? .max, $0.id) }
      ended += state.triggers.filter { $0.value.order.timeInForce == force }.map { ($0.value.order.goodTill, $0.key) }
      for (end, id) in ended.sorted(by: { $0 < $1 }) where isOver(force, end) {
        if let order = state.orders[id] { remove(order, .timeInForce) } else { drop(id, .timeInForce) }
      }
    }
  }
}

extension InstrumentState {
  package var isOver: Bool { self == .settling || self == .settled }
  /// Orders can be amended.
  var isTrading: Bool { [.open, .auction, .postOnly, .reduceOnly].contains(self) }

  /// PHASE-1.
  func takes(_ order: PlaceOrder) -> Bool {
    switch self {
    case .open, .reduceOnly: order.timeInForce != .auctionOnly
    case .postOnly: order.postOnly && order.timeInForce != .auctionOnly
    case .auction: order.timeInForce != .ioc && order.timeInForce != .fok
    case .pending, .cancelOnly, .halted, .settling, .settled: false
    }
  }
}
