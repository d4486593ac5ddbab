// The commands of the engine.

public import Governance
import Pricing
public import Primitives
public import SealQueue
public import Wire

public enum TimeInForce: UInt8, Sendable, WireByte {
  /// Good till cancelled.
  case gtc = 0
  /// Immediate or cancel.
  case ioc = 1
  /// Fill or kill.
  case fok = 2
  /// Good till a time.
  case gtt = 3
  /// Only into an auction; what it leaves is cancelled.
  case auctionOnly = 4
  /// Good till a height.
  case gth = 5

  @inlinable package var isImmediate: Bool { self == .ioc || self == .fok }
  /// Ends by itself, as `goodTill` says.
  @inlinable package var hasEnd: Bool { self == .gtt || self == .gth }
  /// Stays in the book while it trades.
  @inlinable package var mayRest: Bool { self == .gtc || hasEnd }
}

/// What happens when an account's own orders would meet.
public enum SelfTradePrevention: UInt8, Sendable, WireByte {
  case cancelMaker = 0
  case cancelTaker = 1
  case cancelBoth = 2
  /// Both lose what would have traded; the smaller one is gone.
  case decrement = 3
}

/// A limit order.
public struct PlaceOrder: Hashable, Sendable {
  public var instrument: InstrumentID
  public var side: Side
  /// Lots (1e-3 contract).
  public var quantity: Quantity
  /// 1e-6 USD per contract, a multiple of the tick.
  public var price: Price
  public var timeInForce: TimeInForce
  /// Only for `gtt`, the real block time from which it no longer trades, and `gth`, the last height at which it does.
  public var goodTill: Int64
  /// Takes nothing: refused where it would.
  public var postOnly: Bool
  /// With `postOnly`: where it would take, it gets the best price at which it does not.
  public var slides: Bool
  public var reduceOnly: Bool
  public var selfTrade: SelfTradePrevention
  /// The trader's own number; at most one order of the account ever has it within the remembered window.
  public var clientID: UInt64?
  /// The trader's own mark for orders that belong together, to cancel them by; 0 for none.
  public var label: UInt32
  /// I1: lots that the book shows at a time; 0 for all of them.
  public var display: Quantity
  /// A side of a mass quote; only the engine makes them.
  @usableFromInline package var isQuote = false

  public init(
    instrument: InstrumentID, side: Side, quantity: Quantity, price: Price, timeInForce: TimeInForce = .gtc,
    goodTill: Int64 = 0, postOnly: Bool = false, slides: Bool = false, reduceOnly: Bool = false,
    selfTrade: SelfTradePrevention = .cancelMaker, clientID: UInt64? = nil, label: UInt32 = 0,
    display: Quantity = 0
  ) {
    self.instrument = instrument
    self.side = side
    self.quantity = quantity
    self.price = price
    self.timeInForce = timeInForce
    self.goodTill = goodTill
    self.postOnly = postOnly
    self.slides = slides
    self.reduceOnly = reduceOnly
    self.selfTrade = selfTrade
    self.clientID = clientID
    self.label = label
    self.display = display
  }
}

/// Which open orders and triggers of the account to cancel.
public enum CancelSelector: Hashable, Sendable {
  case order(OrderID)
  case client(UInt64)
  case instrument(InstrumentID)
  case underlying(UnderlyingID)
  case all
  /// All series of one expiry (market time).
  case expiry(UnderlyingID, Timestamp)
  case side(Side)
  /// Those of mass quotes.
  case quotes
  /// Triggers that have not fired.
  case triggers
  /// Those with this label, which is not 0.
  case label(UInt32)
  /// Only the orders that rest in a book, so that stops go on guarding their positions.
  case resting(RestingScope)
}

/// The resting orders that a cancel names. Each case means what the `CancelSelector` of that name does, without the triggers.
public enum RestingScope: Hashable, Sendable {
  case instrument(InstrumentID)
  case underlying(UnderlyingID)
  case expiry(UnderlyingID, Timestamp)
  case side(Side)

  /// Nil for a selector that has no such scope.
  public init?(_ selector: CancelSelector) {
    switch selector {
    case .instrument(let id): self = .instrument(id)
    case .underlying(let id): self = .underlying(id)
    case .expiry(let underlying, let expiry): self = .expiry(underlying, expiry)
    case .side(let side): self = .side(side)
    case .order, .client, .all, .quotes, .triggers, .label, .resting: return nil
    }
  }

  /// The selector that names the same orders, and their triggers too.
  public var withTriggers: CancelSelector {
    switch self {
    case .instrument(let id): .instrument(id)
    case .underlying(let id): .underlying(id)
    case .expiry(let underlying, let expiry): .expiry(underlying, expiry)
    case .side(let side): .side(side)
    }
  }
}

