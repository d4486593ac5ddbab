// HISTORY-8: what one long lot of each perpetual has paid in each hour of block time.

public import ClearingModel
import Ledger
public import Primitives
public import Wire

/// One hour in which a perpetual's total has changed.
public struct FundingHour: Hashable, Sendable {
  /// The start of the hour.
  public let time: Timestamp
  /// What one long lot has paid in it.
  public let change: Amount
  /// The total and the mark at the hour's last change.
  public let total: FundingTotal
  public let mark: Price

  /// What one long contract has paid in it.
  public var amount: Price { change &* Limits.pricePerLot }

  /// The amount as a share of the mark, in parts per trillion. It is cut towards zero.
  public var ratePpt: Int64 { Int64(clamping: Int128(amount) * 1_000_000_000_000 / Int128(max(1, mark))) }
}

/// Sums funding events by the hour. It holds only the hours that have changed since the last save.
struct FundingHours {
  private let series: HistoryKeys.FundingSeries
  private let saved: HistoryReader
  /// What each hour has added since the last save, by its key.
  private var added: [[UInt8]: FundingHour] = [:]

  init(_ series: HistoryKeys.FundingSeries, saved: HistoryReader) {
    self.series = series
    self.saved = saved
  }

  var unsavedCount: Int { added.count }

  mutating func add(_ event: FundingEvent, at time: Timestamp) {
    guard event.change != 0 else { return }
    let hour = CandleInterval.hour.start(of: time)
    let key = key(of: event.instrument, hour: hour)
    let change = (added[key]?.change ?? 0) &+ event.change
    added[key] = FundingHour(time: hour, change: change, total: event.total, mark: event.mark)
  }

  /// What one long lot has paid so far in the hour that starts at this time.
  func change(of id: InstrumentID, inHour hour: Timestamp) throws(StoreError) -> Amount {
    try change(for: key(of: id, hour: hour))
  }

  /// The caller must write them before it adds another event.
  mutating func takeChanges() throws(StoreError) -> [HistoryChange] {
    var changes: [HistoryChange] = []
    for (key, latest) in added {
      let whole = FundingHour(time: latest.time, change: try change(for: key), total: latest.total, mark: latest.mark)
      changes.append((key, whole.wireBytes))
    }
    added = [:]
    return changes
  }

  private func change(for key: [UInt8]) throws(StoreError) -> Amount {
    let earlier: FundingHour? = try saved.record(key)
    return (earlier?.change ?? 0) &+ (added[key]?.change ?? 0)
  }

  private func key(of id: InstrumentID, hour: Timestamp) -> [UInt8] {
    HistoryKeys.fundingHours(of: id, in: series) + HistoryCursor(hour, 0).key
  }
}

extension FundingHour: WireCodable {
  public func encode(to writer: inout WireWriter) {
    for value in [time, change, total.perLot, mark] { writer.write(value) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      time: try reader.read(), change: try reader.read(), total: FundingTotal(perLot: try reader.read()),
      mark: try reader.read())
  }
}
