// An owner's daily turnover, which sets its fee tier.

public import Ledger
public import Primitives
public import Wire

/// Days of market time since 1970.
public typealias DayNumber = UInt32

/// F1: what an owner turned over on days before its last one, as far as it may still count.
public struct TurnoverRecord: TableRecord {
  public struct Day: Hashable, Sendable, WireCodable {
    public var day: DayNumber
    public var amount: Amount

    package init(day: DayNumber, amount: Amount) {
      self.day = day
      self.amount = amount
    }
    public func encode(to writer: inout WireWriter) {
      writer.write(day)
      writer.write(amount)
    }
    public init(from reader: inout WireReader) throws(WireError) {
      day = try reader.read()
      amount = try reader.read()
    }
  }

  /// Ascending.
  public var days: [Day]

  package init(days: [Day]) { self.days = days }
  public func encode(to writer: inout WireWriter) { writer.write(days) }
  public init(from reader: inout WireReader) throws(WireError) {
    days = try reader.readArray(limit: Int(FeeSchedule.maxDays))
  }
}
