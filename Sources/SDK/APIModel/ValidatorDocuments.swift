// The validator set as a document: who is in it, what it can bear, and how each of it is doing as this node sees it.

public struct ValidatorsDocument: Codable, Sendable {
  public struct Validator: Codable, Sendable {
    public var index: Int
    public var name: String
    public var publicKey: String
    public var address: String
    /// As its operator says; empty where it does not.
    public var operatorName: String
    public var network: String
    public var country: String
    public var version: String
    /// The newest version of the protocol that its node runs; null where it is not connected.
    @Nullable public var protocolVersion: UInt32?
    public var state: String
    public var connected: Bool
    /// self | good | silent | disconnected: see `Health`.
    public var health: String
    /// Since its last message; null for the node itself and before the first one.
    @Nullable public var silentMilliseconds: Double?
    /// There and back, as the kernel measures it; null without a session.
    @Nullable public var roundTripMilliseconds: Double?
    /// The least to each validator, in their order, as this one measures them and tells the others; null for itself and
    /// where nothing is known here.
    public var pathsMilliseconds: [Double?]
    /// It leads the present view: by rotation, or by coin once an election has named a leader.
    public var leader: Bool
    /// Of the latest `window` final blocks: those it proposed, and those whose certificate has its vote.
    public var proposed: Int
    public var votes: Int
    /// Whether it holds a share of the group key; where that is unknown, whether it was dealt one. Null before there is a key.
    @Nullable public var share: Bool?
    /// held | missing | unknown, by its own word to this node (SHARE-6).
    public var shareState: String
    /// As everybody computes it from final blocks (rules H1 to H7), unlike `health`.
    public var record: Record
    /// USD that it has posted, and whether its key is barred: through a block, or for ever where there is none.
    public var bond: String
    public var jailed: Bool
    @Nullable public var jailedThrough: UInt64?
    /// That the state remembers of its key.
    public var offences: Int
    /// The key that votes in place of the identity key; absent if there is none.
    public var operatorKey: String?
    /// The key that attests deposits and payments for it (ATTEST-1); absent if there is none.
    public var attestationKey: String?

    public init(
      index: Int, name: String, publicKey: String, address: String, operatorName: String, network: String,
      country: String, version: String, protocolVersion: UInt32? = nil, state: String, connected: Bool, health: String,
      silentMilliseconds: Double? = nil, roundTripMilliseconds: Double? = nil, pathsMilliseconds: [Double?],
      leader: Bool, proposed: Int, votes: Int, share: Bool? = nil, shareState: String, record: Record,
      bond: String, jailed: Bool, jailedThrough: UInt64? = nil, offences: Int, operatorKey: String? = nil,
      attestationKey: String? = nil
    ) {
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

  /// What final blocks showed of a validator in the windows that are open.
  public struct Record: Codable, Sendable {
    /// leader | late | silent | absent | far
    public var faults: [String]
    /// Those for which it loses its place.
    public var counted: [String]
    /// Views of its own that became final blocks, and those that were skipped.
    public var led: UInt32
    public var missed: UInt32
    /// Validators that found it late in this epoch.
    public var foundLateBy: Int
    /// Epochs in a row in which nothing of its lane was ordered.
    public var silentEpochs: UInt32
    /// Rounds of an index, those without its price, and those in which that was far from the median.
    public var rounds: UInt32
    public var absent: UInt32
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

  /// Somebody who may take a validator's place (rules H7 to H10).
  public struct Standby: Codable, Sendable {
    public var name: String
    public var publicKey: String
    public var address: String
    /// nominated | standby | resting | ready
    public var state: String
    public var nominations: Int
    /// Epochs before it may say that it is ready.
    public var restEpochs: UInt32
    /// How often it was put on standby, and how often shares could not be made with it.
    public var removals: UInt32
    public var failures: UInt32
    /// The place that it left is empty.
    public var leavesSeat: Bool
    /// The key that votes in place of the identity key; absent if there is none.
    public var operatorKey: String?
    /// The key that will attest deposits and payments for it (ATTEST-1); absent if there is none.
    public var attestationKey: String?
    /// As its operator says, and empty where it does not.
    public var operatorName: String
    public var network: String
    public var country: String
    /// A sentence that says why it cannot take another operator's seat (HEAL-2); absent if it can.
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
    /// add | remove | replace | replaceKey | operatorKey | address | data | upgrade | parameter | settings | underlying | role | payment
    /// | measure | correction
    public var kind: String
    public var summary: String
    public var values: [ChangedValue]
    /// Names of validators.
    public var proposer: String
    public var approvals: [String]
    public var needed: Int
    /// open | approved | scheduled | ready
    public var state: String
    /// What has to happen before it goes on, as a sentence.
    public var waitsFor: String
    public var proposedAt: UInt64
    @Nullable public var approvedAt: UInt64?
    @Nullable public var scheduledAt: UInt64?
    /// Key generations for it that failed and count against it (CHANGE-5). It is dropped at the latest when they reach
    /// `attemptsAllowed`.
    public var failures: UInt32
    /// What it waits for, as one of the words of `ChangeStage`.
    public var stage: String
    /// The names of those who hold it up. A newcomer has its proposed name.
    public var awaited: [String]
    /// Absent for a change that is not one of the committee.
    public var attemptsAllowed: UInt32?
    /// proposal | evidence | health
    public var cause: String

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
    /// Shares that make a signature.
    @Nullable public var threshold: Int?
    public var holders: Int
    /// Epoch for which new shares are being made; null while none are.
    @Nullable public var generating: UInt64?
    /// New shares are there, and sign from the next epoch on, or from the hand-over to a new set.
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
  /// Those who stand by, ascending by key.
  public var standbys: [Standby]
  /// Number of this set: it counts changes of who decides.
  public var epoch: UInt64
  public var changes: [Change]
  /// What became of the latest changes of the committee, oldest first (CHANGE-6). Absent before protocol version 5.
  public var outcomes: [ChangeOutcomeDocument]?
  /// The declared operators that have several seats, and more than `faulty`.
  public var concentratedOperators: [OperatorSeatsDocument]
  /// The version of the protocol that every node needs: the one in force, or that of a decided upgrade.
  public var neededProtocolVersion: UInt32
  public var view: UInt64
  public var quorum: Int
  public var fastQuorum: Int
  public var faulty: Int
  /// That may be slow or down while the fast path works.
  public var slow: Int
  public var keys: Keys
  /// Final blocks behind `proposed` and `votes`, since start, of this set and at most 500.
  public var window: Int
  public var height: UInt64
  public var stateRoot: String
  public var consistency: String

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
