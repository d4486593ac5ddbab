// The JSON documents of the API: one type a document, shared by the node that writes it and the commands that read it.
// Amounts, prices and quantities are decimal strings; hashes, keys and signatures are lower-case hexadecimal. Keys are
// stable: they may be added to, never renamed.

/// A value that the document always names: null where there is none.
@propertyWrapper public struct Nullable<Value: Codable & Sendable>: Codable, Sendable {
  public var wrappedValue: Value?

  public init(wrappedValue: Value?) { self.wrappedValue = wrappedValue }

  public init(from decoder: any Decoder) throws {
    let container = try decoder.singleValueContainer()
    wrappedValue = container.decodeNil() ? nil : try container.decode(Value.self)
  }

  public func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    if let wrappedValue { try container.encode(wrappedValue) } else { try container.encodeNil() }
  }
}

/// What every read carries: which state it saw.
public struct ReadPoint: Equatable, Codable, Sendable {
  public var height: UInt64
  public var stateRoot: String
  /// linearizable | causal | local | speculative
  public var consistency: String

  public init(height: UInt64, stateRoot: String, consistency: String) {
    self.height = height
    self.stateRoot = stateRoot
    self.consistency = consistency
  }
}

public struct ErrorDocument: Codable, Sendable {
  public struct Detail: Codable, Sendable {
    /// A stable identifier for the error.
    public var code: String
    public var message: String
    /// How to fix the error.
    public var hint: String
    /// Only in the reply to a submission: the transaction's hash, if no attempt has executed it and none will
    /// (ANSWER-3). Without it, a refusal says nothing about earlier attempts.
    public var neverExecutes: HashText?
    public var rule: BindingRuleText?
    public var deposit: GapDepositText?
    /// Only beside a proof, which fixes `message` and `hint`: the words that they have without one, if those differ. It
    /// is not proven.
    public var advice: RefusalAdvice?

    public init(code: String, message: String, hint: String) {
      self.code = code
      self.message = message
      self.hint = hint
    }
  }

  public var error: Detail

  public init(code: String, message: String, hint: String) {
    error = Detail(code: code, message: message, hint: hint)
  }
}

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

public struct OrderDocument: Codable, Sendable {
  public var id: IntegerText
  public var instrument: String
  public var side: SideText
  public var price: DecimalText
  public var quantity: DecimalText
  public var filled: DecimalText
  /// Contracts filled since the order was first placed. Before protocol version 6, filled starts again with a new price
  /// or more quantity; it always does with a requote. The total of an amendment (action amendToTotal) is compared with
  /// filled. Absent beside a proof, and if the node's account history cannot tell.
  public var totalFilled: DecimalText?
  public var remaining: DecimalText
  /// The displayed quantity of an iceberg; null for other orders.
  @Nullable public var shown: DecimalText?
  /// The annual implied volatility of a volatility order; null for other orders.
  @Nullable public var volatility: DecimalText?
  public var state: String
  /// One of gtc, gtt, gth or auctionOnly.
  public var timeInForce: String
  /// When a gtt order expires, in ISO 8601; null for other orders.
  @Nullable public var goodTill: TimeText?
  /// The last height at which a gth order trades; null for other orders.
  @Nullable public var untilHeight: UInt64?
  public var reduceOnly: Bool
  public var postOnly: Bool
  @Nullable public var clientId: IntegerText?
  /// A number that the trader chooses to group orders.
  @Nullable public var label: UInt32?
}

public struct PositionDocument: Codable, Sendable {
  public var instrument: String
  /// Negative if short.
  public var quantity: DecimalText
  public var averagePrice: DecimalText
  /// Empty while there is no mark.
  public var markPrice: DecimalOrEmptyText
}

