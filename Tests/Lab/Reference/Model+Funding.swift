// Perpetual futures: PERP-1 to PERP-9.

import Clearing
import Governance
import Primitives

/// What is kept about a listed perpetual.
struct Funding {
  struct Period {
    var firstRound: Round
    var marketTime: Timestamp
    var isVoid: Bool
    /// Every value that each side of the book has had in it.
    var values: [Side: [Int128]] = [:]
  }

  /// What a long contract has paid, in 1e-12 USD.
  var paid: Int128 = 0
  var period: Period?
  /// When trading ended, and later when it settled.
  var endedAt: Timestamp?

  var perLot: Amount { Int64(paid / 1_000_000_000) }
}

extension Model {
  /// PERP-4: the funding total of a lot. Zero for everything but a perpetual.
  func funded(_ id: InstrumentID) -> Amount { state.fundings[id]?.perLot ?? 0 }

  /// PERP-3
  func bookedMark(_ id: InstrumentID) -> Int128 { mark(id) - Int128(funded(id)) }

  /// PERP-8
  func requireMayHold(_ id: InstrumentID, _ account: AccountID) throws(Rejection) {
    if state.fundings[id] != nil, state.accounts[account]?.isCollateralised == true { throw Rejection(.noPerpetuals) }
  }

  func fundingDifference(_ engine: ClearingHouse) -> String? {
    let theirs = Dictionary(uniqueKeysWithValues: engine.fundings().map { ($0.instrument, $0.total.perLot) })
    return compare("funding total", theirs, state.fundings.keys.reduce(into: [:]) { $0[$1] = funded($1) })
  }

  // MARK: PERP-4, PERP-5

  /// After the rounds of a block. Returns the perpetuals that have a new index.
  mutating func payFunding(since before: State) -> [InstrumentID] {
    var priced: [InstrumentID] = []
    for id in state.fundings.keys.sorted() where state.fundings[id]?.endedAt == nil {
      let old = before.feeds[Series(underlying: id.underlying)]
      guard let index = state.feeds[Series(underlying: id.underlying)], index != old else { continue }
      priced.append(id)
      let isUsable = isFresh(index) && !isHalted(id.underlying)
      if !isUsable || old.map(isFresh) != true { state.fundings[id]?.period?.isVoid = true }
      if let period = state.fundings[id]?.period {
        guard index.round >= period.firstRound + 5 else { continue }
        if !period.isVoid { pay(period, of: id, at: index) }
      }
      state.fundings[id]?.period = Funding.Period(
        firstRound: index.round, marketTime: index.marketTime, isVoid: !isUsable)
    }
    return priced
  }

  private func isFresh(_ feed: Feed) -> Bool { state.timestamp - freshness(feed) <= 3 * Self.second }

  private mutating func pay(_ period: Funding.Period, of id: InstrumentID, at index: Feed) {
    let limit = Int128(inForce.premiumLimitPpm) * 1_000
    let surplus = (period.values[.buy]?.min() ?? 0) - (period.values[.sell]?.min() ?? 0)
    let premium = max(-limit, min(limit, surplus * 1_000_000_000 / Int128(index.price)))
    let carry = carry(of: id.underlying, at: index)
    let exposure = Int128(index.price) * Int128(index.marketTime - period.marketTime)
    let payment = (exposure * carry / Int128(365 * Self.day) + exposure * premium / Int128(Self.day / 3)) / 1_000

    let before = funded(id)
    let most: Int128 = 1_000_000_000_000_000_000
    let paid = (state.fundings[id]?.paid ?? 0) + payment
    state.fundings[id]?.paid = max(-most, min(most, paid))
    guard funded(id) != before else { return }
    let event = FundingEvent(
      instrument: id, total: FundingTotal(perLot: funded(id)), previous: FundingTotal(perLot: before),
      mark: index.price,
      rate: FundingRate(carryPpb: Int64(carry), premiumPpb: Int64(premium)))
    state.emit(.funding(event))
  }

  private func carry(of underlying: UnderlyingID, at index: Feed) -> Int128 {
    let listed = state.instruments.keys.compactMap { Terms($0)?.series }.filter { $0.underlying == underlying }
    guard let near = listed.filter({ $0.expiry - index.marketTime >= 7 * Self.day }).min(),
      let far = listed.filter({ $0.expiry - near.expiry >= 14 * Self.day }).min(),
      let first = state.feeds[near], let last = state.feeds[far], isFresh(first), isFresh(last)
    else { return 0 }
    let yearly = Int128(last.price - first.price) * Int128(365 * Self.day) * 1_000_000_000
    return max(-250_000_000, min(250_000_000, yearly / Int128(index.price) / Int128(far.expiry - near.expiry)))
  }

  // MARK: PERP-6

