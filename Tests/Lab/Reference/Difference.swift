// Where the engine and the model disagree.

public import Clearing
import Ledger
import Primitives

extension Model {
  /// The first thing in which the engine's state is not the model's; nil if there is none. Mutating for the engine
  /// because reading an account may bring its risk arrays up to date.
  public func difference(from engine: inout ClearingHouse) -> String? {
    var amended = engine.terms
    guard amended.controls.manager == controls.manager, amended.controls.measures == controls.measures else {
      return "controls: engine \(amended.controls), model \(controls)"
    }
    amended.controls = inForce.controls
    guard amended == inForce else { return "terms: engine \(engine.terms), model \(inForce)" }
    for part in [
      totalsDifference, sealingDifference, moneyDifference, orderDifference, waitingDifference, marketDifference,
      defaultDifference, ownerDifference, custodyDifference, outageDifference, bystanderDifference,
      carryDifference, fundingDifference,
    ] {
      if let difference = part(engine) { return difference }
    }
    return marginDifference(&engine) ?? gapDifference(engine)
  }

  private func totalsDifference(_ engine: ClearingHouse) -> String? {
    let totals = engine.statistics
    let theirs: [Int128] = [
      Int128(totals.height), Int128(totals.timestamp), Int128(totals.nextOrder), Int128(totals.nextEvent),
      Int128(totals.nextTrade), Int128(totals.nextWithdrawal), Int128(totals.nextAccount), Int128(totals.deposits),
      Int128(totals.withdrawals), Int128(totals.volume), Int128(totals.turnover), Int128(totals.marginCalls),
      Int128(totals.settledInstruments), Int128(totals.rounds), Int128(totals.transactions), Int128(totals.actions),
      Int128(totals.nextCombo), Int128(engine.protocolVersion),
    ]
    let mine: [Int128] = [
      Int128(state.height), Int128(state.timestamp), Int128(state.nextOrder), Int128(state.nextEvent),
      Int128(state.nextTrade), Int128(state.nextWithdrawal), Int128(state.accounts.count), state.deposited,
      state.withdrawn, Int128(state.volume), Int128(state.turnover), Int128(state.marginCalls),
      Int128(state.settledInstruments), Int128(state.rounds), Int128(state.transactions), Int128(state.actions),
      Int128(state.nextCombo), Int128(state.version),
    ]
    return theirs == mine ? nil : "totals: engine \(theirs), model \(mine)"
  }

  /// Compares a table of the engine with a dictionary of the model.
  func compare<Key: Hashable, Value: Equatable>(
    _ name: String, _ theirs: [Key: Value], _ mine: [Key: Value]
  ) -> String? {
    guard theirs != mine else { return nil }
    for (key, value) in mine where theirs[key] != value {
      return "\(name) \(key): engine \(theirs[key].map { "\($0)" } ?? "none"), model \(value)"
    }
    for (key, value) in theirs where mine[key] == nil { return "\(name) \(key): engine \(value), model none" }
    return nil
  }

  private func moneyDifference(_ engine: ClearingHouse) -> String? {
    var accounts: [AccountID: Account] = [:]
    engine.market.portfolios.tables.accounts.forEach { key, _, record in
      accounts[key.id] = Account(
        number: record.number, cash: record.cash, isCalled: record.marginCall, isCollateralised: record.isCollateralised
      )
    }
    var positions: [AccountID: [InstrumentID: Position]] = [:]
    engine.market.portfolios.tables.positions.forEach { key, _, record in
      positions[key.account, default: [:]][key.instrument] = Position(quantity: record.quantity, entry: record.entry)
    }
    var deposits: [Digest: DepositDone] = [:]
    engine.custody.tables.deposits.forEach { key, _, record in
      deposits[key.reference] = DepositDone(account: record.account, amount: record.amount, height: record.height)
    }
    var withdrawals: [UInt64: PendingWithdrawal] = [:]
    engine.custody.tables.withdrawals.forEach { key, _, record in
      withdrawals[key.number] = PendingWithdrawal(
        account: record.account, amount: record.amount, destination: record.destination, height: record.height,
        source: record.source, from: record.payableFrom, until: record.payableUntil)
    }
    return compare("account", accounts, state.accounts)
      ?? compare("positions", positions, state.positions.filter { !$0.value.isEmpty })
      ?? compare("deposit", deposits, state.deposits) ?? compare("withdrawal", withdrawals, state.withdrawals)
      ?? payoutDebtDifference(engine)
  }

