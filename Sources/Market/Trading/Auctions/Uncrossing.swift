// The trades at the end of a call auction: the best bids meet the best offers at one price (PHASE-2, PHASE-3).
//
// Margin, reduce-only, quote protection and self-trade prevention apply as in continuous trading, so orders can drop
// out after the price was found. What is still crossed then gets a new price, a bounded number of times.

import Ledger
import MarketState
import Primitives

/// A resting order that takes part in an uncrossing, as the book and the table hold it.
struct AuctionOrder {
  let entry: BookOrder
  let record: OrderRecord

  func isNewer(than other: AuctionOrder) -> Bool { entry.priority > other.entry.priority }
}

extension Trading {
  /// Trades what crosses. Afterwards the best bid is below the best offer.
  mutating func uncross(_ number: InstrumentIndex, in market: inout MarketState) {
    let passesMax = Limits.maxAuctionPasses + (Mutant.has(.auctionPricedOnceMore) ? 1 : 0)
    for _ in 0..<passesMax {
      cancelUntradableOrders(number, in: &market)
      guard let price = callPrice(number, in: market)?.price else { break }
      let traded = tradeCrossingOrders(number, at: price, in: &market)
      market.emit(.auctionEnded(market.marks[number].id, price: price, quantity: traded))
    }
    // The passes are bounded, so something may still cross. The newer order of each such pair gives way.
    while let (bid, ask) = topOfBook(number), bid.price >= ask.price {
      let newer = bid.order.priority > ask.order.priority ? bid.order : ask.order
      if let record = tables.orders[OrderKey(newer.id)] { cancelOrder(newer.id, record, .limit, in: &market) }
    }
  }

  /// The price and volume with which the auction would end now, or nil if the book does not cross.
  func callPrice(_ number: InstrumentIndex, in market: MarketState) -> CallPrice? {
    let tick = max(1, record(of: number, in: market).tick)
    let mark = market.marks[number].price ?? 0
    return CallPrice.find(bids: orderBooks[number, .buy], asks: orderBooks[number, .sell], tick: tick, reference: mark)
  }

  /// Whether the best bid reaches the best offer.
  func isCrossed(_ number: InstrumentIndex) -> Bool {
    guard let bid = orderBooks[number, .buy].best else { return false }
    return orderBooks[number, .sell].crosses(bid)
  }

  /// Cancels crossing orders that could not trade at any price, so that they do not influence it. Such an order has no
  /// position to reduce, and either may only reduce or belongs to an account without margin.
  private mutating func cancelUntradableOrders(_ number: InstrumentIndex, in market: inout MarketState) {
    for order in crossingOrders(number) {
      guard let record = tables.orders[OrderKey(order.id)] else { continue }
      guard Self.reducibleLots(record, order.account, number, in: market) == 0 else { continue }
      if record.reduceOnly || market.terms.controls.restricts(record.instrument.underlying) {
        cancelOrder(order.id, record, .reduceOnly, in: &market)
      } else if !market.portfolios.isCovered(order.account) {
        cancelOrder(order.id, record, .margin, in: &market)
      }
    }
  }

  /// The orders of both sides that reach the other side's best price, oldest first.
  private func crossingOrders(_ number: InstrumentIndex) -> [BookOrder] {
    let bids = orderBooks[number, .buy]
    let asks = orderBooks[number, .sell]
    guard let highestBid = bids.best, let lowestAsk = asks.best, highestBid >= lowestAsk else { return [] }
    let levels = bids.levels[bids.place(of: lowestAsk)...] + asks.levels[asks.place(of: highestBid)...]
    return levels.flatMap { $0.queue }.sorted { $0.priority < $1.priority }
  }

  private typealias BestOrder = (price: Price, order: BookOrder)

  /// The first order at the best price of each side, or nil if a side is empty.
  private func topOfBook(_ number: InstrumentIndex) -> (bid: BestOrder, ask: BestOrder)? {
    guard let bid = orderBooks[number, .buy].head, let ask = orderBooks[number, .sell].head else { return nil }
    return (bid, ask)
  }

