// Trading: the instruments that are listed, and every way in which two accounts can come to trade one.
//
// Limit orders, stop orders, call auctions, combos, market makers' quotes, negotiated trades and position transfers are
// all handled here. Trading decides who trades with whom, how much and at what price. It accepts or refuses an order
// by the equity and margin that `Portfolios` computes. Default management decides when an account has to be closed out,
// and sends its orders here.
//
// ## Terms
//
// - A *taker* is an order that has just arrived. A *maker* is one that *rests* in the book. They trade at the maker's
//   price.
// - A *lot* is a thousandth of a contract. Quantities are in lots, and prices in millionths of a USD for one contract.
// - *Novation* puts the clearing house between the two parties of a trade, so that neither depends on the other.
// - The *trading band* is the range around the mark price in which the book may trade.
// - A *trigger* is a stop or take-profit order. It waits outside the book, and uses no margin, until the mark or the
//   index reaches its level. The house has triggers fired once in each block, after the prices and before the takers.
//   One that has a position to close keeps trying until it has traded, and ends with that position. Any other becomes an
//   ordinary order.
// - An *exit* is a reduce-only order that can trade now. Its account's resting orders give way to it.
// - A *combo* is an instrument made of several others, its *legs*, which trade together or not at all.
// - A *quote* is a market maker's post-only bid or offer, which the next quote in that instrument replaces.
//
// ## The path of an order
//
// A limit order passes through these files, from its block to the cash that moves. The first two belong to the module
// `Clearing`, and the last to `Portfolios`.
//
// 1. Clearing/Blocks/Phases.swift: in phase 7, `advance` executes the post-only transactions, and later those that may take.
// 2. Clearing/Transactions/Apply.swift: `execute` checks the signer and the nonce, and `run` gives the order to
//    `Trading.place`.
// 3. Orders/Placing.swift: `place` leads through `placeOrder` and `submit` to `admitAndMatch`, which takes the steps below.
// 4. Orders/Admission.swift: `checkTerms` checks the price and the quantity, and `admitRisk` the account's margin.
// 5. Matching/Match.swift: `match` goes through the opposite book, and calls `matchAgainst` for each maker.
// 6. Matching/FillChecks.swift: `tradableLots` finds how much the maker may give, and `mayFill` puts both parties to the
//    solvency check. Back in Match.swift, `fill` then takes the lots from the maker's order, and makes a `Deal`.
// 7. Matching/Novation.swift: `novate` computes the deal's premium and its fees (Fees/Fees.swift), and `movePosition` hands
//    them to `Portfolios.trade`.
// 8. Portfolios/Operations.swift: `trade` changes both positions. It pays an option's premium, a future's realised gain
//    and the fees through `move`, which takes the amount from one account's cash and adds it to the other's.
//
// Finally `restOrCancel`, in Placing.swift, puts what is left of the order into the book or cancels it.
//
// ## Folders
//
// - Orders: admitting, placing, amending and cancelling limit orders. Start reading at Placing.swift.
// - Matching: the match loop, the checks before each fill, forced sales, and what a trade does to cash and positions.
// - Book: the order books as data structures.
// - Fees: the fee of a trade, and the tiers by turnover.
// - Triggers: stops and take-profits, their attempts to trade, and their links to resting orders.
// - Auctions: price bands, and the call auctions that open a book or interrupt it.
// - Combos: their listing, and their matching against their own book and their legs' books.
// - Quotes: mass quotes, market maker protection, the dead man's switch, and orders priced in volatility.
// - OffBook: negotiated trades and position transfers.
// - Funding: what the book of a perpetual adds to its funding rate.
// - Instruments: listing, delisting, and the states of an instrument.
// - Delegation: what a delegated key may do, and which orders it has placed.
// - State: savepoints, and how the indices follow the tables.
// - Views and Invariants: read-only queries, and the checks that tests and audits run.
// - Earlier: the rules of earlier protocol versions, through which old blocks replay. To read today's rules, skip it and
//   the opening guards that ask `market.era`.
//
// ## What it may touch
//
// Only this module writes Trading's tables and indices. Everything else arrives as the last parameter, `in market:`.
// There Trading reads the rules, the prices and the delegations. It changes portfolios (cash, positions and the margin
// that orders reserve), the list of instruments in the marks, the funding periods, client ids, the event log with its counters, and the
// receipt and budgets of the open transaction. It also revokes a delegated key, because that cancels the key's orders.
// It cannot see default management, custody or settlement, and it never changes an oracle price.
//
// ## Invariants
//
// - The tables are the only replicated state. Every index can be rebuilt from them, and no outcome depends on whether
//   it was.
// - An order is in the table of orders, in its book and in its owner's portfolio with the same lots, or in none of
//   them.
// - A book is crossed only while its instrument does not trade continuously.
// - A trade moves equal and opposite lots, so the positions in an instrument sum to zero (INV-2).
// - The margin of both parties is checked for every trade: beforehand in a book, and off the book on the result, which
//   is rolled back if it fails (INV-9).
// - An order that is rejected leaves no trace in the tables or the events.
//
// ## Example
//
// The index stands at 60,000 USD, and the fees are the default ones: 300 ppm of the index for the taker and 100 ppm for
// the maker. Bob offers one call at 2,000 USD, and Carol two at 2,010. Alice bids 2,005 for one and a half, good till
// cancelled.
//
// 1. Her order is admitted if her equity covers her initial margin with all of it resting.
// 2. She buys one contract from Bob at his price. She pays 2,000 and a fee of 18, and he receives 2,000 less a fee of
//    6.
// 3. Carol's price is above Alice's limit, so the other half contract rests as the best bid, at 2,005.

