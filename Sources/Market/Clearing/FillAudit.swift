// Invariants of single commands, from the events of a block: how orders were filled, and what withdrawals left.

import Ledger
import Primitives

extension ClearingHouse {
  /// INV-7: fills are in whole lots. Where an order takes, they are at the price of the one that rested, within the band, and
  /// in the order of price and time.
  func checkFills(_ events: [Event]) -> [Violation] {
    var found: [Violation] = []
    // Marks are those of now since the last price.
    var priced: UInt64 = 0
    let amended = events.last { $0.kind.tag == .marketChange }?.sequence ?? 0
    var auctions: [InstrumentID: UInt64] = [:]
    for event in events {
      if case .price = event.kind { priced = event.sequence }
      if case .auctionEnded(let id, _, _) = event.kind { auctions[id] = event.sequence }
    }
    var prices: [OrderID: Price] = [:]
    for event in events {
      if case .book(let change) = event.kind { prices[change.order] = change.price }
      guard case .trade(let trade) = event.kind, let record = tables.instruments[trade.instrument] else { continue }
      var fault = trade.quantity.isMultiple(of: record.lot) ? nil : "trade \(trade.trade) is not in whole lots"
      if event.sequence > max(amended, auctions[trade.instrument] ?? 0) {
        // STOP-5: a forced sale may give the maker a better price than it asked for.
        let mayImprove = checksSolvency && block.isForced(event.sequence)
        fault =
          fault
          ?? self.fault(
            trade, restingAt: prices[trade.makerOrder], mayImprove: mayImprove, isMarked: event.sequence > priced)
      }
      if let fault { found.append(Violation(invariant: 7, detail: "event \(event.sequence): \(fault)")) }
    }
    return found
  }

  private func fault(_ trade: TradeEvent, restingAt price: Price?, mayImprove: Bool, isMarked: Bool) -> String? {
    let price = price ?? trade.price
    if mayImprove ? trade.takerSide.sign * (trade.price - price) < 0 : price != trade.price {
      return "trade \(trade.trade) is not at the price of its maker"
    }
    guard let number = marks.numbers[trade.instrument] else { return nil }
    let distance = abs(trade.price - (marks[number].price ?? 0))
    if isMarked, terms.trading.hasBand,
      mayImprove ? distance > forcedWidth(number) : !tradeBand(number).contains(trade.price)
    {
      return "trade \(trade.trade) is outside the band"
    }
    let isBuy = trade.takerSide == .buy
    for level in orderBooks[number, trade.takerSide.opposite].levels.reversed() {
      let isBetter = isBuy ? level.price < price : level.price > price
      guard isBetter || level.price == price && !terms.trading.hasShares else { return nil }
      // An order's place in time is never before its number, so what is before that of the other one was there first.
      if let first = level.queue.first, first.priority < trade.makerOrder {
        return "trade \(trade.trade) passed over order \(first.id)"
      }
    }
    return nil
  }

  /// INV-17: whoever withdrew, and neither traded nor ordered afterwards, has its initial margin.
  mutating func checkWithdrawn(_ events: [Event]) -> [Violation] {
    var found: [Violation] = []
    var active: Set<AccountID> = []
    for event in events.reversed() {
      if case .withdrawalRequested(let request, let id, _) = event.kind, !active.contains(id),
        let account = portfolios.find(id), portfolios.requirement(account).base.excess < 0
      {
        found.append(Violation(invariant: 17, detail: "withdrawal \(request) took margin of \(id)"))
      }
      if case .book(let change) = event.kind, let order = tables.orders[OrderKey(change.order)] {
        active.insert(order.account)
      }
      for move in Self.moves(event) { active.insert(move.key.account) }
    }
    return found
  }
}
