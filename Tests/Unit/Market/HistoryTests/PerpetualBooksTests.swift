// P&L, funding by the hour and the daily books of a perpetual, against the engine and against paying each account in each period.

import Clearing
import History
import Ledger
import Primitives
import Statements
import Testing

@testable import EngineFixtures

struct PerpetualBooksTests: RiskSuite {
  private let hour: Timestamp = Duration64.hour

  @Test(arguments: [1, 2] as [UInt64])
  func `HISTORY-2, HISTORY-8: P&L names the funding, and reconciles after every block and for periods`(seed: UInt64)
    throws
  {
    let story = PerpetualStory(seed: seed)
    let (history, fills) = try follow(story, from: 0)
    #expect(Set(fills.map(\.kind)) == [.trade, .negotiated, .transfer, .liquidation, .settlement])
    #expect(fills.filter { $0.kind == .settlement }.allSatisfy { $0.price == usd(60_000) })
    let stops = cutOffs(of: story)
    for (opening, closing) in zip(stops, stops.dropFirst()) {
      let periods = try PerpetualStory.accounts.map { account in
        PeriodProfit(
          opening: try books(of: account, in: history, story, after: opening),
          closing: try books(of: account, in: history, story, after: closing))
      }
      for (account, period) in zip(PerpetualStory.accounts, periods) {
        #expect(period.closing.equity == story.steps[closing].views[account]?.margin.equity ?? 0)
        #expect(period.total.funding == story.funding(of: account, in: opening + 1..<closing + 1))
        #expect(period.parts(in: perpetual).funding == period.total.funding)
        #expect(period.closing.equity - period.opening.equity == period.total.net + period.change(of: \.transfers))
      }
      #expect(periods.reduce(0) { $0 + $1.total.funding } == 0)
    }
  }

  @Test func `HISTORY-2: the price and the funding of the rulebook's example`() throws {
    let venue = perpetualMarket()
    var history = try AccountHistory(
      seed: HistorySeed(genesis: venue.market.house.genesis), held: [:], in: PlainStore(), chain: .zero)
    var blocks = [venue.market.result.events]
    venue.market.afterBlock = { blocks.append($0.result.events) }
    venue.charge(300)
    venue.trade(alice, 2_000, perpetual, with: bob)
    venue.charge(30)
    venue.price(101_000)
    venue.trade(alice, -1_000, perpetual, with: bob)
    var fills: [Fill] = []
    for (height, events) in zip(Height(1)..., blocks) {
      let block = HistoryBlock(height: height, time: start, transactions: [:], outcomes: [], events: events)
      fills += try history.apply(block)[AccountID(alice)]?.fills ?? []
    }
    try history.save()
    let view = try #require(venue.market.account(alice))
    let held = try presentBooks(of: view, in: history)[perpetual]
    #expect(held.profit.realised == usd(1_000) && held.unrealised == usd(1_000) && held.funding == -usd(60))
    #expect(held.profit.averagePrice == usd(100_000) && held.value == usd(970))
    #expect(fills.map(\.realised) == [0, usd(970)])
  }

  @Test func `HISTORY-3, HISTORY-8: a history that starts from a state counts funding from there`() throws {
    let story = PerpetualStory(seed: 3)
    let first = try story.firstStep { if case .negotiatedTrade = $0 { true } else { false } } + 1
    let (late, fills) = try follow(story, from: first)
    #expect(try fills == Array(follow(story, from: 0).fills.suffix(fills.count)))
    for account in PerpetualStory.accounts {
      #expect(try payments(of: account, in: late) == hourlyFunding(of: account, in: story, from: first))
    }
  }

