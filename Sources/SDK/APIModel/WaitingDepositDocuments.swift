// Deposits that wait for their credit, as documents (CUSTODY-13).

public import Primitives

/// A deposit that the custodian has booked, but that is in no balance yet.
public struct WaitingDepositDocument: Codable, Sendable {
  public var reference: HashText
  /// Null if a program has booked it with a reference of its own.
  @Nullable public var number: UInt64?
  public var account: HashText
  public var amount: DecimalText
  /// When it is credited, unless it is stopped first. An outage moves this time.
  public var due: TimeText

  public init(reference: Digest, account: AccountID, amount: Amount, due: Timestamp) {
    self.reference = reference.hex
    if case (0, 0, 0, let number) = reference.words, number < ordinalLimit { self.number = number }
    self.account = account.hex
    self.amount = money(amount)
    self.due = ISO8601.format(due)
  }
}

/// One page of the waiting deposits.
public struct WaitingDepositsDocument: Codable, Sendable {
  /// Ascending by reference.
  public var deposits: [WaitingDepositDocument]
  /// The `cursor` of the next page, or null on the last one.
  @Nullable public var next: HashText?
  /// The largest deposit that a lone custodian could credit at once now. Null where no deposit waits: with funding sources, on a
  /// shard, and before protocol version 7.
  @Nullable public var allowanceLeft: DecimalText?
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText

  public init(deposits: [WaitingDepositDocument], next: Digest?, allowanceLeft: Amount?, _ point: ReadPoint) {
    self.deposits = deposits
    self.next = next?.hex
    self.allowanceLeft = allowanceLeft.map(money)
    height = point.height
    stateRoot = point.stateRoot
    consistency = point.consistency
  }
}
