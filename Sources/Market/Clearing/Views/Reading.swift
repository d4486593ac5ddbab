// What the API may ask. Nothing here changes replicated state.

import Ledger
public import Primitives

extension ClearingHouse {
  public var height: Height { totals.height }
  public var timestamp: Timestamp { totals.timestamp }
  /// Counters and totals: volume, trades, margin calls, deposits and so on.
  public var statistics: TotalsRecord { totals }
  /// How many records of each kind there are.
  public var sizes: (accounts: UInt64, openOrders: UInt64, instruments: UInt64) {
    (UInt64(tables.accounts.count), UInt64(tables.orders.count), UInt64(tables.instruments.count))
  }

  /// The unexpired expiries of all listed instruments, ascending.
  public func openExpiries(at marketTime: Timestamp) -> [(underlying: UnderlyingID, expiry: Timestamp)] {
    var keys: Set<UInt64> = []
    tables.instruments.forEach { id, _, _ in
      if id.expiry > marketTime { keys.insert(UInt64(id.underlying) << 56 | UInt64(id.expiry / Duration64.hour)) }
    }
    return keys.sorted().map { (UnderlyingID(truncatingIfNeeded: $0 >> 56), Int64($0 & 0xff_ffff) * Duration64.hour) }
  }

  /// Lots held long over all instruments.
  public var openInterest: Quantity {
    var sum: Quantity = 0
    tables.instruments.forEach { _, _, record in sum &+= record.openInterest }
    return sum
  }

  /// How many books have orders on no side, on one and on both.
  public var booksBySides: [Int] {
    var counts = [0, 0, 0]
    for number in marks.numbers.values {
      counts[(orderBooks[number, .buy].levels.isEmpty ? 0 : 1) + (orderBooks[number, .sell].levels.isEmpty ? 0 : 1)] +=
        1
    }
    return counts
  }

  /// Nil if there is no such account. Mutating because it may bring the risk arrays up to date, which no outcome sees.
  public mutating func account(_ id: AccountID) -> AccountView? {
    guard let number = portfolios.find(id) else { return nil }
    let requirement = portfolios.statement(number)
    var view = account(id, number, requirement)
    view?.margin.stopLevel = requirement.stop
    view?.margin.raise = requirement.raise
    if let announced = announcedMaintenance(of: id) {
      view?.margin.announcedMaintenance = announced
      view?.margin.noticeEnd = marginNoticeEnd
    }
    if let record = tables.keyExpiries[AccountKey(id)] { view?.keyExpiries = record.times }
    return view
  }

  private func account(_ id: AccountID, _ number: AccountIndex, _ requirement: Requirement) -> AccountView? {
    guard let record = tables.accounts[AccountKey(id)] else { return nil }
    // As the records and events have it, so that a client that follows them counts no payoff twice.
    let held = portfolios.positions(of: number) + portfolios.unpaidPositions(of: number)
    let positions = held.map { view(of: $0) }.sorted { $0.instrument < $1.instrument }
    let orders = portfolios.orders(of: number).flatMap(\.ids)
    let own = subAccount(id)
    return AccountView(
      account: id, cash: record.cash, positions: positions, orders: orders.sorted().compactMap { order($0) },
      triggers: triggers(of: id),
      margin: MarginView(
        mode: MarginMode(record), equity: requirement.equity, initial: requirement.initial,
        maintenance: requirement.maintenance, excess: requirement.excess, outageAddOn: requirement.outageAddOn),
      fees: feeView(number),
      delegations: validDelegations(of: id).filter { $0.until > totals.height }, owner: own?.owner,
      subAccount: own?.number, subAccounts: subAccounts(of: id),
      acceptances: (tables.acceptances[AccountKey(id)]?.acceptances ?? []).filter { $0.until > totals.timestamp },
      protections: protections(of: id), lease: tables.leases[AccountKey(id)])
  }

  private func view(of holding: Holding) -> PositionView {
    let (instrument, quantity, entry) = (holding.instrument, holding.quantity, holding.entry)
    let average = Int128(entry) * Int128(Limits.pricePerLot) / Int128(max(1, quantity.magnitude))
    let paid = payoff(of: instrument, at: record(of: instrument).settlementPrice) &* Limits.pricePerLot
    return PositionView(
      instrument: marks[instrument].id, quantity: quantity,
      averagePrice: Int64(clamping: Int128(quantity.signum()) * average),
      markPrice: portfolios.isUnpaid(instrument) ? paid : marks[instrument].price)
  }

  public func order(_ id: OrderID) -> OrderView? {
    guard let record = tables.orders[OrderKey(id)] else { return nil }
    var view = OrderView(id, record)
    view.shown = tables.icebergs[OrderKey(id)]?.shown
    view.volatility = volatility(of: id, record)
    return view
  }

  /// The best `depth` levels of each side; nil if there is no such instrument.
  public func book(_ id: InstrumentID, depth: Int) -> BookView? {
    guard let number = marks.numbers[id] else { return nil }
    func levels(_ side: BookSide) -> [BookLevelView] {
      side.levels.suffix(max(0, depth)).reversed().map {
        BookLevelView(price: $0.price, quantity: $0.shown, orders: $0.queue)
      }
    }
    return BookView(instrument: id, bids: levels(orderBooks[number, .buy]), asks: levels(orderBooks[number, .sell]))
  }

