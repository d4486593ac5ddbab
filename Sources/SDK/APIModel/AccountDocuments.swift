// An account, with its orders, positions, margin and delegated keys.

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
  /// For a perpetual it includes the funding so far, and so is the break-even price.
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