public struct MarginDocument: Codable, Sendable {
  /// standard (portfolio margin), fullyCollateralised, or marginCall (reducing orders only).
  public var mode: String
  public var equity: DecimalText
  public var initial: DecimalText
  public var maintenance: DecimalText
  public var excess: DecimalText
  /// The part of `excess` that new risk and withdrawals must leave. It is not included in `initial`.
  public var outageAddOn: DecimalText
  /// Only while a margin notice runs: the maintenance margin after all running notices, at present prices.
  public var announcedMaintenance: DecimalText?
  /// The real time at which the first of those notices ends.
  public var noticeEnd: TimeText?
  /// From protocol version 4: the equity below which the house closes positions at once.
  public var stopLevel: DecimalText?
  /// The most that can be withdrawn or transferred now, under every rule of risk. The custody limits apply on top.
  /// Absent for the house's own accounts and pools, as are `withdrawableLimitedBy` and `gaps`.
  public var withdrawable: DecimalText?
  public var withdrawableLimitedBy: BindingRuleText?
  /// By underlying. Empty before protocol version 4, and without liquidation.
  public var gaps: [AccountGapDocument]?
}

/// What an account would owe after a fall or a rise of up to a third, and what all accounts have left of the allowance.
public struct AccountGapDocument: Codable, Sendable {
  public var underlying: String
  public var allowance: DecimalText
  /// What the account would owe after a fall of up to a third.
  public var fallDebt: DecimalText
  /// The same after a rise.
  public var riseDebt: DecimalText
  /// By how much the debts of all accounts after a fall may still grow; 0 if the allowance is full.
  public var fallRoom: DecimalText
  /// The same after a rise.
  public var riseRoom: DecimalText
}

/// What trades cost the account today, and the turnover that decides it: of its owner, in USD at the index.
public struct FeesDocument: Codable, Sendable {
  /// 0 below the first tier.
  public var tier: Int
  public var takerPpm: Int64
  /// Negative for a rebate.
  public var makerPpm: Int64
  /// In the days that count for today's tier.
  public var turnover: DecimalText
  public var turnoverToday: DecimalText
}

public struct AccountDocument: Codable, Sendable {
  public var account: HashText
  /// By currency, such as USD.
  public var balances: [String: DecimalText]
  public var positions: [PositionDocument]
  public var orders: [OrderDocument]
  /// Pending stop and take-profit orders.
  public var triggers: [TriggerDocument]
  public var margin: MarginDocument
  /// The account's fees today, in parts per million of the index per contract. Turnover is 0 unless the genesis has fee
  /// tiers.
  public var fees: FeesDocument
  /// Keys that may sign for the account.
  public var delegations: [DelegationDocument]
  /// For a sub-account, its owner's main account.
  @Nullable public var owner: HashText?
  /// For a sub-account, its number.
  @Nullable public var subAccount: UInt8?
  /// For a main account, its sub-accounts.
  public var subAccounts: [SubAccountDocument]
  /// Position transfers that the account has accepted and is waiting for.
  public var acceptances: [AcceptanceDocument]
  /// Market maker protection per underlying: the limits and their usage.
  public var protections: [ProtectionDocument]
  /// The dead man's switch that runs out first.
  @Nullable public var lease: LeaseDocument?
  /// The dead man's switch of each key that has one. Empty before protocol version 7.
  public var leases: [LeaseDocument]?
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
  public var proof: ProofDocument?
}

public struct SubAccountDocument: Codable, Sendable {
  public var number: UInt8
  public var account: HashText
}

/// What the account's quotes in one underlying may trade, and what they have traded. The limits are those of the action
/// `protect`, and null means no limit.
public struct ProtectionDocument: Codable, Sendable {
  public struct Used: Codable, Sendable {
    public var quantity: DecimalText
    public var delta: DecimalText
    public var vega: DecimalText
    public var trades: UInt32
  }

  public var underlying: String
  /// The window in which the limits apply, such as 5s.
  public var window: String
  /// Number of contracts.
  @Nullable public var quantity: DecimalText?
  /// Net delta, in contracts.
  @Nullable public var delta: DecimalText?
  /// Net vega, in USD per volatility point.
  @Nullable public var vega: DecimalText?
  /// Number of fills.
  @Nullable public var trades: UInt32?
  /// How long quotes are rejected after a limit is reached; null means until the limits are set again.
  @Nullable public var freeze: String?
  /// What quotes have traded in the current window.
  public var used: Used
  /// Null if no window is open. The next fill opens one.
  @Nullable public var windowEnds: TimeText?
  /// Whether quotes are currently rejected.
  public var isFrozen: Bool
  /// Null if quotes are accepted, or are rejected until the limits are set again.
  @Nullable public var frozenUntil: TimeText?
}

