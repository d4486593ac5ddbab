// The market as an anchor describes it, and what a shard does on its anchor's word.

import Ledger
public import Primitives

// MARK: - On an anchor

extension HousePort {
  /// What this block has listed, settled, restricted and reopened so far. Shards are not told of perpetuals (PERP-8).
  public var marketUpdates: [MarketUpdate] {
    var updates: [MarketUpdate] = []
    for place in market.log.events.indices {
      switch market.log.events[place].kind {
      case .listed(let id): if let listing = listing(of: id) { updates.append(.listing(listing)) }
      case .expirySettled(let underlying, let expiry, let price, _, _) where expiry != InstrumentID.perpetualExpiry:
        updates.append(.settlement(FeedKey(underlying, expiry), price))
      case .measure(let event): updates.append(.listing(ControlUpdate.measure(event).listing))
      default: break
      }
    }
    return updates
      + house.trading.restated.filter { !$0.isPerpetual }.sorted().map {
        .listing(ControlUpdate.state($0, chosenState(of: $0)).listing)
      }
  }

  /// HALT-9: what a new shard must hear after the listings.
  public var restrictions: [Listing] {
    guard market.era.rules.hasRiskControls else { return [] }
    let states = listings.map(\.instrument).filter { chosenState(of: $0) != .open }.map {
      ControlUpdate.state($0, chosenState(of: $0))
    }
    let measures = market.rulebook.terms.controls.measures.map { ControlUpdate.measure(MeasureEvent(.imposed, $0)) }
    return (measures + states).map(\.listing)
  }

  /// Without the auctions that begin and end by themselves, because a shard has its own.
  private func chosenState(of id: InstrumentID) -> InstrumentState {
    if let auction = house.trading.tables.auctions[id], auction.reason != .called || auction.until < .max {
      return .open
    }
    return house.trading.tables.instruments[id]?.state ?? .open
  }

  /// Every instrument that has not expired, ascending.
  public var listings: [Listing] { instruments.compactMap { listing(of: $0.id) } }

  /// Whether a round was completed in this block.
  public var hasNewPrices: Bool { market.log.totals.rounds != market.block.roundsBefore }

  /// Ascending by underlying and expiry.
  public var feeds: [FeedPrice] {
    var feeds: [FeedPrice] = []
    market.oracle.tables.feeds.forEach { key, _, record in feeds.append(FeedPrice(key: key, record: record)) }
    return feeds.sorted { ($0.key.underlying, $0.key.expiry) < ($1.key.underlying, $1.key.expiry) }
  }

  /// The price of a contract of every unsettled instrument that has a mark, ascending by instrument.
  public var marks: [(instrument: InstrumentID, price: Price)] {
    instruments.compactMap { id, number in
      guard house.trading.tables.instruments[id]?.state != .settled else { return nil }
      return portfolios.marks[number].mark.map { (id, $0 * Limits.pricePerLot) }
    }
  }

  /// What a shard needs of the past rounds to value and settle as its anchor does (SHARD-12).
  public var priceHistory: PriceHistory? {
    guard market.era.rules.shardsTakeAnchorHistory else { return nil }
    let (expiries, roundsMin) = (market.listedExpiries, market.settlementRounds)
    let roundSpan = market.rulebook.roundSpan
    return market.oracle.priceHistory(expiries: expiries, roundsMin: roundsMin, roundSpan: roundSpan)
  }

  /// GOV-8: nil until a quorum has changed the market.
  public var sharedAmendments: MarketAmendments? { market.rulebook.tables.amendments[SingletonKey()]?.forShards }

  /// Whether every mark permits an irreversible step, and no expiry waits for its settlement price. The grace of a hold
  /// (RESUME-6) does not count, because the custodian may have to debit what a closed shard pays out.
  public var arePricesFresh: Bool {
    instruments.allSatisfy { id, _ in
      let state = house.trading.tables.instruments[id]?.state
      guard state != .settled, let standing = market.priceStanding(of: id) else { return true }
      return state != .settling && market.permits(holdsPayouts ? .trade : .irreversible, standing)
    }
  }

