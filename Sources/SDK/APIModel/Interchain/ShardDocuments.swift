// An anchor's shards, and a shard's link to its anchor, as documents. Deadlines are given as running time left, because a halt of
// the anchor postpones them.

public import ChainModel
public import ClearingModel
import Ledger
public import Primitives

public struct ShardTermsDocument: Codable, Sendable {
  /// What an approval names.
  public var hash: HashText
  public var genesisRoot: HashText
  /// The keys of the shard's first validators.
  public var committee: [HashText]
  public var bond: DecimalText
  public var stake: DecimalText
  public var dailyAllowance: DecimalText
  public var segmentMilliseconds: Int64
  public var challengeMilliseconds: Int64
  public var tickMilliseconds: Int64
  public var haltMilliseconds: Int64
  public var verdictMilliseconds: Int64

  init(_ terms: ShardTerms) {
    hash = terms.hash.hex
    genesisRoot = terms.genesisRoot.hex
    committee = terms.committee.map(\.hex)
    bond = money(terms.bond)
    stake = money(terms.stake)
    dailyAllowance = money(terms.dailyAllowance)
    segmentMilliseconds = terms.periods.segment / Duration64.millisecond
    challengeMilliseconds = terms.periods.challenge / Duration64.millisecond
    tickMilliseconds = terms.periods.tick / Duration64.millisecond
    haltMilliseconds = terms.periods.halt / Duration64.millisecond
    verdictMilliseconds = terms.periods.verdict / Duration64.millisecond
  }
}

/// The fields from hash to `messagesExecuted` are null until a quorum has signed. The height and time are the shard's.
public struct ShardCheckpointDocument: Codable, Sendable {
  public var number: UInt64
  /// - Values: signing, signed, posted, challenged, accepted, void
  public var state: String
  @Nullable public var hash: HashText?
  @Nullable public var height: UInt64?
  @Nullable public var time: TimeText?
  @Nullable public var stateRoot: HashText?
  @Nullable public var messagesExecuted: UInt64?
  public var signers: [HashText]
  public var attestations: Int
  @Nullable public var challenger: HashText?
  public var validVerdicts: Int
  public var invalidVerdicts: Int
  /// Running time left of the challenge period or the verdict period.
  @Nullable public var millisecondsLeft: Int64?

  init(_ number: UInt64, _ record: CheckpointRecord, of shard: ShardRecord, runningTime: Timestamp) {
    self.number = number
    state = "\(record.phase)"
    signers = (record.checkpoint == nil ? record.signatures.voters : record.signers).map(\.hex)
    attestations = record.attestations.votes.count
    validVerdicts = record.verdicts.voters(for: Ballot.yes).count
    invalidVerdicts = record.verdicts.voters(for: Ballot.no).count
    hash = record.checkpoint?.hash.hex
    height = record.checkpoint?.height
    time = record.checkpoint.map { ISO8601.format($0.time) }
    stateRoot = record.checkpoint?.stateRoot.hex
    messagesExecuted = record.checkpoint?.messagesExecuted
    challenger = record.challenger?.hex
    let deadline: Timestamp? =
      switch record.phase {
      case .posted: record.postedAt.saturatingAdding(shard.terms.periods.challenge)
      case .challenged where number == shard.accepted.number + 1:
        record.disputedAt.saturatingAdding(shard.terms.periods.verdict)
      default: nil
      }
    millisecondsLeft = deadline.map { max(0, $0.subtracting(runningTime) ?? 0) / Duration64.millisecond }
  }
}

/// What the status and the list of shards say about one shard.
public struct ShardSummary: Codable, Sendable {
  /// The shard's chain ID.
  public var id: HashText
  public var name: String
  /// - Values: bonding, open, closed, valuing, finished
  public var state: String
  /// - Values: invalid, undecided, halted, congested, anchorResumed, unbonded
  @Nullable public var closure: String?
  /// Its balance.
  public var vault: DecimalText
  /// The number of the newest signed checkpoint; posted and accepted likewise.
  public var signed: UInt64
  public var posted: UInt64
  public var accepted: UInt64
  /// Challenged checkpoints that are not decided.
  public var disputes: [UInt64]
  public var messagesSent: UInt64
  /// By the last accepted checkpoint.
  public var messagesExecuted: UInt64
  /// Running time left to answer a notice; null without one.
  @Nullable public var haltsInMilliseconds: Int64?
  /// Less than half of the halt period is left.
  public var nearHalt: Bool

  public init(_ record: ShardRecord, in registry: some ShardReader, runningTime: Timestamp) {
    id = record.id.hex
    name = record.terms.name
    state = "\(record.status)"
    vault = money(record.vault.balance)
    (signed, posted, accepted) = (record.signed.number, record.posted.number, record.accepted.number)
    disputes = stride(from: record.accepted.number + 1, through: record.posted.number, by: 1).filter {
      registry.checkpoint(record.id, number: $0)?.phase == .challenged
    }
    messagesSent = record.messagesSent
    messagesExecuted = record.accepted.messagesExecuted
    let left: Timestamp? = record.status == .open ? record.haltClock.timeLeft(at: runningTime) : nil
    nearHalt = left.map { $0 < record.terms.periods.halt / 2 } ?? false
    haltsInMilliseconds = left.map { $0 / Duration64.millisecond }
    closure = record.closure.map { "\($0)" }
  }
}

