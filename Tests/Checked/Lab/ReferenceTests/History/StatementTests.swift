// The books of a past day, against the engine as it was at both ends of that day.

import BlockSimulator
import Clearing
import Execution
import FuzzTargets
import History
import LargeHouses
import Ledger
import Primitives
import Statements
import Testing
import Wire

/// An engine after some of a run's blocks.
private struct Stop: TableVisitor {
  let house: ClearingHouse
  let blocks: Int
  var records: [RecordChange] = []

  init(_ house: ClearingHouse, after blocks: Int) {
    (self.house, self.blocks) = (house, blocks)
    var house = house
    house.visitTables(&self)
  }

  mutating func visit<Key, Record>(_ table: inout Table<Key, Record>) {
    let id = table.id
    table.forEach { key, _, value in records.append(RecordChange(table: id, key: key.wireBytes, value: value.wireBytes))
    }
  }

  func state() throws -> CutOffState {
    var tracker = CutOffTracker()
    tracker.follow(records)
    return try WireReader.decode(CutOffState.self, from: tracker.state?.wireBytes ?? [])
  }
}

@Suite struct StatementTests {
  @discardableResult private func close(from opening: Stop?, to cutOff: Stop, newest: Stop, _ blocks: [[Event]]) throws
    -> DayBooks
  {
    var (books, engine) = (DayBooks(), cutOff.house)
    for record in newest.records { try books.load(record.table, key: record.key, value: record.value ?? []) }
    for events in blocks[(opening?.blocks ?? 0)..<cutOff.blocks] { books.book(events) }
    let state = try cutOff.state()
    var totals = state.fundingTotals
    for events in blocks[cutOff.blocks..<newest.blocks] { books.undo(events, totals: &totals) }
    let valuer = try books.close(at: state, after: opening?.state(), genesis: engine.genesis)
    try books.forEachClient(at: state, valuer) { statement, margin in
      let found = engine.account(statement.account)
      let view = try #require(found)
      #expect(statement.closing == view.cash && statement.positions.map(\.lots) == view.positions.map(\.quantity))
      #expect(statement.positions.map { valuer.mark(of: $0.instrument) } == view.positions.map(\.markPrice))
      #expect(margin.equity == view.margin.equity)
      guard view.orders.isEmpty else { return }
      #expect(margin.initial == view.margin.initial && margin.maintenance == view.margin.maintenance)
      #expect(margin.outageAddOn == view.margin.outageAddOn)
    }
    #expect(books.statements.reduce(0) { $0 + $1.funding } == 0)
    return books
  }

  @Test(arguments: 1...9 as ClosedRange<UInt64>)
  func `REPORT-2: every cut-off of a random market has the engine's balances, positions and margins`(seed: UInt64)
    throws
  {
    var market = RandomMarket(seed: seed, isSealing: seed == 6, listsPerpetuals: seed > 6)
    var (stops, blocks): ([Stop], [[Event]]) = ([], [])
    for count in 1...300 {
      blocks.append(market.step().events)
      if count.isMultiple(of: 20) { stops.append(Stop(market.engine, after: count)) }
    }
    let newest = try #require(stops.last)
    for (opening, cutOff) in zip(stops, stops.dropFirst()) {
      try close(from: opening, to: cutOff, newest: newest, blocks)
    }
  }

  @Test func `REPORT-2: a cut-off in the settlement window, and while an expiry is partly paid`() throws {
    let market = LargeHouse(accounts: 2_000)
    var (stops, blocks): ([Stop], [[Event]]) = ([], [])
    market.time = LargeHouse.expiries[0] - 4 * Duration64.second
    for count in 1...5 {
      market.prices[0] += dollars(100)
      market.round()
      blocks.append(market.result.events)
      if count >= 3 { stops.append(Stop(market.house, after: count)) }
    }
    #expect(stops.map { $0.house.market.portfolios.unpaidCount > 0 } == [false, true, false])
    for cutOff in stops.prefix(2) { try close(from: stops[0], to: cutOff, newest: stops[2], blocks) }
  }

  @Test func `REPORT-2: a cut-off keeps the payout debt that was collected after it`() throws {
    let network = SimulatedNetwork("a", clock: VirtualClock())
    let debtor = network.traders[0].account
    network.resume { $0.resumeAttempt = 1 }
    let debit = ReconciliationStep.correction(number: 1, account: debtor, amount: -dollars(1_000_100))
    for step in [debit, .finish] { #expect(network.send(.attest(step.attestation), by: network.custodian) == nil) }
    let owing = Stop(network.house, after: network.blocks.count)
    #expect(network.send(.transfer(to: debtor, amount: dollars(500)), by: network.traders[1]) == nil)
    network.advance(by: 2 * Duration64.second)
    let newest = Stop(network.house, after: network.blocks.count)
    try close(from: nil, to: owing, newest: newest, network.blocks.map(\.events))
    #expect(try owing.state().payoutDebts == [debtor: dollars(100)])
    #expect(try newest.state().payoutDebts == [:])
  }

  @Test func `REPORT-3: swaps, links and shards lead back to the genesis, and a lost payment is noticed`() throws {
    let story = InterchainStory.told
    for network in [story.anchor, story.peer, story.shard] {
      var (founded, changes) = (ClearingHouse(genesis: network.house.genesis, chain: .zero), [RecordChange]())
      founded.sealGenesis(into: &changes)
      let blocks = network.blocks.map(\.events)
      let (first, last) = (Stop(founded, after: 0), Stop(network.house, after: blocks.count))
      try close(from: first, to: last, newest: last, blocks)
      try close(from: nil, to: first, newest: last, blocks)
      var short = blocks
      short[try #require(blocks.firstIndex { !CashMovement.all(in: $0).isEmpty })] = []
      #expect(throws: DayBooks.Mismatch.balances) { try close(from: first, to: last, newest: last, short) }
      #expect(throws: DayBooks.Mismatch.balances) { try close(from: nil, to: first, newest: last, short) }
    }
  }
}