  /// DOUBT-7: whether a mark, however old, is in doubt or in its grace, or CLOCK-2 holds its expiry.
  public var arePricesContested: Bool {
    instruments.contains { id, _ in
      guard house.trading.tables.instruments[id]?.state != .settled, let standing = market.priceStanding(of: id)
      else { return false }
      return standing.isContested(at: time, under: rules)
        || house.settlement.tables.expiryHolds.contains(FeedKey(id.underlying, id.expiry))
    }
  }

  /// The contracts that a shard can hold, ascending.
  private var instruments: [(id: InstrumentID, number: InstrumentIndex)] {
    portfolios.marks.numbers.filter { !$0.key.isCombo && !$0.key.isPerpetual }.map { ($0.key, $0.value) }.sorted {
      $0.0 < $1.0
    }
  }

  private func listing(of id: InstrumentID) -> Listing? {
    guard !id.isCombo, !id.isPerpetual, let record = house.trading.tables.instruments[id], !record.state.hasExpired
    else { return nil }
    return Listing(instrument: id, tick: record.tick, lot: record.lot)
  }
}

// MARK: - On a shard

extension HousePort {
  /// During a delivery. It takes effect with the block's prices.
  public mutating func mirror(_ update: MarketUpdate) { house.progress.anchorNews.append(.update(update)) }

  /// Likewise. A round that is not newer than the last one is ignored.
  public mutating func mirror(_ feeds: [FeedPrice], history: PriceHistory? = nil) {
    house.progress.anchorNews.append(.prices(feeds, history))
  }

  /// Money from the anchor. It opens the account if necessary.
  public mutating func credit(_ amount: Amount, to id: AccountID, reference: Digest) throws(Rejection) {
    guard hasAccount(id) || !ShardLimits.isFull(trading: house.trading, defaults: house.defaults, in: market) else {
      throw Rejection(.shardFull)
    }
    try house.custody.receive(amount, for: id, reference: reference, in: &house.market)
  }

  /// Free cash (rule 3) leaves for the anchor. The age of prices is judged at `pricesAsOf`, if that is given.
  public mutating func debit(_ amount: Amount, from id: AccountID, pricesAsOf: Timestamp? = nil) throws(Rejection) {
    let account = try number(of: id)
    try judgingPrices(at: pricesAsOf, for: account) { house throws(Rejection) in
      try house.defaults.requireFree(amount, account, in: &house.market)
    }
    guard Int128(amount) <= -Int128(portfolios.cash(.external)) else { throw Rejection(.notHeld) }
    move(amount, from: account, to: .external)
    market.log.countWithdrawal(amount)
  }

  /// Cancels all orders and triggers of an account, if it exists.
  public mutating func cancelOrders(of id: AccountID) {
    guard let account = try? number(of: id) else { return }
    market.transaction.renewLooks()
    try? house.trading.cancel(.all, at: 0, account: account, in: &house.market)
  }

  /// Places a reduce-only, immediate-or-cancel order. `quantity` is negative to sell.
  public mutating func reduce(
    _ instrument: InstrumentID, quantity: Quantity, price: Price, for id: AccountID, pricesAsOf: Timestamp? = nil
  ) throws(Rejection) {
    let account = try number(of: id)
    guard quantity != .min else { throw Rejection(.badQuantity) }
    let order: PlaceOrder = PlaceOrder(
      instrument: instrument, side: quantity > 0 ? .buy : .sell, quantity: abs(quantity), price: price,
      timeInForce: .ioc,
      reduceOnly: true)
    try judgingPrices(at: pricesAsOf, for: account) { house throws(Rejection) in
      try house.trading.place(order, at: 0, account: account, in: &house.market)
    }
  }

  /// SHARD-2: a committee's delay does not make a forced action's prices too old. If the delay has left a step open, though, no
  /// position can change hands in it (rule 19).
  private mutating func judgingPrices(
    at moment: Timestamp?, for account: AccountIndex, _ body: (inout ClearingHouse) throws(Rejection) -> Void
  )
    throws(Rejection)
  {
    guard let moment else { return try body(&house) }
    market.judgePrices(at: min(max(0, moment), time), for: account)
    defer { market.judgePrices(at: nil, for: account) }
    try body(&house)
  }
}
