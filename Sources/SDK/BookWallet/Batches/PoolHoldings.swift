// What a book's pool holds, and the transfer that makes it match the seats.

public import ClearingModel
public import Primitives

public struct PoolHoldings: Sendable {
  private let lots: [InstrumentID: Quantity]
  private let instruments: [InstrumentID: InstrumentRecord]

  /// The pool holds nothing of a series that is missing from `lots`.
  public init(_ lots: [InstrumentID: Quantity], instruments: [InstrumentID: InstrumentRecord]) {
    self.lots = lots
    self.instruments = instruments
  }

  /// What the pool must buy from the member to hold the seats' net `totals` of `series`. The house moves only whole lots of
  /// open series (POOL-2), so the rest stays in the member's share.
  func hedge(to totals: [Quantity], of series: [InstrumentID]) -> [MovedPosition] {
    zip(series, totals).compactMap { (instrument: InstrumentID, total: Quantity) -> MovedPosition? in
      guard let record: InstrumentRecord = instruments[instrument], record.state == .open, record.lot > 0 else {
        return nil
      }
      let missing: Quantity = Quantity(clamping: Int128(total) - Int128(lots[instrument] ?? 0))
      let whole: Quantity = missing - missing % record.lot
      return whole == 0 ? nil : MovedPosition(instrument: instrument, quantity: whole)
    }
  }
}
