// The keys of the tables of private books, and the names under which their records are proven.

public import Ledger
public import Wire
public import ZeroKnowledge

public struct PrivateBookKey: TableKey {
  public var book: BookID

  public init(_ book: BookID) { self.book = book }

  public var tableHash: Int { Int(book) }
  public func encode(to writer: inout WireWriter) { writer.write(book) }
  public init(from reader: inout WireReader) throws(WireError) { book = try reader.read() }
}

public struct SeatKey: TableKey {
  public var book: BookID
  public var seat: SeatNumber

  public init(_ book: BookID, _ seat: SeatNumber) {
    self.book = book
    self.seat = seat
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(book)
    writer.write(seat)
  }

  public init(from reader: inout WireReader) throws(WireError) { self.init(try reader.read(), try reader.read()) }
}

public struct PartKey: TableKey {
  public var book: BookID
  public var index: UInt8

  public init(_ book: BookID, _ index: UInt8) {
    self.book = book
    self.index = index
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(book)
    writer.write(index)
  }

  public init(from reader: inout WireReader) throws(WireError) { self.init(try reader.read(), try reader.read()) }
}

extension RecordName {
  public static func book(_ book: BookID) -> RecordName { RecordName(BookRecord.table, PrivateBookKey(book)) }

  public static func seat(_ seat: SeatNumber, of book: BookID) -> RecordName {
    RecordName(SeatRecord.table, SeatKey(book, seat))
  }

  public static func sheet(of book: BookID) -> RecordName { RecordName(SheetRecord.table, PrivateBookKey(book)) }

  public static var batchQueue: RecordName { RecordName(BatchQueue.table, SingletonKey()) }

  public static func batchPart(_ index: UInt8, of book: BookID) -> RecordName {
    RecordName(BatchPart.table, PartKey(book, index))
  }
}
