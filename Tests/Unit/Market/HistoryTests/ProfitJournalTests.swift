// The journal of P&L records on blocks written by hand, with values worked out separately.

import Clearing
import History
import Ledger
import Primitives
import Testing

private let (alice, bob) = (AccountID(words: (1, 1, 1, 1)), AccountID(words: (2, 2, 2, 2)))
private let usd: Int64 = 1_000_000
private let minute: Int64 = Duration64.minute

/// A history in which each block has one trade, and is saved.
private struct Blotter {
  let store = PlainStore()
  var history: AccountHistory

  init() throws {
    let genesis = MarketGenesis(
      network: "test", time: 0, underlyings: [UnderlyingTerms(symbol: "BTC")], custodian: .zero,
      listingAuthority: .zero, validators: [])
    history = try AccountHistory(seed: HistorySeed(genesis: genesis), held: [:], in: store, chain: .zero)
  }

  static func call(_ strike: Int64) throws -> InstrumentID {
    try #require(InstrumentID(underlying: 0, kind: .call, expiry: 500_000 * Duration64.hour, strike: strike * usd))
  }

  /// The taker pays a fee of 1 USD. Negative contracts are a sale.
  mutating func trade(
    _ contracts: Int64, at price: Int64, time: Timestamp, strike: Int64 = 90, taker: AccountID = alice
  ) throws {
    let height = history.coverage.height + 1
    let trade = TradeEvent(
      trade: height, instrument: try Self.call(strike), price: price * usd, quantity: abs(contracts) * 1_000,
      takerSide: contracts > 0 ? .buy : .sell, taker: taker, maker: bob, takerOrder: height, makerOrder: 0,
      takerFee: usd, makerFee: 0)
    let events = [Event(sequence: height, kind: .trade(trade))]
    _ = try history.apply(HistoryBlock(height: height, time: time, transactions: [:], outcomes: [], events: events))
    try history.save()
  }

  mutating func reopen() throws {
    let opened = try AccountHistory(opening: store, chain: .zero)
    history = try #require(opened)
  }

  /// Alice's books at a cut-off, with the call of strike 90 at this mark.
  func books(before cutOff: Timestamp, mark: Int64 = 0) throws -> AccountBooks {
    let present = try history.reader.books(of: alice, holding: [Self.call(90)], since: 0)
    return try history.reader.books(try #require(present), before: cutOff).marked(
      by: { _ in mark * usd }, total: { _ in .zero })
  }

  func contracts(before cutOff: Timestamp) throws -> Quantity {
    try books(before: cutOff)[Self.call(90)].profit.quantity / 1_000
  }
}

@Suite struct ProfitJournalTests {
  /// Alice holds 2, 1, 4 and 0 calls after the blocks 1 to 4. The second and third are in one minute.
  private func blotter() throws -> Blotter {
    var blotter = try Blotter()
    try blotter.trade(2, at: 10, time: 2 * minute - 1)
    try blotter.trade(-1, at: 14, time: 2 * minute)
    try blotter.reopen()
    try blotter.trade(3, at: 12, time: 3 * minute - 1)
    try blotter.trade(-4, at: 20, time: 9 * minute)
    return blotter
  }

  @Test func `HISTORY-7: a period has the blocks from its start to just before its end`() throws {
    let blotter = try blotter()
    #expect(try [1, 2, 3, 9].map { try blotter.contracts(before: $0 * minute) } == [0, 2, 4, 4])
    let period = PeriodProfit(
      opening: try blotter.books(before: 2 * minute, mark: 11), closing: try blotter.books(before: 3 * minute, mark: 15)
    )
    // She sells one that cost 10 for 14. Two that cost 20 were worth 22, and four that cost 46 are worth 60.
    let expected = ProfitParts(realised: 4 * usd, unrealised: 12 * usd, funding: 0, fees: 2 * usd)
    #expect(try period.total == expected && period.parts(in: Blotter.call(90)) == expected)
    #expect(period.opening.cash == -21 * usd && period.opening.equity == usd)
    #expect(period.closing.cash == -45 * usd && period.closing.equity == 15 * usd && expected.net == 14 * usd)
  }

  @Test func `A period lists a position that it opens and closes, and none from outside`() throws {
    var blotter = try Blotter()
    for (strike, time) in [(80, minute), (100, 2 * minute), (110, 3 * minute)] as [(Int64, Timestamp)] {
      try blotter.trade(1, at: 10, time: time, strike: strike)
      try blotter.trade(-1, at: 13, time: time, strike: strike)
    }
    let period = PeriodProfit(
      opening: try blotter.books(before: 2 * minute), closing: try blotter.books(before: 3 * minute))
    #expect(try period.instruments == [Blotter.call(100)] && period.total.net == usd)
  }

  @Test func `The books are bounded by the account's own closed positions since the first day`() throws {
    var blotter = try Blotter()
    let carol = AccountID(words: (3, 3, 3, 3))
    let closings: [(taker: AccountID, strike: Int64, day: Int64)] = [
      (alice, 70, 0), (alice, 80, 1), (carol, 80, 1), (carol, 100, 1),
    ]
    for (taker, strike, day) in closings {
      try blotter.trade(1, at: 10, time: day * Duration64.day, strike: strike, taker: taker)
      try blotter.trade(-1, at: 10, time: day * Duration64.day, strike: strike, taker: taker)
    }
    let reader = blotter.history.reader
    #expect(try reader.books(of: alice, holding: [], since: Duration64.day, endedMax: 1) != nil)
    #expect(try reader.books(of: alice, holding: [], since: 0, endedMax: 1) == nil)
  }

  @Test func `HISTORY-4: pruning raises the journal's start, and later cut-offs stay right`() throws {
    var blotter = try blotter()
    let entries = blotter.store.count(of: 22...22)
    try blotter.history.prune(below: 3, limit: 1)
    #expect(try blotter.history.reader.journalStart() == 1 && blotter.contracts(before: 2 * minute) == 2)
    try blotter.history.prune(below: 3, limit: 100)
    try blotter.reopen()
    #expect(try blotter.history.reader.journalStart() == 2 && blotter.contracts(before: 3 * minute) == 4)
    // Only those of block 4 stay: each side's position and account.
    #expect(entries > 4 && blotter.store.count(of: 22...22) == 4 && blotter.store.count(of: 21...21) == 1)
  }

  @Test func `Without a perpetual, the records have the bytes of release 0.6.0`() throws {
    let store = try blotter().store
    #expect(Set(store.entries(of: 5...5).values.map(\.count)) == [32])
    #expect(Set(store.entries(of: 6...6).values.map(\.count)) == [56])
    #expect(store.count(of: 16...19) == 0 && store.count(of: 24...26) == 0)
  }

  @Test(arguments: [false, true])
  func `A file that release 0.6.0 has written to opens whole, and its journal starts again`(hadJournal: Bool) throws {
    var blotter = try blotter()
    let earlier = blotter.store.entries(of: 20...23)
    try blotter.trade(5, at: 10, time: 10 * minute)
    blotter.store.remove(20...23)
    if hadJournal { blotter.store.write(earlier.map { ($0.key, $0.value) }) }
    let others = blotter.store.entries(of: 0...19)
    try blotter.reopen()
    try #require(blotter.history.unsavedCount > 0)
    try blotter.history.save()
    #expect(try blotter.history.reader.journalStart() == 5 && blotter.store.entries(of: 0...19) == others)
    try blotter.trade(1, at: 10, time: 11 * minute)
    #expect(try blotter.contracts(before: 11 * minute) == 5)
  }
}
