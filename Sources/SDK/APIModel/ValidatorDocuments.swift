// The validator set as a document: who is in it, what it can bear, and how each of it is doing as this node sees it.

public struct ValidatorsDocument: Codable, Sendable {
  public struct Validator: Codable, Sendable {
    public var index: Int
    public var name: String
    public var publicKey: HashText
    public var address: String
    /// Declared by the operator, like the next three fields; empty if not declared.
    public var operatorName: String
    public var network: String
    public var country: String
    public var version: String
    /// The newest protocol version that its node supports; null if it is not connected.
    @Nullable public var protocolVersion: UInt32?
    public var state: String
    public var connected: Bool
    /// self, good, silent (no message for three seconds) or disconnected, as this node sees it.
    public var health: String
    /// Time since its last message.
    @Nullable public var silentMilliseconds: Double?
    /// The session's round-trip time, as measured by the kernel.
    @Nullable public var roundTripMilliseconds: Double?
    /// The minimum round-trip times to each validator that this validator reports, in committee order; null for itself
    /// and where unknown.
    public var pathsMilliseconds: [Double?]
    /// Whether it leads the current view: by rotation, or by coin once an election has named a leader.
    public var leader: Bool
    /// Number of the latest `window` final blocks that it proposed.
    public var proposed: Int
    /// Number of certificates that contain its vote. A certificate contains only the votes that arrived before it was
    /// complete.
    public var votes: Int
    /// Whether it holds a share of the group key; where `shareState` is unknown, whether it was dealt one. Null before
    /// there is a key.
    @Nullable public var share: Bool?
    /// held, missing or unknown (not connected, not reporting, asked on an observer, or no key yet) (SHARE-6).
    public var shareState: String
    /// As everybody computes it from final blocks (rules H1 to H7), unlike `health`.
    public var record: Record
    /// Its bond, in USD.
    public var bond: DecimalText
    /// Whether its key is barred from the validator set.
    public var jailed: Bool
    /// The last block of the ban, which from version 3 also lasts at least 12 hours; null if it is not jailed, or is
    /// barred permanently.
    @Nullable public var jailedThrough: UInt64?
    /// Offences that the state records for its key, including lane forks.
    public var offences: Int
    /// The key that votes in place of the identity key; absent if there is none.
    public var operatorKey: String?
    /// The key that attests deposits and payments for it; absent if there is none (ATTEST-1).
    public var attestationKey: String?
    /// True while a quorum finds it too slow to wait for its proposals, as this node hears it; otherwise absent (TUNE-11).
    public var passedOver: Bool?

    public init(
      index: Int, name: String, publicKey: String, address: String, operatorName: String, network: String,
      country: String, version: String, protocolVersion: UInt32? = nil, state: String, connected: Bool, health: String,
      silentMilliseconds: Double? = nil, roundTripMilliseconds: Double? = nil, pathsMilliseconds: [Double?],
      leader: Bool, proposed: Int, votes: Int, share: Bool? = nil, shareState: String, record: Record,
      bond: String, jailed: Bool, jailedThrough: UInt64? = nil, offences: Int, operatorKey: String? = nil,
      attestationKey: String? = nil, passedOver: Bool? = nil
    ) {
      self.passedOver = passedOver
      self.index = index
      self.name = name
      self.publicKey = publicKey
      self.address = address
      self.operatorName = operatorName
      self.network = network
      self.country = country
      self.version = version
      self.protocolVersion = protocolVersion
      self.state = state
      self.connected = connected
      self.health = health
      self.silentMilliseconds = silentMilliseconds
      self.roundTripMilliseconds = roundTripMilliseconds
      self.pathsMilliseconds = pathsMilliseconds
      self.leader = leader
      self.proposed = proposed
      self.votes = votes
      self.share = share
      self.shareState = shareState
      self.record = record
      self.bond = bond
      self.jailed = jailed
      self.jailedThrough = jailedThrough
      self.offences = offences
      self.operatorKey = operatorKey
      self.attestationKey = attestationKey
    }
  }

