// The stored gaps of an underlying (DSR-5). What can change in any round is kept apart from what changes once a day.

public import Ledger
public import Primitives
public import Wire

/// The key of all three tables.
public struct UnderlyingKey: TableKey {
  public let underlying: UInt8

  public init(_ underlying: UInt8) { self.underlying = underlying }

  public var tableHash: Int { Int(underlying) }

  public func encode(to writer: inout WireWriter) { writer.write(underlying) }

  public init(from reader: inout WireReader) throws(WireError) { underlying = try reader.read() }
}

/// A long gap that has not ended.
public struct OpenGap: Hashable, Sendable, WireCodable {
  /// The last counted round.
  public let since: RoundNumber
  /// Validators that have led a block since the gap became long, in order of appearance; at most f+1.
  public internal(set) var witnesses: [PublicKey] = []

  init(since: RoundNumber) { self.since = since }

  public func encode(to writer: inout WireWriter) {
    writer.write(since)
    writer.write(witnesses)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    since = try reader.readOrdinal()
    witnesses = try reader.readArray(limit: NetworkLimits.maxValidators)
  }
}

/// The current day of an underlying. Rounds that follow each other within a day do not change it.
public struct GapRecord: TableRecord, Hashable {
  /// The round with which the record began.
  public let firstRound: RoundNumber
  /// The day of the last counted round.
  public internal(set) var today: OutageDay
  /// Nil if the index's last completed round was counted, and no block has come more than 16 s after it.
  public internal(set) var open: OpenGap?

  init(firstRound: RoundNumber) {
    self.firstRound = firstRound
    today = OutageDay(number: OutageDay.number(of: firstRound))
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(firstRound)
    writer.write(today)
    writer.write(open)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    firstRound = try reader.readOrdinal()
    today = try OutageDay(from: &reader)
    open = try reader.readOptional()
  }
}

/// The days of the window before `GapRecord.today` that have late seconds, oldest first.
public struct GapHistoryRecord: TableRecord, Hashable {
  public let days: [OutageDay]

  init(days: [OutageDay]) { self.days = days }

  public func encode(to writer: inout WireWriter) { writer.write(days) }

  public init(from reader: inout WireReader) throws(WireError) {
    days = try reader.readArray(limit: Int(OutageLimits.windowDays) - 1)
  }
}
