// Portfolios: what every account owns, what that is worth, and how much margin it needs.
//
// The other parts of the engine decide what should happen. They ask this one whether an account can afford it, and
// then have it change the cash and the positions. Most of the code here is caches, because revaluing a whole portfolio
// for every order would be far too slow. docs/spec/market/clearing/margin.md has the rules without the caches.
//
// ## Terms
//
// Amounts are in millionths of a USD, quantities in *lots* of a thousandth of a contract, and rates in ppm.
//
// - A *holding* is an account's position in one instrument, together with its open orders there.
// - *Equity* is cash plus the value of the positions at their *marks*, the prices at which the house values them.
// - A perpetual's positions are entered and valued at *booked* prices, which are the plain ones less its funding total.
// - A *scenario* is one of 40 moves of price and volatility. Its place in an array of results is its *slot*.
// - A smile changes its *shape* when the volatilities at its five *knots* move apart. The loss when every knot of every
//   expiry moves against an account counts as one more scenario. So does the loss when every forward does.
// - The *initial margin* is the equity that an account needs to add risk or to withdraw. It is the worst loss in any
//   scenario, whichever open orders fill, plus some charges. An account that has it is *covered*. Below the lower
//   *maintenance margin* it is in a margin call, and below the *stop level* the house closes positions at once.
// - The *floor* is the part of the margin rules that covers prices between the scenarios. An *interval* is the stretch
//   between two neighbouring price moves, and its *nodes* are the nine prices at which the floor looks.
// - The *sag* of a long option bounds how far its value can lie below the straight line between two scenarios. The
//   loss in the scenarios plus the sag thus bounds the floor, and most checks need no node.
// - A *raise* is what the initial margin gains in a crisis. The *outage add-on* is what new risk needs on top of it
//   when prices have often been missing. The *haircut* is the part of a long option's value that is no collateral.
// - A *fully collateralised* account has chosen to hold cash for its greatest possible loss, in place of margin.
// - A *gap* is a jump in price of up to a third. An account's *gap debt* is what it would owe after one. The sum over
//   all accounts is the *exposure*, which the *gap allowance* limits.
// - An expiry's *step* runs from one usable price to the next, and ends at the *firm marks*. What an account has gained
//   in a step that has not ended is its *open gain*, and is no collateral. (The counter `step` is something else: it
//   counts transactions, and the auctions and the sweep of combos in a block.)
//
// These terms belong to the caches:
//
// - An *epoch* lasts while the marks and the margin rates stay the same. A cached value is valid only in its epoch.
// - A *cell* has the sums of one account in one underlying: its gain in each scenario, and what the charges are levied
//   on. The margin follows from the cell alone, so an order costs the same however much the account holds.
// - A *twin* is a second cell for the same positions without the open orders. The maintenance margin and the stop
//   level are read from it. Only an account with open orders needs one.
// - The *need* of some lots is the most that they can add to any cell's initial margin, as if nothing hedged them.
// - A *cushion* is a lower bound on a cell's value less its initial margin. Each order lowers it by its need. While
//   cash and cushions together are not negative, the account is covered and no scenario has to be summed.
// - The *watch* knows which accounts new prices could have put in trouble, so that the others need no check.
//
// ## Where cash moves
//
// Cash moves in one function, `move` in Operations.swift, which takes an amount from one account and adds it to
// another. `trade`, in the same file, calls it for an option's premium, for what a future has gained or lost when it is
// closed, and for the fees. Deposits, withdrawals, the waterfall of a default and expiry call it from their own
// modules. New marks change equity, and never cash. Only a large expiry runs ahead of the records: it fixes its payoffs
// at once as `unpaid` amounts, which `cash` includes, and books them over the next blocks (the folder Settlement).
//
// ## Files and folders
//
// - Operations.swift has the changes to a portfolio, and Queries.swift the plain questions about one.
// - LiveAccount.swift, Holdings.swift and OpenOrders.swift: the accounts, positions and orders in memory.
// - PortfolioTables.swift and LoadingOrder.swift: the stored records, and how memory follows them.
// - Excerpts.swift and BalanceTree.swift: copies of one account for queries, and the proof of solvency.
// - Marks: each instrument's mark and scenario values for one lot, and the formulas of the margin. It knows no account.
// - Margin: the cells, and the margins that follow from them. Start reading at AccountMargin.swift.
// - Solvency: the check that every fill and payment must pass, the stop level, gaps and steps. Start reading at
//   SolvencyCheck.swift.
// - Watch: which accounts are due for a check after new prices.
// - Settlement: the positions of an expiry that is paid over several blocks.
// - Earlier: the rules of earlier protocol versions, through which old blocks replay. To read today's rules, skip it
//   and the opening guards that ask `marks.era`.
//
// ## What it may touch
//
// Only this module writes the tables of accounts, positions, sub-accounts, open steps and gap debts. It is told the
// prices, the rates and the era through `marks`, and each open order through `reserve`. It sees no order book, oracle
// or rulebook, and emits no event. It says whether a change would be solvent, and the caller acts on the answer.
//
// ## Invariants
//
// - Money only moves from one account to another, so all balances sum to zero (INV-1, INV-3).
// - The tables are the only replicated state. Asking a question may fill a cache, which is why many queries are
//   `mutating`, but no outcome depends on what was cached.
// - An account has a holding only while it has a position or an open order in that instrument.
// - A cell that was kept up to date by orders and fills equals one that is built from nothing, and no cushion is larger
//   than the excess that it bounds (INV-12).
// - An account that is remembered as covered is covered (INV-9). Margin/MarginFaults.swift checks this and INV-12.
// - The stop level is at most the maintenance margin.
//
// ## Example
//
// BTC stands at 100,000 USD, and the parameters are the default ones. Alice has 20,000 in cash, and is long one future
// from that price.
//
// 1. Her worst scenario is a fall of 18 %, which loses 18,000. With a delta charge of 1,050, her initial margin is
//    19,050. Her maintenance margin is 14,925, and her stop level a third of that, 4,975. A fall by a third would leave
//    her owing 13,333, which is her gap debt.
// 2. Her cell's value is 0, so its cushion is -19,050, and with her cash 950 is left. She bids the mark for 10 more
//    lots, whose need is about 390. That is less than 950, so she is covered without a look at any scenario.
// 3. She cancels that bid, and bids for a whole future. Its need is about 39,000, so the cell has to decide. It gives
//    an initial margin of 38,200 and a fee of 30, and the order is refused.
// 4. The price falls to 93,000, which begins a new epoch. Her cash is still 20,000, but her equity is 13,000 against a
//    maintenance margin of 13,879. The watch reports her, and default management begins a margin call.
// 5. She sells her future at the mark. `trade` moves her loss of 7,000 to the house's variation account, which pays the
//    gains on futures, and her fee of 27.90 to the fee account. She keeps 12,972.10.
//
// ## To change a margin rule
//
// A rule is stated once, but several bounds and copies must agree with it. The short-option charge, for example, is a
// share of the index for each option that could be short. Another rate needs no code, because a quorum sets
// `risk.shortOptionPpm` and `risk.maintenanceShortOptionPpm`. Another formula belongs to a new protocol version, so the
// released one moves to Earlier first. It touches these files, which are in this module unless another is named:
//
// - The formula: `margin(of:losing:)` in Marks/MarginRates.swift, for the initial and the maintenance margin.
// - What it is levied on: `LotCharge.short` in Marks/LotRisk.swift. Marks/LotRisks.swift (for combos),
//   Margin/CellSums.swift, Margin/Cells.swift and Watch/ScenarioSums.swift add up whole `LotCharge`s, and follow by
//   themselves while the charge is linear in the lots. The limit for long options takes a `short` of zero to mean that no
//   option can be short, in `limitToPremiums` (Marks/CellMargin.swift) and `nearbyLoss` (Margin/PortfolioMargin.swift).
// - The bound behind the cushions: `need` in Marks/MarginRates.swift must never be less than what a lot adds.
// - An announced increase: Marks/MarginRaise.swift.
// - The watch: Watch/LotProfile.swift computes a lot's charge again, and must move at least as far as it does.
//   Watch/Headroom.swift allows for the number of times that the formula rounds.
// - Private books: Clearing/Port/TermPrices.swift computes the charge again for their sheets, and SheetRows.swift beside
//   it may raise it. The sheet has it as one amount for each short lot, `shortCharge`. If that is no longer enough, its
//   readers change too: Sheets.swift and MemberShare.swift in Chain/Books/Rules, SheetCoefficients.swift in
//   Crypto/ZeroKnowledge/BookProofs, and PrivateBookSummaries.swift in SDK/APIModel/Books.
// - The parameters, if they change: ClearingModel/MarketGenesis.swift has their defaults, limits and encoding, and
//   ClearingModel/Amendments/MarketParameter.swift their names. GenesisFile.swift and GenesisFile+Terms.swift in
//   SDK/APIModel/Genesis have their JSON, which docs/openapi.yaml describes.
// - The reference model, which repeats the rule independently: Model+Margin.swift, Books/PlainMarket.swift and
//   Books/PlainBook.swift in Lab/Reference.
// - The specification in docs/spec/market/clearing: rules 22 and 23 and RAISE-1 in margin.md, the table in
//   parameters.md, a line each in orders.md (combos) and expiry.md, and every example that has a short option.
//
// Views, what-if queries and default management ask this module for their margins, and need no change.

