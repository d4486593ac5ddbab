// The match loop (rule 12): price, then time; every trade is novated, the clearing house being the buyer to the seller and
// the seller to the buyer.

import Ledger
import Primitives

/// An order on its way through the book.
struct Taker {
  let id: OrderID
  let account: AccountIndex
  let instrument: InstrumentIndex
  let side: Side
  let price: Price
  let selfTrade: SelfTradePrevention
  /// Place in time that what is left of it will have.
  let priority: UInt64
  var placed: Timestamp = 0
  var remaining: Quantity
  var fills = 0
  /// Set when the rest may not trade or rest any more.
  var stopReason: CancelReason?
  var rests = false
  /// The next trade would be beyond the price band (B2).
  var isBarred = false
  /// Lots that self-trade prevention took away.
  var decremented: Quantity = 0
  /// COVER-3: how its fills are judged, and why one was refused.
  var role: SolvencyCheck.Role = .covered
  private var failure: RejectionCode?

  var stopped: Bool { stopReason != nil }

  mutating func stop(_ failure: RejectionCode) { (stopReason, self.failure) = (.margin, failure) }
  /// Rule 15: why what is left may not stay, for the receipt; nil where the order itself says so.
  var refusal: RejectionCode? {
    switch stopReason {
    case .selfTrade: .selfTrade
    case .band: .outsideBand
    case .limit: .limitReached
    case .bookFull: .bookFull
    default: failure
    }
  }

  init(_ order: PlaceOrder, id: OrderID, account: AccountIndex, instrument: InstrumentIndex, priority: UInt64) {
    self.id = id
    self.priority = priority
    self.account = account
    self.instrument = instrument
    side = order.side
    price = order.price
    selfTrade = order.selfTrade
    remaining = order.quantity
  }
}

extension ClearingHouse {
  mutating func match(_ taker: inout Taker) {
    if terms.trading.hasShares { matchInShares(&taker) }
    let band = terms.trading.hasBand ? tradeBand(taker.instrument) : nil
    while taker.remaining > 0, !taker.stopped, orderBooks[taker.instrument, taker.side.opposite].crosses(taker.price),
      let (price, maker) = bestOpposite(taker)
    {
      // An own order gives way at any price (13): that is no trade.
      if let band, !band.contains(price), !isSameOwner(maker.account, taker.account) {
        if cancelInCooldown(maker.id, beyond: band, in: taker.instrument) { continue }
        taker.isBarred = true
        return
      }
      guard taker.fills < Limits.maxFillsPerOrder, portfolios.hasRoom(taker.account), houseHasRoom() else {
        taker.stopReason = .limit
        return
      }
      guard let record = tables.orders[OrderKey(maker.id)] else { return }
      meet(&taker, maker, record)
    }
  }

  func bestOpposite(_ taker: Taker) -> (Price, BookOrder)? {
    if Mutant.has(.lastComeFirstServed), taker.side == .buy, let level = orderBooks[taker.instrument, .sell].levels.last
    {
      return level.queue.last.map { (level.price, $0) }
    }
    return orderBooks[taker.instrument, taker.side.opposite].head
  }

  func houseHasRoom() -> Bool { portfolios.hasRoom(.variation) && portfolios.hasRoom(.fees) }

  /// Rule 13: by the arriving order's choice. `most`: lots that would have traded at most.
  mutating func preventSelfTrade(
    _ taker: inout Taker, _ id: OrderID, _ record: OrderRecord, most: Quantity = .max
  ) {
    if taker.selfTrade == .decrement { return decrement(&taker, id, record, most) }
    if taker.selfTrade != .cancelTaker {
      cancelOrder(id, record, .selfTrade)
      tell(taker, id, record)
    }
    if taker.selfTrade != .cancelMaker { taker.stopReason = .selfTrade }
  }

  /// Tells of an order that is gone. Those of the owner's other accounts are not for this receipt: the key that signs it may
  /// know of one account alone.
  mutating func tell(_ taker: Taker, _ id: OrderID, _ record: OrderRecord) {
    guard prevented.count < Limits.maxFillsPerOrder, record.account == portfolios[taker.account].id else { return }
    prevented.append(
      OrderOutcome(
        action: 0, id: id, clientID: record.clientID, instrument: record.instrument,
        filled: record.quantity - record.remaining, remaining: record.remaining, state: .cancelled, error: .selfTrade))
  }

  private mutating func decrement(_ taker: inout Taker, _ id: OrderID, _ record: OrderRecord, _ most: Quantity) {
    let lots = min(taker.remaining, record.remaining, most)
    reduce(id, record, by: lots)
    if lots == record.remaining { tell(taker, id, record) }
    taker.remaining -= lots
    taker.decremented += lots
    if taker.remaining == 0 { taker.stopReason = .selfTrade }
  }

