// The account history against the engine's own state, after every block of random trading.

import TestSupport
import Clearing
import Governance
import History
import Ledger
import Primitives
import Testing

/// Follows a market as a client of the stream would, and compares with the engine.
struct Follower {
  var history: AccountHistory
  var open: [OrderID: OrderEntry] = [:]
  var closed: [OrderID: OrderEntry] = [:]
  var lots: [PositionKey: Quantity] = [:]
  var seen: Set<String> = []
  /// Icebergs that the engine shrank without a receipt. No block says by how much (docs/spec/market/history.md).
  var shrunk: Set<OrderID> = []
  var icebergQuantities: [OrderID: Quantity] = [:]

  @discardableResult mutating func apply(_ block: HistoryBlock) throws -> [AccountID: AccountUpdate] {
    let updates = try history.apply(block)
    for (account, update) in updates {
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
    return updates
  }

  func checkProfit(_ view: AccountView, _ engine: ClearingHouse) throws {
    let profit = try history.reader.profit(of: view.account)
    var (unrealised, optionCost, realised): (Amount, Amount, Amount) = (0, 0, 0)
    for held in view.positions {
      let position = try history.reader.position(of: view.account, in: held.instrument)
      let record = engine.market.portfolios.tables.positions[PositionKey(view.account, held.instrument)]
      try #require(record == PositionRecord(quantity: position.quantity, entry: position.cost))
      unrealised += position.unrealised(at: held.markPrice) + position.unsettledFunding(at: held.fundingTotal)
      realised += position.realised
      if held.instrument.kind != .future { optionCost += position.cost }
    }
    let flat = try history.reader.closedPositions(of: view.account, from: InstrumentID(raw: 0), limit: .max).positions
    try #require(flat.allSatisfy { $0.profit.cost == 0 })
    try #require(realised + flat.reduce(0) { $0 + $1.profit.realised } == profit.realised)
    if history.coverage.isFromGenesis {
      let share = engine.defaults.fundShares[AccountKey(view.account)]?.amount ?? 0
      try #require(-profit.collateral == share + engine.market.rulebook.governance.bonds.amount(of: view.account))
    }
    try #require(profit.bookValue - optionCost == view.cash)
    if view.margin.mode != .fullyCollateralised { try #require(profit.bookValue + unrealised == view.margin.equity) }
  }

  /// All that the account has received.
  func funding(of view: AccountView) throws -> Amount {
    try view.positions.reduce(history.reader.profit(of: view.account).settledFunding) { sum, held in
      try sum + history.reader.position(of: view.account, in: held.instrument).unsettledFunding(at: held.fundingTotal)
    }
  }

  func checkOrders(_ engine: ClearingHouse) throws {
    let ids = (engine.trading.tables.orders.sortedKeys() + engine.trading.tables.triggers.sortedKeys()).map(\.id)
      .sorted()
    try #require(open.keys.sorted() == ids)
    for (id, order) in open {
      if let record = engine.trading.tables.orders[OrderKey(id)] {
        try #require(order.state == .open && order.account == record.account && order.clientID == record.clientID)
        try #require(order.side == record.side && order.price == record.price, "\(order) \(record)")
        let isExcused = shrunk.contains(id) && order.remaining > record.remaining
        try #require(order.remaining == record.remaining || isExcused, "\(order) \(record)")
      } else if let record = engine.trading.tables.triggers[OrderKey(id)] {
        try #require(order.state == (record.fired == nil ? .waiting : .open) && order.account == record.account)
        try #require(order.remaining == record.order.quantity, "\(order) \(record)")
        try #require(order.origin == .sealed || order.side == record.order.side && order.price == record.order.price)
      }
    }
  }

  mutating func noteShrunkIcebergs(in block: HistoryBlock, _ engine: ClearingHouse) {
    // A later order of the same block can shrink one that was just placed or amended.
    for order in block.outcomes.flatMap(\.orders) { icebergQuantities[order.id] = order.filled + order.remaining }
    for id in engine.trading.tables.icebergs.sortedKeys().map(\.id) {
      let quantity = engine.trading.tables.orders[OrderKey(id)]?.quantity ?? 0
      if quantity < icebergQuantities[id] ?? 0 { shrunk.insert(id) }
      icebergQuantities[id] = quantity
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
  @Test func `HISTORY-1, HISTORY-2: orders, cash and equity equal the engine's after every block`() throws {
    var seen: Set<String> = []
    for seed: UInt64 in TestVolume.first(3, of: Array(1...12 as ClosedRange<UInt64>) + [18]) {
      var market = RandomMarket(seed: seed, isSealing: seed % 3 == 0)
      var follower = Follower(history: try market.history())
      for _ in 0..<200 {
        let block = market.step()
        do {
          try follower.apply(block)
          follower.noteShrunkIcebergs(in: block, market.engine)
          try follower.check(&market)
        } catch {
          Issue.record("seed \(seed), block \(block.height)")
          break
        }
      }
      seen.formUnion(follower.seen)
    }
    #expect(seen.contains("fill trade"))
    guard TestVolume.isFull else { return }
    let fills = ["trade", "comboLeg", "negotiated", "liquidation", "transfer", "settlement"].map { "fill \($0)" }
    let origins = ["order", "quote", "trigger", "sealed", "liquidation"].map { "origin \($0)" }
    #expect(seen == Set(fills + origins + OrderEntry.State.allCases.map { "state \($0)" }))
  }

  @Test func `HISTORY-2, HISTORY-8: so do those of markets with perpetuals, whose funding sums to zero`() throws {
    var hasFunded = false
    for seed: UInt64 in TestVolume.first(4, of: Array(stride(from: 1, through: 19, by: 2))) {
      var market = RandomMarket(seed: seed, isSealing: seed % 3 == 0, listsPerpetuals: true)
      var follower = Follower(history: try market.history())
      for _ in 0..<300 {
        try follower.apply(market.step())
        let views = market.accounts.compactMap { market.engine.account($0) }
        for view in views { try follower.checkProfit(view, market.engine) }
        let funding = try views.map(follower.funding)
        try #require(funding.reduce(0, +) == 0, "seed \(seed)")
        hasFunded = hasFunded || funding.contains { $0 != 0 }
      }
    }
    #expect(hasFunded)
  }

  @Test(arguments: TestVolume.first(1, of: [2, 4, 5] as [UInt64]))
  func `HISTORY-3: a history that starts from a state reconciles, and gives the same fills`(seed: UInt64) throws {
    var market = RandomMarket(seed: seed)
    var full = try market.history()
    for _ in 0..<60 { _ = try full.apply(market.step()) }
    var late = Follower(history: try market.syncedHistory())
    #expect(late.history.coverage.first == 61 && !late.history.coverage.isFromGenesis)
    for account in market.accounts {
      for order in try late.history.reader.everyOrder(of: account) { late.open[order.id] = order }
    }
    try #require(!late.open.isEmpty)
    for _ in 0..<60 {
      let block = market.step()
      let (expected, found) = (try full.apply(block), try late.apply(block))
      try #require(found.mapValues(\.fills) == expected.mapValues(\.fills))
      try #require(found.mapValues { $0.orders.map(\.order.id) } == expected.mapValues { $0.orders.map(\.order.id) })
      try late.check(&market)
    }
  }

  @Test func `Reopening after any save changes nothing`() throws {
    var market = RandomMarket(seed: 3, isSealing: true)
    let store = MemoryStore()
    var (steady, restarted) = (try market.history(), try market.history(in: store))
    for count in 0..<100 {
      let block = market.step()
      let (expected, found) = (try steady.apply(block), try restarted.apply(block))
      try #require(found == expected)
      guard count % 3 == 0 else { continue }
      try restarted.save()
      let opened = try AccountHistory(opening: store, chain: market.engine.chain)
      restarted = try #require(opened)
    }
    #expect(try AccountHistory(opening: store, chain: .zero) == nil)
  }

  @Test func `HISTORY-4: pruning drops closed orders and updates, and keeps open orders and P&L`() throws {
    var market = RandomMarket(seed: 4)
    var follower = Follower(history: try market.history())
    for _ in 0..<80 { try follower.apply(market.step()) }
    var steps = 0
    while follower.history.coverage.first < 50 {
      try follower.history.prune(below: 50, limit: 10)
      steps += 1
    }
    #expect(steps > 1 && follower.history.coverage.first == 50)
    try #require(follower.closed.values.contains { $0.height < 50 })
    let kept = try market.accounts.flatMap { try follower.history.reader.everyOrder(of: $0) }
    #expect(Set(kept) == Set(Array(follower.open.values) + follower.closed.values.filter { $0.height >= 50 }))
    for order in follower.closed.values {
      #expect(try (follower.history.reader.update(of: order.account, at: order.height) != nil) == (order.height >= 50))
      #expect(try follower.history.reader.order(order.id) == (order.height >= 50 ? order : nil))
    }
    try follower.check(&market)
  }
}

extension HistoryReader {
  /// In small pages.
  func everyOrder(of account: AccountID) throws -> [OrderEntry] {
    var query = OrderQuery(account: account)
    query.page.limit = 3
    var all: [OrderEntry] = []
    repeat {
      let page = try orders(query)
      all += page.orders
      query.page.cursor = page.next
    } while query.page.cursor != nil
    return all
  }
}