  private func defaultDifference(_ engine: ClearingHouse) -> String? {
    var liquidations: [AccountID: Liquidation] = [:]
    engine.defaults.liquidations.forEach { key, _, record in
      liquidations[key.id] = Liquidation(
        stage: record.stage, found: record.found, acted: record.acted, turns: record.turns,
        insolventTurns: record.insolventTurns, covered: record.covered)
    }
    var shares: [AccountID: FundShare] = [:]
    engine.defaults.fundShares.forEach { key, _, record in
      shares[key.id] = FundShare(amount: record.amount, since: record.since)
    }
    var backstops: [AccountID: Amount] = [:]
    engine.defaults.backstops.forEach { key, _, record in backstops[key.id] = record.limit }
    return compare("liquidation", liquidations, state.liquidations) ?? compare("share", shares, state.fundShares)
      ?? compare("backstop", backstops, state.backstops)
  }

  private func ownerDifference(_ engine: ClearingHouse) -> String? {
    var subAccounts: [AccountID: SubAccount] = [:]
    engine.market.portfolios.tables.subAccounts.forEach { key, _, record in
      subAccounts[key.id] = SubAccount(owner: record.owner, number: record.number)
    }
    var acceptances: [AccountID: [AccountID: Acceptance]] = [:]
    engine.trading.tables.acceptances.forEach { key, _, record in
      for acceptance in record.acceptances {
        acceptances[key.id, default: [:]][acceptance.transfer.account] = acceptance
      }
    }
    var delegations: [AccountID: [PublicKey: Delegation]] = [:]
    engine.market.delegations.tables.delegations.forEach { key, _, record in
      for terms in record.delegations { delegations[key.id, default: [:]][terms.key] = terms }
    }
    return compare("sub-account", subAccounts, state.subAccounts)
      ?? compare("delegations", delegations, state.delegations)
      ?? compare("acceptances", acceptances, state.acceptances.filter { !$0.value.isEmpty })
  }

  private func orderDifference(_ engine: ClearingHouse) -> String? {
    var orders: [OrderID: Order] = [:]
    engine.trading.tables.orders.forEach { key, _, record in
      orders[key.id] = Order(
        id: key.id, account: record.account, instrument: record.instrument, side: record.side, price: record.price,
        quantity: record.quantity, remaining: record.remaining, priority: record.priority,
        timeInForce: record.timeInForce, goodTill: record.goodTill == .max ? nil : record.goodTill,
        placed: record.placed,
        reduceOnly: record.reduceOnly, postOnly: record.postOnly, slides: record.slides,
        selfTrade: record.selfTrade, clientID: record.clientID, label: record.label, isQuote: record.quote)
    }
    engine.trading.tables.icebergs.forEach { key, _, record in
      orders[key.id]?.display = record.display
      orders[key.id]?.slice = record.shown
    }
    var guards: [MakerKey: Guard] = [:]
    engine.trading.tables.protections.forEach { key, _, record in
      guards[MakerKey(account: key.account, underlying: key.underlying)] = Guard(
        limits: record.limits, began: record.windowStart, lots: record.lots, trades: record.trades, delta: record.delta,
        vega: record.vega, frozenUntil: record.frozenUntil)
    }
    return compare("order", orders, state.orders) ?? compare("protection", guards, state.guards)
  }