public import Ledger
public import MarketState

public struct Trading: StateTables {
  public struct Tables: StateTables {
    public internal(set) var instruments: Table<InstrumentID, InstrumentRecord> = Table(id: ClearingTable.instruments)
    /// The orders that rest in a book.
    public internal(set) var orders: Table<OrderKey, OrderRecord> = Table(id: ClearingTable.orders)
    /// Market makers' protection limits, and how much of them is used.
    public internal(set) var protections: Table<ProtectionKey, ProtectionRecord> = Table(id: TableID(17))
    /// The dead man's switches of whole accounts. From protocol version 7 on, `keyLeases` replaces it.
    public internal(set) var leases: Table<AccountKey, LeaseRecord> = Table(id: TableID(18))
    /// The call auctions that are running, and the opening auctions that wait for a first mark.
    public internal(set) var auctions: Table<InstrumentID, AuctionRecord> = Table(id: TableID(19))
    public internal(set) var combos: Table<InstrumentID, ComboRecord> = Table(id: TableID(20))
    /// The triggers that wait for their levels, and the stops that have fired and are still trying.
    public internal(set) var triggers: Table<OrderKey, TriggerRecord> = Table(id: ClearingTable.triggers)
    /// For a resting order, the triggers whose size follows its fills.
    public internal(set) var links: Table<OrderKey, LinkRecord> = Table(id: ClearingTable.links)
    /// For a resting order that hides some of its lots, how many it shows.
    public internal(set) var icebergs: Table<OrderKey, IcebergRecord> = Table(id: ClearingTable.icebergs)
    /// The position transfers that an account has agreed to receive.
    public internal(set) var acceptances: Table<AccountKey, AcceptancesRecord> = Table(id: TableID(35))
    /// Each owner's turnover on past days, which sets its fee tier.
    public internal(set) var turnovers: Table<AccountKey, TurnoverRecord> = Table(id: TableID(40))
    /// Each owner's orders that are priced in volatility.
    public internal(set) var volatilities: Table<AccountKey, VolatilityRecord> = Table(id: TableID(42))
    /// The rules by which new expiries and strikes are listed automatically.
    public internal(set) var listingRules: Table<FeedKey, ListingRuleRecord> = Table(id: TableID(53))
    /// Until when no order can start another volatility auction in an instrument.
    public internal(set) var cooldowns: Table<InstrumentID, CooldownRecord> = Table(id: TableID(57), since: 2)
    /// The delegated key that placed an order or a trigger. This is table 117.
    public internal(set) var signers: OrderSigners = OrderSigners()
    /// Dead man's switches, which cancel the orders of a key that falls silent.
    public internal(set) var keyLeases: Table<AccountKey, KeyLeasesRecord> = Table(id: TableID(151), since: 7)

    public mutating func list(_ visitor: inout some TableVisitor) {
      let listed = (
        visitor.list(busy: &instruments), visitor.list(busy: &orders), visitor.list(&protections),
        visitor.list(&leases), visitor.list(&auctions), visitor.list(&combos), visitor.list(&triggers),
        visitor.list(&links), visitor.list(&icebergs), visitor.list(&acceptances), visitor.list(busy: &turnovers),
        visitor.list(&volatilities), visitor.list(&listingRules), visitor.list(&cooldowns), visitor.list(&signers),
        visitor.list(&keyLeases)
      )
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  public internal(set) var tables: Tables = Tables()

  // MARK: Indices, which Reload.swift derives from the tables

  var orderBooks: OrderBooks = OrderBooks()
  var triggerQueues: TriggerQueues = TriggerQueues()
  var reducingOrders: ReducingOrders = ReducingOrders()
  var deadlines: TradingDeadlines = TradingDeadlines()
  /// How many of the market's limited combos, volatility orders and triggers each owner has (rule 30).
  var comboPlaces: Places = Places()
  var volatilityPlaces: Places = Places()
  var triggerPlaces: Places = Places()

  // MARK: Buffers for the order that is being matched, each cleared before it is filled

  /// The account's own resting orders that were cancelled to make way for it, for the receipt. It holds at most
  /// `Limits.maxFillsPerOrder`.
  var prevented: [OrderOutcome] = []
  /// The most that orders in a combo's legs may give to the arriving order. If an order appears twice, the last entry
  /// counts (SPREAD-5).
  var comboLimits: [OrderLimit] = []

  // MARK: The open block

  /// The positions that the running action has closed, and whose exits are still to be ended (REDUCE-6).
  var closedPositions: [ClosingSide] = []
  /// The instruments whose state the listing authority has set in this block, even if that was rolled back (HALT-9).
  public internal(set) var restated: Set<InstrumentID> = []

  /// Never read. An existential makes the compiler pass this large struct by address instead of copying it.
  private let byAddress: any Sendable = 0

  public init() {}

  public mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }

  /// Forgets what was noted about the previous block.
  public mutating func beginBlock() { restated.removeAll() }

  /// The instrument's record, with the state in which it trades now. A risk control can make that state stricter than
  /// the stored one (HALT-5, HALT-6).
  @inline(__always)
  public func record(of number: InstrumentIndex, in market: MarketState) -> InstrumentRecord {
    var record = tables.instruments[slot: market.marks[number].slot]
    if market.terms.controls.restrictsAny {
      record.state = market.terms.controls.state(record.state, in: market.marks[number].id.underlying)
    }
    return record
  }
}
