// Default management closes the positions of accounts that lack margin, and finds the money for what they leave unpaid.
// The rules are in docs/spec/market/clearing: defaults.md, debts.md and liquidation.md.
//
// Terms
//
// - Margin call: equity is below the maintenance margin. The account is warned, and liquidated if the next prices confirm it.
//   A deep breach needs no confirmation.
// - Usable price: one that is fresh and not in doubt. The house acts on no other.
// - Pool: the account that holds the net positions of a private book, which is a venue that trades off the chain.
// - Review: the check of one account after new prices. It begins or ends a margin call, a warning or a liquidation.
// - Stop level: a lower threshold, at least a third of the maintenance margin. Below it the house does not wait for buyers.
//   It has nothing to do with a trader's stop orders.
// - Shortfall: what an account lacks to leave liquidation, which it does at 115 % of its maintenance margin.
// - Turn: one occasion on which the house acts on an account. Above the stop level there is one in each price round.
// - Cure: a turn that ends the breach within its block, by the order book, the backstop providers and at last a tear-up.
// - Backstop provider: an account that has offered in advance to take over positions.
// - Takeover: a bidder or a backstop provider takes a share of the positions at the mark, and is paid a reward.
// - Tear-up: positions that nobody buys are closed at the mark against the holders of the opposite side.
// - Waterfall: the fixed order of those who pay a debt. They are the debtor's own share of the default fund, the house's
//   capital, the insurance fund, the default fund, which belongs to the members who paid into it, a further call on those
//   members' cash, and at last those who gained from the same prices.
// - Step: the move of an expiry's marks from one usable price to the next, which tells who gained from the move that caused a
//   debt. It is open while the price is not usable.
// - Refund: what a debtor recovers later goes back through the waterfall, beginning with those who paid last.
// - Repair: after a tear-up has taken a holder's hedge, the house closes other positions until the holder has its former risk.
// - Grace: the time after an outage in which traders can act first. The house then only cures, and sells nothing above the stop level.
// - Relief: ten minutes in which an account is excused a stated part of its margin, so that it can replace a lost hedge.
//   Today's rules grant none, but they honour one that is running when a chain upgrades.
//
// An example
//
// Alice has sold calls to Bob and Carol. Her maintenance margin is 10,000 and her stop level 4,000.
//
// 1. New prices leave her an equity of 9,000. She gets a margin call and a warning.
// 2. The next round confirms it, and liquidation begins with a shortfall of 11,500 - 9,000 = 2,500. Her orders are cancelled.
//    In each round the house tries to buy back a slice of her calls. At first it pays at most 2 % of the margin that a fill
//    frees, and later up to 30 %. Suppose that nobody sells.
// 3. The index jumps. She loses 14,000, of which Bob gains 10,500 and Carol 3,500, and now owes 5,000.
// 4. The waterfall pays at once. The house's capital has 1,000, the insurance fund 2,000, and the default fund is empty.
//    The remaining 2,000 are charged in proportion to the gains: 1,500 to Bob and 500 to Carol.
// 5. The house cures her in the same block. The funds have nothing left to pay for slippage, so the book gets her positions
//    only at the mark or better, and the rest is torn up against Bob and Carol. Had a seller offered the calls for 400 less
//    than their mark, Bob would get 300 back and Carol 100.
//
// The path of a margin call
//
// Both paths begin in Clearing/Blocks/Phases.swift. Files without a module's name are in this part.
//
// 1. In phase 6, `applyPrices` (Clearing/Blocks/PricesPhase.swift) hands the new prices to `endSteps` (Waterfall/StepEnding.swift),
//    which calls `checkMargins` (Reviews/MarginCalls.swift).
// 2. `SpreadReviews` (Reviews/SpreadReviews.swift) chooses the accounts of this block. For each, `checkMargin`
//    (Reviews/MarginCalls.swift) makes the margin call, and `StopRules.review` (Reviews/StopRules.swift) records a warning or
//    begins the liquidation. Where the breach is plain, `callAndWarn` does both. No cash has moved yet.
// 3. In phase 7, `takeLiquidationTurns` calls `takeTurns` (Turns/StopRules+Turns.swift). `TurnQueue` (Turns/TurnQueue.swift) says
//    whose turn it is, and `takeTurn` cancels that account's orders and calls `sellSlice`.
// 4. `ForcedSale.sellOnBook` (ForcedSales/ForcedSale.swift) chooses fills within a `CostLimit` (ForcedSales/CostLimit.swift), and
//    `take` executes each through `Trading.force` (Trading/Matching/ForcedFills.swift). If the book does not buy enough, later
//    turns also accept bids (ForcedSales/StopRules+Bids.swift) and call the backstop providers.
// 5. The cash moves. `Trading.novate` (Trading/Matching/Novation.swift) has `Portfolios.trade` pay the premium, and
//    `moveInLiquidation` (Valuation/LiquidationPrices.swift) pays the liquidation fee to the insurance fund.
//
// The path of a default
//
// 1. It begins like a margin call, but the review finds the account below its stop level and makes a cure due.
// 2. Still in phase 6, `endSteps` calls `StopRules.payDebts` (Waterfall/StopRules+Debts.swift), which finds what each account owes.
//    A debtor's waiting withdrawals and its free bond return to its account first.
// 3. `LossSharing` (Waterfall/LossSharing.swift) goes through the waterfall with `drawOnFunds` and then `chargeWinners`. The cash
//    moves in `LossSharing.pay`, from each payer to the debtor.
// 4. In phase 7, the debtor's turn is a `cure` (Turns/StopRules+Cure.swift). It sells to the book as above, and then to the backstop
//    providers (ForcedSales/ForcedSale+Takeovers.swift). `HolderQueues.tearUp` (TearUps/HolderQueues.swift) closes the rest.
//    A takeover and a tear-up both move the positions, and their price, through `Trading.exchange` (Trading/Matching/Novation.swift).
//    What the sale adds to the debt goes through `drawOnFunds` as well.
// 5. If the sale leaves the debtor any equity, `releaseIfCovered` (Reviews/StopRules.swift) moves it to the insurance fund, and
//    `Refunds.pay` (Waterfall/Refunds.swift) passes it on to those who paid.
//
// Every one of these payments ends in `Portfolios.move`, the only function that takes cash from one account to another.
//
// What it may touch
//
// It owns the tables of liquidations, fund shares, backstop offers, pool sales, refunds, repairs and the backlog of reviews, and
// the `DefaultBudget`, which bounds its work in one block. Through `Trading` it cancels orders, forces fills and moves positions.
// In `MarketState` it reads prices, terms, positions and margins, moves cash, sets margin calls, ends steps and emits events.
// Both arrive as parameters, and neither knows of this part. It never changes an oracle price or a term, and
// cannot see custody or settlement.
//
// Invariants
//
// - An account below its stop level at usable prices is waiting for a cure, unless it has a relief (INV-4).
// - The members' shares add up to the default fund's cash, and no fund is ever negative (INV-15).
// - A position changes hands only at a fresh price (LIQ-2), and the work of a block is bounded by its budget (STOP-8).
//
// Layout
//
//   Reviews       Margin calls and warnings, and who enters and leaves liquidation.
//   Turns         Whose turn it is, and what a turn and a cure do.
//   ForcedSales   Sales to the book, to bidders and to backstop providers, and what they may cost.
//   TearUps       Whose positions are closed when nobody buys, and the repair of the hedges that this breaks.
//   Waterfall     Who pays a debt, and who gets a refund.
//   Fund          Paying into the default fund, and leaving it.
//   Valuation     The prices on which the house may act, and what an account is worth at them.
//   Indices       What is derived from the tables so that a block need not read all accounts. No result depends on it.
//   Earlier       The rules under which old blocks replay. Today's rules need none of it.
//
// `StopRules` is the namespace of the decisions about an account, which the specification numbers STOP-1 and so on. Its
// extensions lie in the folders of their subjects.

