// What the API may ask. Each question goes to the part that knows the answer, and nothing here changes replicated state.

public import Ledger
public import Outage
public import Primitives

extension ClearingHouse {
  // MARK: The market

  public var genesis: MarketGenesis { _read { yield market.rulebook.genesis } }
  /// What a quorum can change is read from here, never from the genesis.
  public var terms: MarketTerms { _read { yield market.rulebook.terms } }
  /// The chain that transactions must be signed for.
  public var chain: Digest { market.chain }
  public var height: Height { market.height }
  public var timestamp: Timestamp { market.now }
  /// Counters and totals: volume, trades, margin calls, deposits and so on.
  public var statistics: TotalsRecord { market.log.totals }

  /// How many records of each kind there are.
  public var sizes: (accounts: UInt64, openOrders: UInt64, instruments: UInt64) {
    (
      UInt64(market.portfolios.tables.accounts.count), UInt64(trading.tables.orders.count),
      UInt64(trading.tables.instruments.count)
    )
  }

  /// The round of a real time: whole seconds since genesis.
  public func round(at time: Timestamp) -> Round { market.round(at: time) }
  /// Market time at a real time.
  public func marketTime(at time: Timestamp) -> Timestamp { market.marketTime(at: time) }

  // MARK: Prices

  public func oracle() -> OracleView { market.oracle.view(under: market.rulebook, at: market.now) }
  /// Nil before the instrument's first price.
  public func priceStanding(of id: InstrumentID) -> PriceStanding? { market.priceStanding(of: id) }
  /// False without a price.
  public func pricesPermit(_ use: PriceUse, for id: InstrumentID) -> Bool { market.pricesPermit(use, for: id) }

  /// DSR-5 to DSR-8 as of the last block. Nil under version 1, and before the underlying's first index.
  public func outageReport(of underlying: UnderlyingID) -> OutageReport? {
    market.oracle.outageReport(of: underlying, now: market.currentRound)
  }

  /// The real time before which an expiry does not settle; nil unless it fell into a long gap.
  public func settlementHold(of key: FeedKey) -> Timestamp? { settlement.hold(of: key) }

  // MARK: Instruments

  /// The identity of a name such as "BTC-27MAR26-100000-C", listed or not.
  public func instrumentID(_ name: String) -> InstrumentID? {
    InstrumentName.parse(name, underlyings: terms.underlyings)
  }

  public func instrument(_ id: InstrumentID) -> InstrumentView? { trading.instrument(id, in: market) }
  /// Every instrument, ascending by identity.
  public func instruments() -> [InstrumentView] { trading.instruments(in: market) }

  /// The same as `instruments()`, and much quicker if `known`, an earlier result, has the same instruments.
  public func instruments(updating known: consuming [InstrumentView]) -> [InstrumentView] {
    trading.instruments(updating: known, in: market)
  }

  /// Every combo, ascending.
  public func combos() -> [ComboView] { trading.combos(in: market) }
  public func combo(_ id: InstrumentID) -> ComboView? { trading.combo(id, in: market) }
  /// The rules in force, by underlying.
  public var listingRules: [ListingRule] { trading.listingRules }
  /// Lots held long over all instruments.
  public var openInterest: Quantity { trading.openInterest }

  /// The unexpired expiries of all listed instruments, ascending.
  public func openExpiries(at marketTime: Timestamp) -> [(underlying: UnderlyingID, expiry: Timestamp)] {
    trading.openExpiries(at: marketTime)
  }

  // MARK: Orders and books

  public func order(_ id: OrderID) -> OrderView? { trading.order(id, in: market) }
  public func trigger(_ id: OrderID) -> TriggerView? { trading.trigger(id) }
  /// Every trigger of an account, ascending by number.
  public func triggers(of id: AccountID) -> [TriggerView] { trading.triggers(of: id) }
  /// The numbers of an account's open orders and triggers.
  public func orderNumbers(of id: AccountID) -> [OrderID] { trading.orderNumbers(of: id, in: market) }
  /// The best `depth` levels of each side; nil if there is no such instrument.
  public func book(_ id: InstrumentID, depth: Int) -> BookView? { trading.book(id, depth: depth, in: market) }

  /// The same, and for a combo also what the books of its legs offer.
  public func tradableBook(_ id: InstrumentID, depth: Int) -> BookView? {
    trading.tradableBook(id, depth: depth, in: market)
  }

  /// Every book with orders, of instruments and combos, ascending by identity.
  public func books(where isWanted: (InstrumentID) -> Bool = { _ in true }) -> [BookView] {
    trading.books(where: isWanted, in: market)
  }

  /// How many books have orders on no side, on one and on both.
  public var booksBySides: [Int] { trading.booksBySides(in: market) }
  /// The latest trades, newest first, at most `Limits.maxTradesKept`; since the last restart.
  public func trades(_ id: InstrumentID) -> [TradeView] { trading.trades(id, in: market) }

  // MARK: Accounts

  /// Nil if there is no such account. Mutating because it may bring the risk arrays up to date, which no outcome sees.
  ///
  /// - Parameter withLimits: Whether to fill in the view's `limits`, which costs as much as checking a few payments.
  public mutating func account(_ id: AccountID, withLimits: Bool = false) -> AccountView? {
    guard var view = AccountView(of: id, trading: trading, in: &market) else { return nil }
    if let announced = announcedMaintenance(of: id) {
      view.margin.announcedMaintenance = announced
      view.margin.noticeEnd = marginNoticeEnd
    }
    if withLimits { view.limits = limits(of: id) }
    return view
  }

