// The model's whole state: plain dictionaries, copied where something may have to be undone.

package import Clearing
package import Governance
package import Primitives

struct Account: Equatable {
  /// Order of creation.
  var number: UInt32
  var cash: Amount = 0
  var isCalled = false
  var isCollateralised = false
}

package struct Position: Equatable {
  package var quantity: Quantity = 0
  /// Sum of price per lot times signed lots of what is open.
  var entry: Amount = 0
}

package struct Instrument: Equatable {
  package var tick: Price
  package var lot: Quantity
  package var state = InstrumentState.open
  var volume: Int64 = 0
  var lastPrice: Price = 0
  var settlementPrice: Price = 0
}

package struct Order: Equatable {
  package var id: OrderID
  var account: AccountID
  package var instrument: InstrumentID
  package var side: Side
  package var price: Price
  var quantity: Quantity
  package var remaining: Quantity
  var priority: UInt64
  var timeInForce: TimeInForce
  /// A time or a height; nil: until cancelled.
  var goodTill: Int64?
  var placed: Timestamp
  var reduceOnly: Bool
  var postOnly: Bool
  var slides: Bool
  var selfTrade: SelfTradePrevention
  package var clientID: UInt64?
  var label: UInt32
  /// A side of a mass quote.
  package var isQuote: Bool
  /// I1: of an iceberg the lots of a fresh slice, and of the present one.
  var display: Quantity = 0
  var slice: Quantity = 0

  /// What the book shows.
  var shown: Quantity { display > 0 ? slice : remaining }
  /// Signed lots still open.
  var lots: Quantity { side == .buy ? remaining : -remaining }
}

/// SPREAD-1.
package struct Combo: Equatable {
  package var legs: [ComboLeg]
  /// When it was made, or when its last order came to rest.
  var used: Timestamp
  var maker: AccountID
}

/// TRIG-1: an order that waits for a price.
struct Trigger: Equatable {
  var account: AccountID
  /// What it would place now.
  var order: PlaceOrder
  var source: TriggerSource
  var condition: TriggerCondition
  var level: Price
  var placed: Timestamp
  /// The other trigger of its pair; 0 for none.
  var partner: OrderID = 0
  /// The open order that it is linked to; 0 for none. It guards what that one fills (TRIG-7), or does what that one
  /// does not (TRIG-6).
  var parent: OrderID = 0
  var kind = LinkKind.oneCancelsOther
  /// REDUCE-3: it has no limit of its own.
  var isMarket: Bool = false
  /// Since when a stop has been trying.
  var fired: Timestamp?
  /// REDUCE-2: the lots that its attempts have traded, how many in a row were refused, and when the next may come.
  var filled: Quantity = 0
  var refusals: Int = 0
  var pausedUntil: Timestamp = 0
}

/// X2: what an order follows, and the price that it was given last.
struct Following: Equatable {
  var volatility: Int64
  var price: Price
}

/// Q3.
struct Lease: Equatable {
  var span: Timestamp
  var until: Timestamp
}

/// Of an instrument that is in an auction, or waits for its first.
struct Auction: Equatable {
  var reason: AuctionReason
  var until: Timestamp
}

package struct Source: Equatable {
  var feed: Feed
  var range: Int64
  package var expectation: Expectation?
  /// COVER-4, in parts per million.
  var movingShare: Int128?
  /// GAP-1: the index by whose shares all forwards gap.
  var gapIndex: Price?
}

package struct DepositDone: Equatable {
  package var account: AccountID
  package var amount: Amount
  var height: Height
}

package struct PendingWithdrawal: Equatable {
  var account: AccountID
  var amount: Amount
  var destination: [UInt8]
  var height: Height
  var source: UInt8
  var from: Timestamp
  package var until: Timestamp
}

struct PastIndex {
  var round: Round
  var marketTime: Timestamp
  var price: Price
}

/// Z4: shares in parts per million, the variance of a day in the square of that.
struct PriceRange: Equatable {
  var time: Timestamp
  var price: Price
  var variance: Int64
  var now: Int64
  var next: Int64
}

struct Spoken: Equatable {
  var round: Round
  var price: Price
  var volatilities: [Int64]
}

/// A number of an account's own choice.
struct OwnNumber: Hashable {
  var account: AccountID
  var number: UInt64
}