  /// Every book with orders, of instruments and combos, ascending by identity.
  public func books(where isWanted: (InstrumentID) -> Bool = { _ in true }) -> [BookView] {
    marks.numbers.filter { isWanted($0) && hasOrders($1) }.keys.sorted().compactMap { book($0, depth: .max) }
  }

  /// The latest trades, newest first, at most `Limits.maxTradesKept`; since the last restart.
  public func trades(_ id: InstrumentID) -> [TradeView] {
    guard let number = marks.numbers[id] else { return [] }
    return orderBooks.trades(of: number)
  }

  /// Every instrument, ascending by identity.
  public func instruments() -> [InstrumentView] {
    marks.numbers.keys.sorted().compactMap { instrument($0) }
  }

  /// The same as `instruments()`, and much quicker if `known`, an earlier result, has the same instruments.
  public func instruments(updating known: consuming [InstrumentView]) -> [InstrumentView] {
    guard known.count == marks.numbers.keys.count(where: { !$0.isCombo }) else { return instruments() }
    for index in known.indices where !update(&known[index]) { return instruments() }
    return known
  }

  public func instrument(_ id: InstrumentID) -> InstrumentView? {
    guard let record = tables.instruments[id], var view = InstrumentView(id, record, underlyings: terms.underlyings)
    else { return nil }
    return update(&view) ? view : nil
  }

  /// False if the instrument is not listed.
  private func update(_ view: inout InstrumentView) -> Bool {
    let id = view.id
    guard let number = marks.numbers[id] else { return false }
    let record = tables.instruments[slot: marks[number].slot]
    let index = marks.index(under: number)
    view.update(from: record)
    view.state = effectiveState(id, record.state)
    view.markPrice = marks[number].price
    view.index = index > 0 ? index : nil
    (view.bestBid, view.bestAsk) = (orderBooks[number, .buy].best, orderBooks[number, .sell].best)
    view.auction = record.state == .auction ? auction(number) : nil
    return true
  }

  /// What the auction would trade if it ended now.
  private func auction(_ number: InstrumentIndex) -> AuctionView? {
    guard let auction = tables.auctions[marks[number].id] else { return nil }
    let found = callPrice(number)
    return AuctionView(
      reason: auction.reason, until: auction.until, price: found?.price, quantity: found?.quantity ?? 0)
  }

  /// The staleness ladder and a halt on top of the state in the record. Released verifiers accept no other difference from it.
  private func effectiveState(_ id: InstrumentID, _ state: InstrumentState) -> InstrumentState {
    guard state.takesOrders || state == .cancelOnly, state != .auction else { return state }
    guard let age = priceAge(id), age <= Limits.haltAfter, !terms.controls.halts(id.underlying) else { return .halted }
    return age > Limits.cancelOnlyAfter ? .cancelOnly : state
  }

  /// Every account in liquidation and pool on sale, ascending. Mutating because it may bring the risk arrays up to date.
  public mutating func liquidations() -> [LiquidationView] {
    let ids: Set<AccountID> = Set((tables.liquidations.sortedKeys() + tables.poolSales.sortedKeys()).map(\.id))
    let accounts = ids.sorted().compactMap { portfolios.find($0) }
    return asHost { host in accounts.compactMap { DefaultManagement.view(of: $0, in: host) } }
  }

  /// By underlying. Empty before version 4, and without liquidation.
  public func gapExposures() -> [GapView] { portfolios.gapExposures }

  /// - Parameter required: `stressLoss`, where the caller knows it.
  public func funds(required: Amount? = nil) -> FundsView {
    FundsView(
      insurance: portfolios.cash(.insurance), houseCapital: portfolios.cash(.houseCapital),
      defaultFund: portfolios.cash(.defaultFund),
      earnedFees: portfolios.cash(.fees), claims: totals.claims, required: required ?? stressLoss(),
      members: tables.fundShares.sortedKeys().map {
        FundsView.Share(account: $0.id, amount: tables.fundShares[$0]?.amount ?? 0)
      },
      backstops: tables.backstops.sortedKeys().map {
        FundsView.Share(account: $0.id, amount: tables.backstops[$0]?.limit ?? 0)
      })
  }

  /// The identity of a name such as "BTC-27MAR26-100000-C", listed or not.
  public func instrumentID(_ name: String) -> InstrumentID? {
    InstrumentName.parse(name, underlyings: terms.underlyings)
  }

  public func oracle() -> OracleView {
    var feeds: [FeedView] = []
    for key in tables.feeds.sortedKeys().sorted(by: { ($0.underlying, $0.expiry) < ($1.underlying, $1.expiry) }) {
      guard let record = tables.feeds[key], Int(key.underlying) < terms.underlyings.count else { continue }
      feeds.append(
        FeedView(
          underlying: terms.underlyings[Int(key.underlying)].symbol, expiry: key.expiry, round: record.round,
          time: record.time, price: record.price, volatilities: record.volatilities, confidence: record.confidence,
          slice: tables.surfaces[key], smile: tables.smiles[key], priceRange: priceRange(key.underlying),
          nextPriceRange: priceRange(key.underlying, \.next)))
    }
    return OracleView(
      round: round(at: totals.timestamp), marketTime: marketTime(at: totals.timestamp), feeds: feeds)
  }
}
