// Each invariant is broken on purpose behind the engine's back, and the check sees it.

import Audits
import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct InvariantTests {
  let call = Market.option(100_000)

  func market() -> Market {
    let market = Market()
    market.order(Market.alice, .sell, call, 500, at: 2_000)
    market.order(Market.bob, .buy, call, 300, at: 2_000)
    market.order(Market.bob, .buy, call, 300, at: 1_900)
    market.order(Market.alice, .sell, Market.future(), 100, at: 100_000)
    market.order(Market.bob, .buy, Market.future(), 100, at: 100_000)
    market.act(Market.carol, .withdraw(amount: usd(5), destination: [7]))
    return market
  }

  func broken<K: TableKey, R: TableRecord>(
    _ market: Market, _ body: @escaping (inout Table<K, R>) -> Void, rebuild: Bool = false
  ) -> Set<Int> {
    var tamper = Tamper(body: body)
    market.house.visitTables(&tamper)
    if rebuild { market.house.rebuildIndices() }
    return Set(market.house.checkInvariants().map(\.invariant))
  }

  @Test func `INV-1 money out of nothing`() {
    let found = broken(market()) { (table: inout Table<AccountKey, AccountRecord>) in
      table.update(AccountKey(AccountID(Market.bob))) { $0.cash += 1 }
    }
    #expect(found.contains(1))
  }

  @Test func `INV-1 deposits that were not booked`() {
    let found = broken(
      market(),
      { (table: inout Table<SingletonKey, TotalsRecord>) in
        table.update(SingletonKey()) { $0.deposits += 1 }
      }, rebuild: true)
    #expect(found.contains(1))
  }

  @Test func `INV-2 a position without its counterpart`() {
    let found = broken(market()) { (table: inout Table<PositionKey, PositionRecord>) in
      table.update(PositionKey(AccountID(Market.bob), Market.option(100_000))) { $0.quantity += 1 }
    }
    #expect(found.contains(2))
  }

  @Test func `INV-2 open interest that is not held`() {
    let found = broken(market()) { (table: inout Table<InstrumentID, InstrumentRecord>) in
      table.update(Market.option(100_000)) { $0.openInterest += 1 }
    }
    #expect(found.contains(2))
  }

  @Test func `INV-3 an entry value that nobody owes`() {
    let found = broken(market()) { (table: inout Table<PositionKey, PositionRecord>) in
      table.update(PositionKey(AccountID(Market.bob), Market.future())) { $0.entry += 1 }
    }
    #expect(found.contains(3))
  }

  @Test func `INV-6 an order in the table and not in the book`() {
    let market = self.market()
    let id = market.account(Market.alice)?.orders.first?.id ?? 0
    let found = broken(market) { (table: inout Table<OrderKey, OrderRecord>) in table.remove(OrderKey(id)) }
    #expect(found.contains(6))
  }

  @Test func `INV-7 an order off the tick`() {
    let market = self.market()
    let id = market.account(Market.alice)?.orders.first?.id ?? 0
    let found = broken(
      market,
      { (table: inout Table<OrderKey, OrderRecord>) in
        table.update(OrderKey(id)) { $0.price += 1 }
      }, rebuild: true)
    #expect(found == [7])
  }

  @Test func `INV-7 an order that is not in whole lots`() {
    let market = self.market()
    let id = market.account(Market.alice)?.orders.first?.id ?? 0
    let found = broken(
      market,
      { (table: inout Table<OrderKey, OrderRecord>) in
        table.update(OrderKey(id)) { $0.remaining -= 50 }
      }, rebuild: true)
    #expect(found == [7])
  }

  @Test func `INV-9 a covered account that is not`() {
    let found = broken(market()) { (table: inout Table<AccountKey, AccountRecord>) in
      table.update(AccountKey(AccountID(Market.alice))) { $0.cash -= usd(1_000_000) }
      table.update(AccountKey(AccountID(Market.carol))) { $0.cash += usd(1_000_000) }
    }
    #expect(found == [9, 20])
  }

  @Test func `INV-12 risk that differs from its rebuild`() {
    let market = self.market()
    let id = market.account(Market.alice)?.orders.first?.id ?? 0
    let found = broken(market) { (table: inout Table<OrderKey, OrderRecord>) in
      table.update(OrderKey(id)) { $0.price -= usd(1_500) }
    }
    #expect(found.contains(12))
  }

  @Test func `INV-16 an instrument settled and still held`() {
    let found = broken(market()) { (table: inout Table<InstrumentID, InstrumentRecord>) in
      table.update(Market.option(100_000)) { $0.state = .settled }
    }
    #expect(found.contains(16))
  }

  @Test func `INV-17 a request that is not set aside`() {
    let found = broken(market()) { (table: inout Table<WithdrawalKey, WithdrawalRecord>) in
      table.update(WithdrawalKey(1)) { $0.amount += 1 }
    }
    #expect(found == [17])
  }

  @Test func `INV-25 a withdrawal that nobody counts`() {
    let found = broken(market()) { (table: inout Table<AccountKey, OutflowRecord>) in
      table.remove(AccountKey(AccountID(Market.carol)))
    }
    #expect(found == [25])
  }

  @Test func `INV-25 a deposit that waits again`() {
    let tests = CustodyTests()
    let market = tests.market()
    _ = tests.say(market, tests.word(1))
    _ = tests.say(market, tests.word(2), by: 0..<1)
    let found = broken(market) { (table: inout Table<SourceKey, SourceRecord>) in
      table.update(SourceKey(0)) { $0.next = 3 }
    }
    #expect(found == [25])
  }

  @Test func `INV-25 money that a source had and nobody booked`() {
    let tests = CustodyTests()
    let market = tests.market()
    _ = tests.say(market, tests.word(1))
    let found = broken(market) { (table: inout Table<SourceKey, SourceRecord>) in
      table.update(SourceKey(0)) { $0.paid += 1 }
    }
    #expect(found == [25])
  }

  @Test func `INV-19 a crossed book`() {
    let market = self.market()
    let id = market.account(Market.alice)?.orders.first?.id ?? 0
    let found = broken(
      market,
      { (table: inout Table<OrderKey, OrderRecord>) in
        table.update(OrderKey(id)) { $0.price = usd(1_800) }
      }, rebuild: true)
    #expect(found == [19])
  }

  // MARK: Liquidation and default

  /// Alice is short one call of Bob's on 30,000 USD, and Carol is a member of the default fund.
  func withShort() -> Market {
    let market = Market(funds: 30_000, liquidation: LiquidationParameters())
    market.act(Market.carol, .fund(amount: usd(1_000)))
    market.order(Market.alice, .sell, call, 1_000, at: 2_000)
    market.order(Market.bob, .buy, call, 1_000, at: 2_000)
    return market
  }

  @Test func `INV-5 a claim that nobody booked`() {
    let found = broken(
      withShort(),
      { (table: inout Table<SingletonKey, TotalsRecord>) in
        table.update(SingletonKey()) { $0.claims += 1 }
      }, rebuild: true)
    #expect(found == [5])
  }

  @Test func `INV-15 a share of the default fund that is not in it`() {
    let found = broken(withShort()) { (table: inout Table<AccountKey, FundShareRecord>) in
      table.update(AccountKey(AccountID(Market.carol))) { $0.amount += 1 }
    }
    #expect(found == [15])
  }

  @Test func `INV-15 a fund below zero`() {
    let found = broken(withShort()) { (table: inout Table<AccountKey, AccountRecord>) in
      table.update(AccountKey(SystemAccount.insurance.id)) { $0.cash -= 1 }
      table.update(AccountKey(SystemAccount.fees.id)) { $0.cash += 1 }
    }
    #expect(found == [15, 20])
  }

  @Test func `INV-6 a quote that the book does not know as one`() {
    let market = self.market()
    market.act(
      Market.carol,
      .quote([Quote(instrument: call, bidPrice: usd(1_500), bidQuantity: 100, askPrice: 0, askQuantity: 0)]))
    let id = market.account(Market.carol)?.orders.first?.id ?? 0
    let found = broken(market) { (table: inout Table<OrderKey, OrderRecord>) in
      table.update(OrderKey(id)) { $0.quote = false }
    }
    #expect(found == [6])
  }

  @Test func `INV-4 an account below its stop level that nobody cures`() {
    let found = broken(withShort()) { (table: inout Table<AccountKey, AccountRecord>) in
      table.update(AccountKey(AccountID(Market.alice))) { $0.cash -= usd(28_000) }
    }
    #expect(found.contains(4))
  }

  // MARK: What happened

  func broken(_ market: Market, _ events: [Event], reducing: Set<OrderID> = []) -> Set<Int> {
    Set(market.house.checkEvents(events, reducing: reducing).map(\.invariant))
  }

  /// Alice offered before Carol, and Bob bought a part of it.
  func filled(_ trading: TradingRules = TradingRules()) throws -> (market: Market, trade: TradeEvent, later: OrderID) {
    let market = Market(trading: trading)
    market.order(Market.alice, .sell, call, 500, at: 2_000)
    let later = market.order(Market.carol, .sell, call, 500, at: 2_000)?.id ?? 0
    market.order(Market.bob, .buy, call, 200, at: 2_000)
    for event in market.result.events { if case .trade(let trade) = event.kind { return (market, trade, later) } }
    throw Missing()
  }

  @Test func `INV-7 fills beside the price, the lot, the band and the queue`() throws {
    var rules = TradingRules()
    rules.bandOfMark = 500_000
    let (market, trade, later) = try filled(rules)
    func broken(_ keepsBook: Bool = true, _ change: (inout TradeEvent) -> Void) -> Set<Int> {
      var changed = trade
      change(&changed)
      let events = market.result.events.compactMap { event -> Event? in
        if case .trade = event.kind { return Event(sequence: event.sequence, kind: .trade(changed)) }
        if case .book = event.kind, !keepsBook { return nil }
        return event
      }
      return self.broken(market, events)
    }
    #expect(broken { _ in } == [])
    #expect(broken { $0.price -= 10_000 } == [7])
    #expect(broken { $0.quantity = 150 } == [7])
    #expect(broken { $0.makerOrder = later } == [7])
    // Without the book nobody knows at what price it rested.
    #expect(broken(false) { $0.price -= 10_000 } == [])
    #expect(broken(false) { $0.price = usd(500) } == [7])
  }

  @Test func `INV-17 a withdrawal that takes margin`() {
    let market = self.market()
    let excess = market.account(Market.alice)?.margin.excess ?? 0
    market.act(Market.alice, .withdraw(amount: excess, destination: [1]))
    #expect(broken(market, market.result.events) == [])
    var tamper = Tamper { (table: inout Table<AccountKey, AccountRecord>) in
      table.update(AccountKey(AccountID(Market.alice))) { $0.cash -= 1 }
    }
    market.house.visitTables(&tamper)
    #expect(broken(market, market.result.events) == [17])
  }

  @Test func `INV-10 a reduce-only order that does not reduce`() {
    let market = self.market()
    let more = market.order(Market.bob, .buy, call, 100, at: 2_000)?.id ?? 0
    #expect(broken(market, market.result.events, reducing: [more]) == [10])
    market.act(Market.bob, .cancel(.all))
    market.order(Market.carol, .buy, call, 100, at: 1_950)
    let sold = market.order(Market.bob, .sell, call, 100, at: 1_950)?.id ?? 0
    #expect(broken(market, market.result.events, reducing: [sold]) == [])
  }

  /// The first block in which Alice is at this stage of her liquidation. At 160,000 she is in debt.
  func liquidation(_ stage: LiquidationStage, at index: Int64 = 160_000) throws -> (
    market: Market, events: [Event], decision: LiquidationEvent
  ) {
    let market = withShort()
    for _ in 0..<2 {
      market.price(index)
      for case .liquidation(let decision) in market.result.events.map(\.kind) where decision.stage == stage {
        return (market, market.result.events, decision)
      }
    }
    throw Missing()
  }

  struct Missing: Error {}

  @Test(
    arguments: [
      { $0.equity = $0.maintenance * 2 }, { $0.height -= 1 }, { $0.prices[0].time -= 4 * second }, { $0.prices = [] },
    ] as [@Sendable (inout LiquidationEvent) -> Void])
  func `INV-11 a liquidation that the prices do not bear out`(_ change: @Sendable (inout LiquidationEvent) -> Void)
    throws
  {
    let (market, events, found) = try liquidation(.book, at: 118_000)
    #expect(broken(market, events) == [])
    var decision = found
    change(&decision)
    #expect(broken(market, [Event(sequence: 1, kind: .liquidation(decision))]) == [11])
  }

  @Test func `INV-13 somebody who is closed beyond flat by tearing up`() throws {
    let (market, events, _) = try liquidation(.tearUp)
    #expect(broken(market, events) == [])
    let found = broken(market) { (table: inout Table<PositionKey, PositionRecord>) in
      table.put(PositionRecord(quantity: -5, entry: 0), for: PositionKey(AccountID(Market.bob), Market.option(100_000)))
    }
    #expect(found.contains(2) && broken(market, events) == [13])
  }

  @Test func `INV-11 a debtor whose position is turned by tearing up`() throws {
    let (market, events, _) = try liquidation(.tearUp)
    let found = broken(market) { (table: inout Table<PositionKey, PositionRecord>) in
      table.put(
        PositionRecord(quantity: 5, entry: 0), for: PositionKey(AccountID(Market.alice), Market.option(100_000)))
    }
    #expect(found.contains(2) && broken(market, events) == [11])
  }

  @Test func `INV-15, INV-27 layers that pay too much, or before their turn`() throws {
    let (market, events, _) = try liquidation(.tearUp)
    func broken(_ change: (inout UInt8, inout Amount) -> Void) -> Set<Int> {
      self.broken(
        market,
        events.map { event in
          guard case .waterfall(let debtor, var layer, let payer, var amount) = event.kind else { return event }
          change(&layer, &amount)
          return Event(
            sequence: event.sequence, kind: .waterfall(debtor: debtor, layer: layer, payer: payer, amount: amount))
        })
    }
    #expect(broken { _, _ in } == [])
    #expect(broken { layer, amount in amount += layer == 7 ? 1 : 0 } == [27])
    #expect(broken { layer, _ in layer = layer == 5 ? 7 : layer } == [15])
  }

  // MARK: Replay

  func root(_ house: inout ClearingHouse) -> Digest {
    var dump = Dump()
    house.visitTables(&dump)
    var tree = StateTree()
    tree.update(dump.pairs)
    return tree.root
  }

  @Test func `INV-21 a replay from another record, or of another log`() {
    let first = market().house
    var (live, chaos, result) = (first, Chaos(seed: 3), BlockResult())
    chaos.time = first.timestamp
    var log: [BlockInput] = []
    for _ in 0..<20 {
      log.append(chaos.block(live))
      live.apply(log[log.count - 1], into: &result)
      live.releaseBlock()
    }
    func replay(_ log: [BlockInput], _ change: (inout ClearingHouse) -> Void = { _ in }) -> Digest {
      var snapshot = first
      change(&snapshot)
      var house = restarted(&snapshot)
      for block in log {
        house.apply(block, into: &result)
        house.releaseBlock()
      }
      return root(&house)
    }
    let expected = root(&live)
    #expect(replay(log) == expected)
    let changed = replay(log) { house in
      var tamper = Tamper { (table: inout Table<AccountKey, AccountRecord>) in
        table.update(AccountKey(AccountID(Market.bob))) { $0.cash += 1 }
      }
      house.visitTables(&tamper)
    }
    #expect(changed != expected)
    log[10].transactions.removeLast()
    #expect(replay(log) != expected)
  }
}
