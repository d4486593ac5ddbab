// What a book's pool holds, and the transfer that makes it match the seats.

public import Clearing
public import Primitives

public struct PoolHoldings: Hashable, Sendable {
  private let lots: [InstrumentID: Quantity]

  /// The pool holds nothing of a series that is missing.
  public init(_ lots: [InstrumentID: Quantity]) { self.lots = lots }

  /// What the pool must buy from the member to hold the seats' net `totals` of `series`.
  func hedge(to totals: [Quantity], of series: [InstrumentID]) -> [MovedPosition] {
    zip(series, totals).map { (instrument: InstrumentID, total: Quantity) -> MovedPosition in
      MovedPosition(instrument: instrument, quantity: Quantity(clamping: Int128(total) - Int128(lots[instrument] ?? 0)))
    }.filter { $0.quantity != 0 }
  }
}