/// A dead man's switch. A key's orders are cancelled if it sends nothing for `span`. Before protocol version 7, all
/// keys of an account share one.
public struct LeaseDocument: Codable, Sendable {
  /// The key that it belongs to. Only in an account's `leases`.
  public var key: HashText?
  /// A duration such as 30s.
  public var span: String
  public var until: TimeText
}

/// What the account will receive from another owner's, once.
public struct AcceptanceDocument: Codable, Sendable {
  public struct Position: Codable, Sendable {
    public var instrument: String
    public var quantity: DecimalText
  }

  public var from: HashText
  public var positions: [Position]
  /// Negative if the receiver pays.
  public var cash: DecimalText
  public var until: TimeText
}

/// A key that may sign for the account.
public struct DelegationDocument: Codable, Sendable {
  public var key: HashText
  /// - Values: cancel, trade, transfer, withdraw
  public var scope: [String]
  /// The last height at which the delegation is valid.
  public var until: UInt64
  /// The time at which it ends, if it has one.
  public var expiresAt: TimeText?
  /// The underlyings that the key may trade; empty for all.
  public var underlyings: [String]
  /// Maximum notional per order, in USD at the index.
  @Nullable public var orderNotional: DecimalText?
}

public struct InstrumentDocument: Codable, Sendable {
  /// The 64-bit instrument ID of transactions, in decimal.
  public var id: IntegerText
  public var name: String
  /// One of future, call or put.
  public var kind: String
  public var underlying: String
  @Nullable public var strike: DecimalText?
  public var expiry: TimeText
  /// One of open, pending, auction, postOnly, reduceOnly, cancelOnly, halted, settling or settled.
  public var state: String
  public var tick: DecimalText
  public var lot: DecimalText
  @Nullable public var markPrice: DecimalText?
  @Nullable public var index: DecimalText?
  @Nullable public var bestBid: DecimalText?
  @Nullable public var bestAsk: DecimalText?
  /// Price of the latest trade.
  @Nullable public var lastPrice: DecimalText?
  /// Contracts traded since it was listed.
  public var volume: DecimalText
  public var openInterest: DecimalText
  /// The underlying's settlement price; null until the instrument is settled.
  @Nullable public var settlementPrice: DecimalText?
  /// The running call `auction`, with its indicative result.
  @Nullable public var auction: AuctionDocument?
}

/// A call auction, and what it would trade if it ended now.
public struct AuctionDocument: Codable, Sendable {
  /// One of opening, volatility, outage or called.
  public var reason: String
  public var until: TimeText
  @Nullable public var price: DecimalText?
  public var quantity: DecimalText
}

public struct InstrumentsDocument: Codable, Sendable {
  public var instruments: [InstrumentDocument]
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText

  public init(instruments: [InstrumentDocument], height: UInt64, stateRoot: String, consistency: String) {
    self.instruments = instruments
    self.height = height
    self.stateRoot = stateRoot
    self.consistency = consistency
  }
}

public struct InstrumentReadDocument: Codable, Sendable {
  public var instrument: InstrumentDocument
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
  public var proof: ProofDocument?

  public init(
    instrument: InstrumentDocument, height: UInt64, stateRoot: String, consistency: String, proof: ProofDocument? = nil
  ) {
    self.instrument = instrument
    self.height = height
    self.stateRoot = stateRoot
    self.consistency = consistency
    self.proof = proof
  }
}

public struct BookDocument: Codable, Sendable {
  public struct Level: Codable, Sendable {
    public var price: DecimalText
    public var quantity: DecimalText
    /// Number of orders.
    public var orders: Int
  }

  public var instrument: String
  public var bids: [Level]
  public var asks: [Level]
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
}