  @Test func `HISTORY-8: the hours and each account's payments, in pages and after pruning`() throws {
    let story = PerpetualStory(seed: 4)
    var history = try follow(story, from: 0).history
    try history.prune(below: Height(story.steps.count), limit: 100_000)
    var sums: [Timestamp: Amount] = [:]
    for account in PerpetualStory.accounts {
      let found = try payments(of: account, in: history)
      #expect(found == hourlyFunding(of: account, in: story, from: 0))
      sums.merge(found, uniquingKeysWith: +)
    }
    #expect(sums.count > 4 && sums.values.allSatisfy { $0 == 0 })

    let hours = try history.marketReader.funding(of: perpetual, HistoryPage(limit: 1_000)).hours
    var changes: [Timestamp: Amount] = [:]
    for step in story.steps {
      for case .funding(let event) in step.block.events.map(\.kind) where event.change != 0 {
        changes[step.block.time / hour * hour, default: 0] += event.change
      }
    }
    #expect(Dictionary(uniqueKeysWithValues: hours.map { ($0.time, $0.change) }) == changes)
    // The first period pays 200 USD, and the new listing's first pays 50.
    #expect(hours.last?.amount == usd(200) && hours.last?.ratePpt == 2_000_000_000)
    #expect(hours.first?.total.perContract == usd(50) && hours.first?.mark == usd(100_000))
    let endings = try history.marketReader.endings(of: perpetual, HistoryPage(limit: 9)).settlements
    #expect(endings.map(\.price) == [usd(60_000)])
    #expect(try history.marketReader.settlements(of: 0, HistoryPage(limit: 9)).settlements.isEmpty)
  }

  @Test func `HISTORY-8: asked from a fill on, an account gets only what has accrued since`() throws {
    let story = PerpetualStory(seed: 5)
    let history = try follow(story, from: 0).history
    let account = AccountID(bob)
    var checked = 0
    for (place, step) in story.steps.enumerated() where !step.block.time.isMultiple(of: hour) {
      guard try history.reader.update(of: account, at: step.block.height)?.fills.isEmpty == false else { continue }
      let found = try payments(of: account, in: history, since: step.block.time + 1, limit: 1_000)
      #expect(found.values.reduce(0, +) == story.funding(of: account, in: place + 1..<story.steps.count))
      checked += 1
    }
    #expect(checked > 5)
  }