  /// Before a transaction, before prices and at the end of a block.
  mutating func measureChangedBooks() {
    for event in state.events.dropFirst(measuredEvents) {
      switch event.kind {
      case .book(let change): changedBooks.insert(change.instrument)
      case .stateChanged(let id, _), .auctionCalled(let id, _, _): changedBooks.insert(id)
      case .measure(let event): changedBooks.insert(InstrumentID(perpetualOf: event.entry.measure.underlying))
      case .trade(let trade): noteBooks(after: [trade])
      case .comboTrade(let combo): noteBooks(after: combo.legs)
      case .negotiatedTrade(let deal): noteBooks(after: deal.trades)
      case .positionMoved(let from, let to, let id, _, _, _):
        changedBooks.insert(id)
        for account in [from, to] { noteBooks(of: account) }
      case .positionsTransferred(let transfer): noteBooks(of: transfer.to)
      case .triggerFired(_, let account, _, _), .waterfall(_, _, let account, _): noteBooks(of: account)
      default: break
      }
    }
    for id in changedBooks { measureBook(id) }
    measuredEvents = state.events.count
    changedBooks = []
  }

  /// The account acts or has traded, so its orders may be worth less to a taker.
  mutating func noteBooks(of account: AccountID) {
    guard !state.fundings.isEmpty else { return }
    changedBooks.formUnion(state.ordersOf(account).map(\.instrument))
  }

  private mutating func noteBooks(after trades: [TradeEvent]) {
    for trade in trades {
      changedBooks.insert(trade.instrument)
      for account in [trade.taker, trade.maker] { noteBooks(of: account) }
    }
  }

  mutating func measureBook(_ id: InstrumentID) {
    guard var period = state.fundings[id]?.period else { return }
    if isHalted(id.underlying) { period.isVoid = true }
    for side in [Side.buy, .sell] {
      period.values[side, default: []].append(tradesFreely(id) ? worth(side, of: id) : 0)
    }
    state.fundings[id]?.period = period
  }

  private func worth(_ side: Side, of id: InstrumentID) -> Int128 {
    let perLot = index(id.underlying) / 1_000
    let depth = max(state.openInterest(id) / 100, (10_000_000_000 + perLot - 1) / perLot)
    func profit(_ order: Order) -> Int128 {
      Int128(side.sign * (order.price - index(id.underlying))) - feePerLot(id.underlying) * 1_000
    }
    let best = state.orders.values.filter { $0.instrument == id && $0.side == side && profit($0) > 0 }
      .sorted { (-profit($0), $0.priority) < (-profit($1), $1.priority) }
    guard let first = best.first, isInBand(id, first.price) else { return 0 }
    var sum: Int128 = 0
    var left = depth
    for order in best.prefix(64) where !order.reduceOnly && isCovered(order.account) && needsNoAllowance(order) {
      let lots = min(left, order.shown, allowed(order))
      sum += Int128(lots) * profit(order)
      left -= lots
    }
    return sum / Int128(depth)
  }

  /// Whether the owner would have no gap debt if all its orders on that side of the book filled at this one's price.
  private func needsNoAllowance(_ order: Order) -> Bool {
    guard countsGaps else { return true }
    let lots = state.ordersOf(order.account).filter { $0.instrument == order.instrument && $0.side == order.side }
      .reduce(0) { $0 + $1.remaining }
    let risk = gapRisk(held(by: order.account), fills: [order.part(lots)])
    let fee = Int128(lots) * feePerLot(order.instrument.underlying)
    return inForce.underlyings.indices.map(risk.worst).reduce(0, +) <= risk.equity - fee
  }

  // MARK: PERP-9

  mutating func endPerpetuals() {
    for id in state.fundings.keys.sorted() where !inForce.allowsPerpetual(of: id.underlying) {
      guard state.fundings[id]?.endedAt == nil else { continue }
      expire(id)
      state.fundings[id]?.period = nil
      state.fundings[id]?.endedAt = state.timestamp
    }
  }

  mutating func settlePerpetuals() {
    for (id, funding) in state.fundings.sorted(by: { $0.key < $1.key }) where state.instruments[id]?.state == .settling
    {
      let isUsable = hasFreshPrice(id) && !isInGrace(id.underlying)
      guard let endedAt = funding.endedAt, let trusted = state.history[id.underlying]?.last,
        isUsable || state.timestamp >= endedAt + 60 * Self.second
      else { continue }
      settle(id.series, [id], price: trusted.price, observations: 1)
      if state.instruments[id]?.state == .settled { state.fundings[id]?.endedAt = state.timestamp }
    }
  }

  mutating func prunePerpetuals() {
    for (id, funding) in state.fundings {
      guard let endedAt = funding.endedAt, marketTime(endedAt) + Self.day <= marketTime(state.timestamp),
        state.instruments[id]?.state == .settled || index(id.underlying) == 0
      else { continue }
      state.instruments[id] = nil
      state.fundings[id] = nil
      state.sources[id] = nil
    }
  }
}
