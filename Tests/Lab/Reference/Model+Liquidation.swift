// Who is liquidated, when the house may act on it, and how far it goes: rules LIQ-1 to LIQ-3.

package import Clearing
import Primitives

/// An account below its maintenance margin.
package struct Liquidation: Equatable {
  package var stage = LiquidationStage.warned
  /// Rounds in which it was found, and in which the house acted last.
  var found: Round
  var acted: Round
  /// Turns with equity, and without.
  var turns: UInt32 = 0
  var insolventTurns: UInt32 = 0
  /// What others paid for it, and whether the members were asked once more (LIQ-9).
  var covered: Amount = 0
  var isAssessed = false
}

extension Model {
  static let million: Int128 = 1_000_000
  private var rules: LiquidationParameters { inForce.liquidation }

  private var round: Round { UInt64(max(0, state.timestamp - genesis.time) / Self.second) }

  /// Equity is less than so many millionths of the maintenance margin.
  private func isBelow(_ share: Int64, _ account: Requirement) -> Bool {
    account.equity * Self.million < account.maintenance * Int128(share)
  }

  func isCured(_ account: Requirement) -> Bool { account.equity >= 0 && !isBelow(rules.buffer, account) }

  // MARK: LIQ-1

  /// After a completed round.
  mutating func watch(_ id: AccountID, _ now: Requirement) {
    guard rules.isOn else { return }
    let known = state.liquidations[id]
    guard now.equity < now.maintenance else {
      let isLate = state.reliefs[id]?.until ?? 0 <= state.timestamp && known?.stage ?? .warned == .warned
      if now.excess >= 0 || isLate, !holdsDoubt(id) { state.reliefs[id] = nil }
      if known?.stage == .warned { state.liquidations[id] = nil }
      // LIQ-9: in the block of the prices, before its commands.
      if let known, known.covered > 0, isCured(now), mayPayOut(portfolio(id)) { end(id, now) }
      return
    }
    var entry = known ?? Liquidation(found: round, acted: round)
    let isConfirmed = round > entry.found || isBelow(rules.certainBelow, now)
    if entry.stage == .warned, isConfirmed, !hasTimeToHedge(id, now) { entry.stage = .book }
    state.liquidations[id] = entry
  }

  // MARK: LIQ-2

  mutating func liquidate() {
    (state.drawn, state.passes, state.sliced, bids) = (0, 4, [], [:])
    guard rules.isOn else { return }
    payClaims()
    if checksSolvency {
      // STOP-9
      (newDebts, state.closeOuts, state.reliefs) = ([:], [:], state.reliefs.filter { $0.value.until > state.timestamp })
      return
    }
    func number(_ id: AccountID) -> UInt32 { state.accounts[id]?.number ?? 0 }
    let waiting = state.liquidations.filter { $0.value.stage != .warned && $0.value.acted < round }
    let inOrder = waiting.sorted { ($0.value.acted, number($0.key)) < ($1.value.acted, number($1.key)) }
    for (id, _) in inOrder where mayAct(on: id) { takeTurn(id) }
  }

  /// No position changes hands at another price. From version 5 a price in the grace will do (STOP-10).
  package func hasFreshPrice(_ id: InstrumentID) -> Bool {
    guard let age = priceAge(id), age <= 3 * Self.second else { return false }
    return protectsBystanders || state.graces[underlying(id)] ?? .min <= state.timestamp
  }

  private func hasFreshIndex(_ underlying: UnderlyingID) -> Bool {
    guard let feed = state.feeds[Series(underlying: underlying)] else { return false }
    return state.timestamp - freshness(feed) <= 3 * Self.second && state.graces[underlying] ?? .min <= state.timestamp
  }

  func mayAct(on id: AccountID) -> Bool {
    let held = state.positions[id] ?? [:]
    guard !held.isEmpty else { return true }
    guard !held.keys.contains(where: { state.instruments[$0]?.state.isOver ?? true }),
      held.keys.contains(where: { hasFreshIndex(underlying($0)) })
    else { return false }
    let stale = held.filter { !hasFreshPrice($0.key) }
    guard !stale.isEmpty else { return true }
    // What these positions can lose does not matter, and without an index not what they need.
    let now = requirement(portfolio(id))
    // DOUBT-4
    var credit: Int128 = 0
    for (instrument, position) in stale where isInDoubt(instrument) {
      let trusted = state.history[underlying(instrument)]?.last?.price ?? 0
      let mark = state.values[instrument]?.mark ?? 0
      var notional = max(mark, trusted / 1_000, instrument.strike / 1_000)
      if hasFreshIndex(underlying(instrument)) {
        let index = state.feeds[Series(underlying: underlying(instrument))]?.price ?? 0
        let intrinsic = instrument.kind == .put ? instrument.strike - index : index - instrument.strike
        notional = instrument.kind == .future ? abs(mark - index / 1_000) : max(mark, intrinsic / 1_000)
      }
      credit += Int128(abs(position.quantity)) * Int128(notional)
    }
    guard now.equity >= 0 || now.equity + credit < 0 else { return false }
    var missing = now.maintenance - now.equity - credit
    for underlying in Set(stale.keys.map { underlying($0) }) {
      let here = stale.filter { self.underlying($0.key) == underlying }
      missing += min(0, scenarios(here).min() ?? 0)
      if !hasFreshIndex(underlying) { missing -= requirement(portfolio(id), underlying).maintenance }
    }
    return missing > 0
  }