/// Which single order.
public enum OrderReference: Hashable, Sendable {
  case order(OrderID)
  case client(UInt64)
}

/// New terms for an order or a trigger. What it does not name stays as it is (AMEND-2). A smaller quantity at the same price
/// keeps its priority.
public struct AmendOrder: Hashable, Sendable {
  public var order: OrderReference
  /// Lots that shall remain open; 0 for as many as do. With `isTotal`, the lots that the order shall trade in all.
  public var quantity: Quantity
  /// The new limit.
  public var price: Price?
  /// The new level of a trigger.
  public var level: Price?
  /// Whether `quantity` includes what has been filled (AMEND-1).
  public private(set) var isTotal: Bool = false

  public init(order: OrderReference, quantity: Quantity, price: Price?, level: Price? = nil) {
    self.order = order
    self.quantity = quantity
    self.price = price
    self.level = level
  }

  /// An amendment whose result does not depend on how much fills while it is on its way (AMEND-1).
  public init(order: OrderReference, total: Quantity, price: Price?, level: Price? = nil) {
    self.init(order: order, quantity: total, price: price, level: level)
    isTotal = true
  }

  /// The one action that encodes it. Only `amendNamed` can omit the price or give a level.
  public var tag: ActionTag {
    guard price != nil, level == nil else { return .amendNamed }
    return isTotal ? .amendToTotal : .amend
  }
}

/// Money that arrived elsewhere; from the custodian. A reference is executed once, unless the negative amount has
/// reversed it (CUSTODY-11).
public struct Deposit: Hashable, Sendable {
  public var account: AccountID
  public var amount: Amount
  public var reference: Digest

  public init(account: AccountID, amount: Amount, reference: Digest) {
    self.account = account
    self.amount = amount
    self.reference = reference
  }
}

/// An instrument to list.
public struct Listing: Hashable, Sendable {
  public var instrument: InstrumentID
  /// Price step, a multiple of 1,000 (0.001 USD).
  public var tick: Price
  /// Quantity step in lots.
  public var lot: Quantity

  public init(instrument: InstrumentID, tick: Price, lot: Quantity) {
    self.instrument = instrument
    self.tick = tick
    self.lot = lot
  }

  /// Whether the terms are within what the engine can clear.
  public var isAcceptable: Bool {
    instrument.isCanonical && tick > 0 && tick.isMultiple(of: Limits.pricePerLot) && tick <= Limits.maxPrice && lot > 0
      && lot <= Limits.maxOrderQuantity
  }
}

public struct IndexQuote: Hashable, Sendable {
  public var underlying: UnderlyingID
  public var price: Price

  public init(underlying: UnderlyingID, price: Price) {
    self.underlying = underlying
    self.price = price
  }
}

/// Forward and volatilities of one expiry as one validator sees them.
public struct SurfaceQuote: Hashable, Sendable {
  /// Places of the volatilities, in standard deviations of log-moneyness, times 1e4.
  public static let pillars: [Int64] = Smile.pillars

  public var underlying: UnderlyingID
  /// Market time.
  public var expiry: Timestamp
  public var forward: Price
  /// Nine volatilities a year in 1e-6, at ln(K/F) = pillar x (middle volatility) x sqrt(years to expiry).
  public var volatilities: [Int64]

  public init(underlying: UnderlyingID, expiry: Timestamp, forward: Price, volatilities: [Int64]) {
    self.underlying = underlying
    self.expiry = expiry
    self.forward = forward
    self.volatilities = volatilities
  }
}

/// One validator's prices for one round.
public struct Observation: Hashable, Sendable {
  public var round: Round
  public var prices: [IndexQuote]
  public var surfaces: [SurfaceQuote]

  public init(round: Round, prices: [IndexQuote], surfaces: [SurfaceQuote]) {
    self.round = round
    self.prices = prices
    self.surfaces = surfaces
  }
}

/// A bid for positions in liquidation: they come at their marks, with a reward.
public struct LiquidationBid: Hashable, Sendable {
  /// Whose positions.
  public var account: AccountID
  /// Of every position, in parts per million; less is taken if less cures the account.
  public var share: Int64
  /// The bid is refused if the reward has become smaller than this.
  public var leastReward: Amount

  public init(account: AccountID, share: Int64, leastReward: Amount) {
    self.account = account
    self.share = share
    self.leastReward = leastReward
  }
}

