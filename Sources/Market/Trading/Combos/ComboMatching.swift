// The match loop of a combo order, and its trades in the combo's own book.
//
// A combo order has two sources of liquidity: other orders for the same combo, and the books of its legs, whose best
// prices add up to the implied price (ImpliedMatching.swift). Either way, all legs trade in one event or none does
// (SPREAD-4, INV-8).
//
// For example, a call spread buys one call and sells another. If the first is offered at 3,000 and the second is bid at
// 1,800, the implied offer is 1,200. A buyer takes an offer of 1,200 or less in the spread's own book first.

import Ledger
import MarketState
import Primitives

extension Trading {
  /// Fills an arriving combo order from the better source at each step. At the same price the combo's own book comes
  /// first (SPREAD-4).
  mutating func matchCombo(_ taker: inout Taker, in market: inout MarketState) {
    comboLimits.removeAll(keepingCapacity: true)
    while taker.remaining > 0, !taker.stopped {
      guard taker.fills < Limits.maxFillsPerOrder, market.portfolios.hasRoom(taker.account), market.houseHasRoom()
      else {
        taker.stopReason = .limit
        return
      }
      let direct = acceptableComboOrder(for: taker)
      let implied = acceptableImpliedPrice(for: taker, in: market)
      if let implied {
        let prefersOwnBook = direct.map { taker.side.accepts($0.price, limit: implied) } ?? false
        if !prefersOwnBook {
          let outcome = matchAgainstLegs(&taker, reportsFills: true, in: &market)
          if outcome != .unavailable || taker.stopped { continue }
          // The legs' books cannot serve the order after all, so the own book gets its turn at the worse price.
        }
      }
      guard let direct else { return }
      matchInComboBook(&taker, maker: direct.order, in: &market)
    }
  }

  /// The best opposite order in the combo's own book, if the taker accepts its price.
  private func acceptableComboOrder(for taker: Taker) -> (price: Price, order: BookOrder)? {
    guard let (price, order) = bestOpposite(taker), taker.side.accepts(price, limit: taker.price) else { return nil }
    return (price, order)
  }

  /// Trades with one resting order for the same combo, or cancels it if it may not trade any more.
  private mutating func matchInComboBook(_ taker: inout Taker, maker: BookOrder, in market: inout MarketState) {
    guard let record = tables.orders[OrderKey(maker.id)] else {
      taker.stopReason = .limit
      return
    }
    if market.isSameOwner(maker.account, taker.account) {
      preventSelfTrade(&taker, maker.id, record, in: &market)
      return
    }
    let number = taker.instrument
    let lotsMax = min(taker.remaining, maker.remaining)
    let lots = tradableLots(maker, record, number, lots: lotsMax, price: record.price, in: &market)
    guard lots > 0, let combo = market.marks[number].combo else { return }
    guard let prices = legPrices(number, record.price, in: market), areInBand(combo.legs, prices, in: market) else {
      if overpaysBeyondBand(record.side, record.price, number, in: market) {
        // Such an order stays at the top of the book, where it would stop every taker.
        cancelOrder(maker.id, record, .band, in: &market)
      } else {
        taker.stopReason = .band
      }
      return
    }
    guard mayFill(&taker, lots, of: maker, at: record.price, in: &market) else { return }

    fillRestingOrder(maker, record, lots, instrument: number, in: &market)
    var trades: [TradeEvent] = []
    trades.reserveCapacity(prices.count)
    for (leg, price) in zip(combo.legs, prices) {
      let deal = Deal(
        instrument: leg.number, price: price, lots: lots * Int64(leg.ratio.magnitude),
        takerSide: taker.side.ofLeg(leg.ratio), taker: taker.account, takerOrder: taker.id, maker: maker.account,
        makerOrder: maker.id, isAuction: false, combo: record.instrument)
      trades.append(novate(deal, in: &market))
    }
    recordComboTrade(&taker, lots: lots, price: record.price, legs: trades, reportsFills: true, in: &market)
    if record.quote { countQuoteFill(record, maker.account, instrument: number, lots: lots, in: &market) }
  }

  /// Emits the one event for the trades of all legs, and counts them for the combo and the taker. `reportsFills` adds
  /// them to the receipt, which only an order that arrives in the present transaction has.
  mutating func recordComboTrade(
    _ taker: inout Taker, lots: Quantity, price: Price, legs trades: [TradeEvent], reportsFills: Bool,
    in market: inout MarketState
  ) {
    invariant(lots > 0 && lots <= taker.remaining, "a combo trade is not within the order's remainder")
    let id = market.marks[taker.instrument].id
    tables.instruments.update(slot: market.marks[taker.instrument].slot) {
      $0.volume &+= lots
      $0.lastPrice = price
    }
    let event = ComboTradeEvent(combo: id, price: price, quantity: lots, takerSide: taker.side, legs: trades)
    market.emit(.comboTrade(event))
    taker.remaining -= lots
    taker.fills += trades.count
    if reportsFills { market.transaction.outcome.fills += trades.lazy.map { $0.fill } }
  }
}

extension Side {
  /// Whether a price is at least as good as `limit` for a trader on this side.
  func accepts(_ price: Price, limit: Price) -> Bool { self == .buy ? price <= limit : price >= limit }
}