  /// A validator's record in the current measurement windows, computed from final blocks. Unlike health, it is the same
  /// on every node.
  public struct Record: Codable, Sendable {
    /// - Values: leader, late, silent, absent, far
    public var faults: [String]
    /// The faults that count towards replacement.
    /// - Values: late, silent, absent, far
    public var counted: [String]
    /// Views that it led and that produced final blocks.
    public var led: UInt32
    /// Views that it led and that were skipped.
    public var missed: UInt32
    /// Validators that reported it late in this epoch.
    public var foundLateBy: Int
    /// Consecutive epochs in which nothing from its lane was ordered.
    public var silentEpochs: UInt32
    /// Number of index rounds.
    public var rounds: UInt32
    /// Index rounds without a price from it.
    public var absent: UInt32
    /// Rounds in which its price was an outlier.
    public var far: UInt32

    public init(
      faults: [String], counted: [String], led: UInt32, missed: UInt32, foundLateBy: Int, silentEpochs: UInt32,
      rounds: UInt32, absent: UInt32, far: UInt32
    ) {
      self.faults = faults
      self.counted = counted
      self.led = led
      self.missed = missed
      self.foundLateBy = foundLateBy
      self.silentEpochs = silentEpochs
      self.rounds = rounds
      self.absent = absent
      self.far = far
    }
  }

  /// A node that may take a validator's seat (rules H7 to H10).
  public struct Standby: Codable, Sendable {
    public var name: String
    public var publicKey: HashText
    public var address: String
    /// - Values: nominated, standby, resting, ready
    public var state: String
    public var nominations: Int
    /// Epochs of cooldown before it can declare itself ready.
    public var restEpochs: UInt32
    /// Number of times it was demoted to standby.
    public var removals: UInt32
    /// Number of resharings with it that failed.
    public var failures: UInt32
    /// Whether the seat that it left is vacant.
    public var leavesSeat: Bool
    /// The key that votes in place of the identity key; absent if there is none.
    public var operatorKey: String?
    /// The key that will attest deposits and payments for it; absent if there is none (ATTEST-1).
    public var attestationKey: String?
    /// Declared by the operator, like the next two fields; empty if not declared.
    public var operatorName: String
    public var network: String
    public var country: String
    /// A sentence that says why healing would give it no seat of another operator; absent if it would (HEAL-2).
    public var restriction: String?

    public init(
      name: String, publicKey: String, address: String, state: String, nominations: Int, restEpochs: UInt32,
      removals: UInt32, failures: UInt32, leavesSeat: Bool, operatorName: String, network: String, country: String
    ) {
      self.name = name
      self.publicKey = publicKey
      self.address = address
      self.state = state
      self.nominations = nominations
      self.restEpochs = restEpochs
      self.removals = removals
      self.failures = failures
      self.leavesSeat = leavesSeat
      self.operatorName = operatorName
      self.network = network
      self.country = country
    }
  }

  /// A change of the set that is not in force yet.
  public struct Change: Codable, Sendable {
    public var id: UInt64
    /// - Values: add, remove, replace, replaceKey, groupKey, operatorKey, address, data, upgrade, parameter,
    ///   settings, underlying, role, payment, measure, correction
    public var kind: String
    public var summary: String
    public var values: [ChangedValue]
    /// Name of a validator.
    public var proposer: String
    public var approvals: [String]
    public var needed: Int
    /// - Values: open, approved, scheduled, ready
    public var state: String
    /// A sentence that says what the change is waiting for and, as far as this node knows, why a member has not
    /// answered.
    public var waitsFor: String
    public var proposedAt: UInt64
    @Nullable public var approvedAt: UInt64?
    @Nullable public var scheduledAt: UInt64?
    /// Number of failed key generations for this change (CHANGE-5). It is dropped after the third or, with seven or
    /// more validators, after 2f + 1. From protocol version 5, one that only waited for present validators does not
    /// count.
    public var failures: UInt32
    /// What it waits for. Before its resharing: approval, queue (another change), groupKey, block, upgrade, prices, or epoch
    /// before protocol version 5. During it: keys, dealings, acknowledgements and proofs. After it: succession,
    /// committeeKeys and sealedBatch, or epoch before version 5. Others may be added.
    public var stage: String
    /// The names of those who hold it up. A newcomer has its proposed name.
    public var awaited: [String]
    /// The failures after which it is dropped at the latest. Only for a change of the committee.
    public var attemptsAllowed: UInt32?
    /// - Values: proposal, evidence, health, departure
    public var cause: String
    /// When it lapses without a quorum (VOTE-1). Absent once it is approved, and before protocol version 7.
    public var lapsesAt: TimeText?