  /// Matches the orders that accept the price, in price-time priority. Returns the lots traded.
  private mutating func tradeCrossingOrders(
    _ number: InstrumentIndex, at price: Price, in market: inout MarketState
  ) -> Quantity {
    var traded: Quantity = 0
    while let (bid, ask) = topOfBook(number), bid.price >= price, ask.price <= price, market.houseHasRoom() {
      guard let buyRecord = tables.orders[OrderKey(bid.order.id)],
        let sellRecord = tables.orders[OrderKey(ask.order.id)]
      else { return traded }
      let buy = AuctionOrder(entry: bid.order, record: buyRecord)
      let sell = AuctionOrder(entry: ask.order, record: sellRecord)
      if market.isSameOwner(buy.entry.account, sell.entry.account) {
        preventSelfTrade(between: buy, and: sell, in: &market)
        continue
      }
      let lots = agreedLots(buy, sell, of: number, at: price, in: &market)
      guard lots > 0 else { continue }
      fillPair(buy, sell, lots: lots, of: number, at: price, in: &market)
      traded += lots
    }
    return traded
  }

  /// Applies the newer order's self-trade mode, as if that order had just arrived.
  private mutating func preventSelfTrade(
    between buy: AuctionOrder, and sell: AuctionOrder, in market: inout MarketState
  ) {
    let isBuyNewer = buy.isNewer(than: sell)
    let newer = isBuyNewer ? buy : sell
    let older = isBuyNewer ? sell : buy
    let mode = newer.record.selfTrade
    if mode == .decrement {
      let lots = min(newer.entry.remaining, older.entry.remaining)
      decrementOrder(older.entry.id, older.record, by: lots, in: &market)
      decrementOrder(newer.entry.id, newer.record, by: lots, in: &market)
      return
    }
    if mode != .cancelTaker { cancelOrder(older.entry.id, older.record, .selfTrade, in: &market) }
    if mode != .cancelMaker { cancelOrder(newer.entry.id, newer.record, .selfTrade, in: &market) }
  }

  /// The lots that both orders may trade with each other. Zero means that one of them has left the book.
  private mutating func agreedLots(
    _ buy: AuctionOrder, _ sell: AuctionOrder, of number: InstrumentIndex, at price: Price,
    in market: inout MarketState
  ) -> Quantity {
    guard market.era.checksSolvency else {
      return EarlierRules.agreedLots(buy, sell, of: number, at: price, trading: &self, in: &market)
    }
    let lotsMax = min(buy.entry.remaining, sell.entry.remaining)
    let buyerLots = tradableLots(buy.entry, buy.record, number, lots: lotsMax, price: price, in: &market)
    guard buyerLots > 0 else { return 0 }
    let lots = tradableLots(sell.entry, sell.record, number, lots: buyerLots, price: price, in: &market)
    guard lots > 0 else { return 0 }

    // Both parties must pass the solvency check, and the one that fails loses its order (COVER-3).
    let sale = Hypothesis(instrument: number, lots: -lots, price: price, fills: true)
    let seller = market.trader(sell.entry.account)
    let failure = market.failure(of: sale, for: seller, from: buy.entry.account) {
      fees(of: sale, taker: seller.account, maker: buy.entry.account, isAuction: true, in: $0)
    }
    guard let failure else { return lots }
    let failed = failure.account == buy.entry.account ? buy.entry.id : sell.entry.id
    cancelOrders([failed], .margin, in: &market)
    return 0
  }

  /// Makes one trade. The newer order is reported as the taker, although both pay the maker's fee.
  private mutating func fillPair(
    _ buy: AuctionOrder, _ sell: AuctionOrder, lots: Quantity, of number: InstrumentIndex, at price: Price,
    in market: inout MarketState
  ) {
    fillRestingOrder(buy.entry, buy.record, lots, instrument: number, isAuction: true, in: &market)
    fillRestingOrder(sell.entry, sell.record, lots, instrument: number, isAuction: true, in: &market)
    let isBuyNewer = buy.isNewer(than: sell)
    let taker = isBuyNewer ? buy.entry : sell.entry
    let maker = isBuyNewer ? sell.entry : buy.entry
    let deal = Deal(
      instrument: number, price: price, lots: lots, takerSide: isBuyNewer ? .buy : .sell, taker: taker.account,
      takerOrder: taker.id, maker: maker.account, makerOrder: maker.id, isAuction: true)
    let trade = novate(deal, in: &market)
    market.emit(.trade(trade))
    for order in [buy, sell] where order.record.quote {
      countQuoteFill(order.record, order.entry.account, instrument: number, lots: lots, in: &market)
    }
  }
}