  @Test func `REPORT-3: each day's books have the engine's cash and equity, and the day's funding`() throws {
    let story = PerpetualStory(seed: 6)
    let stops = cutOffs(of: story)
    let newest = records(of: try #require(story.steps.last))
    for (opening, closing) in zip(stops, stops.dropFirst()) {
      let state = try cutOffState(of: story.steps[closing])
      var (books, totals) = (DayBooks(), state.fundingTotals)
      for record in newest { try books.load(record.table, key: record.key, value: record.value ?? []) }
      for step in story.steps[opening + 1...closing] { books.book(step.block.events) }
      for step in story.steps[(closing + 1)...] { books.undo(step.block.events, totals: &totals) }
      let valuer = try books.close(at: state, after: cutOffState(of: story.steps[opening]), genesis: story.genesis)
      books.forEachClient(at: state, valuer) { statement, margin in
        guard let view = story.steps[closing].views[statement.account] else { return }
        #expect(statement.closing == view.cash && margin.equity == view.margin.equity)
        #expect(statement.funding == story.funding(of: statement.account, in: opening + 1..<closing + 1))
      }
      #expect(books.statements.reduce(0) { $0 + $1.funding } == 0)
    }
  }

  @Test func `PERP-3: the payments of each block follow from its own events`() throws {
    let story = PerpetualStory(seed: 7)
    for (before, step) in zip(story.steps, story.steps.dropFirst()) {
      let movements = CashMovement.all(in: step.block.events)
      for (account, view) in step.views {
        let received = movements.reduce(0) { $0 + ($1.to == account ? $1.amount : $1.from == account ? -$1.amount : 0) }
        #expect(view.cash - (before.views[account]?.cash ?? 0) == received, "block \(step.block.height)")
      }
    }
  }

  // MARK: Following the story

  /// Starts before the step `first`, compares with the engine after each block, and often restarts.
  private func follow(_ story: PerpetualStory, from first: Int) throws -> (history: AccountHistory, fills: [Fill]) {
    let store = PlainStore()
    var history = try AccountHistory(seed: seed(of: story, before: first), held: [:], in: store, chain: .zero)
    var fills: [Fill] = []
    var received: [AccountID: Amount] = [:]
    for step in story.steps[first...] {
      let updates = try history.apply(step.block)
      fills += PerpetualStory.accounts.flatMap { updates[$0]?.fills ?? [] }
      received.merge(step.funding, uniquingKeysWith: +)
      try history.save()
      for view in step.views.values { try expect(history, toHave: view, funding: received[view.account, default: 0]) }
      guard step.block.height.isMultiple(of: 7) else { continue }
      let opened = try AccountHistory(opening: store, chain: .zero)
      history = try #require(opened)
    }
    return (history, fills)
  }

  private func seed(of story: PerpetualStory, before first: Int) throws -> HistorySeed {
    guard first > 0 else { return HistorySeed(genesis: story.genesis) }
    let ledger = InMemoryStore()
    try ledger.commit(LedgerCommit(changes: story.genesisChanges + story.steps[..<first].flatMap(\.changes)))
    return try HistorySeed(state: ledger)
  }

  private func expect(_ history: AccountHistory, toHave view: AccountView, funding: Amount) throws {
    let profit = try history.reader.profit(of: view.account)
    let position = try history.reader.position(of: view.account, in: perpetual)
    let held = view.positions.first
    let unsettled = position.unsettledFunding(at: held?.fundingTotal ?? .zero)
    try #require(position.quantity == held?.quantity ?? 0 && profit.bookValue == view.cash)
    try #require(profit.bookValue + position.unrealised(at: held?.markPrice) + unsettled == view.margin.equity)
    try #require(profit.settledFunding + unsettled == funding && position.settledFunding == profit.settledFunding)
  }

  /// Steps that are the last of their minute: some at even distances, and those around each transfer, default and ending.
  private func cutOffs(of story: PerpetualStory) -> [Int] {
    let steps = story.steps
    let lastOfMinute = steps.indices.dropLast().filter { steps[$0].block.time < steps[$0 + 1].block.time }
    func movesPositions(_ step: PerpetualStory.Step) -> Bool {
      step.block.events.contains {
        switch $0.kind {
        case .positionMoved, .settled: true
        default: false
        }
      }
    }
    return lastOfMinute.filter { place in
      place.isMultiple(of: 25) || place == lastOfMinute.last || steps[place...place + 1].contains(where: movesPositions)
    }
  }

  private func records(of step: PerpetualStory.Step) -> [RecordChange] {
    var (house, dump) = (step.house, Dump())
    house.visitTables(&dump)
    return dump.pairs
  }

  private func cutOffState(of step: PerpetualStory.Step) throws -> CutOffState {
    var tracker = CutOffTracker()
    tracker.follow(records(of: step))
    return try #require(tracker.state)
  }

  private func presentBooks(of view: AccountView, in history: AccountHistory) throws -> AccountBooks {
    let found = try history.reader.books(of: view.account, holding: [perpetual], since: 0)
    return try #require(found).marked(as: view)
  }

  /// As a node reads them: from the journal, at the marks and totals of the cut-off state.
  private func books(of account: AccountID, in history: AccountHistory, _ story: PerpetualStory, after place: Int)
    throws
    -> AccountBooks
  {
    let present = try presentBooks(of: #require(story.steps.last?.views[account]), in: history)
    let past = try history.reader.books(present, before: story.steps[place + 1].block.time)
    let found = try cutOffState(of: story.steps[place]).valuer(of: past.held, genesis: story.genesis)
    let valuer = try #require(found)
    return past.marked(by: valuer.mark, total: valuer.fundingTotal)
  }

  /// By the hour, from all pages. The second perpetual was never listed.
  private func payments(of account: AccountID, in history: AccountHistory, since: Timestamp = .min, limit: Int = 3)
    throws
    -> [Timestamp: Amount]
  {
    var page = HistoryPage(limit: limit)
    page.since = since
    var all: [FundingPayment] = []
    repeat {
      let found = try history.reader.funding(of: account, in: [perpetual, InstrumentID(perpetualOf: 1)], page)
      all += found.payments
      page.cursor = found.next
    } while page.cursor != nil
    try #require(zip(all, all.dropFirst()).allSatisfy { $0.time > $1.time })
    return Dictionary(uniqueKeysWithValues: all.map { ($0.time, $0.received) })
  }

  private func hourlyFunding(of account: AccountID, in story: PerpetualStory, from first: Int) -> [Timestamp: Amount] {
    var hours: [Timestamp: Amount] = [:]
    for step in story.steps[first...] {
      hours[step.block.time / hour * hour, default: 0] += step.funding[account, default: 0]
    }
    return hours.filter { $0.value != 0 }
  }
}
