// HISTORY-5, HISTORY-6: a saved history of the market in which some records are replaced. It is read, continued and pruned.

import Clearing
import History
import Ledger
import Primitives
import Synchronization

extension FuzzTarget {
  /// An input is a list of records: the position of one among those saved, and its new value.
  static let marketHistory: FuzzTarget = FuzzTarget(
    "market-history",
    seeds: { SavedHistory.records.enumerated().map { [UInt8($0)] + (Script.encode($1.value) ?? []) } },
    run: { bytes in
      var (script, records) = (Script(bytes), SavedHistory.records)
      for _ in 0..<4 where !script.isAtEnd {
        let index = Int(script.byte()) % records.count
        records[index].value = script.bytes()
      }
      try? SavedHistory.use(SortedStore(records))
    })
}

private enum SavedHistory {
  static let records: [SortedStore.Record] = {
    do { return try make() } catch { fatalError("market-history: \(error)") }
  }()

  private static let events: [Event] =
    Array(Market.events.filter { !$0.kind.trades(height: 1, time: 0).isEmpty }.prefix(2))
    + [EventKind.expirySettled(underlying: 0, expiry: Market.start, price: 9, observations: 1, positions: 2)]
    .map { Event(sequence: 0, kind: $0) }

  /// The accounts' history is three empty blocks, and the market's is filled in for two of them.
  private static func make() throws -> [SortedStore.Record] {
    let store = SortedStore([])
    var empty = try AccountHistory(seed: HistorySeed(genesis: Market.genesis), held: [:], in: store, chain: .zero)
    for height: Height in 1...3 {
      _ = try empty.apply(HistoryBlock(height: height, time: Market.start, transactions: [:], outcomes: [], events: []))
    }
    try empty.save()
    // Only the header stays.
    let older = SortedStore(Array(store.records.prefix(1)))
    var history = try AccountHistory(opening: older, chain: .zero)
    for time in [Market.start - Duration64.minute, Market.start] {
      history?.backfillMarket(BlockEvents(timestamp: time, previous: .zero, events: events))
    }
    try history?.save()
    try use(SortedStore(older.records))
    return older.records
  }

  static func use(_ store: SortedStore) throws {
    guard var history = try AccountHistory(opening: store, chain: .zero) else { return }
    try read(history.marketReader)
    if history.marketCoverage.height < history.coverage.height {
      history.backfillMarket(BlockEvents(timestamp: Market.start, previous: .zero, events: events))
    }
    try history.backfillLookups(limit: 2)
    let saved = try? AccountHistory(opening: store, chain: .zero)
    precondition(saved?.marketCoverage == history.marketCoverage, "market-history: what was saved cannot be opened")
    try history.prune(below: 2, limit: 2)
  }

  private static func read(_ reader: MarketReader) throws {
    _ = try reader.settlements(of: 0, HistoryPage(limit: 1))
    for instrument in [Market.future, Market.option(100_000)] {
      var (page, paged) = (HistoryPage(limit: 1), [UInt64]())
      repeat {
        let (trades, next) = try reader.trades(of: instrument, page)
        (paged, page.cursor) = (paged + trades.map(\.trade), next)
      } while page.cursor != nil
      let whole = try reader.trades(of: instrument, HistoryPage(limit: 9)).trades
      precondition(paged == whole.map(\.trade), "market-history: pages lose or repeat a trade")
      _ = try reader.day(of: .trades(instrument))
      for interval in [CandleInterval.fiveMinutes, .day] {
        let candles = try reader.candles(of: .trades(instrument), interval, page).candles
        precondition(candles.count <= page.limit, "market-history: a page beyond its limit")
      }
    }
  }
}

private final class SortedStore: HistoryStore {
  typealias Record = (key: [UInt8], value: [UInt8])

  private let stored: Mutex<[Record]>

  init(_ records: [Record]) { stored = Mutex(records) }

  var records: [Record] { stored.withLock { $0 } }

  func value(for key: [UInt8]) -> [UInt8]? { records.first { $0.key == key }?.value }

  func scan(from start: [UInt8], _ body: ([UInt8], [UInt8]) throws(StoreError) -> Bool) throws(StoreError) {
    for (key, value) in records.drop(while: { compareBytes($0.key, start) < 0 }) {
      guard try body(key, value) else { return }
    }
  }

  func write(_ changes: [(key: [UInt8], value: [UInt8]?)]) {
    var all = Dictionary(uniqueKeysWithValues: records.map { ($0.key, $0.value) })
    for (key, value) in changes { all[key] = value }
    let sorted = all.sorted { compareBytes($0.key, $1.key) < 0 }
    stored.withLock { $0 = sorted }
  }
}
