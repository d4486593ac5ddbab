// The audit trail's entries for private books. Money and positions that they move have their usual events.

public import Primitives
public import Wire

public struct PrivateBookEvent: Hashable, Sendable, WireCodable {
  public enum Kind: UInt8, Sendable, CaseIterable, WireByte {
    case created = 0
    case admitted = 1
    case deposited = 2
    case funded = 3
    case hedged = 4
    case sheetTaken = 5
    case batchQueued = 6
    case batchCommitted = 7
    case batchRefused = 8
    case seatOpened = 9
    case noticeGiven = 10
    case termSettled = 11
    case paid = 12

    case closed = 20
    case seatsFixed = 21
    case seatClaimed = 22
    case remainderPaid = 23
  }

  public var kind: Kind
  public var book: UInt8
  public var seat: UInt32
  /// Of the sheet, batch or term, or the reason for a closure, depending on the kind.
  public var number: UInt64
  public var account: AccountID
  public var amount: Amount
  public var reason: RejectionCode?

  public init(
    _ kind: Kind, book: UInt8, seat: UInt32 = 0, number: UInt64 = 0, account: AccountID = .zero, amount: Amount = 0,
    reason: RejectionCode? = nil
  ) {
    self.kind = kind
    self.book = book
    self.seat = seat
    self.number = number
    self.account = account
    self.amount = amount
    self.reason = reason
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(kind)
    writer.write(book)
    writer.write(seat)
    writer.write(number)
    writer.write(account)
    writer.write(amount)
    writer.write(reason)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    kind = try Kind(from: &reader)
    book = try reader.read()
    seat = try reader.read()
    number = try reader.read()
    account = try reader.readBytes32()
    amount = try reader.read()
    reason = try reader.readOptional()
  }
}
