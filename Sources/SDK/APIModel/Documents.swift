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
    public var code: String
    public var message: String
    public var hint: String
    /// ANSWER-3: the hash of the submitted transaction, if no attempt has executed it and none will.
    public var neverExecutes: String?
    /// The `BindingRule` that refused, where the code has several. No proof covers it, and a stored receipt lacks it.
    public var rule: String?
    /// Beside the rule `gapAllowance`: a deposit in USD with which the same request has room (GAP-6).
    public var deposit: String?
    /// Only beside a proof, which fixes `message` and `hint`: the words that they have without one, if those differ.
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
  public struct Finality: Codable, Sendable {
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

  /// How a node that is behind comes along.
  public struct Sync: Codable, Sendable {
    /// Height of the network, as far as it is known here.
    public var target: UInt64
    @Nullable public var blocksPerSecond: Double?
    /// Null while there is nothing to estimate it from.
    @Nullable public var secondsLeft: Int64?
    /// Height of the state that is fetched in the place of all blocks before it, and how much of it is there; null where
    /// blocks are executed.
    @Nullable public var stateHeight: UInt64?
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

  /// This node's own place among those who stand by.
  public struct Standby: Codable, Sendable {
    /// nominated | standby | resting | ready
    public var state: String
    /// Epochs before it may say that it is ready.
    public var restEpochs: UInt32
    /// It will say so by itself.
    public var rejoins: Bool

    public init(state: String, restEpochs: UInt32, rejoins: Bool) {
      self.state = state
      self.restEpochs = restEpochs
      self.rejoins = rejoins
    }
  }

  public var chainId: String
  public var name: String
  public var network: String
  public var height: UInt64
  public var view: UInt64
  public var epoch: UInt64
  public var stateRoot: String
  /// Null until the first group key exists.
  @Nullable public var groupKey: String?
  /// How often the group key has been replaced.
  public var groupKeyGeneration: UInt32
  public var role: String
  @Nullable public var index: Int?
  /// Null for a validator, and for an observer that is not to become one.
  @Nullable public var standby: Standby?
  public var syncing: Bool
  /// Null where `syncing` is false.
  @Nullable public var sync: Sync?
  /// Validators connected.
  public var peers: Int
  /// Observers connected.
  public var observers: Int
  public var validators: Int
  public var quorum: Int
  public var finality: Finality
  /// Height whose state a quorum has signed.
  public var certifiedHeight: UInt64
  /// Height up to which the ledger on disk holds everything.
  public var storedHeight: UInt64
  public var totals: Totals
  public var marketTime: String
  public var clockRate: UInt64
  public var uptimeSeconds: Int64
  public var version: String
  /// "quick" or "release".
  public var build: String
  /// Of the protocol: the one in force, the newest that this node runs, and what is decided (rules V10 to V14).
  public var protocolVersion: UInt32
  public var newestProtocolVersion: UInt32
  @Nullable public var upgrade: Upgrade?
  /// Only while a margin notice runs: when the new maintenance margin starts to apply.
  public var marginNoticeEnd: String?
  /// GOV-2: changes of the market whose notice is running. Absent while there are none.
  public var notices: [MarketChangeDocument]?
  /// Absent on the trading listener, like `safeToStop`, `healing` and `ledger`.
  public var shares: SharesDocument?
  public var safeToStop: SafeToStopDocument?
  /// Absent where no rule replaces a validator, and while the node catches up.
  public var healing: HealingDocument?
  /// Absent as well if the ledger cannot be read.
  public var ledger: LedgerForecast?
  public var sealing: SealingStatusDocument
  public var fallback: FallbackDocument
  /// Absent unless the network has links or shards, or is a shard.
  public var interchain: InterchainStatus?
  public var underlyings: [UnderlyingStatus]
  /// Why underlyings cannot be traded, the worst first. `warnings` is about the node, and does not repeat these.
  public var marketWarnings: [String]
  /// About gap allowances that permit no leverage, or no more. Absent while there are none.
  public var allowanceWarnings: [String]?
  /// About carried surfaces, and about prices that depend on one source. Absent while there are none.
  public var priceWarnings: [String]?
  public var warnings: [String]
  /// Always "local": a node says this of itself.
  public var consistency: String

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
  public var id: String
  public var instrument: String
  public var side: String
  public var price: String
  public var quantity: String
  public var filled: String
  /// With the fills before it was last amended or requoted, if the node knows them. No proof has it.
  public var totalFilled: String?
  public var remaining: String
  /// What the book shows of an iceberg.
  @Nullable public var shown: String?
  /// What its price follows, a year: 0.65 is 65 %.
  @Nullable public var volatility: String?
  public var state: String
  public var timeInForce: String
  /// When a gtt order ends.
  @Nullable public var goodTill: String?
  /// The last height at which a gth order trades.
  @Nullable public var untilHeight: UInt64?
  public var reduceOnly: Bool
  public var postOnly: Bool
  @Nullable public var clientId: String?
  @Nullable public var label: UInt32?
}

public struct PositionDocument: Codable, Sendable {
  public var instrument: String
  public var quantity: String
  public var averagePrice: String
  public var markPrice: String
}

public struct MarginDocument: Codable, Sendable {
  public var mode: String
  public var equity: String
  public var initial: String
  public var maintenance: String
  public var excess: String
  /// The part of `excess` that new risk and withdrawals must leave. It is not included in `initial`.
  public var outageAddOn: String
  /// Only while a margin notice runs: the maintenance margin under the new rules, and when it starts to apply.
  public var announcedMaintenance: String?
  public var noticeEnd: String?
  /// From protocol version 4: the equity below which the house closes positions at once.
  public var stopLevel: String?
  /// The most that can be withdrawn or transferred now, and the `BindingRule` that would refuse more. Like `gaps`, they are
  /// absent for the house's own accounts and pools.
  public var withdrawable: String?
  public var withdrawableLimitedBy: String?
  /// By underlying. Empty where no gap allowance applies.
  public var gaps: [AccountGapDocument]?
}

/// What an account would owe after a fall or a rise of up to a third, and what all accounts have left of the allowance.
public struct AccountGapDocument: Codable, Sendable {
  public var underlying: String
  public var allowance: String
  public var fallDebt: String
  public var riseDebt: String
  public var fallRoom: String
  public var riseRoom: String
}

/// What trades cost the account today, and the turnover that decides it: of its owner, in USD at the index.
public struct FeesDocument: Codable, Sendable {
  /// 0 below the first tier.
  public var tier: Int
  public var takerPpm: Int64
  /// Negative for a rebate.
  public var makerPpm: Int64
  /// In the days that count for today's tier.
  public var turnover: String
  public var turnoverToday: String
}

public struct AccountDocument: Codable, Sendable {
  public var account: String
  public var balances: [String: String]
  public var positions: [PositionDocument]
  public var orders: [OrderDocument]
  /// That have not fired.
  public var triggers: [TriggerDocument]
  public var margin: MarginDocument
  public var fees: FeesDocument
  public var delegations: [DelegationDocument]
  /// Of a sub-account: whose, and its number.
  @Nullable public var owner: String?
  @Nullable public var subAccount: UInt8?
  /// Of a main account.
  public var subAccounts: [SubAccountDocument]
  /// Transfers of positions that it waits for.
  public var acceptances: [AcceptanceDocument]
  /// Limits of what its quotes trade, by underlying.
  public var protections: [ProtectionDocument]
  @Nullable public var lease: LeaseDocument?
  public var height: UInt64
  public var stateRoot: String
  public var consistency: String
  public var proof: ProofDocument?
}

public struct SubAccountDocument: Codable, Sendable {
  public var number: UInt8
  public var account: String
}

/// What the account's quotes in one underlying may trade, in the words of the action `protect`, and what they have traded.
public struct ProtectionDocument: Codable, Sendable {
  public struct Used: Codable, Sendable {
    public var quantity: String
    public var delta: String
    public var vega: String
    public var trades: UInt32
  }

  public var underlying: String
  /// Such as 5s.
  public var window: String
  /// Null, as the next three, for no limit.
  @Nullable public var quantity: String?
  @Nullable public var delta: String?
  @Nullable public var vega: String?
  @Nullable public var trades: UInt32?
  /// How long quotes are refused after a limit; null: until the limits are set again.
  @Nullable public var freeze: String?
  /// In the window that runs.
  public var used: Used
  /// Null when none runs: the next fill begins one.
  @Nullable public var windowEnds: String?
  /// Whether quotes are refused.
  public var isFrozen: Bool
  /// Null where they are taken, and where they are refused until the limits are set again.
  @Nullable public var frozenUntil: String?
}

/// All orders of the account are cancelled when it has been silent for so long.
public struct LeaseDocument: Codable, Sendable {
  public var span: String
  public var until: String
}

/// What the account will receive from another owner's, once.
public struct AcceptanceDocument: Codable, Sendable {
  public struct Position: Codable, Sendable {
    public var instrument: String
    public var quantity: String
  }

  public var from: String
  public var positions: [Position]
  /// Negative if the receiver pays.
  public var cash: String
  public var until: String
}

/// A key that may sign for the account.
public struct DelegationDocument: Codable, Sendable {
  public var key: String
  /// cancel, trade, transfer, withdraw
  public var scope: [String]
  /// The last height at which it counts.
  public var until: UInt64
  /// The time at which it ends, if it has one.
  public var expiresAt: String?
  /// Empty for all.
  public var underlyings: [String]
  /// Most that one order may be worth at the index, USD; null for no limit.
  @Nullable public var orderNotional: String?
}

public struct InstrumentDocument: Codable, Sendable {
  /// As in transactions.
  public var id: String
  public var name: String
  public var kind: String
  public var underlying: String
  @Nullable public var strike: String?
  public var expiry: String
  public var state: String
  public var tick: String
  public var lot: String
  @Nullable public var markPrice: String?
  @Nullable public var index: String?
  @Nullable public var bestBid: String?
  @Nullable public var bestAsk: String?
  /// Of the latest trade.
  @Nullable public var lastPrice: String?
  /// Contracts traded since it was listed.
  public var volume: String
  public var openInterest: String
  /// Of the underlying, once it is settled.
  @Nullable public var settlementPrice: String?
  /// Only in the state `auction`.
  @Nullable public var auction: AuctionDocument?
}

/// A call auction, and what it would trade if it ended now.
public struct AuctionDocument: Codable, Sendable {
  /// opening, volatility, outage or called
  public var reason: String
  public var until: String
  @Nullable public var price: String?
  public var quantity: String
}

public struct InstrumentsDocument: Codable, Sendable {
  public var instruments: [InstrumentDocument]
  public var height: UInt64
  public var stateRoot: String
  public var consistency: String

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
  public var stateRoot: String
  public var consistency: String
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
    public var price: String
    public var quantity: String
    public var orders: Int
  }

  public var instrument: String
  public var bids: [Level]
  public var asks: [Level]
  public var height: UInt64
  public var stateRoot: String
  public var consistency: String
}

