// The record of an owner's open locks.

public import Ledger
public import Primitives
public import Wire

public struct SwapLock: Hashable, Sendable, WireCodable {
  public var hash: Digest
  /// The account that paid, and gets a refund.
  public var payer: AccountID
  public var recipient: AccountID
  public var amount: Amount
  /// Block time of the lock plus its duration. Halts only postpone a refund, so none comes before this time.
  public var earliestRefund: Timestamp
  /// The running time from which a refund is possible.
  public var deadline: Timestamp

  init(
    hash: Digest, payer: AccountID, recipient: AccountID, amount: Amount, earliestRefund: Timestamp, deadline: Timestamp
  ) {
    self.hash = hash
    self.payer = payer
    self.recipient = recipient
    self.amount = amount
    self.earliestRefund = earliestRefund
    self.deadline = deadline
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(hash)
    writer.write(payer)
    writer.write(recipient)
    writer.write(amount)
    writer.write(earliestRefund)
    writer.write(deadline)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      hash: try reader.readBytes32(), payer: try reader.readBytes32(), recipient: try reader.readBytes32(),
      amount: try reader.read(), earliestRefund: try reader.read(), deadline: try reader.read())
  }
}

/// Keyed by the owner's main account. An owner without locks has no record.
public struct SwapLocksRecord: TableRecord {
  public static let table: TableID = TableID(81)
  public static let locksMax: Int = 16

  /// Oldest first.
  public var locks: [SwapLock]

  init(locks: [SwapLock]) { self.locks = locks }

  public func encode(to writer: inout WireWriter) { writer.write(locks) }
  public init(from reader: inout WireReader) throws(WireError) { locks = try reader.readArray(limit: Self.locksMax) }
}