    public init(
      id: UInt64, kind: String, summary: String, values: [ChangedValue], proposer: String, approvals: [String],
      needed: Int, state: String,
      waitsFor: String, proposedAt: UInt64, approvedAt: UInt64? = nil, scheduledAt: UInt64? = nil, failures: UInt32,
      stage: String, awaited: [String], attemptsAllowed: UInt32? = nil, cause: String
    ) {
      self.id = id
      self.kind = kind
      self.summary = summary
      self.values = values
      self.proposer = proposer
      self.approvals = approvals
      self.needed = needed
      self.state = state
      self.waitsFor = waitsFor
      self.proposedAt = proposedAt
      self.approvedAt = approvedAt
      self.scheduledAt = scheduledAt
      self.failures = failures
      self.stage = stage
      self.awaited = awaited
      self.attemptsAllowed = attemptsAllowed
      self.cause = cause
    }
  }

  /// The group key and whose shares sign with it.
  public struct Keys: Codable, Sendable {
    @Nullable public var epoch: UInt64?
    @Nullable public var groupKey: String?
    /// Number of shares needed for a signature.
    @Nullable public var threshold: Int?
    public var holders: Int
    /// The epoch for which new shares are being generated.
    @Nullable public var generating: UInt64?
    /// New shares are ready and will sign from the next epoch, or from the hand-over to a new set.
    public var pending: Bool
    public var failuresInARow: UInt32
    /// Blocks of an epoch; 0 where there is no group key.
    public var epochBlocks: UInt64

    public init(
      epoch: UInt64? = nil, groupKey: String? = nil, threshold: Int? = nil, holders: Int, generating: UInt64? = nil,
      pending: Bool, failuresInARow: UInt32, epochBlocks: UInt64
    ) {
      self.epoch = epoch
      self.groupKey = groupKey
      self.threshold = threshold
      self.holders = holders
      self.generating = generating
      self.pending = pending
      self.failuresInARow = failuresInARow
      self.epochBlocks = epochBlocks
    }
  }

  public var validators: [Validator]
  /// The standby validators.
  public var standbys: [Standby]
  /// The number of this validator set, which counts committee changes.
  public var epoch: UInt64
  /// Changes that are not yet in force, in the order of their proposal.
  public var changes: [Change]
  /// What became of the latest changes of the committee, oldest first: at most 16 approved ones and 16 others
  /// (CHANGE-6). Absent before protocol version 5.
  public var outcomes: [ChangeOutcomeDocument]?
  /// The nominations and dismissals that lack a quorum, and the latest 16 that have lapsed. Absent if there are none.
  public var standbyVotes: [StandbyVoteDocument]?
  /// The declared operators that have several seats, and more than `faulty`.
  public var concentratedOperators: [OperatorSeatsDocument]
  /// The protocol version that every node needs: the one in force, or that of an approved upgrade.
  public var neededProtocolVersion: UInt32
  public var view: UInt64
  public var quorum: Int
  public var fastQuorum: Int
  /// Number of Byzantine validators tolerated (f).
  public var faulty: Int
  /// Number of slow or offline validators that the fast path tolerates (p).
  public var slow: Int
  public var keys: Keys
  /// Number of recent final blocks that `proposed` and `votes` cover, at most 500.
  public var window: Int
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText

  public init(
    validators: [Validator], standbys: [Standby], epoch: UInt64, changes: [Change], neededProtocolVersion: UInt32,
    view: UInt64, quorum: Int, fastQuorum: Int, faulty: Int, slow: Int, keys: Keys, window: Int, height: UInt64,
    stateRoot: String, consistency: String, outcomes: [ChangeOutcomeDocument]? = nil,
    concentratedOperators: [OperatorSeatsDocument]
  ) {
    self.validators = validators
    self.standbys = standbys
    self.epoch = epoch
    self.changes = changes
    self.outcomes = outcomes
    self.concentratedOperators = concentratedOperators
    self.neededProtocolVersion = neededProtocolVersion
    self.view = view
    self.quorum = quorum
    self.fastQuorum = fastQuorum
    self.faulty = faulty
    self.slow = slow
    self.keys = keys
    self.window = window
    self.height = height
    self.stateRoot = stateRoot
    self.consistency = consistency
  }
}