/// An order as everybody may see it.
public struct BookOrderDocument: Codable, Sendable {
  public var order: String
  public var price: String
  /// What the book shows of it; in a difference 0: it is gone.
  public var quantity: String
  /// The smallest is served first at a price.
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
  /// In the order in which they are served.
  public var bids: [BookOrderDocument]
  public var asks: [BookOrderDocument]
  public var height: UInt64
  public var stateRoot: String
  public var consistency: String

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
  public var price: String
  public var quantity: String
  public var takerSide: String
  public var height: UInt64
  public var time: String
  /// The combo that it is a leg of; left out otherwise.
  public var combo: String?
}

public struct OracleDocument: Codable, Sendable {
  public struct Underlying: Codable, Sendable {
    public var name: String
    public var index: String
    public var round: UInt64
    /// Of the last complete round, in real time.
    public var time: String
    /// Of that round, from 0 to 1; below 0.55 nothing may increase risk.
    public var confidence: String
    /// Largest move of the scenario grid, as a fraction of the index; and from the next round that counts on.
    public var priceRange: String
    public var nextPriceRange: String
    public var expiries: [Expiry]
  }

  public struct Expiry: Codable, Sendable {
    public var expiry: String
    public var forward: String
    public var round: UInt64
    public var confidence: String
    public var volatilities: [String]
    /// Null where none is fitted.
    @Nullable public var surface: Surface?
    /// observed | carried | overdue (CARRY-2, CARRY-4).
    public var origin: String
    /// The real time of `round`, in which a quorum last reported this expiry.
    public var observedAt: String
    /// The forward that the validators have reported. Present only while `forward` trails it (BASIS-1).
    public var reportedForward: String?
  }

