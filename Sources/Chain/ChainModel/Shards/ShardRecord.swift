// What the anchor knows of one shard.

package import ClearingModel
public import Ledger
public import Primitives
import Sodium
public import Wire

/// A shard passes through these in order. One that is never bonded goes straight to `finished`.
public enum ShardStatus: UInt8, Sendable, CaseIterable, WireByte {
  /// Admitted; a quorum of its committee has yet to post bonds.
  case bonding
  case open
  /// Nothing more is posted. Posted checkpoints are still decided.
  case closed
  /// The closing marks are stored, and the anchor's validators vote on the payouts.
  case valuing
  /// Owners can claim their payouts.
  case finished

  /// Whether the shard holds one of the anchor's places.
  public var isActive: Bool { self != .valuing && self != .finished }
}

public enum ShardClosure: UInt8, Sendable, CaseIterable, WireByte {
  /// SHARD-9: a checkpoint was found invalid.
  case invalid
  /// SHARD-9: a dispute had no verdict in time.
  case undecided
  /// SHARD-10: a notice went unanswered.
  case halted
  /// SHARD-10: disputes or load kept the shard from answering for too long, or its queue overflowed.
  case congested
  /// SHARD-3: the anchor resumed under a new genesis.
  case anchorResumed
  /// SHARD-1: its committee did not post bonds in time.
  case unbonded
}

/// All cash that has entered and left a shard's vault.
public struct Vault: Hashable, Sendable, WireCodable {
  public package(set) var deposited: Amount = 0
  /// Lost bonds, less a challenger's reward.
  public package(set) var slashed: Amount = 0
  /// To owners.
  public package(set) var paid: Amount = 0
  /// To the anchor's insurance fund.
  public package(set) var surplus: Amount = 0

  package init() {}

  /// The most that payouts may add up to.
  public var entered: Amount { deposited &+ slashed }
  public var balance: Amount { entered &- paid &- surplus }

  public func encode(to writer: inout WireWriter) {
    for amount in [deposited, slashed, paid, surplus] { writer.write(amount) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    deposited = try reader.read()
    slashed = try reader.read()
    paid = try reader.read()
    surplus = try reader.read()
  }
}

/// A checkpoint that has reached a phase, and how many messages it says were executed.
public struct CheckpointMark: Hashable, Sendable, WireCodable {
  public private(set) var number: UInt64 = 0
  public private(set) var messagesExecuted: UInt64 = 0

  package init() {}

  package init(_ checkpoint: ShardCheckpoint) {
    number = checkpoint.number
    messagesExecuted = checkpoint.messagesExecuted
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(number)
    writer.write(messagesExecuted)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    number = try reader.readOrdinal()
    messagesExecuted = try reader.readOrdinal()
  }
}

/// Never deleted. All times are the anchor's running time.
public struct ShardRecord: TableRecord {
  public let terms: ShardTerms
  public package(set) var status: ShardStatus = .bonding
  /// Set from `closed` on.
  public package(set) var closure: ShardClosure?
  /// When the status began; while `closed`, when the last checkpoint was decided.
  public package(set) var since: Timestamp

  /// The newest checkpoint that has reached each phase: accepted <= posted <= signed.
  public package(set) var signed: CheckpointMark = CheckpointMark()
  public package(set) var posted: CheckpointMark = CheckpointMark()
  public package(set) var accepted: CheckpointMark = CheckpointMark()
  /// Challenges so far, decided or not.
  public package(set) var challenges: UInt64 = 0

  /// The number of the next message.
  public package(set) var messagesSent: UInt64 = 0
  package var lastSentAt: Timestamp = 0
  public package(set) var haltClock: HaltClock = HaltClock()
  /// The anchor's group key, and the number of the first message sent under it if it has replaced another.
  var anchorKey: PublicKey?
  var firstMessageAfterRekey: UInt64?

