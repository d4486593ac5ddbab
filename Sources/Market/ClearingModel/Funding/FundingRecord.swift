// All that the state keeps about a perpetual beside its record as an instrument. It exists from the listing to the delisting.

public import Ledger
public import Primitives
public import Wire

public struct FundingRecord: TableRecord, Hashable {
  /// The stored total is a million times finer than a price, so that five seconds of a cheap coin's funding are not lost.
  private static let unitsPerPriceUnit: Int64 = 1_000_000
  /// The total stops at the highest price, in either direction. A booked price is then at most twice that, and no value of an
  /// account leaves 64 bits.
  private static let exactTotalMax: Int64 = Limits.maxPrice * unitsPerPriceUnit

  /// What one long contract has paid, in 1e-12 USD.
  private var exactTotal: Int64 = 0
  /// The rate of the last period that has ended.
  public private(set) var rate: FundingRate = .zero
  /// The running period. There is none before the first index after the listing, and none once trading has ended.
  public package(set) var period: FundingPeriod?
  /// The real time at which trading ended or, once the perpetual has settled, at which it did (PERP-9).
  public private(set) var endedAt: Timestamp?

  package init() {}

  /// The total that everybody uses. It is cut towards zero, to a whole amount for a lot (PERP-4).
  public var total: FundingTotal { FundingTotal(perLot: exactTotal / (Self.unitsPerPriceUnit * Limits.pricePerLot)) }

  /// Adds the payment of a period that has lasted so much market time (PERP-4).
  package mutating func accrue(_ rate: FundingRate, on mark: Price, over elapsed: Timestamp) {
    let sum = Int128(exactTotal) + rate.payment(on: mark, over: elapsed)
    exactTotal = Int64(min(max(sum, Int128(-Self.exactTotalMax)), Int128(Self.exactTotalMax)))
    self.rate = rate
  }

  /// Stops the funding for good. The running period pays nothing.
  package mutating func end(at now: Timestamp) {
    period = nil
    endedAt = now
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(exactTotal)
    writer.write(rate)
    writer.write(period)
    writer.write(endedAt != nil)
    if let endedAt { writer.write(endedAt) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    exactTotal = try reader.read()
    rate = try FundingRate(from: &reader)
    period = try reader.readOptional()
    if try reader.readBool() { endedAt = try reader.read(Timestamp.self) }
    guard exactTotal.magnitude <= Self.exactTotalMax.magnitude, endedAt ?? 0 >= 0 else {
      throw reader.invalid("funding record")
    }
  }
}