  /// w(k) = a + b (rho (k - m) + sqrt((k - m)^2 + sigma^2)), total variance at k = ln(strike / forward).
  public struct Surface: Codable, Sendable {
    /// Null before the first slice.
    @Nullable public var slice: Slice?
    /// none | shape | wings | butterfly | calendar | jump
    public var fault: String
    /// The nine volatilities that marks stand on (SURF-1), which `slice` then only approximates. Absent under version 1.
    public var volatilities: [String]?
    /// The check that the latest medians failed: none | wings | butterfly | calendar. Absent under version 1.
    public var repaired: String?
  }

  public struct Slice: Codable, Sendable {
    public var a: String
    public var b: String
    public var rho: String
    public var m: String
    public var sigma: String
    /// Seconds to the expiry that the variances are for.
    public var seconds: Int64
    public var round: UInt64
  }

  public var round: UInt64
  public var marketTime: String
  public var underlyings: [Underlying]
  public var height: UInt64
  public var stateRoot: String
  public var consistency: String
}

public struct LiquidationDocument: Codable, Sendable {
  public var account: String
  /// warned | book | auction | backstop | insolvent | tearUp | debt
  public var stage: String
  public var equity: String
  public var maintenance: String
  /// What taking over all of its positions pays now.
  public var reward: String
  /// Oracle round in which it fell below its maintenance margin.
  public var found: UInt64
}