public import Ledger
@_exported public import MarketState
public import Primitives

public struct DefaultManagement: StateTables {
  /// The accounts that are warned or in liquidation.
  public internal(set) var liquidations: Table<AccountKey, LiquidationRecord> = Table(id: TableID(12))
  /// Each member's contribution to the default fund.
  public internal(set) var fundShares: Table<AccountKey, FundShareRecord> = Table(id: TableID(13))
  /// The standing offers to take over positions.
  public internal(set) var backstops: Table<AccountKey, BackstopRecord> = Table(id: TableID(14))
  /// What the house still owes to accounts that paid for an old default. Only the rules in `Earlier` write it.
  public internal(set) var claims: Table<ClaimKey, ClaimRecord> = Table(id: TableID(15))
  /// What closing each debtor has cost so far. Only the rules in `Earlier` write it.
  public internal(set) var closeOuts: Table<AccountKey, CloseOutRecord> = Table(id: TableID(36), since: 3)
  /// The pools of closed private books whose positions are being sold.
  public internal(set) var poolSales: Table<AccountKey, PoolSaleRecord> = Table(
    id: TableID(45), limit: AccountID.poolsMax, since: 2)
  /// Who is owed a refund if a debtor recovers anything.
  var payments: WaterfallPayments = WaterfallPayments()
  /// What tear-ups have taken from their holders.
  var repairs: RepairRecords = RepairRecords()
  /// The holders that a tear-up has left with an uncovered leg. Only the rules in `Earlier` write it.
  var lostHedges: Table<AccountKey, LostHedges> = Table(id: TableID(109), since: 5)
  /// Whether accounts may be waiting for a review that an earlier block had no room for.
  var reviewBacklog: Table<SingletonKey, ReviewBacklog> = Table(id: TableID(119), limit: 1, since: 5)
  var worklists: Worklists = Worklists()
  var budget: DefaultBudget
  /// Never read. An existential makes the compiler pass this large struct by address instead of copying it.
  private let byAddress: any Sendable = 0

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = (
      visitor.list(busy: &liquidations), visitor.list(&fundShares), visitor.list(&backstops), visitor.list(&claims),
      visitor.list(&closeOuts), visitor.list(&poolSales), visitor.list(&payments), visitor.list(&repairs),
      visitor.list(&lostHedges),
      visitor.list(&reviewBacklog), visitor.list(&worklists), visitor.list(&budget)
    )
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }
}