package struct State: Sendable {
  package var height: Height = 0
  package var timestamp: Timestamp = 0
  package var nextOrder: OrderID = 1
  var nextEvent: UInt64 = 1
  var nextTrade: UInt64 = 1
  package var nextWithdrawal: UInt64 = 1
  var deposited: Int128 = 0
  var withdrawn: Int128 = 0
  var volume: UInt64 = 0
  var turnover: UInt64 = 0
  var marginCalls: UInt64 = 0
  var settledInstruments: UInt64 = 0
  var rounds: UInt64 = 0
  var transactions: UInt64 = 0
  var actions: UInt64 = 0
  var nextCombo: UInt32 = 1
  package var version: ProtocolVersion = Model.oldestVersion
  /// CHARGE-8: what has been paid for the debtors in liquidation and not refunded, and what they have repaid towards that.
  var payments: [Payer: Int128] = [:]
  var recovered: Int128 = 0
  /// STOP-16
  var tearUps: [AccountID: [UnderlyingID: TearUps]] = [:]
  var backlog: Backlog?
  package var bonds: [AccountID: Amount] = [:]
  /// CHARGE-1: the last usable mark of what has moved since, and what trades of version 6 have gained against it.
  var firmMarks: [InstrumentID: Int128] = [:]
  var tradingGains: [AccountID: [Series: Int128]] = [:]
  /// PERP-4
  var fundings: [InstrumentID: Funding] = [:]
  /// CHARGE-6: by the step that they wait for, the account, and the underlying in which they arose.
  var deferred: [Series: [AccountID: [Int: Int128]]] = [:]
  package var parameters: [Parameter: Int64] = [:]
  package var motions: [ChangeID: Motion] = [:]
  /// By identity key.
  package var operatorKeys: [PublicKey: PublicKey] = [:]
  /// By the voting key that has named them.
  package var attestationKeys: [PublicKey: PublicKey] = [:]
  /// When each voting key has named one, since its present day of naming began.
  var namings: [PublicKey: [Timestamp]] = [:]
  package var nextMotion: ChangeID = 1
  /// UPGRADE-2: the last word of each identity key.
  var declaredVersions: [PublicKey: (version: ProtocolVersion, time: Timestamp)] = [:]
  /// UPGRADE-3: since the end of this block, the decided upgrade has been due without a break.
  var upgradeDueSince: Height?
  /// VOTE-1: what has lapsed at the start of the open block, which reports it at its end.
  var lapsed: [ChangeOutcome] = []
  /// AUCTION-1: no volatility auction begins before this time.
  package var cooldowns: [InstrumentID: Timestamp] = [:]
  /// OUTFLOW-1: what was used of the shared allowance after the last withdrawal that did not wait, and when that was.
  var instantOutflow: (used: Int128, time: Timestamp) = (0, 0)
  /// CUSTODY-13: the same for the lone custodian's deposits, and those that wait.
  var instantDeposits: (used: Int128, time: Timestamp) = (0, 0)
  package var waitingDeposits: [Digest: PendingDeposit] = [:]

  var accounts: [AccountID: Account] = [:]
  package var positions: [AccountID: [InstrumentID: Position]] = [:]
  package var instruments: [InstrumentID: Instrument] = [:]
  var guards: [MakerKey: Guard] = [:]
  /// Quotes of the transaction that is being executed.
  var quotes = 0
  var orders: [OrderID: Order] = [:]
  package var combos: [InstrumentID: Combo] = [:]
  var triggers: [OrderID: Trigger] = [:]
  var followings: [OrderID: Following] = [:]
  var auctions: [InstrumentID: Auction] = [:]
  /// Whether the order rules of version 7 have begun.
  package var hasExitRules: Bool = false
  /// REDUCE-6: those whose exits have not been ended yet.
  var closedPositions: [ClosedPosition] = []
  var keyLeases: [AccountID: [PublicKey: Lease]] = [:]
  /// Before version 7, a lease belongs to the whole account.
  var leases: [AccountID: Lease] = [:]
  package var delegations: [AccountID: [PublicKey: Delegation]] = [:]
  /// KEY-2: never forgotten, because an order's number is not used again.
  var orderSigners: [OrderID: PublicKey] = [:]
  /// CUSTODY-11: the newest credits of each account that a deposit opened, and the reversed ones by reference.
  var credits: [AccountID: [Deposit]] = [:]
  var reversed: [Digest: Deposit] = [:]
  /// CUSTODY-11: those that had signed when the block began.
  var claimedBefore: Set<AccountID> = []
  /// CORRECT-4
  var payoutDebts: [AccountID: Amount] = [:]
  /// KEY-1
  var keyExpiries: [AccountID: [PublicKey: Timestamp]] = [:]
  /// At the beginning of the block (RFQ-3).
  var delegationsBefore: [AccountID: [PublicKey: Delegation]] = [:]
  package var liquidations: [AccountID: Liquidation] = [:]
  var backstops: [AccountID: Amount] = [:]
  package var fundShares: [AccountID: FundShare] = [:]
  /// TRIG-4, STOP-10: no trigger fires, and nobody above the stop level is liquidated, before this time.
  var graces: [UnderlyingID: Timestamp] = [:]
  /// CLOCK-2: the expiry does not settle before this time.
  var holds: [Series: Timestamp] = [:]
  /// CLOCK-2: the price of a held expiry, once it is final.
  var heldMeans: [Series: (price: Price, observations: Int)] = [:]
  package var deposits: [Digest: DepositDone] = [:]
  package var withdrawals: [UInt64: PendingWithdrawal] = [:]
  package var requests: [UInt64: Request] = [:]
  /// Numbers of deposits, by source, for ever.
  var executed: [UInt8: Set<UInt64>] = [:]
  var words: [AttestationKey: [Word]] = [:]
  var rules: [UnderlyingID: RuleInForce] = [:]
  var feeds: [Series: Feed] = [:]
  var smiles: [Series: CheckedSmile] = [:]
  /// CARRY-1
  var trustedSurfaces: [Series: TrustedSurface] = [:]
  /// CARRY-4: the time of the first record that was overdue.
  var overdueSince: [Series: Timestamp] = [:]
  /// BASIS-1
  var bases: [Series: KeptBasis] = [:]
  var spoken: [Series: [PublicKey: Spoken]] = [:]
  var history: [UnderlyingID: [PastIndex]] = [:]
  var ranges: [UnderlyingID: PriceRange] = [:]
  package var outages: [UnderlyingID: OutageLog] = [:]
  package var seals: Seals = Seals()
  /// Marks and scenario values: a function of `feeds`.
  package var values: [InstrumentID: Valuation] = [:]
  /// The prices and ranges that they were made from.
  package var sources: [InstrumentID: Source] = [:]
  /// A nonce counts once, for ever.
  var nonces: Set<OwnNumber> = []
  /// Numbers of firm quotes, by maker, likewise.
  var quoteNumbers: Set<OwnNumber> = []
  package var subAccounts: [AccountID: SubAccount] = [:]
  /// By owner and day of market time.
  var turnovers: [AccountID: [Int64: Int128]] = [:]
  /// By receiver and giver.
  package var acceptances: [AccountID: [AccountID: Acceptance]] = [:]
  var clientTransactions: [OwnNumber: (hash: Digest, time: Timestamp)] = [:]
  var clientOrders: [OwnNumber: (order: OrderID, time: Timestamp)] = [:]

  var events: [Event] = []
  var outcome = TransactionOutcome(hash: .zero, input: 0)
  /// Orders of its own account that the last one would have met.
  var prevented: [Order] = []
  /// COVER-3: why the taker of the last fill was refused, if it was.
  var takerFailure: RejectionCode?

  package func ordersOf(_ account: AccountID) -> [Order] {
    orders.values.filter { $0.account == account }.sorted { $0.id < $1.id }
  }

  package func position(_ account: AccountID, _ instrument: InstrumentID) -> Position {
    positions[account]?[instrument] ?? Position()
  }

  package func cash(_ account: AccountID) -> Amount { accounts[account]?.cash ?? 0 }

  /// Lots held long.
  func openInterest(_ instrument: InstrumentID) -> Quantity {
    positions.values.reduce(0) { $0 + max(0, $1[instrument]?.quantity ?? 0) }
  }

  /// What a book shows at one price.
  func level(_ instrument: InstrumentID, _ side: Side, _ price: Price) -> Quantity {
    var sum: Quantity = 0
    for order in orders.values
    where order.instrument == instrument && order.side == side && order.price == price { sum += order.shown }
    return sum
  }

  /// The order that an arriving one of this side meets first: best price, then first in time.
  package func best(_ instrument: InstrumentID, against side: Side) -> Order? {
    orders.values.filter { $0.instrument == instrument && $0.side != side }.min { a, b in
      if a.price != b.price { return side == .buy ? a.price < b.price : a.price > b.price }
      return a.priority < b.priority
    }
  }

  mutating func emit(_ kind: EventKind) {
    events.append(Event(sequence: nextEvent, kind: kind))
    nextEvent += 1
  }

  /// Rule 4: money moves only from one account to another.
  mutating func move(_ amount: Amount, from: AccountID, to: AccountID) {
    accounts[from]?.cash -= amount
    accounts[to]?.cash += amount
  }

  mutating func open(_ account: AccountID) {
    accounts[account] = Account(number: UInt32(accounts.count))
    emit(.accountOpened(account))
  }
}