/// One command. The large and rare cases are indirect, because the engine copies an action whenever it asks for its kind.
public enum Action: Hashable, Sendable {
  case place(PlaceOrder)
  case cancel(CancelSelector)
  case amend(AmendOrder)
  /// Custodian only.
  case deposit(Deposit)
  /// Asks a source of money (0: the first, or the custodian) to pay `amount` to `destination`, an address as it knows them.
  case withdraw(amount: Amount, destination: [UInt8], source: SourceID = 0)
  /// Custodian only: a requested withdrawal was paid, or is refused and goes back.
  case closeWithdrawal(number: UInt64, paid: Bool)
  /// To a trader's account or, from version 3, to the house's capital or the insurance fund (GOV-6).
  case transfer(to: AccountID, amount: Amount)
  /// Validators only; stands in transactions of its own kind.
  case observe(Observation)
  /// Listing authority only.
  case list([Listing])
  /// Listing authority only: any state but those of an expiry.
  case setState(InstrumentID, InstrumentState)
  case bid(LiquidationBid)
  /// Takes over positions in liquidation up to this much maintenance margin in one turn; 0 ends it.
  case backstop(limit: Amount)
  /// Into the mutual default fund, or out of it if negative.
  case fund(amount: Amount)
  /// Up to `Limits.maxQuotes` in a transaction.
  case quote([Quote])
  case protect(Protection)
  /// The signing key's orders end when it has sent nothing for `span`, real time; 0 ends the lease.
  case lease(span: Timestamp)
  /// Makes a book for several contracts at once; orders then name the combo as their instrument.
  case createCombo([ComboLeg])
  /// Trades on firm quotes, on all of them or on none; up to `Limits.maxFirmQuotes` in a transaction.
  case negotiate([QuoteUse])
  /// Lets a key sign for the account, or changes what it may do. KEY-1: it also ends at `expiresAt`, a real time.
  case delegate(Delegation, expiresAt: Timestamp? = nil)
  /// KEY-2: `cancelsOrders` also cancels the key's orders and triggers.
  case revoke(PublicKey, cancelsOrders: Bool = false)
  /// Validators only, for themselves (V1). Indirect: several times as large as any other, which would make all as large.
  indirect case proposeChange(ValidatorChange)
  case approveChange(ChangeID)
  /// By its proposer the whole change (V5), and by another validator its approval (VOTE-2).
  case withdrawChange(ChangeID)
  /// A validator's identity key only: the newest protocol version that its node runs (UPGRADE-2).
  case declareVersion(ProtocolVersion)
  /// Who may take a validator's place (H7, H8).
  indirect case standby(StandbyStep)
  /// Validators only, for themselves (H4).
  case report(LatenessReport)
  case trigger(TriggerOrder)
  case linked(LinkedOrders)
  /// Collateral of the signer's key, from its own account (G1), and back (G3).
  case postBond(amount: Amount)
  case releaseBond(amount: Amount)
  /// Proof that a validator broke a rule; alone in its transaction (J1).
  case reportEvidence(EvidenceReport)
  /// Opens the key's sub-account with this number (U1).
  case openSubAccount(SubAccountNumber)
  /// Positions of the account go to another one, at their marks (P1).
  case transferPositions(PositionTransfer)
  /// Lets such a transfer of somebody else's come in (P4).
  case acceptPositions(Acceptance)
  /// An order whose price follows a volatility (X1).
  case placeInVolatility(VolatilityOrder)
  /// Scenarios, or cash for the most that the account can lose (W1).
  case setMarginMode(collateralised: Bool)
  /// Takes back a withdrawal that is not authorised yet (CUSTODY-6).
  case cancelWithdrawal(number: UInt64)
  /// Validators only, for themselves (CUSTODY-2, CUSTODY-8).
  case attest(Attestation)
  /// Listing authority only (LIST-1).
  case setListingRule(ListingRule)
  /// Risk manager or listing authority; alone in its transaction (HALT-2).
  case measure(MeasureChange)
  /// Encrypted orders and cancels; alone in its transaction (SEAL-3).
  case sealed(Envelope)
  /// For swaps, links or shards; alone in its transaction.
  case port(PortRequest)

  /// When the action runs within its block. `cancels` go first, with deposits and prices, then `postOnly` orders, and last
  /// `rest`, which means all others (D6).
  public var orderClass: OrderClass {
    switch self {
    case .place(let order): order.postOnly ? .postOnly : .rest
    case .placeInVolatility(let wanted): wanted.order.postOnly ? .postOnly : .rest
    case .quote: .postOnly
    case .port(let request): request.system == .delivery ? .cancels : .rest
    case .amend, .withdraw, .transfer, .bid, .backstop, .fund, .createCombo, .negotiate, .delegate,
      .proposeChange, .approveChange, .withdrawChange, .standby, .report, .trigger, .linked, .postBond, .releaseBond,
      .reportEvidence, .openSubAccount, .transferPositions, .acceptPositions,
      .setMarginMode, .sealed, .declareVersion:
      .rest
    case .cancel, .deposit, .closeWithdrawal, .observe, .list, .setState, .protect, .lease, .revoke, .cancelWithdrawal,
      .attest, .setListingRule, .measure:
      .cancels
    }
  }
}