  /// What waits for a price, a time or a silence.
  private func waitingDifference(_ engine: ClearingHouse) -> String? {
    var triggers: [OrderID: Trigger] = [:]
    engine.trading.tables.triggers.forEach { key, _, record in
      triggers[key.id] = Trigger(
        account: record.account, order: record.order, source: record.source, condition: record.condition,
        level: record.level, placed: record.placed, partner: record.partner, parent: record.parent,
        isMarket: record.isMarket, fired: record.fired, filled: record.attempts.filled,
        refusals: Int(record.attempts.refusals), pausedUntil: record.attempts.pausedUntil)
    }
    engine.trading.tables.links.forEach { _, _, record in
      for id in record.triggers { triggers[id]?.kind = record.kind }
    }
    var waiting = state.triggers
    for id in waiting.keys where waiting[id]?.parent == 0 { waiting[id]?.kind = .oneCancelsOther }
    var followings: [OrderID: Following] = [:]
    engine.trading.tables.volatilities.forEach { _, _, record in
      for entry in record.entries where state.orders[entry.order]?.price == entry.price {
        followings[entry.order] = Following(volatility: entry.volatility, price: entry.price)
      }
    }
    let following = state.followings.filter { state.orders[$0.key].map(isFollowing) ?? false }
    var leases: [AccountID: Lease] = [:]
    engine.trading.tables.leases.forEach { key, _, record in
      leases[key.id] = Lease(span: record.span, until: record.until)
    }
    var keyLeases: [AccountID: [PublicKey: Lease]] = [:]
    engine.trading.tables.keyLeases.forEach { key, _, record in
      for lease in record.leases {
        keyLeases[key.id, default: [:]][lease.key] = Lease(span: lease.span, until: lease.until)
      }
    }
    var auctions: [InstrumentID: Auction] = [:]
    engine.trading.tables.auctions.forEach { id, _, record in
      auctions[id] = Auction(reason: record.reason, until: record.until)
    }
    var graces: [UnderlyingID: Timestamp] = [:]
    engine.market.oracle.tables.graces.forEach { key, _, record in graces[key.underlying] = record.until }
    var holds: [Series: Timestamp] = [:]
    engine.settlement.tables.expiryHolds.forEach { key, _, record in
      holds[Series(underlying: key.underlying, expiry: key.expiry)] = record.until
    }
    var cooldowns: [InstrumentID: Timestamp] = [:]
    engine.trading.tables.cooldowns.forEach { id, _, record in cooldowns[id] = record.until }
    return compare("trigger", triggers, waiting) ?? compare("following", followings, following)
      ?? compare("lease", leases, state.leases) ?? compare("auction", auctions, state.auctions)
      ?? compare("grace", graces, state.graces) ?? compare("cooldown", cooldowns, state.cooldowns)
      ?? compare("hold", holds, state.holds)
      ?? compare("leases", keyLeases, state.keyLeases.filter { !$0.value.isEmpty })
  }