/// The public view of an order.
public struct BookOrderDocument: Codable, Sendable {
  /// The order id.
  public var order: IntegerText
  public var price: DecimalText
  /// The displayed quantity. In a stream, 0 means that the order was removed.
  public var quantity: DecimalText
  /// At one price, the lowest value fills first.
  public var priority: UInt64
}

public struct OrderBookDocument: Codable, Sendable {
  public var instrument: String
  public var bids: [BookOrderDocument]
  public var asks: [BookOrderDocument]

  public init(instrument: String, bids: [BookOrderDocument], asks: [BookOrderDocument]) {
    self.instrument = instrument
    self.bids = bids
    self.asks = asks
  }
}

public struct OrderBookReadDocument: Codable, Sendable {
  public var instrument: String
  /// In priority order.
  public var bids: [BookOrderDocument]
  /// In priority order.
  public var asks: [BookOrderDocument]
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText

  public init(
    instrument: String, bids: [BookOrderDocument], asks: [BookOrderDocument], height: UInt64, stateRoot: String,
    consistency: String
  ) {
    self.instrument = instrument
    self.bids = bids
    self.asks = asks
    self.height = height
    self.stateRoot = stateRoot
    self.consistency = consistency
  }
}

public struct TradeDocument: Codable, Sendable {
  public var sequence: UInt64
  public var instrument: String
  public var price: DecimalText
  public var quantity: DecimalText
  public var takerSide: SideText
  public var height: UInt64
  public var time: TimeText
  /// The combo that it is a leg of; absent otherwise.
  public var combo: String?
}

public struct OracleDocument: Codable, Sendable {
  public struct Underlying: Codable, Sendable {
    public var name: String
    public var index: DecimalText
    public var round: UInt64
    /// Of the last complete round, in real time.
    public var time: TimeText
    /// Of that round, from 0 to 1; below 0.55 nothing may increase risk.
    public var confidence: DecimalText
    /// The largest spot move in the scenario grid, as a fraction of the index (rule Z4).
    public var priceRange: DecimalText
    /// The price range from the next hour of market time.
    public var nextPriceRange: DecimalText
    public var expiries: [Expiry]
  }

  public struct Expiry: Codable, Sendable {
    public var expiry: TimeText
    public var forward: DecimalText
    public var round: UInt64
    public var confidence: DecimalText
    public var volatilities: [DecimalText]
    /// The fitted SVI surface; null if volatilities are interpolated.
    @Nullable public var surface: Surface?
    /// observed; carried while the engine moves the last surface with the index (CARRY-2); or overdue once that takes
    /// no new option risk (CARRY-4).
    public var origin: String
    /// The real time of the round in which a quorum last reported this expiry.
    public var observedAt: TimeText
    /// The forward that the validators have reported. Present only while forward, which the marks use, trails it
    /// (BASIS-1). A shard never has it.
    public var reportedForward: DecimalText?
  }

  /// The fitted volatility surface of one expiry.
  public struct Surface: Codable, Sendable {
    /// The SVI slice nearest to volatilities. Under protocol version 1 marks stand on it, and it is null until one has
    /// been accepted.
    @Nullable public var slice: Slice?
    /// Why the expiry is degraded: none, shape, wings, butterfly, calendar or jump.
    public var fault: String
    /// The nine volatilities that marks stand on: the medians after any repair (SURF-1). Absent under protocol version
    /// 1.
    public var volatilities: [DecimalText]?
    /// The check that the latest medians failed: none, wings, butterfly or calendar. Absent under protocol version 1.
    public var repaired: String?
  }

  /// SVI total variance w(k) = a + b (rho (k - m) + sqrt((k - m)^2 + sigma^2)) at k = ln(strike / forward).
  public struct Slice: Codable, Sendable {
    public var a: DecimalText
    public var b: DecimalText
    public var rho: DecimalText
    public var m: DecimalText
    public var sigma: DecimalText
    /// The time to expiry for which the variance was fitted, in seconds of market time. The variance decays with the
    /// time left.
    public var seconds: Int64
    public var round: UInt64
  }

  public var round: UInt64
  public var marketTime: TimeText
  public var underlyings: [Underlying]
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
}

