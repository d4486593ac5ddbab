// The match loop of continuous trading: the best price first, and at one price the oldest order first (rule 12).
//
// Each pass takes the first maker in the opposite book, and fills it, removes it or stops the taker.

import Ledger
public import MarketState
public import Primitives

extension Trading {
  /// Trades an arriving order in a single instrument until it is filled, is stopped, or no longer crosses the book.
  mutating func match(_ taker: inout Taker, in market: inout MarketState) {
    if market.terms.trading.hasShares { matchProRata(&taker, in: &market) }
    let band = matchingBand(taker.instrument, in: market)
    while taker.remaining > 0, !taker.stopped, orderBooks[taker.instrument, taker.side.opposite].crosses(taker.price),
      let (price, maker) = bestOpposite(taker)
    {
      // Meeting an order of the same owner is no trade, so self-trade prevention applies outside the band too
      // (rule 13).
      if let band, !band.contains(price), !market.isSameOwner(maker.account, taker.account) {
        if cancelBlockingOrder(maker.id, beyond: band, for: taker, in: &market) { continue }
        taker.isStoppedAtBand = true
        return
      }
      guard taker.hasRoomForFill(in: market) else {
        taker.stopReason = .limit
        return
      }
      guard let record = tables.orders[OrderKey(maker.id)] else { return }
      matchAgainst(&taker, maker: maker, record: record, in: &market)
    }
  }

  /// The instrument's trading band, or nil if the market has no bands.
  @inline(__always)
  func matchingBand(_ number: InstrumentIndex, in market: MarketState) -> ClosedRange<Price>? {
    guard market.terms.trading.hasBand else { return nil }
    return tradeBand(number, in: market)
  }

  /// The best bid for `.buy`, and the best offer for `.sell`.
  public func bestPrice(of side: Side, in number: InstrumentIndex) -> Price? { orderBooks[number, side].best }

  /// The resting order that the taker would meet next, with its price.
  func bestOpposite(_ taker: Taker) -> (Price, BookOrder)? {
    if Mutant.has(.lastComeFirstServed), taker.side == .buy, let level = orderBooks[taker.instrument, .sell].levels.last
    {
      return level.queue.last.map { (level.price, $0) }
    }
    return orderBooks[taker.instrument, taker.side.opposite].head
  }

  /// Fills as much of one resting order as both parties may trade, and at most `maker.shown`. A maker that may not
  /// trade any more is cancelled instead.
  mutating func matchAgainst(
    _ taker: inout Taker, maker: BookOrder, record: OrderRecord, in market: inout MarketState
  ) {
    if market.isSameOwner(maker.account, taker.account) {
      // Under pro-rata allocation only the maker's share would have traded.
      let isProRata = market.terms.trading.hasShares && !Mutant.has(.decrementIgnoresShare)
      preventSelfTrade(&taker, maker.id, record, most: isProRata ? maker.shown : .max, in: &market)
      return
    }
    let wanted = min(taker.remaining, maker.shown)
    let lots = tradableLots(maker, record, taker.instrument, lots: wanted, price: record.price, in: &market)
    // A forced sale brings its own price, which differs from the maker's if that is too far from the mark (STOP-5).
    let usesTakerPrice = taker.role == .forced || Mutant.has(.tradeAtTakerPrice)
    let price = usesTakerPrice ? taker.price : record.price
    guard lots > 0, mayFill(&taker, lots, of: maker, at: price, in: &market) else { return }
    fill(&taker, maker, record, lots, at: price, in: &market)
    if record.quote { countQuoteFill(record, maker.account, instrument: taker.instrument, lots: lots, in: &market) }
  }

  private mutating func fill(
    _ taker: inout Taker, _ maker: BookOrder, _ record: OrderRecord, _ lots: Quantity, at price: Price,
    in market: inout MarketState
  ) {
    invariant(lots > 0 && lots <= taker.remaining, "a fill is empty, or larger than the arriving order")
    fillRestingOrder(maker, record, lots, instrument: taker.instrument, in: &market)
    var deal = Deal(
      instrument: taker.instrument, price: price, lots: lots, takerSide: taker.side, taker: taker.account,
      takerOrder: taker.id, maker: maker.account, makerOrder: maker.id, isAuction: false)
    deal.waivesTakerFee = Self.waivesFee(of: taker, in: market)
    let trade = novate(deal, in: &market)
    market.emit(.trade(trade))
    market.transaction.outcome.fills.append(trade.fill)
    taker.remaining -= lots
    taker.fills += 1
  }

  /// Takes the lots of a fill from a resting order, and removes the order if none are left. It moves no money or
  /// position.
  mutating func fillRestingOrder(
    _ maker: BookOrder, _ record: OrderRecord, _ lots: Quantity, instrument: InstrumentIndex, isAuction: Bool = false,
    in market: inout MarketState
  ) {
    let id = maker.id
    let numbers = (maker.account, instrument)
    let isFilled = lots == record.remaining
    let event: BookEvent
    if isFilled {
      let level = unindexOrder(id, record, at: numbers, in: &market)
      event = BookEvent(id, record, shown: 0, level: level)
      removeOrder(id)
      releaseClientID(record.clientID, of: id, by: record.account, placed: record.placed, in: &market)
    } else if let icebergEvent = fillIceberg(id, record, by: lots, at: numbers, isAuction: isAuction, in: &market) {
      event = icebergEvent
    } else {
      let remaining = record.remaining - lots
      let level = resizeOrder(id, record, to: remaining, at: numbers, in: &market)
      event = BookEvent(id, record, shown: remaining, level: level)
      tables.orders.update(OrderKey(id)) { $0.remaining = remaining }
    }
    market.emit(.book(event))
    resizeLinkedTriggers(afterFillOf: id, lots: lots, isGone: isFilled, in: &market)
  }
}
