// Withdrawals, and what an account has withdrawn in a day (CUSTODY-5 to CUSTODY-8).

public import Ledger
public import Primitives
public import Wire

/// A withdrawal that is not closed yet.
public struct WithdrawalRecord: TableRecord {
  public var account: AccountID
  public var amount: Amount
  /// Where to pay, as the source understands it.
  public var destination: [UInt8]
  public var height: Height
  /// Who pays; 0 where the custodian does.
  public var source: SourceID
  /// Real times: of the request, and from when and until when it may be paid.
  public var requested: Timestamp
  public var payableFrom: Timestamp
  public var payableUntil: Timestamp

  /// RESUME-6: a held withdrawal is payable from this time, which no block reaches, plus the rest of its delay.
  public static let heldFrom: Timestamp = 9_000_000_000 * Duration64.second

  public var isHeld: Bool { payableFrom >= Self.heldFrom }

  /// CUSTODY-6: from then on nobody can take it back, so whoever sees it in a state of this time or later may pay.
  public func isAuthorised(at time: Timestamp) -> Bool { time >= payableFrom }

  public func encode(to writer: inout WireWriter) {
    writer.write(account)
    writer.write(amount)
    writer.write(bytes: destination)
    writer.write(height)
    writer.write(source)
    for time in [requested, payableFrom, payableUntil] { writer.write(time) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    account = try reader.readBytes32()
    amount = try reader.read()
    destination = try reader.readBytes(limit: Limits.maxDestination)
    height = try reader.read()
    source = try reader.read()
    requested = try reader.read()
    payableFrom = try reader.read()
    payableUntil = try reader.read()
  }

  package init(
    account: AccountID, amount: Amount, destination: [UInt8], height: Height, source: SourceID, requested: Timestamp,
    payableFrom: Timestamp, payableUntil: Timestamp
  ) {
    self.account = account
    self.amount = amount
    self.destination = destination
    self.height = height
    self.source = source
    self.requested = requested
    self.payableFrom = payableFrom
    self.payableUntil = payableUntil
  }
}

/// CUSTODY-5: an owner's open withdrawals, and what left in the last day on which anything did. Under the account of
/// what is set aside stands the sum of all.
public struct OutflowRecord: TableRecord, Hashable {
  public var open: UInt32 = 0
  public var day: DayNumber = 0
  public var amount: Amount = 0

  package init() {}

  package func amount(on day: DayNumber) -> Amount { self.day == day ? amount : 0 }

  public func encode(to writer: inout WireWriter) {
    writer.write(open)
    writer.write(day)
    writer.write(amount)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    open = try reader.read()
    day = try reader.read()
    amount = try reader.read()
  }
}