extension DefaultManagement {
  public init() { self.init(budget: DefaultBudget()) }

  /// Gives the new block a full budget. It only reads `market`, which the caller would have to copy if it were not `inout`.
  public mutating func beginBlock(limits: WorkLimits, in market: inout MarketState) {
    budget = DefaultBudget(limits: limits, cures: limits.cureWork)
    budget.limitSlices(in: market)
  }

  /// Whether the last block that could review accounts has reached its limit, so that more may be waiting (WATCH-3).
  public var hasReviewBacklog: Bool { reviewBacklog.count > 0 }

  /// Whether the last block that this node has executed used up its work for turns, so that more may be due (STOP-8).
  public var hasUsedUpTurns: Bool { !budget.allowsAnotherTurn || budget.slices <= 0 }

  /// How many records and positions the last block that this node has executed read to choose its turns (STOP-15).
  public var entriesRead: Int { budget.entriesRead }

  /// Whether no account is warned, in liquidation, on sale or has a record of tear-ups, and
  /// nothing that an upgrade has left remains to be wound up.
  public func isIdle(in market: MarketState) -> Bool {
    liquidations.count + poolSales.count + claims.count + market.reliefs.count + lostHedges.count + repairs.count == 0
  }

  /// Whether a repair has offered to reopen this position in the last block that this node has executed (STOP-16).
  public func hasReopened(_ position: PositionKey) -> Bool { budget.reopened.contains(position) }

  /// The records that a default can leave for accounts other than the debtor. They count towards a shard's size (SHARD-5).
  public var bystanderRecords: Int { payments.count + lostHedges.count + repairs.count }

  /// The number of accounts that are warned, in liquidation or on sale.
  public var count: Int { liquidations.count + poolSales.sortedKeys().count { !liquidations.contains($0) } }

  /// Whether the account is in liquidation. A warning is not enough.
  public func isInLiquidation(_ key: AccountKey) -> Bool {
    guard let record = liquidations[key] else { return false }
    return record.stage != .warned
  }

  /// Whether others have paid for the account, and have not had it back (LIQ-9).
  public func owesWaterfall(_ key: AccountKey) -> Bool { (liquidations[key]?.covered ?? 0) > 0 }

  /// Ends the warning or liquidation of a parcel that has been emptied (LINK-7).
  public mutating func dismiss(_ key: AccountKey) { liquidations.remove(key) }

  /// Begins the forced sale of a pool, or changes the amount that it reserves for the book's clients (POOL-4).
  public mutating func sell(pool key: AccountKey, reserving reserved: Amount, in round: Round) {
    var sale = poolSales[key] ?? PoolSaleRecord(found: round)
    sale.reserved = max(0, reserved)
    if sale.reserved != poolSales[key]?.reserved { poolSales.put(sale, for: key) }
  }

  /// Removes the records of a liquidation that has ended.
  mutating func forgetLiquidation(_ key: AccountKey) {
    liquidations.remove(key)
    // Today's rules keep no other record, but a liquidation can be older than they are.
    EarlierRules.forgetCloseOut(of: key, defaults: &self)
  }
}