public struct FundShareDocument: Codable, Sendable {
  public var account: String
  public var amount: String
}

public struct FundsDocument: Codable, Sendable {
  public var insurance: String
  public var houseCapital: String
  public var defaultFund: String
  public var earnedFees: String
  public var claims: String
  /// What default fund and house capital should be at the present positions and prices.
  public var required: String
  public var houseRequired: String
  /// The default fund by what it should be; null where that is nothing.
  @Nullable public var coverage: String?
  public var members: [FundShareDocument]
  public var backstops: [FundShareDocument]
}

public struct LiquidationsDocument: Codable, Sendable {
  public var liquidations: [LiquidationDocument]
  public var funds: FundsDocument
  public var height: UInt64
  public var stateRoot: String
  public var consistency: String
}

public struct BlockDocument: Codable, Sendable {
  public var height: UInt64
  public var hash: String
  public var parent: String
  public var stateRoot: String
  public var timestamp: String
  public var view: UInt64
  public var leader: Int
  public var leaderBy: LeaderChoice
  public var transactions: [String]
  /// Final blocks are read from this node's own ledger: "local".
  public var consistency: String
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

/// The certificate of a block's state or of a later one, and the way to it: each header names the one before.
public struct BlockProofDocument: Codable, Sendable {
  /// Canonical bytes from the block's own header to the one before the certificate's; none where that is the block's own.
  public var headers: [String]
  public var certificate: CertificateDocument

  public init(headers: [String], certificate: CertificateDocument) {
    self.headers = headers
    self.certificate = certificate
  }
}

/// A receipt's way to the state root of its height.
public struct ReceiptInclusionDocument: Codable, Sendable {
  /// Canonical bytes of what the transaction did.
  public var outcome: String
  /// Canonical bytes of the state's record that holds the root over the receipts, and its path in the state tree.
  public var record: String
  public var recordPath: String
  /// Siblings from the receipt to that root, lowest first.
  public var path: [String]
  /// The transaction's canonical bytes, which prove the sides of its orders. Left out if it has none, or is sealed.
  public var signed: String?
  /// Only under a later certificate: the headers up to the certified one, which is left out.
  public var headers: [String]?
  /// Only where no header names the root after the receipt's block.
  public var roots: Roots?

  /// The record of recent state roots in the state at `height`, and its path.
  public struct Roots: Codable, Sendable {
    public var height: UInt64
    public var value: String
    public var path: String
  }

  public init(outcome: String, record: String, recordPath: String, path: [String], signed: String? = nil) {
    self.signed = signed
    self.outcome = outcome
    self.record = record
    self.recordPath = recordPath
    self.path = path
  }
}

/// The group's signature on a header and the state after it.
public struct CertificateDocument: Codable, Sendable {
  public struct Vote: Codable, Sendable {
    public var validator: Int
    public var publicKey: String
    /// What this validator signed, so that any Ed25519 library can check it.
    public var message: String
    public var signature: String
  }

  public var height: UInt64
  public var header: String
  public var headerHash: String
  public var stateRoot: String
  public var message: String
  /// The 64-byte group signature on `message`: Ed25519-verify(groupKey, message, signature).
  public var signature: String
  public var groupKey: String
  public var chainId: String
  public var epoch: UInt64
  public var view: UInt64
  /// The validators' own votes with their keys and bytes, where they were asked for (`votes=true`) and kept.
  public var votes: [Vote]
  /// Canonical bytes of that vote list.
  @Nullable public var certificate: String?
  /// Only in the proof of a receipt.
  @Nullable public var receipt: ReceiptInclusionDocument?
  /// In place of `receipt` if the receipt's block is below the certified one.
  public var earlierReceipt: ReceiptInclusionDocument?
  /// Only where it is what was read.
  public var consistency: String?
}

/// A record with its path in the state tree and the certificate of the root: enough to check it without the node.
public struct ProofDocument: Codable, Sendable {
  public struct Record: Codable, Sendable {
    public var table: Int
    public var key: String
    /// Null where the proof shows that there is no such record.
    @Nullable public var value: String?
    public var path: String

