// The end of instruments: rules 26 to 28.

import Clearing
package import Primitives

extension Model {
  private func instruments(of series: Series, in wanted: [InstrumentState]) -> [InstrumentID] {
    state.instruments.filter { Terms($0.key)?.series == series && wanted.contains($0.value.state) }.map(\.key).sorted()
  }

  /// Listed expiries whose market time has come.
  private func expired() -> [Series] {
    let now = marketTime(state.timestamp)
    return Set(state.instruments.keys.compactMap { Terms($0)?.series }).filter { $0.expiry <= now }.sorted()
  }

  /// CLOCK-2
  mutating func holdExpiries(since before: Timestamp) {
    let gap = state.timestamp - before
    guard gap > 60 * Self.second else { return }
    if gap > 70 * Self.second {
      state.holds = state.holds.mapValues { $0.saturatingAdding(gap) }
    }
    for series in expired() where series.expiry > marketTime(before) {
      state.holds[series] = state.timestamp + min(gap, 900 * Self.second)
    }
  }

  mutating func expireInstruments() {
    for series in expired() {
      let states: [InstrumentState] = [.open, .cancelOnly, .halted, .pending, .auction, .postOnly, .reduceOnly]
      for id in instruments(of: series, in: states) { expire(id) }
    }
  }

  mutating func expire(_ id: InstrumentID) {
    state.instruments[id]?.state = .settling
    state.auctions[id] = nil
    state.cooldowns[id] = nil
    state.emit(.stateChanged(id, .settling))
    for order in state.orders.values.filter({ $0.instrument == id }).sorted(by: { $0.id < $1.id }) {
      remove(order, .expiry)
    }
    dropTriggers(.expiry) { $0.order.instrument == id }
  }

  mutating func settleExpiries() {
    for series in expired() {
      let ids = instruments(of: series, in: [.settling])
      guard !ids.isEmpty, let feed = state.feeds[Series(underlying: series.underlying)] else { continue }
      let isFinal =
        feed.marketTime >= series.expiry || marketTime(state.timestamp - 60 * Self.second) >= series.expiry
      guard isFinal else { continue }
      var found = mean(series, feed)
      // DOUBT-5
      let history = state.history[series.underlying] ?? []
      if isInDoubt(feed), history.allSatisfy({ $0.marketTime >= series.expiry }), state.heldMeans[series] == nil {
        guard let trusted = history.last else { continue }
        found.price = trusted.price
      }
      let fixed = state.heldMeans[series] ?? (found.price, found.observations)
      if state.timestamp < state.holds[series] ?? .min {
        state.heldMeans[series] = fixed
      } else {
        settle(series, ids, price: fixed.price, observations: fixed.observations)
      }
    }
  }

  /// The mean of the index, each price weighted by how long it held.
  private func mean(
    _ series: Series, _ feed: Feed, supposing later: [PastIndex] = []
  ) -> (price: Price, observations: Int, span: Int128) {
    var points = ((state.history[series.underlying] ?? []) + later).filter { $0.marketTime < series.expiry }
    let stop = points.indices.dropFirst().last { points[$0].round - points[$0 - 1].round > 1_800 }
    points.removeFirst(stop ?? 0)
    guard let first = points.first else { return (feed.price, 1, 0) }
    var start = first.marketTime
    // SETTLE-1
    let least = (0..<30).count { Int64($0) * genesis.clockRate < 30 }
    if points.count > least {
      start = max(start, min(series.expiry - 1_800 * Self.second, points[points.count - least].marketTime))
    }
    var (sum, weight, observations) = (Int128(0), Int128(0), 0)
    for (place, point) in points.enumerated() {
      let end = place + 1 < points.count ? points[place + 1].marketTime : series.expiry
      guard end > start || points.count <= least else { continue }
      let share = Int128(end - max(point.marketTime, start))
      sum += share * Int128(point.price)
      weight += share
      observations += 1
    }
    let mean = Int64(sum / max(1, weight))
    return (mean - mean % 1_000, observations, weight)
  }

