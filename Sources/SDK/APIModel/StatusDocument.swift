// The answer to GET /v1/status.

public struct StatusDocument: Codable, Sendable {
  /// Latency from submission to finality and execution, measured by this node.
  public struct Finality: Codable, Sendable {
    /// Over the latest transactions submitted to this node; null before the first.
    @Nullable public var p50Milliseconds: Double?
    @Nullable public var p99Milliseconds: Double?
    public var samples: UInt64

    public init(p50Milliseconds: Double?, p99Milliseconds: Double?, samples: UInt64) {
      self.p50Milliseconds = p50Milliseconds
      self.p99Milliseconds = p99Milliseconds
      self.samples = samples
    }
  }

  public struct Totals: Codable, Sendable {
    public var transactions: UInt64
    public var actions: UInt64
    public var trades: UInt64
    public var accounts: UInt64
    public var openOrders: UInt64
    public var instruments: UInt64
    public var marginCalls: UInt64
    public var fastFinal: UInt64
    public var slowFinal: UInt64
    public var viewsSkipped: UInt64
    public var rollbacks: UInt64

    public init(
      transactions: UInt64, actions: UInt64, trades: UInt64, accounts: UInt64, openOrders: UInt64, instruments: UInt64,
      marginCalls: UInt64, fastFinal: UInt64, slowFinal: UInt64, viewsSkipped: UInt64, rollbacks: UInt64
    ) {
      self.transactions = transactions
      self.actions = actions
      self.trades = trades
      self.accounts = accounts
      self.openOrders = openOrders
      self.instruments = instruments
      self.marginCalls = marginCalls
      self.fastFinal = fastFinal
      self.slowFinal = slowFinal
      self.viewsSkipped = viewsSkipped
      self.rollbacks = rollbacks
    }
  }

  /// Another version of the protocol that the validators have decided on.
  public struct Upgrade: Codable, Sendable {
    public var version: UInt32
    /// The first block that follows it.
    public var from: UInt64

    public init(version: UInt32, from: UInt64) {
      self.version = version
      self.from = from
    }
  }

  /// A time in which no block has become final on this node.
  public struct Halt: Codable, Sendable {
    /// Since the last block, or since the node started.
    public var seconds: Int64
    /// True if this node knows that no block can ever follow, so that the network has to be resumed.
    public var permanent: Bool

    public init(seconds: Int64, permanent: Bool) {
      self.seconds = seconds
      self.permanent = permanent
    }
  }

  /// The progress of a node that is behind.
  public struct Sync: Codable, Sendable {
    /// The network's height, as far as this node knows.
    public var target: UInt64
    /// The recent rate; null until there are two samples.
    @Nullable public var blocksPerSecond: Double?
    /// An estimate; null if none is available.
    @Nullable public var secondsLeft: Int64?
    /// Height of the state being fetched by state sync; null while the node syncs by executing blocks.
    @Nullable public var stateHeight: UInt64?
    /// Percentage of that state received so far.
    @Nullable public var statePercent: Double?

    public init(
      target: UInt64, blocksPerSecond: Double? = nil, secondsLeft: Int64? = nil, stateHeight: UInt64? = nil,
      statePercent: Double? = nil
    ) {
      self.target = target
      self.blocksPerSecond = blocksPerSecond
      self.secondsLeft = secondsLeft
      self.stateHeight = stateHeight
      self.statePercent = statePercent
    }
  }

  /// This node's own state as a standby validator.
  public struct Standby: Codable, Sendable {
    /// - Values: nominated, standby, resting, ready
    public var state: String
    /// Epochs of cooldown before it can declare itself ready.
    public var restEpochs: UInt32
    /// Whether it will declare itself ready automatically.
    public var rejoins: Bool

    public init(state: String, restEpochs: UInt32, rejoins: Bool) {
      self.state = state
      self.restEpochs = restEpochs
      self.rejoins = rejoins
    }
  }

