// What happened, in a gap-free sequence that is the same on every node.

public import Governance
public import Primitives
public import SealQueue
public import Wire

/// One event; `sequence` counts from 1 over the life of the chain without gaps.
public struct Event: Hashable, Sendable {
  public var sequence: UInt64
  public var kind: EventKind

  public init(sequence: UInt64, kind: EventKind) {
    self.sequence = sequence
    self.kind = kind
  }
}

/// A trade: two novated contracts, the clearing house between them.
public struct TradeEvent: Hashable, Sendable {
  public var trade: UInt64
  public var instrument: InstrumentID
  public var price: Price
  public var quantity: Quantity
  /// Side of the order that took.
  public var takerSide: Side
  public var taker: AccountID
  public var maker: AccountID
  public var takerOrder: OrderID
  public var makerOrder: OrderID
  public var takerFee: Amount
  public var makerFee: Amount

  public init(
    trade: UInt64, instrument: InstrumentID, price: Price, quantity: Quantity, takerSide: Side, taker: AccountID,
    maker: AccountID, takerOrder: OrderID, makerOrder: OrderID, takerFee: Amount, makerFee: Amount
  ) {
    self.trade = trade
    self.instrument = instrument
    self.price = price
    self.quantity = quantity
    self.takerSide = takerSide
    self.taker = taker
    self.maker = maker
    self.takerOrder = takerOrder
    self.makerOrder = makerOrder
    self.takerFee = takerFee
    self.makerFee = makerFee
  }
}

/// An order of a book after something happened to it, as everybody may see it (OB1).
public struct BookEvent: Hashable, Sendable {
  public var order: OrderID
  public var instrument: InstrumentID
  public var side: Side
  public var price: Price
  /// Its place at the price: the smallest is served first.
  public var priority: UInt64
  /// What the book shows of it; 0: it is gone.
  public var shown: Quantity
  /// What the book shows at the price, this one included.
  public var level: Quantity

  public init(
    order: OrderID, instrument: InstrumentID, side: Side, price: Price, priority: UInt64, shown: Quantity,
    level: Quantity
  ) {
    self.order = order
    self.instrument = instrument
    self.side = side
    self.price = price
    self.priority = priority
    self.shown = shown
    self.level = level
  }

  @inlinable package init(_ id: OrderID, _ record: OrderRecord, shown: Quantity, level: Quantity) {
    self.init(
      order: id, instrument: record.instrument, side: record.side, price: record.price, priority: record.priority,
      shown: shown, level: level)
  }
}

public enum CancelReason: UInt8, Sendable, WireByte {
  case requested = 0
  /// The time in force ended, or an immediate order found no more.
  case timeInForce = 1
  case selfTrade = 2
  /// The account no longer carries the margin of the order.
  case margin = 3
  /// The instrument expired.
  case expiry = 4
  /// The position that the order was to reduce is gone, or an exit has taken it (REDUCE-1).
  case reduceOnly = 5
  /// A bound was met: on the fills of an order, or on places that others have fewer of (rule 30).
  case limit = 6
  /// The account is in liquidation (STOP-3).
  case liquidation = 7
  /// The account's protection limits were reached.
  case protection = 8
  /// The account's lease ended.
  case lease = 9
  /// Only trades beyond the price band were left for it.
  case band = 10
  /// The book was full of better or larger orders (rule 29).
  case bookFull = 11
  /// What it was linked to fired or filled, or left it nothing to guard.
  case linked = 30
}

/// A price that a liquidation was decided on; its record stands in the state of the event's height.
public struct PriceReference: Hashable, Sendable {
  public var underlying: UnderlyingID
  /// 0 for the index.
  public var expiry: Timestamp
  public var round: Round
  public var time: Timestamp
  public var price: Price

  public init(underlying: UnderlyingID, expiry: Timestamp, round: Round, time: Timestamp, price: Price) {
    self.underlying = underlying
    self.expiry = expiry
    self.round = round
    self.time = time
    self.price = price
  }
}

/// The house acts on an account below its maintenance margin: why it may, on which certified prices, and at which stage.
public struct LiquidationEvent: Hashable, Sendable {
  public var account: AccountID
  public var stage: LiquidationStage
  public var equity: Amount
  public var maintenance: Amount
  /// What taking over all of its positions pays now.
  public var reward: Amount
  /// Of the state with these prices.
  public var height: Height
  public var prices: [PriceReference]

  public init(
    account: AccountID, stage: LiquidationStage, equity: Amount, maintenance: Amount, reward: Amount, height: Height,
    prices: [PriceReference]
  ) {
    self.account = account
    self.stage = stage
    self.equity = equity
    self.maintenance = maintenance
    self.reward = reward
    self.height = height
    self.prices = prices
  }
}

