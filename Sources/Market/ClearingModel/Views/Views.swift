// Values that the API reads. All amounts are integers in the units of `Primitives`; prices are per contract.

public import Primitives

public struct PositionView: Hashable, Sendable {
  public var instrument: InstrumentID
  public var quantity: Quantity
  /// For a perpetual it includes the funding so far, and so is the break-even price. It can then be negative (PERP-3).
  public var averagePrice: Price
  /// Nil before the first mark.
  public var markPrice: Price?
  /// What lies between these prices and the booked ones of the position's record.
  public var fundingTotal: FundingTotal = .zero

  package init(instrument: InstrumentID, quantity: Quantity, averagePrice: Price, markPrice: Price? = nil) {
    self.instrument = instrument
    self.quantity = quantity
    self.averagePrice = averagePrice
    self.markPrice = markPrice
  }
}

public struct OrderView: Hashable, Sendable {
  public var id: OrderID
  public var account: AccountID
  public var instrument: InstrumentID
  public var side: Side
  public var price: Price
  public var quantity: Quantity
  public var filled: Quantity
  public var remaining: Quantity
  /// What the book shows of it, where that is not all.
  public var shown: Quantity?
  /// What its price follows, a year in 1e-6.
  public var volatility: Int64?
  public var clientID: UInt64?
  /// 0 for none.
  public var label: UInt32
  public var timeInForce: TimeInForce
  /// As in `OrderRecord`.
  public var goodTill: Int64
  public var reduceOnly: Bool
  public var postOnly: Bool
}

extension OrderView {
  /// As its own record says it. What the book shows of it, and the volatility that it follows, stand in others.
  public init(_ id: OrderID, _ record: OrderRecord) {
    self.init(
      id: id, account: record.account, instrument: record.instrument, side: record.side, price: record.price,
      quantity: record.quantity, filled: record.quantity.subtracting(record.remaining) ?? 0,
      remaining: record.remaining, shown: nil, volatility: nil, clientID: record.clientID,
      label: record.label, timeInForce: record.timeInForce, goodTill: record.goodTill, reduceOnly: record.reduceOnly,
      postOnly: record.postOnly)
  }
}

public enum MarginMode: String, Sendable {
  case standard
  /// W1: cash covers the most that can be lost.
  case fullyCollateralised
  /// Below the maintenance margin: reducing orders only.
  case marginCall

  public init(_ record: AccountRecord) {
    self = record.marginCall ? .marginCall : record.isCollateralised ? .fullyCollateralised : .standard
  }
}

public struct MarginView: Hashable, Sendable {
  public var mode: MarginMode
  /// Cash and the marked value of all positions; of a fully collateralised account cash alone.
  public var equity: Amount
  public var initial: Amount
  public var maintenance: Amount
  /// Equity minus initial margin.
  public var excess: Amount
  /// DSR-7: the part of `excess` that new risk and withdrawals must leave. It is not included in `initial`.
  public var outageAddOn: Amount
  /// RAISE-1: part of `initial`.
  public var raise: Amount = 0
  /// While a margin notice runs: the maintenance margin under the new rules, and the real time from which it applies.
  public var announcedMaintenance: Amount?
  public var noticeEnd: Timestamp?
  /// STOP-1: below this equity the house closes positions at once. Nil before version 4.
  public var stopLevel: Amount?

  package init(
    mode: MarginMode, equity: Amount, initial: Amount, maintenance: Amount, excess: Amount, outageAddOn: Amount
  ) {
    self.mode = mode
    self.equity = equity
    self.initial = initial
    self.maintenance = maintenance
    self.excess = excess
    self.outageAddOn = outageAddOn
  }
}

/// Q2: what an account's quotes in one underlying may trade, and what they have traded.
public struct ProtectionView: Hashable, Sendable {
  public var limits: Protection
  /// Lots traded in the present window; this and the next three are 0 when none runs.
  public var lots: Quantity
  /// Net, lots times 1e-6.
  public var delta: Int64
  /// Net, 1e-6 USD for one point of volatility.
  public var vega: Amount
  public var trades: UInt32
  /// Real time. Nil when no window runs: the next fill begins one.
  public var windowEnds: Timestamp?
  /// Quotes are refused until this real time; `.max`: until the limits are set again. Nil if they are taken.
  public var frozenUntil: Timestamp?

