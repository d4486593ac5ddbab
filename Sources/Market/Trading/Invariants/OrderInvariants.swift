// What must hold of the books after every block. The check walks everything, so it is for tests and audits.

import Ledger
public import MarketState
public import Primitives

extension Trading {
  /// Checks that the books and the portfolios hold exactly the orders of the table, that each level adds up, and that no
  /// book is crossed outside an auction (INV-6, INV-12, INV-19).
  public func checkBooks(in market: MarketState) -> [Violation] {
    var found: [Violation] = []
    var restingCount = 0
    for number in market.marks.numbers.values {
      let id = market.marks[number].id
      if isWronglyCrossed(number, id) { found.append(Violation(invariant: 19, detail: "\(id.raw) is crossed")) }
      for side in [orderBooks[number, .buy], orderBooks[number, .sell]] {
        for level in side.levels {
          restingCount += level.queue.count
          if let fault = fault(of: level, side.side, id) { found.append(Violation(invariant: 6, detail: fault)) }
        }
      }
    }
    found += checkOrdersInPortfolios(restingCount: restingCount, in: market)
    let storedCount = tables.orders.count
    if restingCount != storedCount {
      found.append(Violation(invariant: 6, detail: "\(restingCount) orders in books, \(storedCount) in the table"))
    }
    return found
  }

  /// An order that still rests although it should have traded before the trade's maker.
  public func orderPassedOver(
    by trade: TradeEvent, makerPrice: Price, _ number: InstrumentIndex, in market: MarketState
  ) -> OrderID? {
    for level in orderBooks[number, trade.takerSide.opposite].levels.reversed() {
      let isBetter = trade.takerSide == .buy ? level.price < makerPrice : level.price > makerPrice
      // Where a level is shared out among its orders, time gives no strict precedence at the same price.
      let competesInTime = level.price == makerPrice && !market.terms.trading.hasShares
      guard isBetter || competesInTime else { return nil }
      // An order's priority is never below its number, so a priority below the maker's number was there first.
      if let first = level.queue.first, first.priority < trade.makerOrder { return first.id }
    }
    return nil
  }

  private func isWronglyCrossed(_ number: InstrumentIndex, _ id: InstrumentID) -> Bool {
    guard let bid = orderBooks[number, .buy].best, let ask = orderBooks[number, .sell].best else { return false }
    let state = tables.instruments[id]?.state ?? .settled
    return bid >= ask && !state.mayCross
  }

  /// Describes the first thing that is wrong with a price level. Nil if it is sound.
  private func fault(of level: BookLevel, _ side: Side, _ id: InstrumentID) -> String? {
    var total: Quantity = 0
    var shown: Quantity = 0
    var previousPriority: UInt64 = 0
    for order in level.queue {
      guard let record = tables.orders[OrderKey(order.id)], record.instrument == id, record.side == side,
        record.price == level.price, record.remaining == order.remaining, record.priority == order.priority,
        order.priority > previousPriority, order.shown == shownLots(order.id, of: record.remaining)
      else { return "order \(order.id) differs between book and table" }
      previousPriority = order.priority
      total += order.remaining
      shown += order.shown
    }
    guard total == level.total, shown == level.shown, total > 0 else { return "level \(level.price) does not add up" }
    return nil
  }

  /// A portfolio lists its open orders, to reserve margin for them, and knows which of them are its quotes.
  private func checkOrdersInPortfolios(restingCount: Int, in market: MarketState) -> [Violation] {
    var found: [Violation] = []
    var storedQuotes = 0
    tables.orders.forEach { key, _, record in
      if record.quote { storedQuotes += 1 }
      if !isInPortfolio(key.id, record, in: market) {
        found.append(Violation(invariant: 12, detail: "order \(key.id) differs between portfolio and table"))
      }
    }

    var reservedCount = 0
    var knownQuotes = 0
    for orders in market.portfolios.all.flatMap({ market.portfolios.orders(of: $0) }) {
      reservedCount += orders.count
      for side in [Side.buy, .sell] {
        let id = orders.quote(side)
        guard id != 0 else { continue }
        if let record = tables.orders[OrderKey(id)], record.quote, record.side == side {
          knownQuotes += 1
        } else {
          found.append(Violation(invariant: 6, detail: "quote \(id) is not an open order"))
        }
      }
    }
    if reservedCount != restingCount {
      found.append(Violation(invariant: 6, detail: "\(reservedCount) of \(restingCount) orders reserved"))
    }
    if storedQuotes != knownQuotes {
      found.append(Violation(invariant: 6, detail: "\(storedQuotes) quotes, \(knownQuotes) known"))
    }
    return found
  }

  private func isInPortfolio(_ id: OrderID, _ order: OrderRecord, in market: MarketState) -> Bool {
    guard let (account, number) = numbers(of: order, in: market) else { return false }
    return market.portfolios.orders(account, number).agrees(with: order, id)
  }
}