  /// What positions gain in each scenario.
  func scenarios(_ held: [InstrumentID: Position]) -> [Int128] {
    held.reduce(into: Array(repeating: 0, count: 40)) { sums, position in
      for (slot, change) in (state.values[position.key]?.changes ?? []).enumerated() {
        sums[slot] += Int128(position.value.quantity) * Int128(change)
      }
    }
  }

  // MARK: LIQ-3

  private mutating func takeTurn(_ id: AccountID) {
    guard var entry = state.liquidations[id] else { return }
    let now = requirement(portfolio(id))
    // LIQ-1: until the house has acted the maintenance margin is enough.
    let hasActed = entry.turns > 0 || entry.insolventTurns > 0
    guard !isCured(now), hasActed || now.equity < now.maintenance && !hasTimeToHedge(id, now) else {
      return end(id, now)
    }
    cancelForLiquidation(id)
    // DEFAULT-4.
    let margin = requirement(portfolio(id)).maintenance
    let isSelling = state.closeOuts[id].map { $0.isQueued || 100 * margin < 99 * $0.lastMargin } ?? true
    let waits = boundsDefaults && entry.stage != .tearUp && isSelling
    entry.stage = stage(id, entry, now)
    if entry.stage == .tearUp, waits { entry.stage = now.equity < 0 ? .insolvent : .backstop }
    entry.acted = round
    if now.equity < 0 { entry.insolventTurns += 1 } else { entry.turns += 1 }
    state.liquidations[id] = entry
    if boundsDefaults, closeOutTurns(entry) > 0 {
      var costs = state.closeOuts[id] ?? CloseOut()
      (costs.peakMargin, costs.lastMargin) = (max(costs.peakMargin, margin), margin)
      costs.isQueued = isQueued(id, entry)
      state.closeOuts[id] = costs
    }
    state.emit(.liquidation(evidence(id, entry, now)))
    if entry.stage == .tearUp {
      tearUp(id)
    } else if entry.stage != .debt {
      tradeSlices(id)
      if entry.stage == .backstop || entry.stage == .insolvent { callBackstop(id) }
    }
    if state.positions[id]?.isEmpty ?? true, state.cash(id) < 0 {
      cover(id)
      cutGains(for: id)
    }
    let after = requirement(portfolio(id))
    if isCured(after) { end(id, after) }
  }

  /// STAGE-2.
  mutating func cancelForLiquidation(_ id: AccountID) {
    // REDUCE-2: reduce-only market stops stay.
    let triggers = state.triggers.filter { $1.account == id && !($1.isMarket && $1.order.reduceOnly) }.keys.sorted()
    for order in state.ordersOf(id) { remove(order, .liquidation) }
    for trigger in triggers { drop(trigger, .liquidation) }
  }

  private func stage(_ id: AccountID, _ entry: Liquidation, _ now: Requirement) -> LiquidationStage {
    if state.positions[id]?.isEmpty ?? true { return .debt }
    if now.equity < 0 || entry.covered > 0 { return entry.insolventTurns < rules.lastTurns ? .insolvent : .tearUp }
    let turns = Int64(entry.turns)
    if turns >= rules.bookTurns + rules.auctionTurns + rules.lastTurns { return .tearUp }
    if turns >= rules.bookTurns + rules.auctionTurns || isBelow(rules.backstopBelow, now) { return .backstop }
    return turns >= rules.bookTurns || isBelow(rules.auctionBelow, now) ? .auction : .book
  }

  func prices(of id: AccountID) -> [PriceReference] {
    let held = Set((state.positions[id] ?? [:]).keys.compactMap { Terms($0)?.series })
    var prices: [PriceReference] = []
    for series in held.union(held.map { Series(underlying: $0.underlying) }).sorted() {
      guard let feed = state.feeds[series] else { continue }
      prices.append(
        PriceReference(
          underlying: series.underlying, expiry: series.expiry, round: feed.round, time: feed.time, price: feed.price))
    }
    return prices
  }

  private func evidence(_ id: AccountID, _ entry: Liquidation, _ now: Requirement) -> LiquidationEvent {
    LiquidationEvent(
      account: id, stage: entry.stage, equity: Int64(clamping: now.equity),
      maintenance: Int64(clamping: now.maintenance), reward: Int64(clamping: reward(id, entry, now)),
      height: state.height - 1, prices: prices(of: id))
  }

  /// What others paid goes back as far as there is equity above the buffer.
  private mutating func end(_ id: AccountID, _ now: Requirement) {
    let spare = now.equity - now.maintenance * Int128(rules.buffer) / Self.million
    let covered = state.liquidations[id]?.covered ?? 0
    pay(min(Int128(covered), spare, Int128(max(0, state.cash(id)))), from: id, to: SystemAccount.insurance.id)
    state.liquidations[id] = nil
    state.closeOuts[id] = nil
    state.emit(.liquidationEnded(account: id))
  }

  /// Money that no other event names.
  mutating func pay(_ amount: Int128, from: AccountID, to: AccountID) {
    guard amount > 0 else { return }
    state.move(Int64(clamping: amount), from: from, to: to)
    state.emit(.transfer(from: from, to: to, amount: Int64(clamping: amount)))
  }
}
