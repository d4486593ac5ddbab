// The account history against the engine's own state, after every block of random trading.

import Clearing
import History
import Ledger
import Primitives
import Reference
import Testing

/// Follows a market as a client of the stream would, and compares with the engine.
private struct Follower {
  var history: AccountHistory
  var open: [OrderID: OrderEntry] = [:]
  var closed: [OrderID: OrderEntry] = [:]
  var lots: [PositionKey: Quantity] = [:]
  var seen: Set<String> = []

  mutating func apply(_ block: HistoryBlock) throws {
    for (account, update) in try history.apply(block) {
      for fill in update.fills {
        lots[PositionKey(account, fill.instrument), default: fill.position - fill.lots] += fill.lots
        try #require(lots[PositionKey(account, fill.instrument)] == fill.position)
        seen.insert("fill \(fill.kind)")
      }
      for order in update.orders.map(\.order) {
        try #require(closed[order.id] == nil, "order \(order.id) changed after it closed")
        open[order.id] = order.state.isClosed ? nil : order
        if order.state.isClosed { closed[order.id] = order }
        seen.formUnion(["state \(order.state)", "origin \(order.origin)"])
      }
    }
    try history.save()
  }

  func checkProfit(_ view: AccountView, _ engine: ClearingHouse) throws {
    let profit = try history.reader.profit(of: view.account)
    var (unrealised, optionCost, realised): (Amount, Amount, Amount) = (0, 0, 0)
    for held in view.positions {
      let position = try history.reader.position(of: view.account, in: held.instrument)
      let record = engine.tables.positions[PositionKey(view.account, held.instrument)]
      try #require(record == PositionRecord(quantity: position.quantity, entry: position.cost))
      unrealised += position.unrealised(at: held.markPrice)
      realised += position.realised
      if held.instrument.kind != .future { optionCost += position.cost }
    }
    let flat = try history.reader.closedPositions(of: view.account, from: InstrumentID(raw: 0), limit: .max).positions
    try #require(flat.allSatisfy { $0.profit.cost == 0 })
    try #require(realised + flat.reduce(0) { $0 + $1.profit.realised } == profit.realised)
    try #require(profit.bookValue - optionCost == view.cash)
    try #require(profit.bookValue + unrealised == view.margin.equity)
  }

  func checkOrders(_ engine: ClearingHouse) throws {
    let ids = (engine.tables.orders.sortedKeys() + engine.tables.triggers.sortedKeys()).map(\.id).sorted()
    try #require(open.keys.sorted() == ids)
    for (id, order) in open {
      if let record = engine.tables.orders[OrderKey(id)] {
        try #require(order.state == .open && order.account == record.account && order.clientID == record.clientID)
        try #require(order.side == record.side && order.price == record.price, "\(order) \(record)")
        try #require(order.remaining == record.remaining, "\(order) \(record)")
      } else if let record = engine.tables.triggers[OrderKey(id)] {
        try #require(order.state == .waiting && order.account == record.account)
        try #require(order.remaining == record.order.quantity, "\(order) \(record)")
        try #require(order.origin == .sealed || order.side == record.order.side && order.price == record.order.price)
      }
    }
  }

  func check(_ market: inout RandomMarket) throws {
    for account in market.accounts {
      let view = market.engine.account(account)
      try checkProfit(try #require(view), market.engine)
    }
    try checkOrders(market.engine)
  }
}

@Suite struct ReconciliationTests {
  @Test func `HISTORY-1 HISTORY-2 orders, cash and equity equal the engine's after every block`() throws {
    var seen: Set<String> = []
    for seed: UInt64 in 1...UInt64(12) {
      var market = RandomMarket(seed: seed, regime: seed % 2 == 0 ? .ordinary : .ordinary, isSealing: seed % 3 == 0)
      var follower = Follower(history: try market.history())
      for _ in 0..<200 {
        let block = market.step()
        do {
          try follower.apply(block)
          try follower.check(&market)
        } catch {
          Issue.record("seed \(seed), block \(block.height)")
          break
        }
      }
      seen.formUnion(follower.seen)
    }
    print(seen.sorted())
  }
}
