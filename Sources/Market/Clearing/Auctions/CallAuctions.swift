// Call auctions: how they begin, and how they end in one trade price for everybody (rules PHASE-1 to PHASE-5, B2).

import Ledger
import Primitives

extension ClearingHouse {
  // MARK: Begin

  /// Orders gather from now on and trade together when the auction ends.
  mutating func callAuction(_ number: InstrumentIndex, _ reason: AuctionReason) {
    callAuction(number, reason, until: totals.timestamp.saturatingAdding(auctionSpan(reason)))
  }

  mutating func callAuction(_ number: InstrumentIndex, _ reason: AuctionReason, until: Timestamp) {
    let (id, slot) = (marks[number].id, marks[number].slot)
    tables.instruments.update(slot: slot) { $0.state = .auction }
    tables.auctions.put(AuctionRecord(reason, until: until), for: id)
    emit(.auctionCalled(id, reason, until: until))
  }

  private func auctionSpan(_ reason: AuctionReason) -> Timestamp {
    switch reason {
    case .opening: terms.trading.openingAuction
    case .volatility: terms.trading.volatilityAuction
    case .outage, .called: terms.trading.outageAuction
    }
  }

  /// PHASE-4: new instruments come to their opening auction with their first fresh mark.
  mutating func openPending() {
    guard tables.auctions.count > 0 else { return }
    for id in tables.auctions.sortedKeys() where tables.instruments[id]?.state == .pending {
      guard let number = marks.numbers[id], marks[number].mark != nil, isFresh(id), !terms.controls.halts(id.underlying)
      else { continue }
      callAuction(number, .opening)
    }
  }

  /// PHASE-4: after more than 60 s without prices of a feed, what stands on it trades again through an auction.
  mutating func callAfterOutage(of feed: FeedKey, since last: Timestamp, until now: Timestamp) {
    guard terms.trading.outageAuction > 0, now - last > Limits.haltAfter, !terms.controls.halts(feed.underlying) else {
      return
    }
    for group in marks.groups
    where group.key.underlying == feed.underlying && (feed.expiry == 0 || group.key.expiry == feed.expiry) {
      for number in marks.sorted(group.instruments) where tables.instruments[slot: marks[number].slot].state == .open {
        callAuction(number, .outage)
      }
    }
  }

  private func isFresh(_ id: InstrumentID) -> Bool { pricesPermit(.trade, for: id) }

  // MARK: End

  /// PHASE-3: auctions whose time is over, on prices at most 3 s old, in the order of the instruments. What does not
  /// fit into one block waits for the next.
  mutating func endAuctions() {
    guard tables.auctions.count > 0 else { return }
    portfolios.beginStep()
    var work = Limits.maxAuctionOrders
    for id in tables.auctions.sortedKeys() {
      guard let record = tables.auctions[id], record.until <= totals.timestamp,
        let number = marks.numbers[id], isFresh(id),
        !terms.controls.halts(id.underlying) || Mutant.has(.auctionEndsInHalt)
      else { continue }
      guard work > 0 || Mutant.has(.auctionOrdersUncounted) else { return }
      work -= 1 + orderBooks.count(in: number)
      endAuction(number)
      beginCooldown(id, after: record.reason)
    }
  }

  private mutating func endAuction(_ number: InstrumentIndex) {
    let (id, slot) = (marks[number].id, marks[number].slot)
    uncross(number)
    // Beyond the bound of passes nothing may stay crossed.
    while let (bid, ask) = heads(number), bid.price >= ask.price {
      dropYounger(bid.order, ask.order)
    }
    cancelAuctionOnly(number)
    tables.auctions.remove(id)
    tables.instruments.update(slot: slot) { $0.state = .open }
    emit(.stateChanged(id, .open))
  }

  /// Orders that may trade in an auction alone are none where trading is continuous.
  mutating func cancelAuctionOnly(_ number: InstrumentIndex) {
    for order in orderBooks.ids(in: number).sorted() {
      if let record = tables.orders[OrderKey(order)], record.timeInForce == .auctionOnly {
        cancelOrder(order, record, .timeInForce)
      }
    }
  }

  private mutating func dropYounger(_ a: BookOrder, _ b: BookOrder) {
    let younger = a.priority > b.priority ? a : b
    if let record = tables.orders[OrderKey(younger.id)] { cancelOrder(younger.id, record, .limit) }
  }

  /// Trades at the auction's price. Where orders fell out on the way the rest may still cross: then there is another
  /// price for them.
  private mutating func uncross(_ number: InstrumentIndex) {
    for _ in 0..<Limits.maxAuctionPasses + (Mutant.has(.auctionPricedOnceMore) ? 1 : 0) {
      dropUnable(number)
      guard let found = callPrice(number) else { return }
      let traded = trade(number, at: found.price)
      emit(.auctionEnded(marks[number].id, price: found.price, quantity: traded))
    }
  }