  package init(
    limits: Protection, lots: Quantity, delta: Int64, vega: Amount, trades: UInt32, windowEnds: Timestamp? = nil,
    frozenUntil: Timestamp? = nil
  ) {
    self.limits = limits
    self.lots = lots
    self.delta = delta
    self.vega = vega
    self.trades = trades
    self.windowEnds = windowEnds
    self.frozenUntil = frozenUntil
  }
}

public struct AccountView: Hashable, Sendable {
  public var account: AccountID
  public var cash: Amount
  /// Ascending by instrument.
  public var positions: [PositionView]
  /// Ascending by number.
  public var orders: [OrderView]
  /// Ascending by number.
  public var triggers: [TriggerView]
  public var margin: MarginView
  public var fees: FeeView
  /// Keys that may sign for it, ascending; those that have ended are not among them.
  public var delegations: [Delegation]
  /// KEY-1: real times at which some of them end.
  public var keyExpiries: [PublicKey: Timestamp] = [:]
  /// Of a sub-account: whose, and its number.
  public var owner: AccountID?
  public var subAccount: SubAccountNumber?
  /// Of a main account: the numbers of its sub-accounts, ascending.
  public var subAccounts: [SubAccountNumber]
  /// Transfers of positions that it waits for.
  public var acceptances: [Acceptance]
  /// Ascending by underlying.
  public var protections: [ProtectionView]
  /// Q3: the lease that ends first; nil where none was set.
  public var lease: LeaseRecord?
  /// Q3: each key's lease, ascending by key.
  public var leases: [KeyLease] = []
  /// Nil unless it was asked for, and for the house's own accounts and pools.
  public var limits: AccountLimits?

  package init(
    account: AccountID, cash: Amount, positions: [PositionView], orders: [OrderView], triggers: [TriggerView],
    margin: MarginView, fees: FeeView, delegations: [Delegation], owner: AccountID? = nil,
    subAccount: SubAccountNumber? = nil, subAccounts: [SubAccountNumber], acceptances: [Acceptance],
    protections: [ProtectionView], lease: LeaseRecord? = nil
  ) {
    self.account = account
    self.cash = cash
    self.positions = positions
    self.orders = orders
    self.triggers = triggers
    self.margin = margin
    self.fees = fees
    self.delegations = delegations
    self.owner = owner
    self.subAccount = subAccount
    self.subAccounts = subAccounts
    self.acceptances = acceptances
    self.protections = protections
    self.lease = lease
  }
}

public struct BookLevelView: Hashable, Sendable {
  public var price: Price
  public var quantity: Quantity
  /// The first in time first. It is the book's own memory, which is copied when that changes.
  public var orders: ArraySlice<BookOrder>
  /// The part of `quantity` that comes from the books of a combo's legs. It is not in `orders`.
  public var implied: Quantity = 0

  package init(price: Price, quantity: Quantity, orders: ArraySlice<BookOrder>) {
    self.price = price
    self.quantity = quantity
    self.orders = orders
  }
}

public struct BookView: Hashable, Sendable {
  public var instrument: InstrumentID
  /// Best first.
  public var bids: [BookLevelView]
  public var asks: [BookLevelView]

  package init(instrument: InstrumentID, bids: [BookLevelView], asks: [BookLevelView]) {
    self.instrument = instrument
    self.bids = bids
    self.asks = asks
  }
}

public struct InstrumentView: Hashable, Sendable {
  public var id: InstrumentID
  public var name: String
  public var kind: InstrumentKind
  public var underlying: String
  public var strike: Price
  /// Meaningless for a perpetual, which `id.isPerpetual` tells.
  public var expiry: Timestamp
  /// With the state that stale prices force upon it.
  public var state: InstrumentState
  public var tick: Price
  public var lot: Quantity
  public var markPrice: Price?
  public var index: Price?
  public var openInterest: Quantity
  /// Lots traded since listing.
  public var volume: Quantity
  /// Of the latest trade.
  public var lastPrice: Price?
  public var bestBid: Price?
  public var bestAsk: Price?
  /// Of the underlying, once settled.
  public var settlementPrice: Price?
  /// Of an instrument in an auction.
  public var auction: AuctionView?
}