  private func marketDifference(_ engine: ClearingHouse) -> String? {
    var instruments: [InstrumentID: Instrument] = [:]
    var interest: [InstrumentID: Quantity] = [:]
    engine.trading.tables.instruments.forEach { id, _, record in
      interest[id] = record.openInterest
      instruments[id] = Instrument(
        tick: record.tick, lot: record.lot, state: record.state, volume: record.volume, lastPrice: record.lastPrice,
        settlementPrice: record.settlementPrice)
    }
    var feeds: [Series: Feed] = [:]
    engine.market.oracle.tables.feeds.forEach { key, _, record in
      feeds[Series(underlying: key.underlying, expiry: key.expiry)] = Feed(
        round: record.round, time: record.time, marketTime: record.marketTime, price: record.price,
        volatilities: record.volatilities, confidence: record.confidence)
    }
    var spoken: [Series: [PublicKey: Spoken]] = [:]
    engine.market.oracle.tables.observations.forEach { key, _, record in
      let series = Series(underlying: key.feed.underlying, expiry: key.feed.expiry)
      spoken[series, default: [:]][genesis.validators[Int(key.validator)]] = Spoken(
        round: record.round, price: record.price, volatilities: record.volatilities)
    }
    var ranges: [UnderlyingID: PriceRange] = [:]
    engine.market.oracle.tables.ranges.forEach { key, _, record in
      ranges[key.underlying] = PriceRange(
        time: record.time, price: record.price, variance: record.variance, now: record.range, next: record.next)
    }
    var marks: [InstrumentID: Price] = [:]
    for view in engine.instruments() where instruments[view.id]?.state != .settled { marks[view.id] = view.markPrice }
    var combos: [InstrumentID: Combo] = [:]
    engine.trading.tables.combos.forEach { id, _, record in
      combos[id] = Combo(legs: record.legs, used: record.used, maker: record.maker)
    }
    return compare("instrument", instruments, state.instruments) ?? compare("combo", combos, state.combos)
      ?? compare("interest", interest, interest.keys.reduce(into: [:]) { $0[$1] = state.openInterest($1) })
      ?? compare("feed", feeds, state.feeds) ?? compare("observations", spoken, state.spoken)
      ?? compare("range", ranges, state.ranges)
      ?? compare("mark", marks, state.values.mapValues { $0.mark * 1_000 })
  }

  private func marginDifference(_ engine: inout ClearingHouse) -> String? {
    // What the others have is their cash, which was compared.
    let holders = state.positions.filter { !$0.value.isEmpty }.keys
    for id in Set(state.orders.values.map(\.account)).union(holders) {
      let requirement = statement(id)
      let mine = [requirement.equity, requirement.initial, requirement.maintenance, requirement.outageAddOn].map {
        Int64(clamping: $0)
      }
      let view = engine.account(id)
      if !inForce.fees.tiers.isEmpty,
        view?.fees.rates != rates(id) || view.map({ Int128($0.fees.turnover) }) != turnover(id)
      {
        return "fees of \(id): engine \(view.map { "\($0.fees)" } ?? "none"), model \(rates(id)) by \(turnover(id))"
      }
      let margin = view?.margin
      let theirs = margin.map { [$0.equity, $0.initial, $0.maintenance, $0.outageAddOn] }
      if theirs != mine { return "margin of \(id): engine \(theirs ?? []), model \(mine)" }
      if margin?.stopLevel != requirement.stop.map({ Int64(clamping: $0) }) {
        return "stop level of \(id): engine \(margin?.stopLevel ?? -1), model \(requirement.stop ?? -1)"
      }
    }
    return nil
  }

  private func gapDifference(_ engine: ClearingHouse) -> String? {
    let theirs = engine.gapExposures().flatMap { [[$0.fall, $0.allowance], [$0.rise, $0.allowance]] }
    let mine = (countsGaps ? gapExposures() : []).enumerated().map { [Int64(clamping: $1), gapAllowance($0 / 2)] }
    return theirs == mine ? nil : "gap exposures and allowances: engine \(theirs), model \(mine)"
  }

  /// The first outcome or event in which a block's result is not the model's.
  public func difference(_ outcomes: [TransactionOutcome], from result: BlockResult) -> String? {
    for (mine, theirs) in zip(outcomes, result.outcomes) where mine != theirs {
      return "outcome: engine \(theirs), model \(mine)"
    }
    for (mine, theirs) in zip(events, result.events) where mine != theirs {
      return "event: engine \(theirs), model \(mine)"
    }
    if let more = result.events.dropFirst(events.count).first { return "event: engine \(more), model none" }
    if let more = events.dropFirst(result.events.count).first { return "event: engine none, model \(more)" }
    return outcomes.count == result.outcomes.count
      ? nil : "outcomes: engine \(result.outcomes.count), model \(outcomes.count)"
  }
}
