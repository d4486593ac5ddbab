// The audit trail's entries for swaps, links and shards. Money and positions that they move have their usual events.

public import Primitives
public import Wire

public struct InterchainEvent: Hashable, Sendable, WireCodable {
  public enum Kind: UInt8, Sendable, CaseIterable, WireByte {
    case swapLocked = 0
    case swapClaimed = 1
    case swapRefunded = 2

    case linkOpened = 10
    case linkConnected = 11
    case linkStopped = 12
    case linkLimited = 13
    case linkRekeyed = 14
    case packetSent = 15
    case packetAccepted = 16
    case packetRefused = 17
    case packetSettled = 18
    case packetConceded = 19
    case parcelCollected = 20

    case shardAdmitted = 30
    case shardBondPosted = 31
    case shardBondReleased = 32
    case shardBondSlashed = 33
    case shardMessageSent = 34
    case shardMessageExecuted = 35
    case sentHome = 36
    case checkpointSigned = 37
    case checkpointPosted = 38
    case checkpointChallenged = 39
    case checkpointAccepted = 40
    case checkpointReverted = 41
    case shardClosed = 42
    case shardValued = 43
    case shardPaid = 44
  }

  public var kind: Kind
  /// The lock's hash, the link or the shard.
  public var subject: Digest
  /// Of the packet, message or checkpoint.
  public var number: UInt64
  public var account: AccountID
  public var amount: Amount
  /// A preimage, a transaction's hash or a checkpoint's hash, depending on the kind.
  public var detail: Digest
  public var reason: RejectionCode?

  public init(
    _ kind: Kind, subject: Digest, number: UInt64 = 0, account: AccountID = .zero, amount: Amount = 0,
    detail: Digest = .zero, reason: RejectionCode? = nil
  ) {
    self.kind = kind
    self.subject = subject
    self.number = number
    self.account = account
    self.amount = amount
    self.detail = detail
    self.reason = reason
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(kind)
    writer.write(subject)
    writer.write(number)
    writer.write(account)
    writer.write(amount)
    writer.write(detail)
    writer.write(reason)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    kind = try Kind(from: &reader)
    subject = try reader.readBytes32()
    number = try reader.read()
    account = try reader.readBytes32()
    amount = try reader.read()
    detail = try reader.readBytes32()
    reason = try reader.readOptional()
  }
}