extension InstrumentView {
  /// As its own record says it, without what follows from prices and orders. Nil for a combo and an unknown underlying.
  public init?(_ id: InstrumentID, _ record: InstrumentRecord, underlyings: [UnderlyingTerms]) {
    guard let kind = id.kind, underlyings.indices.contains(Int(id.underlying)) else { return nil }
    self.init(
      id: id, name: InstrumentName.format(id, underlyings: underlyings), kind: kind,
      underlying: underlyings.symbol(of: id.underlying), strike: id.strike, expiry: id.expiry, state: record.state,
      tick: 0, lot: 0, openInterest: 0, volume: 0)
    update(from: record)
  }

  package mutating func update(from record: InstrumentRecord) {
    (state, tick, lot) = (record.state, record.tick, record.lot)
    (openInterest, volume) = (record.openInterest, record.volume)
    lastPrice = record.lastPrice > 0 ? record.lastPrice : nil
    settlementPrice = record.state == .settled ? record.settlementPrice : nil
  }
}

/// A call auction, and what it would trade if it ended now.
public struct AuctionView: Hashable, Sendable {
  public var reason: AuctionReason
  /// Real time.
  public var until: Timestamp
  /// Nil if the book does not cross.
  public var price: Price?
  public var quantity: Quantity

  package init(reason: AuctionReason, until: Timestamp, price: Price? = nil, quantity: Quantity) {
    self.reason = reason
    self.until = until
    self.price = price
    self.quantity = quantity
  }
}

public struct TradeView: Hashable, Sendable {
  public var trade: UInt64
  public var height: Height
  public var timestamp: Timestamp
  public var instrument: InstrumentID
  public var price: Price
  public var quantity: Quantity
  public var takerSide: Side
  /// The combo that it is a leg of.
  public var combo: InstrumentID?

  package init(
    trade: UInt64, height: Height, timestamp: Timestamp, instrument: InstrumentID, price: Price, quantity: Quantity,
    takerSide: Side, combo: InstrumentID? = nil
  ) {
    self.trade = trade
    self.height = height
    self.timestamp = timestamp
    self.instrument = instrument
    self.price = price
    self.quantity = quantity
    self.takerSide = takerSide
    self.combo = combo
  }
}

/// An account in liquidation, at the prices of now.
public struct LiquidationView: Hashable, Sendable {
  public var account: AccountID
  public var stage: LiquidationStage
  /// Round in which it fell below its maintenance margin.
  public var found: Round
  public var equity: Amount
  public var maintenance: Amount
  /// What taking over all of its positions pays now.
  public var reward: Amount

  package init(
    account: AccountID, stage: LiquidationStage, found: Round, equity: Amount, maintenance: Amount, reward: Amount
  ) {
    self.account = account
    self.stage = stage
    self.found = found
    self.equity = equity
    self.maintenance = maintenance
    self.reward = reward
  }
}

/// What stands behind the market.
public struct FundsView: Hashable, Sendable {
  public struct Share: Hashable, Sendable {
    public var account: AccountID
    public var amount: Amount

    package init(account: AccountID, amount: Amount) {
      self.account = account
      self.amount = amount
    }
  }

  public var insurance: Amount
  public var houseCapital: Amount
  public var defaultFund: Amount
  /// Trading fees that no quorum has moved (GOV-7).
  public var earnedFees: Amount
  /// What the house owes for gains that were cut.
  public var claims: Amount
  /// LIQ-12: how large the default fund should be at the present positions and prices.
  public var required: Amount
  /// Members of the default fund, and offers of the backstop; ascending by account.
  public var members: [Share]
  public var backstops: [Share]

  /// LIQ-12: the house's capital comes before the members' shares, and should be a quarter of what these should be.
  public var houseRequired: Amount { required / 4 + (required % 4 + 3) / 4 }
  /// The default fund by what it should be, in 1e-6; nil where nothing is required.
  public var coverage: Int64? {
    required > 0 ? Int64(clamping: Int128(defaultFund) * 1_000_000 / Int128(required)) : nil
  }

