// ZK-13 and ZK-14: what a closed book keeps once its seats are fixed.

public import Interchain
public import Ledger
public import Primitives
public import Wire
public import ZeroKnowledge

public struct ClosureRecord: TableRecord, Hashable {
  public static let table: TableID = TableID(126)

  /// Per lot of each series: the marks or payoffs at which every seat is valued.
  public var marks: [Amount]
  /// Running time. The claim period starts here, because no seat can be claimed earlier.
  public var fixedAt: Timestamp
  /// Seats that nobody has opened yet.
  public var unopened: UInt32
  /// What seats that are still owed something have received, ascending by seat.
  public var paid: [PartPayment] = []
  /// The pool's cash after the last distribution; nil if there was none, or a seat has been opened since.
  public var leftover: Amount?

  init(marks: [Amount], fixedAt: Timestamp, unopened: UInt32) {
    self.marks = marks
    self.fixedAt = fixedAt
    self.unopened = unopened
  }

  /// The net equity of the unopened seats, which the totals give, or zero if it is negative.
  public func unopenedEquity(of book: BookRecord) -> Int128 {
    max(0, zip(book.lots, marks).reduce(book.cash + book.netDeposits) { $0 + Int128($1.0) * Int128($1.1) })
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(numbers: marks)
    writer.write(fixedAt)
    writer.write(unopened)
    writer.write(paid)
    writer.write(optional: leftover)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    marks = try reader.readNumbers(limit: BookLimits.series)
    fixedAt = try reader.read()
    unopened = try reader.read()
    paid = try reader.readArray(limit: BookLimits.seats)
    leftover = try reader.readOptionalNumber()
  }
}

public struct PartPayment: Hashable, Sendable, WireCodable {
  public var seat: SeatNumber
  public var amount: Int128

  init(seat: SeatNumber, amount: Int128) {
    self.seat = seat
    self.amount = amount
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(seat)
    writer.write(amount)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(seat: try reader.read(), amount: try reader.read())
    guard amount > 0 else { throw reader.invalid("part payment") }
  }
}

extension RecordName {
  public static func closure(of book: BookID) -> RecordName { RecordName(ClosureRecord.table, PrivateBookKey(book)) }
}