  /// What can leave a trader's account now, and its part in the gap allowances. Nil if there is no such trader, and while a
  /// block is open. Mutating for the same reason as `account`.
  public mutating func limits(of id: AccountID) -> AccountLimits? {
    guard !market.block.isOpen, !id.isReserved, let account = market.portfolios.find(id) else { return nil }
    return AccountLimits(of: account, defaults: defaults, in: &market)
  }

  /// Which sub-account of whom this is; nil for a main account.
  public func subAccount(_ id: AccountID) -> SubAccountRecord? { market.subAccount(id) }
  /// The numbers of an owner's sub-accounts, ascending.
  public func subAccounts(of owner: AccountID) -> [SubAccountNumber] { market.subAccounts(of: owner) }
  /// Those that have not ended, by height or by time.
  public func validDelegations(of id: AccountID) -> [Delegation] { market.validDelegations(of: id) }

  // MARK: Custody

  /// RESUME-6: from a resumption until the custodian has reconciled.
  public var holdsPayouts: Bool { custody.holdsPayouts }
  /// What is known of a source; nothing yet is a record as well.
  public func source(_ id: SourceID) -> SourceRecord { custody.source(id) }
  /// Nil if there is no such withdrawal, or it is closed.
  public func withdrawal(_ number: UInt64) -> WithdrawalRecord? { custody.withdrawal(number) }

  /// Open withdrawals from a number on, ascending.
  public func withdrawals(from first: UInt64, limit: Int) -> [(number: UInt64, record: WithdrawalRecord)] {
    custody.withdrawals(from: first, limit: limit)
  }

  /// The largest deposit that the custodian could credit at once now, or nil where no such limit applies (CUSTODY-13).
  public var depositAllowanceLeft: Amount? {
    guard market.era.rules.delaysLargeDeposits else { return nil }
    guard !market.terms.hasSources, !market.isShard else { return nil }
    return custody.tables.delays.allowanceLeft(in: market)
  }

  public var solvency: SolvencyRecord? { custody.solvency }

  /// Shows that an account's balance is in `solvency`; nil if there is no such account. Mutating because the tree may have
  /// to be made first.
  public mutating func solvencyPath(of id: AccountID) -> SumPath? {
    guard let account = market.portfolios.find(id) else { return nil }
    return market.portfolios.sumBalances().path(to: account.offset)
  }

  // MARK: Defaults

  /// Every account in liquidation and pool on sale, ascending. Mutating because it may bring the risk arrays up to date.
  public mutating func liquidations() -> [LiquidationView] {
    let ids = Set((defaults.liquidations.sortedKeys() + defaults.poolSales.sortedKeys()).map(\.id))
    var views: [LiquidationView] = []
    for id in ids.sorted() {
      guard let account = market.portfolios.find(id) else { continue }
      if let view = defaults.view(of: account, trading: trading, in: &market) { views.append(view) }
    }
    return views
  }

  /// One step of a walk over the accounts in liquidation, oldest account first. It passes over a bounded number of others.
  ///
  /// - Returns: The account that it has found, if any, and the number at which to go on. Nil when none is left.
  public mutating func liquidation(from number: Int) -> (found: LiquidationView?, next: Int)? {
    let accountsPerStep = 4_096
    let count = market.portfolios.accounts.count
    guard (0..<count).contains(number), defaults.liquidations.count + defaults.poolSales.count > 0 else { return nil }
    let end = min(count, number + accountsPerStep)
    guard let account = defaults.firstInLiquidation(among: number..<end, in: market) else { return (nil, end) }
    return (defaults.view(of: account, trading: trading, in: &market), account.offset + 1)
  }

  /// Whether there are leveraged positions, and no backstop provider could take over any of them. Positions count as
  /// leveraged if a gap would leave a debt (GAP-1). The engine keeps that sum, so this reads only the providers' accounts.
  public mutating func lacksBackstop() -> Bool {
    gapExposures().contains { max($0.fall, $0.rise) > 0 } && !defaults.hasBackstopCapacity(in: &market)
  }

  /// By underlying. Empty before version 4, and without liquidation.
  public func gapExposures() -> [GapView] { market.portfolios.gapExposures }
  /// LIQ-12, by one pass over all accounts.
  public func stressLoss() -> Amount { Treasury.stressLoss(in: market) }
  /// See `StressPass.add`.
  public func advance(_ pass: inout StressPass, by count: Int) -> Bool {
    Treasury.advance(&pass, by: count, in: market)
  }

  /// - Parameter required: `stressLoss`, where the caller knows it.
  public func funds(required: Amount? = nil) -> FundsView {
    let members = defaults.fundShares.sortedKeys().map {
      FundsView.Share(account: $0.id, amount: defaults.fundShares[$0]?.amount ?? 0)
    }
    let backstops = defaults.backstops.sortedKeys().map {
      FundsView.Share(account: $0.id, amount: defaults.backstops[$0]?.limit ?? 0)
    }
    return FundsView(
      insurance: market.portfolios.cash(.insurance), houseCapital: market.portfolios.cash(.houseCapital),
      defaultFund: market.portfolios.cash(.defaultFund), earnedFees: market.portfolios.cash(.fees),
      claims: market.totals.claims, required: required ?? stressLoss(), members: members, backstops: backstops)
  }
}