  package init(
    insurance: Amount, houseCapital: Amount, defaultFund: Amount, earnedFees: Amount, claims: Amount, required: Amount,
    members: [Share],
    backstops: [Share]
  ) {
    self.insurance = insurance
    self.houseCapital = houseCapital
    self.defaultFund = defaultFund
    self.earnedFees = earnedFees
    self.claims = claims
    self.required = required
    self.members = members
    self.backstops = backstops
  }
}

public struct FeedView: Hashable, Sendable {
  public var underlying: String
  /// 0 for the index.
  public var expiry: Timestamp
  public var round: Round
  public var time: Timestamp
  public var price: Price
  /// In 1e-6; empty for the index.
  public var volatilities: [Int64]
  /// Of the round, in 1e-6.
  public var confidence: Int64
  /// The nearest SVI slice, for clients that read one.
  package var slice: SurfaceRecord?
  /// SURF-3; nil where surfaces are not checked, and under version 1.
  public var smile: SmileRecord?
  /// Z4: of an index, in force and from the next round that counts on, in 1e-6.
  public var priceRange: Int64
  public var nextPriceRange: Int64
  /// Whether an expiry's prices were observed or are carried. An index is always observed.
  public package(set) var origin: SurfaceOrigin = .observed
  /// The real time at which the validators last reported this feed. It is earlier than `time` only while a surface is carried.
  public package(set) var observedAt: Timestamp
  /// The forward that the validators have reported, while `price` trails it (BASIS-1). Otherwise nil, and always nil on a shard.
  public package(set) var reportedForward: Price?

  /// The version 1 slice, or the one nearest to `smile`, which is fitted on each call. Nil where surfaces are not checked.
  public var surface: SurfaceRecord? { smile?.approximation(round: round) ?? slice }

  package init(
    underlying: String, expiry: Timestamp, round: Round, time: Timestamp, price: Price, volatilities: [Int64],
    confidence: Int64, slice: SurfaceRecord? = nil, smile: SmileRecord? = nil, priceRange: Int64, nextPriceRange: Int64
  ) {
    self.underlying = underlying
    self.expiry = expiry
    self.round = round
    self.time = time
    self.price = price
    self.volatilities = volatilities
    self.confidence = confidence
    self.slice = slice
    self.smile = smile
    self.priceRange = priceRange
    self.nextPriceRange = nextPriceRange
    observedAt = time
  }
}

public struct OracleView: Hashable, Sendable {
  public var round: Round
  public var marketTime: Timestamp
  public var feeds: [FeedView]

  package init(round: Round, marketTime: Timestamp, feeds: [FeedView]) {
    self.round = round
    self.marketTime = marketTime
    self.feeds = feeds
  }
}

/// What trades cost an account today, and why.
public struct FeeView: Hashable, Sendable {
  /// 0 below the first tier.
  public var tier: Int
  public var rates: FeeRates
  /// Of its owner, in the days that count for today.
  public var turnover: Amount
  /// Of its owner, today.
  public var today: Amount

  package init(tier: Int, rates: FeeRates, turnover: Amount, today: Amount) {
    self.tier = tier
    self.rates = rates
    self.turnover = turnover
    self.today = today
  }
}

/// A combo and its best prices, by orders for itself and by those for its legs.
public struct ComboView: Hashable, Sendable {
  public var id: InstrumentID
  public var legs: [ComboLeg]
  public var tick: Price
  public var lot: Quantity
  public var volume: Int64
  public var markPrice: Price?
  public var bestBid: Price?
  public var bestAsk: Price?
  public var impliedBid: Price?
  public var impliedAsk: Price?
  /// Of the latest trade.
  public var lastPrice: Price?

  package init(
    id: InstrumentID, legs: [ComboLeg], tick: Price, lot: Quantity, volume: Int64, markPrice: Price? = nil,
    bestBid: Price? = nil, bestAsk: Price? = nil, impliedBid: Price? = nil, impliedAsk: Price? = nil,
    lastPrice: Price? = nil
  ) {
    self.id = id
    self.legs = legs
    self.tick = tick
    self.lot = lot
    self.volume = volume
    self.markPrice = markPrice
    self.bestBid = bestBid
    self.bestAsk = bestAsk
    self.impliedBid = impliedBid
    self.impliedAsk = impliedAsk
    self.lastPrice = lastPrice
  }
}
