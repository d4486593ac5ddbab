// Reads of the market's saved history. Each examines a bounded number of records, however long the chain is.

public import ClearingModel
public import Ledger
public import Primitives
import Wire

/// In each page, `next` is nil on the last.
public struct MarketReader: Sendable {
  public let coverage: MarketCoverage
  let store: any HistoryStore

  /// Newest first.
  public func trades(of instrument: InstrumentID, _ page: HistoryPage) throws(StoreError) -> (
    trades: [TradeView], next: HistoryCursor?
  ) {
    let (found, next): ([SavedTrade], HistoryCursor?) = try store.records(HistoryKeys.trades(of: instrument), page)
    return (found.map(\.view), next)
  }

  /// Latest expiry first.
  public func settlements(of underlying: UnderlyingID, _ page: HistoryPage) throws(StoreError) -> (
    settlements: [SettlementPrice], next: HistoryCursor?
  ) {
    let (found, next): ([SettlementPrice], HistoryCursor?) = try store.records(
      HistoryKeys.settlements(of: underlying), page)
    return (found, next)
  }

  /// The prices at which a perpetual was ended, latest first. Each has the time of its block as its expiry.
  public func endings(of perpetual: InstrumentID, _ page: HistoryPage) throws(StoreError) -> (
    settlements: [SettlementPrice], next: HistoryCursor?
  ) {
    let prefix = HistoryKeys.endings(ofPerpetualOn: perpetual.underlying)
    let (found, next): ([SettlementPrice], HistoryCursor?) = try store.records(prefix, page)
    return (found, next)
  }

  /// The hours that overlap the range, newest first (HISTORY-8).
  public func funding(of perpetual: InstrumentID, _ page: HistoryPage) throws(StoreError) -> (
    hours: [FundingHour], next: HistoryCursor?
  ) {
    var whole = page
    whole.since = CandleInterval.hour.start(of: page.since)
    let prefix = HistoryKeys.fundingHours(of: perpetual, in: .market)
    let (found, next): ([FundingHour], HistoryCursor?) = try store.records(prefix, whole)
    return (found, next)
  }

  /// The newest candles that overlap the range, oldest first.
  public func candles(of series: PriceSeries, _ interval: CandleInterval, _ page: HistoryPage) throws(StoreError) -> (
    candles: [Candle], next: HistoryCursor?
  ) {
    var whole = HistoryPage(limit: page.limit)
    whole.since = interval.start(of: page.since)
    whole.until = interval.start(of: page.first.time).saturatingAdding(interval.span - 1)
    var found: [Candle] = []
    var next: HistoryCursor?
    try scan(HistoryKeys.candles(of: series, interval.saved), whole) { (_, part: Candle) in
      let start = interval.start(of: part.time)
      if let later = found.last, later.time == start {
        found[found.count - 1] = later.following(part, from: start)
      } else if found.count < page.limit {
        found.append(part.following(nil, from: start))
      } else {
        next = HistoryCursor(start, 0)
      }
      return next == nil
    }
    return (found.reversed(), next)
  }

  /// The 1,440 minutes up to the latest block as one candle, and the latest price however old it is.
  public func day(of series: PriceSeries) throws(StoreError) -> (from: Timestamp, candle: Candle?, last: Price?) {
    let from = CandleInterval.minute.start(of: max(0, coverage.time) - Duration64.day + Duration64.minute)
    let firstHour = CandleInterval.hour.start(of: from + Duration64.hour - 1)
    var day: Candle?
    for (interval, since, until) in [(CandleInterval.hour, firstHour, Timestamp.max), (.minute, from, firstHour - 1)] {
      var range = HistoryPage(limit: 60)
      (range.since, range.until) = (since, until)
      let parts: [Candle] =
        since <= until ? try store.records(HistoryKeys.candles(of: series, interval), range).found : []
      for part in parts { day = day?.following(part, from: from) ?? part.following(nil, from: from) }
    }
    return (from, day, try lastPrice(of: series))
  }

  /// Nil if the series has never had one.
  public func lastPrice(of series: PriceSeries) throws(StoreError) -> Price? {
    let latest: [Candle] = try store.records(HistoryKeys.candles(of: series, .hour), HistoryPage(limit: 1)).found
    return latest.first?.close
  }

  private func scan<Record: WireDecodable>(
    _ prefix: [UInt8], _ page: HistoryPage, _ body: (HistoryCursor, Record) -> Bool
  ) throws(StoreError) {
    try store.scan(prefix, page) { (place, value) throws(StoreError) in body(place, try HistoryReader.decode(value)) }
  }
}
