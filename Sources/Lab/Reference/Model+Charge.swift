// Steps, and who pays the debts that they leave: CHARGE-1, CHARGE-3 and CHARGE-4.

import Clearing
package import Primitives

extension InstrumentID {
  var series: Series { Series(underlying: underlying, expiry: expiry) }
}

extension Model {
  typealias Due = (id: AccountID, amount: Int128)

  // MARK: CHARGE-1

  private func isUsable(_ id: InstrumentID) -> Bool {
    hasFreshPrice(id) && !lagsIndex(id) && state.instruments[id]?.state.isOver == false
  }

  /// Whether the index has moved by more than 0.5 % since the round that marks it.
  private func lagsIndex(_ id: InstrumentID) -> Bool {
    guard let own = state.feeds[id.series], let index = state.feeds[Series(underlying: id.underlying)],
      own.time < index.time, state.sources[id]?.expectation == nil,
      let then = state.history[id.underlying]?.last(where: { $0.round <= own.round })
    else { return false }
    return abs(index.price - then.price) > then.price / 200
  }

  /// Whether a trade enters its step at its own price rather than the mark.
  func countsPrice(_ id: InstrumentID) -> Bool {
    countsGaps && (priceAge(id) ?? .max > 3 * Self.second || lagsIndex(id))
  }

  func isStepOpen(_ id: InstrumentID) -> Bool { countsGaps && (!isUsable(id) || state.firmMarks[id] != nil) }

  func firmMark(_ id: InstrumentID) -> Int128 { state.firmMarks[id] ?? mark(id) }

  package func openGain(_ id: AccountID) -> Int128 {
    guard countsGaps else { return 0 }
    return state.firmMarks.reduce(state.tradingGains[id]?.values.reduce(0, +) ?? 0) {
      $0 + Int128(state.position(id, $1.key).quantity) * (mark($1.key) - $1.value)
    }
  }

  mutating func countInStep(
    _ id: InstrumentID, _ lots: Quantity, at perLot: Amount, buyer: AccountID, seller: AccountID
  ) {
    guard isStepOpen(id) else { return }
    let gain = Int128(lots) * (firmMark(id) - (countsPrice(id) ? Int128(perLot) : mark(id)))
    state.tradingGains[buyer, default: [:]][id.series, default: 0] += gain
    state.tradingGains[seller, default: [:]][id.series, default: 0] -= gain
  }

  /// After a block's prices. Returns each account's gains in the steps that have ended, by underlying.
  mutating func endSteps(since before: State) -> [AccountID: [Int128]] {
    var settled: [Series: Price] = [:]
    for case .expirySettled(let underlying, let expiry, let price, _, _) in state.events.map(\.kind) {
      settled[Series(underlying: underlying, expiry: expiry)] = price
    }
    let ended = Set(state.values.keys.filter(isUsable).map(\.series)).union(settled.keys)
    var gains = state.accounts.mapValues { _ in inForce.underlyings.map { _ in Int128(0) } }
    for (account, positions) in before.positions {
      for (id, position) in positions {
        let firm = before.firmMarks[id] ?? Int128(before.values[id]?.mark ?? 0)
        let now = settled[id.series].map { Int128(payoff(id, $0)) } ?? mark(id)
        if now != firm { state.firmMarks[id] = firm }
        if ended.contains(id.series) { gains[account]?[Int(id.underlying)] += Int128(position.quantity) * (now - firm) }
      }
      for series in ended {
        gains[account]?[Int(series.underlying)] += state.tradingGains[account]?.removeValue(forKey: series) ?? 0
      }
    }
    state.firmMarks = state.firmMarks.filter { !ended.contains($0.key.series) }
    return gains
  }

  // MARK: CHARGE-3, CHARGE-4

  mutating func payDebts(from gains: [AccountID: [Int128]]) {
    var debts: [Due] = []
    for id in inOrder(state.liquidations.filter(\.value.isUrgent).keys) {
      let most = firm(id).isComplete ? .max : gains[id]?.reduce(0, -) ?? 0
      guard case let debt = min(cover(firm(id)).debt, most), debt > 0 else { continue }
      announce(isFlat(id) ? .debt : .insolvent, firm(id))
      debts.append((id, debt))
      newDebts[id] = debt
    }
    charge(drawOnFunds(debts), gains)
    for id in inOrder(state.liquidations.keys) where isFlat(id) { _ = finish(firm(id)) }
  }

  /// Layers 2 to 6. Returns what is still unpaid.
  mutating func drawOnFunds(_ debts: [Due]) -> [Due] {
    func share(_ id: AccountID) -> Due { (id, Int128(state.fundShares[id]?.amount ?? 0)) }
    var left = debts.flatMap { collect([$0], from: [share($0.id)], layer: 2) }
    for (layer, fund) in [(3, SystemAccount.houseCapital), (4, .insurance)] as [(UInt8, SystemAccount)] {
      left = collect(left, from: [(fund.id, Int128(state.cash(fund.id)))], layer: layer)
    }
    let members = inOrder(state.fundShares.keys).map(share)
    left = collect(left, from: members, layer: 5)
    guard !left.isEmpty else { return [] }
    let assessed: [Due] = members.map { id, share in
      (id, min(share, requirement(portfolio(id)).excess - max(0, openGain(id)), Int128(state.cash(id))))
    }
    return collect(left, from: assessed, layer: 6)
  }

  /// Layer 7.
  private mutating func charge(_ debts: [Due], _ gains: [AccountID: [Int128]]) {
    guard !debts.isEmpty else { return }
    let limits: [Due] = inOrder(gains.keys).filter(hasRoom).map {
      ($0, min(gains[$0]?.reduce(0, +) ?? 0, equity(held(by: $0)) - openGain($0)))
    }
    let (winners, before) = (limits.filter { $0.amount > 0 }, state)
    func paid(_ id: AccountID) -> Int128 { Int128(before.cash(id) - state.cash(id)) }
    let parts = debts.map { Self.divide($0.amount, over: (gains[$0.id] ?? []).map { max(0, -$0) }) }
    var rest: [Due] = []
    for underlying in inForce.underlyings.indices {
      let payers: [Due] = winners.map { ($0, min($1 - paid($0), gains[$0]?[underlying] ?? 0)) }
      rest += collect(zip(debts, parts).map { ($0.id, $1[underlying]) }, from: payers, layer: 7)
    }
    rest += zip(debts, parts).map { ($0.id, $1.reduce($0.amount, -)) }
    _ = collect(rest, from: winners.map { ($0, $1 - paid($0)) }, layer: 7)
    for (id, _) in winners where paid(id) > 0 { _ = isHit(id) }
  }

  /// Pays the debts in their order, pro-rata to the payers' limits. Returns what is still unpaid.
  private mutating func collect(_ debts: [Due], from payers: [Due], layer: UInt8) -> [Due] {
    var left = debts
    let parts = Self.divide(debts.reduce(0) { $0 + $1.amount }, over: payers.map { max(0, $0.amount) })
    for (payer, part) in zip(payers.map(\.id), parts) where part > 0 {
      let source = layer == 2 || layer == 5 ? SystemAccount.defaultFund.id : payer
      var due = part
      for (index, debt) in left.enumerated() {
        left[index].amount -= min(due, debt.amount)
        payFor(debt.id, min(due, debt.amount), &due, layer, from: source)
      }
      if source != payer { changeShare(payer, by: -Int64(part), isDefault: true) }
    }
    return left.filter { $0.amount > 0 }
  }
}