  /// MARK-1: the settlement if every round until the expiry repeated the present index. Nil unless an earlier price counts in it.
  func expectation(_ series: Series) -> Expectation? {
    guard let index = state.feeds[Series(underlying: series.underlying)] else { return nil }
    let (left, step): (Int64, Int64) = (series.expiry - index.marketTime, genesis.clockRate * Self.second)
    guard left > 0, left < 1_800 * Self.second else { return nil }
    // DOUBT-5: a round in doubt is not in the history.
    let first: Int64 = state.history[series.underlying]?.last?.round == index.round ? 1 : 0
    let later: [PastIndex] = (first...left / step + 1).map { (count: Int64) -> PastIndex in
      PastIndex(round: index.round + UInt64(count), marketTime: index.marketTime + count * step, price: index.price)
    }
    let (price, _, span) = mean(series, index, supposing: later)
    guard span > Int128(left) else { return nil }
    let open: Int128 = (Int128(left) * 1_000_000 + span - 1) / span
    return Expectation(price: price, index: index.price, exact: open)
  }

  /// Payoff of one lot.
  func payoff(_ id: InstrumentID, _ price: Price) -> Amount {
    guard let terms = Terms(id) else { return 0 }
    return switch terms.kind {
    case .future: price / 1_000
    case .call: max(0, price - terms.strike) / 1_000
    case .put: max(0, terms.strike - price) / 1_000
    }
  }

  /// Whether an account's positions in an expiry pay the same at every price. The payoff bends only at the strikes, so those and
  /// one price on either side of them tell.
  package func isRiskless(_ holder: AccountID, in series: Series) -> Bool {
    let held = (state.positions[holder] ?? [:]).filter { $0.key.series == series }
    let strikes = held.keys.map(\.strike)
    let payoffs = (strikes + [0, strikes.reduce(0, max) + 1_000]).map { price in
      held.reduce(Int128(0)) { $0 + Int128($1.value.quantity) * Int128(payoff($1.key, price)) }
    }
    return Set(payoffs).count == 1
  }

  mutating func settle(_ series: Series, _ ids: [InstrumentID], price: Price, observations: Int) {
    let before = state
    var positions: UInt32 = 0
    for (account, _) in before.accounts.sorted(by: { $0.value.number < $1.value.number }) {
      for id in ids {
        guard let terms = Terms(id), let position = before.positions[account]?[id] else { continue }
        let value = position.quantity * (payoff(id, price) - funded(id))
        let amount = terms.kind == .future ? value - position.entry : value
        state.move(amount, from: SystemAccount.variation.id, to: account)
        set(Position(), account, id)
        state.emit(.settled(account: account, instrument: id, quantity: position.quantity, amount: amount))
        positions += 1
        // A balance beyond the limit of balances: nothing of the expiry is settled.
        let limit: UInt64 = 4_000_000_000_000_000_000
        if state.cash(account).magnitude > limit || state.cash(SystemAccount.variation.id).magnitude > limit {
          state = before
          return
        }
      }
    }
    for id in ids {
      state.instruments[id]?.state = .settled
      state.instruments[id]?.settlementPrice = price
      state.values[id] = nil
      state.settledInstruments += 1
    }
    state.feeds[series] = nil
    state.spoken[series] = nil
    forgetTrustedSurface(of: series)
    state.bases[series] = nil
    (state.holds[series], state.heldMeans[series]) = (nil, nil)
    state.emit(
      .expirySettled(
        underlying: series.underlying, expiry: series.expiry, price: price, observations: UInt32(observations),
        positions: positions))
  }

  mutating func pruneInstruments() {
    let limit = marketTime(state.timestamp) - 24 * 3_600 * Self.second
    for (id, instrument) in state.instruments {
      guard let terms = Terms(id), terms.expiry <= limit else { continue }
      let isPriced = state.feeds[Series(underlying: terms.underlying)] != nil
      guard instrument.state == .settled || !isPriced else { continue }
      state.instruments[id] = nil
      if !isPriced { (state.values[id], state.feeds[terms.series], state.spoken[terms.series]) = (nil, nil, nil) }
      state.holds[terms.series] = nil
    }
  }
}