public struct LiquidationDocument: Codable, Sendable {
  public var account: HashText
  /// One of warned, book, auction, backstop, insolvent, tearUp or debt.
  public var stage: String
  public var equity: DecimalText
  public var maintenance: DecimalText
  /// What taking over all of its positions pays now.
  public var reward: DecimalText
  /// Oracle round in which it fell below its maintenance margin.
  public var found: UInt64
}

public struct FundShareDocument: Codable, Sendable {
  public var account: HashText
  public var amount: DecimalText
}

public struct FundsDocument: Codable, Sendable {
  public var insurance: DecimalText
  public var houseCapital: DecimalText
  public var defaultFund: DecimalText
  /// Trading fees that no quorum has moved.
  public var earnedFees: DecimalText
  public var claims: DecimalText
  /// The required default fund: the shortfall of the two worst-hit owners in one stress scenario (cover 2, LIQ-12).
  public var required: DecimalText
  /// The required house capital: a quarter of the required default fund.
  public var houseRequired: DecimalText
  /// The default fund divided by its required size; null if nothing is required.
  @Nullable public var coverage: DecimalText?
  public var members: [FundShareDocument]
  public var backstops: [FundShareDocument]
}

public struct LiquidationsDocument: Codable, Sendable {
  public var liquidations: [LiquidationDocument]
  /// How many accounts are warned, in liquidation or on sale, on all pages together.
  public var total: Int?
  public var funds: FundsDocument
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
  /// The cursor of the next page; null on the last.
  @Nullable public var next: String?
}

public struct BlockDocument: Codable, Sendable {
  public var height: UInt64
  public var hash: HashText
  public var parent: HashText
  public var stateRoot: HashText
  public var timestamp: TimeText
  public var view: UInt64
  public var leader: Int
  public var leaderBy: LeaderChoice
  public var transactions: [HashText]
  /// The requested level. A final block never changes.
  public var consistency: ConsistencyText
  public var proof: BlockProofDocument?

  public init(
    height: UInt64, hash: String, parent: String, stateRoot: String, timestamp: String, view: UInt64, leader: Int,
    leaderBy: LeaderChoice, transactions: [String], consistency: String, proof: BlockProofDocument? = nil
  ) {
    self.height = height
    self.hash = hash
    self.parent = parent
    self.stateRoot = stateRoot
    self.timestamp = timestamp
    self.view = view
    self.leader = leader
    self.leaderBy = leaderBy
    self.transactions = transactions
    self.consistency = consistency
    self.proof = proof
  }
}

/// The certificate that covers the block, and the headers from the block's own up to the certified one. There are no
/// headers if the block has its own certificate.
public struct BlockProofDocument: Codable, Sendable {
  /// Canonical bytes from the block's own header on; none if that is the certificate's.
  public var headers: [HexText]
  /// Absent if the last of the headers is the parent of the certificate's.
  public var history: HistoryPathDocument?
  public var certificate: CertificateDocument
}

/// Present only in a receipt proof: the receipt's Merkle path to the state root.
public struct ReceiptInclusionDocument: Codable, Sendable {
  /// Canonical bytes of what the transaction did.
  public var outcome: HexText
  /// Canonical bytes of the state's record that holds the root over the receipts, and its path in the state tree.
  public var record: HexText
  public var recordPath: HexText
  /// Siblings from the receipt to that root, lowest first.
  public var path: [HashText]
  /// The transaction's canonical bytes, which prove the sides of its orders; absent if it is sealed, pruned or out of
  /// reach.
  public var signed: HexText?
  /// Only in earlierReceipt: the headers that lead up to the certified one.
  public var headers: [HexText]?
  /// Absent if the last of the headers is the parent of the certified one.
  public var history: HistoryPathDocument?
  /// Only if no header names the root after the receipt's block: the record of recent roots in the state at height.
  public var roots: Roots?

  /// The record of recent state roots in the state at `height`, and its path.
  public struct Roots: Codable, Sendable {
    public var height: UInt64
    public var value: HexText
    public var path: HexText
  }

  public init(outcome: String, record: String, recordPath: String, path: [String], signed: String? = nil) {
    self.signed = signed
    self.outcome = outcome
    self.record = record
    self.recordPath = recordPath
    self.path = path
  }
}