public enum EventKind: Hashable, Sendable {
  case accountOpened(AccountID)
  case deposit(account: AccountID, amount: Amount, reference: Digest)
  /// CUSTODY-13: a deposit is booked, and its `deposit` event follows from `due` on, real time. With a negative amount, it was
  /// stopped instead. No cash moves in either case.
  case depositWaiting(account: AccountID, amount: Amount, reference: Digest, due: Timestamp)
  case withdrawalRequested(number: UInt64, account: AccountID, amount: Amount)
  case withdrawalClosed(number: UInt64, account: AccountID, amount: Amount, paid: Bool)
  case transfer(from: AccountID, to: AccountID, amount: Amount)
  case listed(InstrumentID)
  case stateChanged(InstrumentID, InstrumentState)
  case trade(TradeEvent)
  /// OB2: an order came into a book, changed in it, or left it.
  case book(BookEvent)
  /// An order left the book, or what was left of it was not put there, without being filled.
  case orderCancelled(OrderID, account: AccountID, instrument: InstrumentID, remaining: Quantity, CancelReason)
  /// A round of a feed is complete: the index (`expiry` 0) or the forward of an expiry.
  case price(underlying: UnderlyingID, expiry: Timestamp, round: Round, price: Price)
  case funding(FundingEvent)
  /// Every series of one expiry is settled, at once. For a perpetual the expiry is `InstrumentID.perpetualExpiry`.
  case expirySettled(underlying: UnderlyingID, expiry: Timestamp, price: Price, observations: UInt32, positions: UInt32)
  /// One position paid out; `amount` is what the account received (negative: paid).
  case settled(account: AccountID, instrument: InstrumentID, quantity: Quantity, amount: Amount)
  /// SETTLE-2: an expiry's positions are paid over several blocks. It comes once with what all winners get, and then with
  /// zero before each block's first payment.
  case settlementSpread(underlying: UnderlyingID, expiry: Timestamp, price: Price, won: Amount)
  case marginCall(account: AccountID, equity: Amount, maintenance: Amount)
  case marginRestored(account: AccountID)
  case liquidation(LiquidationEvent)
  case liquidationEnded(account: AccountID)
  /// A position changed hands at the mark, without an order; `quantity` is what the receiver got, signed. `entry` is the value
  /// that it has in both accounts' books: at the mark, or between accounts of one owner what it was opened at (P1). For a
  /// perpetual, `price` is plain and `entry` is booked (PERP-3).
  case positionMoved(
    from: AccountID, to: AccountID, instrument: InstrumentID, quantity: Quantity, price: Price, entry: Amount)
  /// One layer of the waterfall paid for a defaulter.
  case waterfall(debtor: AccountID, layer: UInt8, payer: AccountID, amount: Amount)
  /// A member put something into the default fund, or took it out (`change`), and its share is now this. What a default
  /// takes from it stands in `waterfall`.
  case fundShare(account: AccountID, change: Amount, amount: Amount)
  /// What a future had gained was paid because some of it was closed; the trade or move that closed it follows.
  case gainPaid(account: AccountID, instrument: InstrumentID, amount: Amount)
  /// Part of a gain that was cut came back.
  case claimPaid(account: AccountID, amount: Amount)
  case quotesProtected(account: AccountID, underlying: UnderlyingID)
  case leaseEnded(account: AccountID)
  /// The instrument is in a call auction that ends from `until` on, real time.
  case auctionCalled(InstrumentID, AuctionReason, until: Timestamp)
  /// A call auction traded `quantity` lots, all of them at `price`; its trades stand before this.
  case auctionEnded(InstrumentID, price: Price, quantity: Quantity)
  case comboCreated(InstrumentID, [ComboLeg])
  case comboRetired(InstrumentID)
  /// Trades of combos stand here and nowhere else.
  case comboTrade(ComboTradeEvent)
  /// Trades on firm quotes, likewise.
  case negotiatedTrade(NegotiatedTradeEvent)
  /// The price reached a trigger's level; its order, under the same number, is what follows.
  case triggerFired(OrderID, account: AccountID, instrument: InstrumentID, price: Price)
  /// The order of a trigger that fired was refused.
  case triggerRejected(OrderID, account: AccountID, instrument: InstrumentID, RejectionCode)
  /// A trigger went without firing, or an exit went before it had traded all of its lots.
  case triggerCancelled(OrderID, account: AccountID, instrument: InstrumentID, CancelReason)
  /// A stop has fired or traded, and goes on trying to trade the lots that remain (REDUCE-3).
  case triggerRetrying(OrderID, account: AccountID, instrument: InstrumentID, remaining: Quantity)
  /// A trigger waits with these terms: it was amended, has followed its order or its partner, or is a take-profit that has
  /// traded a part. For a stop that has fired, `triggerRetrying` follows.
  case triggerChanged(OrderID, account: AccountID, instrument: InstrumentID, TriggerTerms)
  /// A bond was posted or released by its owner (`change`), and is now this; what is slashed stands in `offence`.
  case bond(account: AccountID, change: Amount, amount: Amount)
  /// A validator was punished.
  case offence(OffenceEvent)
  case subAccountOpened(owner: AccountID, number: SubAccountNumber, account: AccountID)
  case positionsTransferred(PositionTransferEvent)
  /// DSR-8: the rate of the outage add-on in force, or the one announced for `nextAt`, has changed.
  case outageAddOn(underlying: UnderlyingID, addOnPpm: Int64, nextAddOnPpm: Int64, nextAt: Timestamp)
  /// SEAL-5: an envelope joined the queue, and `fee` moved from its account to `AccountID.sealFees`.
  case sealQueued(transaction: Digest, account: AccountID, fee: Amount)
  /// SEAL-6: the queue became a batch, and the state is locked.
  case sealClosed(key: PublicKey, envelopes: UInt32)
  /// SEAL-9: the events of the batch's envelopes follow.
  case sealOpened(closedHeight: Height, envelopes: UInt32)
  /// SEAL-10: the refunds follow.
  case sealAbandoned(closedHeight: Height, envelopes: UInt32)
  /// An envelope's `fee` went to the insurance fund, or its `refund` to its account. The money comes from `AccountID.sealFees`,
  /// or from the account if the envelope was refused. If it was opened, the events of its actions follow.
  case sealResolved(transaction: Digest, account: AccountID, state: SealState, fee: Amount, refund: Amount)
  indirect case interchain(InterchainEvent)
  indirect case privateBook(PrivateBookEvent)
  indirect case marketChange(MarketChangeEvent)
  indirect case measure(MeasureEvent)
  /// CHANGE-6: a change of the validators is in force, is tried again, or was dropped.
  indirect case validatorChange(ChangeOutcome)
}