  /// One maker order: fills as much as goes, or cancels it if it may not trade any more.
  mutating func meet(_ taker: inout Taker, _ maker: BookOrder, _ record: OrderRecord) {
    if isSameOwner(maker.account, taker.account) {
      let isProRata: Bool = terms.trading.hasShares && !Mutant.has(.decrementIgnoresShare)
      return preventSelfTrade(&taker, maker.id, record, most: isProRata ? maker.shown : .max)
    }
    let most = min(taker.remaining, maker.shown)
    let lots = tradable(maker, record, taker.instrument, lots: most, price: record.price)
    let price = taker.role == .forced || Mutant.has(.tradeAtTakerPrice) ? taker.price : record.price
    guard lots > 0, mayFill(&taker, lots, of: maker, at: price) else { return }
    fill(&taker, maker, record, lots, at: price)
    if record.quote { countQuoteFill(record, maker.account, instrument: taker.instrument, lots: lots) }
  }

  /// How many of the lots a resting order may trade at the price. One that may trade none has left the book.
  mutating func tradable(
    _ maker: BookOrder, _ record: OrderRecord, _ instrument: InstrumentIndex, lots most: Quantity, price: Price
  ) -> Quantity {
    var lots = most
    if record.reduceOnly || terms.controls.restricts(record.instrument.underlying) {
      lots = min(lots, reducible(record, maker.account, instrument))
      guard lots > 0 else {
        cancelOrder(maker.id, record, .reduceOnly)
        return 0
      }
    }
    if record.quote, let limit = protectedLots(record) {
      lots = min(lots, limit)
      guard lots > 0 else {
        withdrawQuotes(ProtectionKey(record.account, record.instrument.underlying), maker.account)
        return 0
      }
    }
    // INV-9: also the maker's margin must hold, at the prices of now. From version 4 the fill itself is judged.
    guard portfolios.hasRoom(maker.account),
      checksSolvency || portfolios.isCovered(maker.account) || improves(maker.account, record, instrument, lots, price)
    else {
      cancelOrder(maker.id, record, .margin)
      return 0
    }
    return lots
  }

  func reducible(_ record: OrderRecord, _ account: AccountIndex, _ instrument: InstrumentIndex) -> Quantity {
    max(0, 0 - record.side.sign * portfolios.held(account, instrument))
  }

  /// Whether a fill makes the position smaller, or restores a hedge (DEFAULT-7), and leaves the account no worse.
  private mutating func improves(
    _ account: AccountIndex, _ record: OrderRecord, _ instrument: InstrumentIndex, _ lots: Quantity, _ price: Price
  ) -> Bool {
    let hypothesis = Hypothesis(
      instrument: instrument, lots: record.side.sign * lots, price: price, fills: true, wasResting: true)
    guard reducible(record, account, instrument) >= lots || restoresHedge(account, hypothesis) else { return false }
    return mayReduce(account, hypothesis)
  }

  private mutating func fill(
    _ taker: inout Taker, _ maker: BookOrder, _ record: OrderRecord, _ lots: Quantity, at price: Price
  ) {
    takeFromBook(maker, record, lots, instrument: taker.instrument)
    let deal = Deal(
      instrument: taker.instrument, price: price, lots: lots, takerSide: taker.side, taker: taker.account,
      takerOrder: taker.id, maker: maker.account, makerOrder: maker.id, isAuction: false)
    let trade = novate(deal)
    emit(.trade(trade))
    transaction.outcome.fills.append(trade.fill)
    taker.remaining -= lots
    taker.fills += 1
  }

  mutating func takeFromBook(
    _ maker: BookOrder, _ record: OrderRecord, _ lots: Quantity, instrument: InstrumentIndex, isAuction: Bool = false
  ) {
    let id = maker.id
    let numbers = (maker.account, instrument)
    let event: BookEvent
    if lots == record.remaining {
      event = BookEvent(id, record, shown: 0, level: unindexOrder(id, record, at: numbers))
      removeOrder(id)
      release(record.clientID, of: id, by: record.account, placed: record.placed)
    } else if let filled = fillIceberg(id, record, by: lots, at: numbers, isAuction: isAuction) {
      event = filled
    } else {
      let remaining = record.remaining - lots
      event = BookEvent(id, record, shown: remaining, level: resizeOrder(id, record, to: remaining, at: numbers))
      tables.orders.update(OrderKey(id)) { $0.remaining = remaining }
    }
    emit(.book(event))
    followFill(id, lots: lots, isGone: lots == record.remaining)
  }
}