/// The group's signature on a header and the state after it. docs/spec/cryptography/proofs.md explains how to verify
/// it.
public struct CertificateDocument: Codable, Sendable {
  public struct Vote: Codable, Sendable {
    public var validator: Int
    public var publicKey: HashText
    /// The message that this validator signed, which any Ed25519 library can verify.
    public var message: String
    public var signature: HexText
  }

  public var height: UInt64
  public var header: HexText
  public var headerHash: HashText
  public var stateRoot: HashText
  /// The signed message, for Ed25519-verify(`groupKey`, message, signature).
  public var message: String
  /// The 64-byte group signature on `message`: Ed25519-verify(groupKey, message, signature).
  public var signature: HexText
  public var groupKey: HashText
  public var chainId: HashText
  public var epoch: UInt64
  public var view: UInt64
  /// The validators' own votes with their keys and bytes, where they were asked for (`votes=true`) and kept.
  public var votes: [Vote]
  /// Canonical bytes of the quorum certificate, if votes were requested.
  @Nullable public var certificate: HexText?
  /// Only in the proof of a receipt.
  @Nullable public var receipt: ReceiptInclusionDocument?
  /// In place of `receipt`, if the `receipt`'s block has no certificate of its own.
  public var earlierReceipt: ReceiptInclusionDocument?
  /// The certified successions that lead to `groupKey`, oldest first, without those up to the request's `Known-Group-Key`.
  /// Absent if there are none.
  public var successions: [HexText]?
  /// Present only in the response to a read, and not in a proof.
  public var consistency: ConsistencyText?
}

/// A record with its path in the state tree and the certificate of the root: enough to check it without the node.
public struct ProofDocument: Codable, Sendable {
  /// A record of the state, with its path in the state tree.
  public struct Record: Codable, Sendable {
    public var table: Int
    public var key: HexText
    /// Null where the proof shows that there is no such record.
    @Nullable public var value: HexText?
    public var path: HexText

    public init(table: Int, key: String, value: String? = nil, path: String) {
      self.table = table
      self.key = key
      self.value = value
      self.path = path
    }
  }

  /// Shows that the account's balance is in the sum of all that the house owes.
  public struct Solvency: Codable, Sendable {
    public var owed: DecimalText
    /// Deposits less withdrawals.
    public var held: DecimalText
    public var accounts: UInt32
    /// Canonical bytes of the way to the root of the sum tree.
    public var path: HexText
  }

  public var records: [Record]
  /// Absent if the account does not exist.
  public var solvency: Solvency?
  /// Only for a delayed withdrawal: the record with the engine's time.
  public var totals: Record?
  public var stateRoot: HashText
  public var certificate: CertificateDocument

  public init(records: [Record], solvency: Solvency? = nil, stateRoot: String, certificate: CertificateDocument) {
    self.records = records
    self.solvency = solvency
    self.stateRoot = stateRoot
    self.certificate = certificate
  }
}

public struct FillDocument: Codable, Sendable {
  public var instrument: String
  public var price: DecimalText
  public var quantity: DecimalText
  /// The account of the resting order.
  public var maker: HashText
  /// The sender's side: buy or sell.
  public var side: SideText
  /// The sender's fee.
  public var fee: DecimalText
  public var trade: UInt64
  /// The sender's order; absent for a negotiated trade.
  public var order: IntegerText?
}

public struct ReceiptOrderDocument: Codable, Sendable {
  /// 0 for a rejected order, which has no id.
  public var id: IntegerText
  /// Absent if the order has none.
  public var clientId: IntegerText?
  public var instrument: String
  /// buy or sell. Absent for a cancel, an amendment that did not trade, and a sealed order that neither traded nor
  /// rests. The proof does not cover the side of a sealed order without fills.
  public var side: SideText?
  /// The price at which the remainder rests; null if nothing rests.
  @Nullable public var price: DecimalText?
  /// What this transaction has traded of the order. For one that a cancel has removed, what it had filled before.
  public var filled: DecimalText
  public var remaining: DecimalText
  public var state: String
  /// Why the order was rejected, or why its remainder was cancelled, unless its time in force explains that. selfTrade
  /// also marks the account's resting orders that self-trade prevention cancelled.
  @Nullable public var error: String?
  /// An order that was stopped after some fills has it too.
  public var rule: BindingRuleText?
  /// For the contracts that have not traded.
  public var deposit: GapDepositText?
}

