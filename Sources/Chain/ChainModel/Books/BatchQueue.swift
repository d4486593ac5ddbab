// ZK-8: the network's one queue of batches, which gives nodes time to verify each.

public import Ledger
public import Primitives
public import Wire
public import ZeroKnowledge

/// A complete batch that waits for its verdict.
public struct PendingBatch: Hashable, Sendable, WireCodable {
  public var book: BookID
  public var sheet: UInt64
  /// Block time at which the last part arrived.
  public var admitted: Timestamp
  /// Block time.
  public var due: Timestamp
  public var parts: UInt8
  /// Of the chain, the book, the sheet's number and the batch's bytes.
  public var digest: Digest
  /// A voided batch has lost its parts and keeps its place.
  public var isVoid: Bool = false

  public init(book: BookID, sheet: UInt64, admitted: Timestamp, due: Timestamp, parts: UInt8, digest: Digest) {
    self.book = book
    self.sheet = sheet
    self.admitted = admitted
    self.due = due
    self.parts = parts
    self.digest = digest
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(book)
    writer.write(sheet)
    writer.write(admitted)
    writer.write(due)
    writer.write(parts)
    writer.write(digest)
    writer.write(isVoid)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      book: try reader.read(), sheet: try reader.read(), admitted: try reader.read(), due: try reader.read(),
      parts: try reader.read(), digest: try reader.readBytes32())
    isVoid = try reader.readBool()
  }
}

public struct BatchQueue: TableRecord, Hashable {
  public static let table: TableID = TableID(123)

  /// In order of due time, with at most one for each book.
  public var pending: [PendingBatch] = []
  public var lastDue: Timestamp = 0

  public init() {}

  public func encode(to writer: inout WireWriter) {
    writer.write(pending)
    writer.write(lastDue)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    pending = try reader.readArray(limit: BookLimits.numbers)
    lastDue = try reader.read()
  }
}
