// Collects trades, candles, settlement prices and funding from events (HISTORY-5). It has a height of its own, because it can start
// earlier than the accounts' history, or be added to a file that lacks it.

import ClearingModel
import Ledger
public import Primitives
import Wire

/// The part of the chain that the market's history knows.
public struct MarketCoverage: Hashable, Sendable {
  /// No block is missing from here on.
  public struct Start: Hashable, Sendable {
    public var height: Height = 1
    /// Zero until that block has been read.
    public var time: Timestamp = 0
  }

  /// Of candles and settlement prices.
  public var start: Start = Start()
  /// Later than `start` once trades have been pruned.
  public var tradesStart: Start = Start()
  /// The latest block.
  public var height: Height = 0
  public var time: Timestamp = 0
}

struct MarketTracker {
  private(set) var coverage: MarketCoverage
  private let saved: HistoryReader
  private var changes: [HistoryChange] = []
  /// What each series has added since the last save, ascending.
  private var minutes: [PriceSeries: [Candle]] = [:]
  private var funding: FundingHours

  init(_ coverage: MarketCoverage, saved: HistoryReader) {
    (self.coverage, self.saved) = (coverage, saved)
    funding = FundingHours(.market, saved: saved)
  }

  /// Without candles, of which even an idle chain changes some every second.
  var unsavedCount: Int { changes.count }
  var hasUnsaved: Bool { !changes.isEmpty || !minutes.isEmpty || funding.unsavedCount > 0 }

  mutating func read(_ events: [Event], time: Timestamp) {
    let height = coverage.height + 1
    (coverage.height, coverage.time) = (height, time)
    if height == coverage.start.height { (coverage.start.time, coverage.tradesStart.time) = (time, time) }
    var tradeKeys: [UInt8] = []
    for event in events {
      switch event.kind {
      case .price(let underlying, 0, _, let price): add(Candle(price, at: time), to: .index(underlying))
      case .funding(let event): funding.add(event, at: time)
      // A perpetual has no expiry to be listed under, and can be ended more than once.
      case .expirySettled(let underlying, InstrumentID.perpetualExpiry, let price, _, let positions):
        let record = SettlementPrice(expiry: time, price: price, positions: positions, height: height, time: time)
        let key = HistoryKeys.endings(ofPerpetualOn: underlying) + HistoryCursor(time, height).key
        changes.append((key, record.wireBytes))
      case .expirySettled(let underlying, let expiry, let price, _, let positions):
        let record = SettlementPrice(expiry: expiry, price: price, positions: positions, height: height, time: time)
        changes.append((HistoryKeys.settlements(of: underlying) + HistoryCursor(expiry, 0).key, record.wireBytes))
      default:
        for trade in event.kind.trades(height: height, time: time) {
          let key = HistoryKeys.trades(of: trade.instrument) + HistoryCursor(time, trade.trade).key
          changes.append((key, SavedTrade(trade).wireBytes))
          tradeKeys += key
          add(Candle(trading: trade.quantity, for: trade.price, at: time), to: .trades(trade.instrument))
        }
        // A combo has candles of its net prices, although its trades are kept only as those of its legs.
        if case .comboTrade(let trade) = event.kind {
          add(Candle(trading: trade.quantity, for: trade.price, at: time), to: .trades(trade.combo))
        }
      }
    }
    if !tradeKeys.isEmpty { changes.append((HistoryKeys.tradeBlock(height), tradeKeys)) }
  }

  /// The blocks below `height` cannot be read.
  mutating func skip(to height: Height) {
    coverage.start = MarketCoverage.Start(height: height)
    (coverage.tradesStart, coverage.height) = (coverage.start, height - 1)
  }

  /// Forgets the saved trades below `height`, up to the block in which it has removed `limit`.
  mutating func prune(below height: Height, limit: Int) throws(StoreError) {
    try saved.store.scanKeyLists(HistoryKeys.tradeBlocks, below: height, keyBytes: HistoryKeys.tradeKeyBytes) {
      block, keys in
      for key in keys + [HistoryKeys.tradeBlock(block)] { changes.append((key, nil)) }
      if block >= coverage.tradesStart.height, let last = keys.last {
        coverage.tradesStart = .init(height: block + 1, time: HistoryCursor(key: last).time.saturatingAdding(1))
      }
      return changes.count < limit
    }
  }

  /// The caller must write them before it calls this again.
  mutating func takeChanges() throws(StoreError) -> [HistoryChange] {
    var taken = changes + [(HistoryKeys.market, SavedMarketCoverage(coverage).wireBytes)]
    taken += try funding.takeChanges()
    for (series, added) in minutes {
      var hours: [Candle] = []
      for minute in added { Self.add(minute, to: &hours, .hour) }
      for (interval, candles) in [(CandleInterval.minute, added), (.hour, hours)] {
        for candle in candles {
          let key = HistoryKeys.candles(of: series, interval) + HistoryCursor(candle.time, 0).key
          taken.append((key, candle.following(try saved.record(key), from: candle.time).wireBytes))
        }
      }
    }
    (changes, minutes) = ([], [:])
    return taken
  }

  private mutating func add(_ candle: Candle, to series: PriceSeries) {
    Self.add(candle, to: &minutes[series, default: []], .minute)
  }

  private static func add(_ candle: Candle, to candles: inout [Candle], _ interval: CandleInterval) {
    let start = interval.start(of: candle.time)
    let earlier = candles.last?.time == start ? candles.popLast() : nil
    candles.append(candle.following(earlier, from: start))
  }
}

struct SavedMarketCoverage: WireCodable {
  let value: MarketCoverage

  init(_ value: MarketCoverage) { self.value = value }

  func encode(to writer: inout WireWriter) {
    for height in [value.start.height, value.tradesStart.height, value.height] { writer.write(height) }
    for time in [value.start.time, value.tradesStart.time, value.time] { writer.write(time) }
  }

  init(from reader: inout WireReader) throws(WireError) {
    let (start, tradesStart, height) = (try reader.readOrdinal(), try reader.readOrdinal(), try reader.readOrdinal())
    value = MarketCoverage(
      start: .init(height: start, time: try reader.read()),
      tradesStart: .init(height: tradesStart, time: try reader.read()), height: height, time: try reader.read())
  }
}
