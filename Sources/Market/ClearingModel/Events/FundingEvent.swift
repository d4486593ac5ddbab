// A change of a perpetual's funding total (PERP-4).
//
// No cash moves. Each long lot loses `change` and each short lot gains it, so these events and an account's fills give its
// funding. Trades that follow the event are booked with the new total. A listing begins at a total of zero.
//
// One without a change, and with a rate of zero, only states the total again before a position moves between one owner's accounts.

public import Primitives
public import Wire

public struct FundingEvent: Hashable, Sendable, WireCodable {
  public let instrument: InstrumentID
  public let total: FundingTotal
  /// The total before the event.
  public let previous: FundingTotal
  /// The mark and the rate of the period that has just ended. The change may also have what earlier periods left to rounding.
  public let mark: Price
  public let rate: FundingRate

  public init(instrument: InstrumentID, total: FundingTotal, previous: FundingTotal, mark: Price, rate: FundingRate) {
    self.instrument = instrument
    self.total = total
    self.previous = previous
    self.mark = mark
    self.rate = rate
  }

  /// What one long lot has paid.
  public var change: Amount { total.perLot &- previous.perLot }

  public func encode(to writer: inout WireWriter) {
    writer.write(instrument)
    writer.write(total.perLot)
    writer.write(previous.perLot)
    writer.write(mark)
    writer.write(rate)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    instrument = try InstrumentID(from: &reader)
    total = FundingTotal(perLot: try reader.read())
    previous = FundingTotal(perLot: try reader.read())
    mark = try reader.read()
    rate = try FundingRate(from: &reader)
  }
}
