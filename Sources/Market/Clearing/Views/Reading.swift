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
    for number in live.instrumentNumbers.values {
      let instrument = live.instruments[Int(number)]
      counts[(instrument.bids.levels.isEmpty ? 0 : 1) + (instrument.asks.levels.isEmpty ? 0 : 1)] += 1
    }
    return counts
  }

  /// Nil if there is no such account. Mutating because it may bring the risk arrays up to date, which no outcome sees.
  public mutating func account(_ id: AccountID) -> AccountView? {
    guard let number = accountNumber(id) else { return nil }
    let requirement = requirement(number)
    var view = account(id, number, requirement)
    if let announced = announcedMaintenance(of: id) {
      view?.margin.announcedMaintenance = announced
      view?.margin.noticeEnd = marginNoticeEnd
    }
    if let record = tables.keyExpiries[AccountKey(id)] { view?.keyExpiries = record.times }
    return view
  }

  private func account(_ id: AccountID, _ number: Int32, _ requirement: Requirement) -> AccountView? {
    guard let record = tables.accounts[AccountKey(id)] else { return nil }
    var positions: [PositionView] = []
    var orders: [OrderID] = []
    positions.reserveCapacity(live.accounts[Int(number)].holdings.count)
    for entry in live.accounts[Int(number)].holdings {
      let place = Int(entry)
      if live.holdings[place].quantity != 0 { positions.append(positionView(place)) }
      if !live.holdings[place].orders.isEmpty { orders.append(contentsOf: live.holdings[place].orders) }
    }
    positions.sort { $0.instrument < $1.instrument }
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

  private func positionView(_ holding: Int) -> PositionView {
    let instrument = Int(live.holdings[holding].instrument)
    let (quantity, entry) = (live.holdings[holding].quantity, live.holdings[holding].entry)
    let average = Int128(entry) * Int128(Limits.pricePerLot) / Int128(max(1, quantity.magnitude))
    return PositionView(
      instrument: live.instruments[instrument].id, quantity: quantity,
      averagePrice: Int64(clamping: Int128(quantity.signum()) * average),
      markPrice: live.instruments[instrument].mark.map { $0 * Limits.pricePerLot })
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
    guard let number = live.instrumentNumbers[id] else { return nil }
    func levels(_ side: BookSide) -> [BookLevelView] {
      side.levels.suffix(max(0, depth)).reversed().map {
        BookLevelView(price: $0.price, quantity: $0.shown, orders: $0.orders[$0.start...])
      }
    }
    let instrument = live.instruments[Int(number)]
    return BookView(instrument: id, bids: levels(instrument.bids), asks: levels(instrument.asks))
  }

  /// Every book with orders, of instruments and combos, ascending by identity.
  public func books(where isWanted: (InstrumentID) -> Bool = { _ in true }) -> [BookView] {
    live.instrumentNumbers.filter {
      isWanted($0) && !(live.instruments[Int($1)].bids.levels.isEmpty && live.instruments[Int($1)].asks.levels.isEmpty)
    }
    .keys.sorted().compactMap { book($0, depth: .max) }
  }

  /// The latest trades, newest first, at most `Limits.maxTradesKept`; since the last restart.
  public func trades(_ id: InstrumentID) -> [TradeView] {
    guard let number = live.instrumentNumbers[id] else { return [] }
    return live.instruments[Int(number)].trades.suffix(Limits.maxTradesKept).reversed()
  }

  /// Every instrument, ascending by identity.
  public func instruments() -> [InstrumentView] {
    live.instrumentNumbers.keys.sorted().compactMap { instrument($0) }
  }

  /// The same as `instruments()`, and much quicker if `known`, an earlier result, has the same instruments.
  public func instruments(updating known: consuming [InstrumentView]) -> [InstrumentView] {
    guard known.count == live.instrumentNumbers.keys.count(where: { !$0.isCombo }) else { return instruments() }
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
    guard let number = live.instrumentNumbers[id].map({ Int($0) }) else { return false }
    let record = tables.instruments[slot: live.instruments[number].slot]
    let index = live.index[live.instruments[number].underlying]
    view.update(from: record)
    view.state = effectiveState(id, record.state)
    view.markPrice = live.instruments[number].mark.map { $0 * Limits.pricePerLot }
    view.index = index > 0 ? index : nil
    (view.bestBid, view.bestAsk) = (live.instruments[number].bids.best, live.instruments[number].asks.best)
    view.auction = record.state == .auction ? auction(Int32(number), record) : nil
    return true
  }

  /// What the auction would trade if it ended now.
  private func auction(_ number: Int32, _ record: InstrumentRecord) -> AuctionView? {
    let instrument = live.instruments[Int(number)]
    guard let auction = tables.auctions[instrument.id] else { return nil }
    let found = CallPrice.find(
      bids: instrument.bids, asks: instrument.asks, tick: max(1, record.tick),
      reference: (instrument.mark ?? 0) * Limits.pricePerLot)
    return AuctionView(
      reason: auction.reason, until: auction.until, price: found?.price, quantity: found?.quantity ?? 0)
  }

  /// The staleness ladder on top of the state in the record.
  private func effectiveState(_ id: InstrumentID, _ state: InstrumentState) -> InstrumentState {
    guard state.takesOrders || state == .cancelOnly, state != .auction else { return state }
    guard let age = priceAge(id), age <= Limits.haltAfter else { return .halted }
    return age > Limits.cancelOnlyAfter ? .cancelOnly : state
  }

  /// Every account in liquidation and pool on sale, ascending. Mutating because it may bring the risk arrays up to date.
  public mutating func liquidations() -> [LiquidationView] {
    let ids: Set<AccountID> = Set((tables.liquidations.sortedKeys() + tables.poolSales.sortedKeys()).map(\.id))
    return ids.sorted().compactMap { id in
      guard let number = accountNumber(id), let record = progress(of: number) else { return nil }
      let state = standing(number)
      return LiquidationView(
        account: id, stage: record.stage, found: record.found, equity: state.equity,
        maintenance: state.maintenance, reward: reward(number, record, state))
    }
  }

  /// - Parameter required: `stressLoss`, where the caller knows it.
  public func funds(required: Amount? = nil) -> FundsView {
    FundsView(
      insurance: cash(.insurance), houseCapital: cash(.houseCapital), defaultFund: cash(.defaultFund),
      earnedFees: cash(.fees), claims: totals.claims, required: required ?? stressLoss(),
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