/// Where a transaction stands and what it did.
public struct ReceiptDocument: Codable, Sendable {
  public var transaction: HashText
  @Nullable public var height: UInt64?
  /// Position in its block's execution order.
  @Nullable public var index: UInt32?
  @Nullable public var stateRoot: HashText?
  /// One of final, accepted, queued, rejected or unknown.
  public var status: String
  public var orders: [ReceiptOrderDocument]
  public var fills: [FillDocument]
  /// The sum of the fees of the fills; absent until the transaction has executed.
  public var fee: DecimalText?
  /// Numbers of the withdrawals that it requested, if any.
  public var withdrawals: [UInt64]?
  /// Names of the combos that it created, if any.
  public var combos: [String]?
  /// Not proven: the amount and the account of each executed action that moves money. Left out if there is none.
  public var payments: [PaymentDocument]?
  /// The rejected actions of a best-effort transaction, if any.
  public var refused: [RefusedActionDocument]?
  /// With `duplicateClientId`: the transaction that has the client ID.
  public var duplicateOf: HashText?
  /// Only for an envelope that was admitted to the queue, or refused as `badSeal`.
  public var sealed: SealedReceiptDocument?
  /// Only in the answer to a submission.
  public var figures: RejectionFiguresDocument?
  /// Only in the answer to a submission, and not proven: accounts that its deposits opened (from protocol version 4),
  /// or will open once a quorum has attested them.
  public var newAccounts: [HashText]?
  /// Only in the answer to a submission, and not proven: those of its deposits that wait for their credit.
  public var waitingDeposits: [WaitingDepositDocument]?
  /// Only in the answer to a revocation, and not proven: what the key still has open on the account.
  public var remaining: RemainingOrdersDocument?
  /// Only in the answer to a submission, and not proven: stop and take-profit orders that outlast a position which it
  /// closed, reversed or opened.
  public var stopWarnings: [StopWarningDocument]?
  @Nullable public var proof: CertificateDocument?
  @Nullable public var error: ErrorDocument.Detail?
  /// Present only in the response to a read.
  public var consistency: ConsistencyText?
}

/// KEY-2: what a revoked key still has open on the account.
public struct RemainingOrdersDocument: Codable, Sendable {
  /// With the sides of quotes.
  public var orders: Int = 0
  public var triggers: Int = 0
  /// Orders and triggers from before protocol version 4, which any key may have placed.
  public var unattributed: Int = 0

  public init() {}
}

public struct RefusedActionDocument: Codable, Sendable {
  /// The action's index in the transaction, starting at 0.
  public var action: UInt16
  public var error: ErrorDocument.Detail
}

/// Real prices from a validator's feeder, or of a test network's replay.
public struct ObservationDocument: Codable, Sendable {
  public struct Index: Codable, Sendable {
    public var underlying: String
    public var price: DecimalText

    public init(underlying: String, price: String) {
      self.underlying = underlying
      self.price = price
    }
  }

  public struct Surface: Codable, Sendable {
    public var underlying: String
    /// In market time.
    public var expiry: TimeText
    public var forward: DecimalText
    /// Annual volatilities at -3, -2, -1.2816, -0.6745, 0, 0.6745, 1.2816, 2 and 3 standard deviations.
    /// - Count: 9
    public var volatilities: [DecimalText]

    public init(underlying: String, expiry: String, forward: String, volatilities: [String]) {
      self.underlying = underlying
      self.expiry = expiry
      self.forward = forward
      self.volatilities = volatilities
    }
  }

  public var prices: [Index]
  public var surfaces: [Surface]

  public init(prices: [Index], surfaces: [Surface]) {
    self.prices = prices
    self.surfaces = surfaces
  }
}