@_exported public import ClearingModel
import Ledger

public struct Portfolios: Sendable {
  /// A note that an account was opened, or that its positions or orders changed.
  public typealias Touch = (account: AccountIndex, isNewHolding: Bool)

  public internal(set) var tables: Tables
  /// The prices and rates at which the portfolios are valued.
  public var marks: Marks = Marks()
  /// The touches since the block began, oldest first.
  public internal(set) var touched: [Touch] = []
  /// All accounts by number. The house's own come first.
  public internal(set) var accounts: [LiveAccount] = []
  /// Counts transactions, and the auctions and sweeps of combos in blocks. An account is remembered as covered only within one.
  var step: UInt64 = 0
  var store: HoldingStore
  /// The holding that changed last. The next question is usually about it, and then needs no search.
  var recent: HoldingIndex?
  /// The open orders that an account has given each label, so that it can cancel them together.
  var labels: [AccountWord: Set<OrderID>] = [:]
  /// The cells and cushions of all accounts.
  var cache: PortfolioMargin = PortfolioMargin()
  /// The values, open gains and gap losses of all accounts' positions.
  var positionCache: PositionCache = PositionCache()
  var watch: MarginWatch = MarginWatch()
  /// Nil unless another part has asked for the changes of positions.
  var positionChanges: [PositionChange]?
  var scenarioSums: ScenarioSums = ScenarioSums()
  var unpaid: UnpaidPositions = UnpaidPositions()
  /// The accounts that have changed since their gap debts were recorded. The list is empty between blocks.
  var gapOutdated: [AccountIndex] = []
  /// The tree of all balances for the proof of solvency. It stays empty until somebody asks for it.
  var balances: SumTree = SumTree()
  /// The numbers of the accounts whose rollback `balances` has yet to follow.
  var rolledBack: [Int] = []
  /// This is never read. An existential makes the compiler pass this large struct by address instead of copying it.
  private let byAddress: any Sendable = 0

  public init() {
    tables = Tables()
    store = HoldingStore(capacity: 0)
  }
}