    public init(table: Int, key: String, value: String? = nil, path: String) {
      self.table = table
      self.key = key
      self.value = value
      self.path = path
    }
  }

  /// Shows that the account's balance is in the sum of all that the house owes.
  public struct Solvency: Codable, Sendable {
    public var owed: String
    /// Deposits less withdrawals.
    public var held: String
    public var accounts: UInt32
    /// Canonical bytes of the way to the root of the sum tree.
    public var path: String
  }

  public var records: [Record]
  /// Left out where there is no such account.
  public var solvency: Solvency?
  /// Only for a delayed withdrawal: the record with the engine's time.
  public var totals: Record?
  public var stateRoot: String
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
  public var price: String
  public var quantity: String
  /// Account of the resting order that was met.
  public var maker: String
  /// The sender's side and fee.
  public var side: String
  public var fee: String
  public var trade: UInt64
  /// The sender's order; left out for a negotiated trade.
  public var order: String?
}

public struct ReceiptOrderDocument: Codable, Sendable {
  public var id: String
  public var clientId: String?
  public var instrument: String
  /// Left out for a cancel, an amendment that did not trade, and a sealed order that neither traded nor rests.
  public var side: String?
  /// Where what is left of it rests.
  @Nullable public var price: String?
  public var filled: String
  public var remaining: String
  public var state: String
  /// Why the order was refused, or is gone, where its time in force does not say so.
  @Nullable public var error: String?
  /// As in `ErrorDocument.Detail`. An order that was stopped after some fills has it too.
  public var rule: String?
  /// As in `ErrorDocument.Detail`, for the contracts that have not traded.
  public var deposit: String?
}

/// Where a transaction stands and what it did.
public struct ReceiptDocument: Codable, Sendable {
  public var transaction: String
  @Nullable public var height: UInt64?
  @Nullable public var index: UInt32?
  @Nullable public var stateRoot: String?
  /// final | accepted | queued | rejected | unknown
  public var status: String
  public var orders: [ReceiptOrderDocument]
  public var fills: [FillDocument]
  /// The sum of the fills' fees. Left out until the transaction has executed.
  public var fee: String?
  /// What it made: numbers of withdrawals, and names of combos. Left out if nothing.
  public var withdrawals: [UInt64]?
  public var combos: [String]?
  /// The amount and the account of each action that moves money. Left out if there is none.
  public var payments: [PaymentDocument]?
  /// Actions that were not done though others were. Left out if there are none.
  public var refused: [RefusedActionDocument]?
  /// With `duplicateClientId`: the transaction that has the client id.
  public var duplicateOf: String?
  /// Only for an envelope that was admitted to the queue, or refused as `badSeal`.
  public var sealed: SealedReceiptDocument?
  /// Only in the answer to a submission.
  public var figures: RejectionFiguresDocument?
  /// Likewise: accounts that its deposits opened, or will open once a quorum has attested them.
  public var newAccounts: [String]?
  /// Likewise, after a revocation.
  public var remaining: RemainingOrdersDocument?
  /// Likewise, after a position was closed or opened.
  public var stopWarnings: [StopWarningDocument]?
  @Nullable public var proof: CertificateDocument?
  @Nullable public var error: ErrorDocument.Detail?
  /// Only where it is what was read.
  public var consistency: String?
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
  /// Its place in the transaction, from 0 on.
  public var action: UInt16
  public var error: ErrorDocument.Detail
}

/// Real prices from a validator's feeder, or of a test network's replay.
public struct ObservationDocument: Codable, Sendable {
  public struct Index: Codable, Sendable {
    public var underlying: String
    public var price: String

    public init(underlying: String, price: String) {
      self.underlying = underlying
      self.price = price
    }
  }

  public struct Surface: Codable, Sendable {
    public var underlying: String
    /// ISO 8601, market time.
    public var expiry: String
    public var forward: String
    /// Nine volatilities a year, at -3, -2, -1.2816, -0.6745, 0, 0.6745, 1.2816, 2 and 3 standard deviations.
    public var volatilities: [String]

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
