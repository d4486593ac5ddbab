// What must hold of the stored orders and auctions after every block.

import Clearing
import Ledger
import Primitives

extension Trading {
  /// Checks that every open order has something left, is on the tick and in whole lots, and has not outlived its time in
  /// force or its instrument (INV-6, INV-7). Also checks the auctions.
  ///
  /// - Parameter tradingHeight: The height that trading has reached, which is behind while a sealed batch waits.
  func checkOrders(at tradingHeight: Height, in market: MarketState) -> [Violation] {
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
}