  func callPrice(_ number: InstrumentIndex) -> CallPrice? {
    let (tick, mark) = (max(1, record(of: number).tick), marks[number].price ?? 0)
    return CallPrice.find(bids: orderBooks[number, .buy], asks: orderBooks[number, .sell], tick: tick, reference: mark)
  }

  /// Orders that could not trade at any price must not help to find it: their owners have no margin and nothing to
  /// reduce, or they would reduce what is not there.
  private mutating func dropUnable(_ number: InstrumentIndex) {
    let (bids, asks) = (orderBooks[number, .buy], orderBooks[number, .sell])
    guard let highest = bids.best, let lowest = asks.best, highest >= lowest else { return }
    let crossing = bids.levels[bids.place(of: lowest)...] + asks.levels[asks.place(of: highest)...]
    for order in crossing.flatMap({ $0.queue }).sorted(by: { $0.priority < $1.priority }) {
      guard let record = tables.orders[OrderKey(order.id)], reducible(record, order.account, number) == 0 else {
        continue
      }
      if record.reduceOnly || terms.controls.restricts(record.instrument.underlying) {
        cancelOrder(order.id, record, .reduceOnly)
      } else if !portfolios.isCovered(order.account) {
        cancelOrder(order.id, record, .margin)
      }
    }
  }

  private typealias Head = (price: Price, order: BookOrder)

  /// The best order of each side, first in time.
  private func heads(_ number: InstrumentIndex) -> (bid: Head, ask: Head)? {
    guard let bid = orderBooks[number, .buy].head, let ask = orderBooks[number, .sell].head else { return nil }
    return (bid, ask)
  }

  /// Best buyers meet best sellers at the one price, first come first served. Returns the lots traded.
  private mutating func trade(_ number: InstrumentIndex, at price: Price) -> Quantity {
    var traded: Quantity = 0
    while let (bid, ask) = heads(number), bid.price >= price, ask.price <= price, houseHasRoom() {
      guard let buy = tables.orders[OrderKey(bid.order.id)], let sell = tables.orders[OrderKey(ask.order.id)] else {
        return traded
      }
      if isSameOwner(bid.order.account, ask.order.account) {
        preventSelfTrade((bid.order, buy), (ask.order, sell))
      } else {
        traded += cross((bid.order, buy), (ask.order, sell), number, price)
      }
    }
    return traded
  }

  /// The younger order's rule counts.
  private mutating func preventSelfTrade(_ a: (BookOrder, OrderRecord), _ b: (BookOrder, OrderRecord)) {
    let (younger, older) = a.0.priority > b.0.priority ? (a, b) : (b, a)
    let rule = younger.1.selfTrade
    if rule == .decrement {
      let lots = min(younger.0.remaining, older.0.remaining)
      for (order, record) in [older, younger] { reduce(order.id, record, by: lots) }
      return
    }
    if rule != .cancelTaker { cancelOrder(older.0.id, older.1, .selfTrade) }
    if rule != .cancelMaker { cancelOrder(younger.0.id, younger.1, .selfTrade) }
  }

  private mutating func cross(
    _ buy: (order: BookOrder, record: OrderRecord), _ sell: (order: BookOrder, record: OrderRecord),
    _ number: InstrumentIndex,
    _ price: Price
  ) -> Quantity {
    let most = min(buy.order.remaining, sell.order.remaining)
    let first = tradable(buy.order, buy.record, number, lots: most, price: price)
    guard first > 0 else { return 0 }
    let lots = tradable(sell.order, sell.record, number, lots: first, price: price)
    // A seller of less may be one too few for a buyer without margin.
    guard lots > 0, lots == first || tradable(buy.order, buy.record, number, lots: lots, price: price) == lots else {
      return 0
    }
    let fill = Hypothesis(instrument: number, lots: -lots, price: price, fills: true)
    if checksSolvency, let failure = failure(of: fill, for: trader(sell.order.account), from: buy.order.account) {
      cancelOrders([failure.account == buy.order.account ? buy.order.id : sell.order.id], .margin)
      return 0
    }
    takeFromBook(buy.order, buy.record, lots, instrument: number, isAuction: true)
    takeFromBook(sell.order, sell.record, lots, instrument: number, isAuction: true)
    let isBuyYounger = buy.order.priority > sell.order.priority
    let (taker, maker) = isBuyYounger ? (buy.order, sell.order) : (sell.order, buy.order)
    let trade = novate(
      Deal(
        instrument: number, price: price, lots: lots, takerSide: isBuyYounger ? .buy : .sell, taker: taker.account,
        takerOrder: taker.id, maker: maker.account, makerOrder: maker.id, isAuction: true))
    emit(.trade(trade))
    for side in [buy, sell] where side.record.quote {
      countQuoteFill(side.record, side.order.account, instrument: number, lots: lots)
    }
    return lots
  }
}