public struct ShardDocument: Codable, Sendable {
  /// All cash that has entered and left the vault.
  public struct Flows: Codable, Sendable {
    public var deposited: DecimalText
    public var slashed: DecimalText
    public var paid: DecimalText
    /// To the anchor's insurance fund.
    public var surplus: DecimalText
  }

  public struct Bond: Codable, Sendable {
    public var key: HashText
    public var account: HashText
    public var amount: DecimalText
  }

  public struct Mark: Codable, Sendable {
    public var instrument: String
    public var price: DecimalText
  }

  public struct Payouts: Codable, Sendable {
    public var root: HashText
    /// Of all entitlements, including what was paid before the closure.
    public var total: DecimalText
  }

  public var shard: ShardSummary
  public var terms: ShardTermsDocument
  public var flows: Flows
  public var allowanceLeft: DecimalText
  /// Of a deposit or forced action sent now.
  public var messageFee: DecimalText
  /// Since the shard was admitted.
  public var challenges: UInt64
  /// Those that are neither released nor lost.
  public var bonds: [Bond]
  /// The last accepted ones and all later ones, ascending.
  public var checkpoints: [ShardCheckpointDocument]
  /// Null until the shard has closed and its checkpoints are decided.
  @Nullable public var closingMarks: [Mark]?
  public var payoutVotes: Int
  /// The total includes what was paid before the closure.
  @Nullable public var payouts: Payouts?
  /// With owner: all that the vault has paid that owner.
  public var paid: DecimalText?
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText

  /// Without `closingMarks`, which may be many: see `add`.
  public init(
    _ record: ShardRecord, in registry: some ShardReader, owner: AccountID?, runningTime: Timestamp, at point: ReadPoint
  ) {
    let vault: Vault = record.vault
    shard = ShardSummary(record, in: registry, runningTime: runningTime)
    terms = ShardTermsDocument(record.terms)
    flows = Flows(
      deposited: money(vault.deposited), slashed: money(vault.slashed), paid: money(vault.paid),
      surplus: money(vault.surplus))
    allowanceLeft = money(record.allowance.available(at: runningTime))
    messageFee = money(record.messageFee)
    challenges = record.challenges
    bonds = registry.bonds(of: record.id).map {
      Bond(key: $0.key.hex, account: $0.bond.account.hex, amount: money($0.bond.amount))
    }
    let first: UInt64 = record.accepted.number.subtracting(ShardLimits.acceptedCheckpointsKept) ?? 0
    checkpoints = (first...record.accepted.number + ShardLimits.undecidedCheckpointsMax + 1).compactMap { number in
      registry.checkpoint(record.id, number: number).map {
        ShardCheckpointDocument(number, $0, of: record, runningTime: runningTime)
      }
    }
    payoutVotes = record.payoutVotes.votes.count
    paid = owner.map { money(registry.paid(record.id, owner: $0)) }
    (height, stateRoot, consistency) = (point.height, point.stateRoot, point.consistency)
    payouts = record.payouts.map { Payouts(root: $0.name.hex, total: money($0.sum)) }
  }

  public mutating func add(_ marks: ClosingMarks?, underlyings: [UnderlyingTerms]) {
    closingMarks = marks?.marks.map {
      Mark(instrument: InstrumentName.format($0.instrument, underlyings: underlyings), price: money($0.price))
    }
  }
}

/// A shard's link to its anchor.
public struct HomeDocument: Codable, Sendable {
  /// The anchor's chain ID.
  public var anchor: HashText
  public var messagesExecuted: UInt64
  /// The anchor's time in the delivery of the newest prices.
  @Nullable public var anchorTime: TimeText?
  /// The sum of all deposits.
  public var received: DecimalText
  /// By all owners.
  public var sentHome: DecimalText
  /// With owner: all that this owner has sent home.
  public var ownerSentHome: DecimalText?

  public init(_ home: some HomeReader, anchor: Digest, owner: AccountID? = nil) {
    let record: HomeRecord = home.record
    self.anchor = anchor.hex
    messagesExecuted = record.messagesExecuted
    received = money(record.received)
    sentHome = money(record.sentHome)
    ownerSentHome = owner.map { money(home.sentHome(by: $0)) }
    anchorTime = record.anchorTime == 0 ? nil : ISO8601.format(record.anchorTime)
  }
}

public struct ShardsDocument: Codable, Sendable {
  /// A registration that a quorum has yet to approve.
  public struct Proposal: Codable, Sendable {
    public var id: HashText
    public var name: String
    public var terms: ShardTermsDocument
    public var proposer: HashText
    public var approvals: [HashText]
  }

  /// The newest 64, in order of admission.
  public var shards: [ShardSummary]
  /// A registration that a quorum has yet to approve.
  public var proposals: [Proposal]
  /// Null unless this network is a shard.
  @Nullable public var home: HomeDocument?
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText

  public init(_ registry: some ShardReader, home: HomeDocument?, runningTime: Timestamp, at point: ReadPoint) {
    shards = registry.listed.map { ShardSummary($0, in: registry, runningTime: runningTime) }
    proposals = registry.directory.proposals.compactMap { registry.proposal($0.id) }.map {
      Proposal(
        id: $0.terms.chain.hex, name: $0.terms.name, terms: ShardTermsDocument($0.terms), proposer: $0.proposer.hex,
        approvals: $0.approvals.voters.map(\.hex))
    }
    (height, stateRoot, consistency) = (point.height, point.stateRoot, point.consistency)
    self.home = home
  }
}
