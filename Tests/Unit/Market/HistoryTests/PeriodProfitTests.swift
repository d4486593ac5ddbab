// The P&L of periods of seeded trading, against the engine as it was at both ends.

import Clearing
import History
import Ledger
import Primitives
import Statements
import Testing
import Wire

@testable import EngineFixtures

/// Alice trades with Bob until all instruments have expired. A second is an hour of market time.
private final class Desk {
  /// What the engine said of Alice at a cut-off, and what she had paid and received until then.
  struct Stop {
    let time: Timestamp
    let view: AccountView
    let state: CutOffState
    let transfers: Amount
    let withdrawn: Amount
    let fees: Amount
  }

  static let alice = AccountID(Market.alice)
  static let instruments = [Market.future(), Market.option(100_000), Market.option(100_000, .put)]

  let market = Market(Market.genesis(rate: 3_600), priced: false)
  private(set) var history: AccountHistory
  private(set) var stops: [Stop] = []
  private(set) var kinds: Set<Fill.Kind> = []
  private let store = PlainStore()
  private var tracker = CutOffTracker()
  private var random: SeededRandom
  private var (transfers, withdrawn, fees): (Amount, Amount, Amount) = (0, 0, 0)

  /// The expiry is in hour 96.
  init(seed: UInt64) throws {
    random = SeededRandom(seed: seed)
    history = try AccountHistory(seed: HistorySeed(genesis: market.house.genesis), held: [:], in: store, chain: .zero)
    tracker.follow(market.genesisChanges)
    for hour in 1...108 {
      if hour.isMultiple(of: 12) { try stop() }
      market.price(100_000 + Int64.random(in: -300...300, using: &random))
      try follow()
      if hour < 90, hour.isMultiple(of: 3) { try trade() }
      if hour.isMultiple(of: 20) { try pay() }
    }
    try history.save()
  }

  /// Just before the block that has the cut-off's own time.
  private func stop() throws {
    let (view, state) = (try #require(market.account(Market.alice)), try #require(tracker.state))
    let time = market.house.marketTime(at: market.time + second)
    stops.append(Stop(time: time, view: view, state: state, transfers: transfers, withdrawn: withdrawn, fees: fees))
  }

  private func trade() throws {
    let instrument = try #require(Self.instruments.randomElement(using: &random))
    let price = try #require(market.house.instrument(instrument)?.markPrice) / usd(1)
    let side: Side = Bool.random(using: &random) ? .buy : .sell
    let lots = 100 * Int64.random(in: 1...4, using: &random)
    for (trader, side) in [(Market.bob, side.opposite), (Market.alice, side)] {
      let order = PlaceOrder(instrument: instrument, side: side, quantity: lots, price: usd(price))
      let transaction = market.transaction(trader, [.place(order)])
      market.submit(transaction)
      try follow([try #require(market.result.outcomes.first).hash: transaction.wireBytes])
    }
  }

  private func pay() throws {
    let amount = Int64.random(in: 1...usd(500), using: &random)
    market.act(Market.carol, .transfer(to: Self.alice, amount: amount))
    try follow()
    market.act(Market.alice, .withdraw(amount: usd(100), destination: [1]))
    try follow()
  }

  /// Reads the latest block, and sometimes restarts the history afterwards.
  private func follow(_ transactions: [Digest: [UInt8]] = [:]) throws {
    let result = market.result
    tracker.follow(result.changes)
    for event in result.events {
      switch event.kind {
      case .trade(let trade): fees += trade.taker == Self.alice ? trade.takerFee : trade.makerFee
      case .transfer(_, Self.alice, let amount): transfers += amount
      case .withdrawalRequested(_, Self.alice, let amount): withdrawn += amount
      case .withdrawalClosed(_, Self.alice, let amount, paid: false): withdrawn -= amount
      default: break
      }
    }
    let block = HistoryBlock(
      height: market.height, time: market.time, marketTime: market.house.marketTime(at: market.time),
      transactions: transactions,
      outcomes: result.outcomes, events: result.events)
    kinds.formUnion(try history.apply(block)[Self.alice]?.fills.map(\.kind) ?? [])
    guard random.below(4) == 0 else { return }
    try history.save()
    let opened = try AccountHistory(opening: store, chain: .zero)
    history = try #require(opened)
  }

  /// Alice's books at these stops, as a node reads them for a period that starts with the first.
  func books(at stops: ArraySlice<Stop>) throws -> [AccountBooks] {
    let open = market.account(Market.alice)?.positions.map(\.instrument) ?? []
    let found = try history.reader.books(of: Self.alice, holding: open, since: stops.first?.time ?? 0)
    let present = try #require(found)
    return try stops.map { stop in
      let past = try history.reader.books(present, before: stop.time)
      let valuer = try #require(stop.state.valuer(of: past.held, genesis: market.house.genesis))
      return past.marked(by: valuer.mark, total: valuer.fundingTotal)
    }
  }
}

@Suite struct PeriodProfitTests {
  @Test(arguments: [1, 2] as [UInt64])
  func `HISTORY-7: every period reconciles with the engine's equities, also over an expiry and transfers`(seed: UInt64)
    throws
  {
    let desk = try Desk(seed: seed)
    let last = try #require(desk.stops.last)
    try #require(desk.kinds == [.trade, .settlement])
    try #require(last.view.positions.isEmpty && last.transfers > 0)
    #expect(try desk.history.reader.journalStart() == 0)
    for first in desk.stops.indices {
      let stops = desk.stops[first...]
      let books = try desk.books(at: stops)
      expect(books[0], toBe: desk.stops[first].view)
      for (closing, stop) in zip(books, stops).dropFirst() {
        expect(closing, toBe: stop.view)
        expect(PeriodProfit(opening: books[0], closing: closing), from: desk.stops[first], to: stop)
      }
    }
  }

  private func expect(_ books: AccountBooks, toBe view: AccountView) {
    let holdings = books.held.map { books[$0] }
    #expect(books.cash == view.cash && books.equity == view.margin.equity)
    #expect(books.held == view.positions.map(\.instrument))
    #expect(holdings.map(\.profit.quantity) == view.positions.map(\.quantity))
    #expect(holdings.map(\.profit.averagePrice) == view.positions.map { Optional($0.averagePrice) })
    #expect(holdings.map(\.mark) == view.positions.map(\.markPrice))
    #expect(holdings.reduce(books.cash) { $0 + $1.value } == books.equity)
  }

  private func expect(_ period: PeriodProfit, from opening: Desk.Stop, to closing: Desk.Stop) {
    let (transfers, withdrawn) = (closing.transfers - opening.transfers, closing.withdrawn - opening.withdrawn)
    let total = period.total
    #expect(period.change(of: \.transfers) == transfers && period.change(of: \.deposits) == -withdrawn)
    #expect(total.net == closing.view.margin.equity - opening.view.margin.equity - transfers + withdrawn)
    #expect(total.fees == closing.fees - opening.fees && total.liquidation == 0)
    let parts = period.instruments.map(period.parts)
    for line: KeyPath<ProfitParts, Amount> in [\.realised, \.unrealised, \.fees, \.net] {
      #expect(parts.reduce(0) { $0 + $1[keyPath: line] } == total[keyPath: line])
    }
  }
}