  public package(set) var vault: Vault = Vault()
  public package(set) var allowance: RefillingAllowance
  /// Of the anchor's validators. Each choice is `ShardRecord.choice(for:)` of a root.
  public package(set) var payoutVotes: Ballot = Ballot()
  /// The roots that `payoutVotes` name.
  package var payoutCandidates: [SumTree.Node] = []
  /// The root of the `PayoutTree`, once `finished`.
  public package(set) var payouts: SumTree.Node?

  package init(terms: ShardTerms, at runningTime: Timestamp) {
    self.terms = terms
    since = runningTime
    allowance = RefillingAllowance(perDay: terms.dailyAllowance, at: runningTime)
  }

  public var id: Digest { terms.chain }

  /// The numbers of the messages that the anchor holds: all that the last accepted checkpoint had not executed.
  public var queue: Range<UInt64> { min(accepted.messagesExecuted, messagesSent)..<messagesSent }

  /// What the anchor charges now for a deposit or forced action. It goes to the insurance fund.
  public var messageFee: Amount {
    queue.count < ShardLimits.freeMessagesMax ? 0 : CongestionFee.packet.amount(taken: UInt64(queue.count))
  }

  /// Messages below this number are answered in a posted checkpoint, or their halt clock is running.
  public var messagesNoticed: UInt64 { haltClock.notices.last?.messages ?? posted.messagesExecuted }

  /// SHARD-10: disputes or load have left the shard hardly a place for another checkpoint.
  package var isCongested: Bool { posted.number - accepted.number >= ShardLimits.congestedCheckpointsMin }

  public static func choice(for root: SumTree.Node) -> Digest { Blake2b.hash(root.wireBytes) }

  /// SHARD-10: a shard that has executed nothing since the anchor replaced its key may have been unable to follow.
  package var owesHaltPenalty: Bool {
    closure == .halted && (firstMessageAfterRekey.map { accepted.messagesExecuted > $0 } ?? true)
  }

  package func requireOpen() throws(Rejection) {
    guard status == .open else { throw Rejection(status == .bonding ? .notBonded : .shardClosed) }
  }

  package mutating func enter(_ next: ShardStatus, at runningTime: Timestamp) {
    status = next
    since = runningTime
  }

  package mutating func follow(anchorKey key: PublicKey?) {
    guard let key, key != anchorKey else { return }
    if anchorKey != nil { firstMessageAfterRekey = messagesSent }
    anchorKey = key
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(terms)
    writer.write(status)
    writer.write(closure)
    writer.write(since)
    for mark in [signed, posted, accepted] { writer.write(mark) }
    writer.write(challenges)
    writer.write(messagesSent)
    writer.write(lastSentAt)
    writer.write(haltClock)
    writer.write(anchorKey)
    writer.write(firstMessageAfterRekey != nil)
    if let firstMessageAfterRekey { writer.write(firstMessageAfterRekey) }
    writer.write(vault)
    writer.write(allowance)
    writer.write(payoutVotes)
    writer.write(payoutCandidates)
    writer.write(payouts)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    terms = try ShardTerms(from: &reader)
    status = try ShardStatus(from: &reader)
    closure = try reader.readOptional()
    since = try reader.read()
    signed = try CheckpointMark(from: &reader)
    posted = try CheckpointMark(from: &reader)
    accepted = try CheckpointMark(from: &reader)
    challenges = try reader.readOrdinal()
    messagesSent = try reader.readOrdinal()
    lastSentAt = try reader.read()
    haltClock = try HaltClock(from: &reader)
    anchorKey = try reader.readOptional()
    firstMessageAfterRekey = try reader.readBool() ? try reader.readOrdinal() : nil
    vault = try Vault(from: &reader)
    allowance = try RefillingAllowance(from: &reader)
    payoutVotes = try Ballot(from: &reader)
    payoutCandidates = try reader.readArray(limit: NetworkLimits.maxValidators)
    payouts = try reader.readOptional()
  }
}