  public var chainId: HashText
  public var name: String
  /// A test network may run its own market clock.
  public var network: String
  /// Height of the last final, executed block.
  public var height: UInt64
  public var view: UInt64
  /// The epoch of the key shares that sign. /v1/validators uses this key for the committee's number.
  public var epoch: UInt64
  public var stateRoot: HashText
  /// Null until the first group key exists.
  @Nullable public var groupKey: String?
  /// Number of times the group key has been replaced.
  public var groupKeyGeneration: UInt32
  /// Either validator or observer.
  public var role: String
  /// This validator's index; null for an observer.
  @Nullable public var index: Int?
  /// Null for a validator, and for an observer that is not to become one.
  @Nullable public var standby: Standby?
  public var syncing: Bool
  /// The network's height and this node's progress while it is `syncing`; otherwise null.
  @Nullable public var sync: Sync?
  /// Present once no block has come for ten seconds, or for four heartbeats if that is longer.
  public var halt: Halt?
  /// Number of connected validators.
  public var peers: Int
  /// Number of observers connected to this node.
  public var observers: Int
  public var validators: Int
  public var quorum: Int
  public var finality: Finality
  /// The highest block whose state a quorum has signed.
  public var certifiedHeight: UInt64
  /// The height up to which the ledger on disk is complete. It trails `height` by about 200 ms on a validator, whose
  /// journal has the later blocks, and by up to a second on an observer.
  public var storedHeight: UInt64
  public var totals: Totals
  public var marketTime: TimeText
  /// Market clock seconds per real second.
  public var clockRate: UInt64
  public var uptimeSeconds: Int64
  public var version: String
  /// A quick build is not optimised, and is meant for demonstrations and tests.
  /// - Values: quick, release
  public var build: String
  /// The protocol version in force (rules V10 to V14).
  public var protocolVersion: UInt32
  /// The newest protocol version that this node supports.
  public var newestProtocolVersion: UInt32
  /// The approved upgrade and its activation height; null if there is none. An upgrade that is scheduled for a time gets
  /// its height only a few blocks in advance.
  @Nullable public var upgrade: Upgrade?
  /// The approved upgrade, if it is scheduled for a time.
  public var timedUpgrade: TimedUpgradeDocument?
  /// Only while a margin notice runs: the real time from which the new maintenance margin applies. From protocol
  /// version 4, an outage moves it later.
  public var marginNoticeEnd: TimeText?
  /// Changes of the market whose notice is running (GOV-2). Absent while there are none.
  public var notices: [MarketChangeDocument]?
  /// Absent on the trading listener, like `safeToStop`, `healing` and `ledger`.
  public var shares: SharesDocument?
  public var safeToStop: SafeToStopDocument?
  /// Absent where no rule replaces a validator, and while the node catches up.
  public var healing: HealingDocument?
  /// Absent on the trading listener, and if the ledger cannot be read.
  public var ledger: LedgerForecast?
  public var sealing: SealingStatusDocument
  public var fallback: FallbackDocument
  /// Absent unless the network has links or shards, or is a shard.
  public var interchain: InterchainStatus?
  public var underlyings: [UnderlyingStatus]
  /// Why underlyings cannot be traded, the worst first. `warnings` is about the node, and does not repeat these. The
  /// wording may change.
  public var marketWarnings: [String]
  /// About gap allowances that permit no leverage, or are full. Absent while there are none. The wording may change.
  public var allowanceWarnings: [String]?
  /// Present while there are leveraged positions, and no backstop provider could take any over. The wording may change.
  public var backstopWarning: String?
  /// About surfaces that are carried or overdue, prices without a spare publisher, and this validator's own prices: missing,
  /// far from the median, or from at most one source.
  /// Absent while there are none. The wording may change.
  public var priceWarnings: [String]?
  public var warnings: [String]
  /// Always "local": a node says this of itself.
  public var consistency: ConsistencyText

  public init(
    chainId: String, name: String, network: String, height: UInt64, view: UInt64, epoch: UInt64, stateRoot: String,
    groupKey: String? = nil, groupKeyGeneration: UInt32, role: String, index: Int? = nil,
    standby: Standby? = nil, syncing: Bool, sync: Sync? = nil, peers: Int, observers: Int, validators: Int, quorum: Int,
    finality: Finality, certifiedHeight: UInt64, storedHeight: UInt64, totals: Totals, marketTime: String,
    clockRate: UInt64, uptimeSeconds: Int64, version: String, build: String,
    protocolVersion: UInt32, newestProtocolVersion: UInt32,
    upgrade: Upgrade? = nil, marginNoticeEnd: String? = nil, notices: [MarketChangeDocument]? = nil,
    shares: SharesDocument? = nil, safeToStop: SafeToStopDocument? = nil,
    ledger: LedgerForecast? = nil, sealing: SealingStatusDocument, fallback: FallbackDocument,
    interchain: InterchainStatus? = nil, underlyings: [UnderlyingStatus], marketWarnings: [String],
    allowanceWarnings: [String]? = nil, priceWarnings: [String]? = nil, warnings: [String], consistency: String
  ) {
    self.chainId = chainId
    self.name = name
    self.network = network
    self.height = height
    self.view = view
    self.epoch = epoch
    self.stateRoot = stateRoot
    self.groupKey = groupKey
    self.groupKeyGeneration = groupKeyGeneration
    self.role = role
    self.index = index
    self.standby = standby
    self.syncing = syncing
    self.sync = sync
    self.peers = peers
    self.observers = observers
    self.validators = validators
    self.quorum = quorum
    self.finality = finality
    self.certifiedHeight = certifiedHeight
    self.storedHeight = storedHeight
    self.totals = totals
    self.marketTime = marketTime
    self.clockRate = clockRate
    self.uptimeSeconds = uptimeSeconds
    self.version = version
    self.build = build
    self.protocolVersion = protocolVersion
    self.newestProtocolVersion = newestProtocolVersion
    self.upgrade = upgrade
    self.marginNoticeEnd = marginNoticeEnd
    self.notices = notices
    self.shares = shares
    self.safeToStop = safeToStop
    self.ledger = ledger
    self.sealing = sealing
    self.fallback = fallback
    self.interchain = interchain
    self.underlyings = underlyings
    self.marketWarnings = marketWarnings
    self.allowanceWarnings = allowanceWarnings
    self.priceWarnings = priceWarnings
    self.warnings = warnings
    self.consistency = consistency
  }
}
