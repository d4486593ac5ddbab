// What must hold of orders, auctions and books after every block. These checks walk everything, so they are for tests
// and audits.

import Ledger
public import MarketState
public import Primitives

extension Trading {
  // MARK: Orders and auctions

  /// Checks that every open order has something left, is on the tick and in whole lots, and has not outlived its time in
  /// force or its instrument (INV-6, INV-7). Also checks the auctions.
  ///
  /// - Parameter tradingHeight: The height that trading has reached, which is behind while a sealed batch waits.
  public func checkOrders(at tradingHeight: Height, in market: MarketState) -> [Violation] {
    var found: [Violation] = []
    tables.orders.forEach { key, _, record in
      found += checkOrder(key.id, record, at: tradingHeight, in: market)
    }
    return found + checkAuctions()
  }

  private func checkOrder(
    _ id: OrderID, _ order: OrderRecord, at tradingHeight: Height, in market: MarketState
  ) -> [Violation] {
    guard let instrument = tables.instruments[order.instrument],
      market.portfolios.tables.accounts.contains(AccountKey(order.account))
    else { return [Violation(invariant: 6, detail: "order \(id) of nobody or nothing")] }

    var found: [Violation] = []
    if order.remaining <= 0 || order.remaining > order.quantity {
      found.append(Violation(invariant: 6, detail: "order \(id) has \(order.remaining) left"))
    }
    // Only a combo can have a price of zero or less.
    let hasValidSign = order.price > 0 || order.instrument.isCombo
    if !order.price.isMultiple(of: instrument.tick) || !hasValidSign {
      found.append(Violation(invariant: 7, detail: "order \(id) is off the tick"))
    }
    if !order.remaining.isMultiple(of: instrument.lot) {
      found.append(Violation(invariant: 7, detail: "order \(id) is not in whole lots"))
    }
    let isOverdue = hasEnded(order.timeInForce, order.goodTill, at: tradingHeight, in: market)
    let outlivedAuction = order.timeInForce == .auctionOnly && !instrument.state.mayCross
    if instrument.state.hasExpired || isOverdue || outlivedAuction {
      found.append(Violation(invariant: 6, detail: "order \(id) outlived its end"))
    }
    return found
  }

  /// Checks that every auction has an end, so that no book stays crossed for ever (INV-19).
  private func checkAuctions() -> [Violation] {
    var found: [Violation] = []
    tables.instruments.forEach { id, _, record in
      if record.state == .auction, !tables.auctions.contains(id) {
        found.append(Violation(invariant: 19, detail: "the auction of \(id.raw) has no end"))
      }
    }
    tables.auctions.forEach { id, _, _ in
      if let state = tables.instruments[id]?.state, state != .auction, state != .pending {
        found.append(Violation(invariant: 19, detail: "an auction of \(id.raw), which is \(state)"))
      }
    }
    return found
  }

  // MARK: Books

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
