// Steps, and who pays the debts that they leave: CHARGE-1, CHARGE-3, CHARGE-4 and CHARGE-6.

import Clearing
package import Primitives

extension InstrumentID {
  package var series: Series { Series(underlying: underlying, expiry: expiry) }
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

  /// Rule 19: no leg lags behind its index, or has moved in a step that is still open.
  func mayChangeHands(_ id: InstrumentID) -> Bool {
    guard protocolRules.tradesOnlyOnUsablePrices, countsGaps else { return true }
    return legs(id).allSatisfy { !lagsIndex($0.instrument) && state.firmMarks[$0.instrument] == nil }
  }

  /// Whether a trade of version 6 enters its step at its own price rather than the mark.
  func countsPrice(_ id: InstrumentID) -> Bool {
    countsGaps && (priceAge(id) ?? .max > 3 * Self.second || lagsIndex(id))
  }

  func isStepOpen(_ id: InstrumentID) -> Bool { countsGaps && (!isUsable(id) || state.firmMarks[id] != nil) }

  func firmMark(_ id: InstrumentID) -> Int128 { state.firmMarks[id] ?? bookedMark(id) }

  package func openGain(_ id: AccountID) -> Int128 {
    guard countsGaps else { return 0 }
    let traded = state.tradingGains[id]?.values.reduce(0, +) ?? 0
    return state.firmMarks.reduce(traded + max(0, deferred(id))) {
      $0 + Int128(state.position(id, $1.key).quantity) * (bookedMark($1.key) - $1.value)
    }
  }

  package func deferred(_ id: AccountID) -> Int128 {
    state.deferred.values.reduce(0) { $1[id]?.values.reduce($0, +) ?? $0 }
  }

  func stepEquity(_ id: AccountID) -> Int128 { equity(held(by: id)) - openGain(id) - min(0, deferred(id)) }

  private func awaitedStep(_ id: AccountID) -> Series? {
    let positions = (state.positions[id] ?? [:]).filter { isStepOpen($0.key) }
    let largest = positions.values.map { abs($0.quantity) }.max()
    let traded = state.tradingGains[id, default: [:]].filter { $0.value != 0 }.keys
    let deferred = state.deferred.filter { $0.value[id]?.values.contains { $0 != 0 } == true }.keys
    let steps = positions.filter { abs($0.value.quantity) == largest }.keys.map(\.series)
    return steps.min() ?? Set(traded).union(deferred).min()
  }

  mutating func countInStep(
    _ id: InstrumentID, _ lots: Quantity, at perLot: Amount, buyer: AccountID, seller: AccountID
  ) {
    guard !protocolRules.tradesOnlyOnUsablePrices, isStepOpen(id) else { return }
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
        let firm = before.firmMarks[id] ?? Int128((before.values[id]?.mark ?? 0) - (before.fundings[id]?.perLot ?? 0))
        let now = settled[id.series].map { Int128(payoff(id, $0) - funded(id)) } ?? bookedMark(id)
        if now != firm { state.firmMarks[id] = firm }
        if ended.contains(id.series) { gains[account]?[Int(id.underlying)] += Int128(position.quantity) * (now - firm) }
      }
      for series in ended {
        gains[account]?[Int(series.underlying)] += state.tradingGains[account]?.removeValue(forKey: series) ?? 0
        for (underlying, amount) in state.deferred[series]?.removeValue(forKey: account) ?? [:] {
          gains[account]?[underlying] += amount
        }
      }
    }
    state.firmMarks = state.firmMarks.filter { !ended.contains($0.key.series) }
    return gains
  }

  // MARK: CHARGE-3, CHARGE-4

  private mutating func releaseDeferrals(into gains: inout [AccountID: [Int128]]) {
    for (step, accounts) in state.deferred.sorted(by: { $0.key < $1.key }) {
      let all = inOrder(accounts.keys).flatMap { id in
        accounts[id, default: [:]].sorted { $0.key < $1.key }.map { (id: id, underlying: $0.key, amount: $0.value) }
      }
      var sums = inForce.underlyings.map { _ in Int128(0) }
      func end(_ amount: Int128, _ id: AccountID, _ underlying: Int) {
        state.deferred[step]?[id]?[underlying]? -= amount
        gains[id]?[underlying] += amount
        sums[underlying] += amount
      }
      for (id, underlying, amount) in all { end(min(0, max(amount, -stepEquity(id))), id, underlying) }
      for scope in sums.indices.map({ $0..<$0 + 1 }) + [sums.indices] {
        let own = all.filter { scope.contains($0.underlying) }
        let weights = own.map { max(0, state.deferred[step]?[$0.id]?[$0.underlying] ?? 0) }
        for (one, part) in zip(own, Self.divide(sums[scope].reduce(0, -), over: weights)) {
          end(part, one.id, one.underlying)
        }
      }
    }
  }

  mutating func payDebts(from steps: [AccountID: [Int128]]) {
    var gains = steps
    releaseDeferrals(into: &gains)
    recallMoneyOfDebtors()
    var (debts, hidden): ([Due], [Due]) = ([], [])
    for id in inOrder(state.positions.keys) where stepEquity(id) < 0 {
      let missing = min(-stepEquity(id), firm(id).isComplete ? .max : gains[id]?.reduce(0, -) ?? 0)
      let debt = state.liquidations[id]?.isUrgent == true ? min(cover(firm(id)).debt, missing) : 0
      if missing > debt, awaitedStep(id) != nil { hidden.append((id, missing - debt)) }
      guard debt > 0 else { continue }
      announce(isFlat(id) ? .debt : .insolvent, firm(id))
      debts.append((id, debt))
      newDebts[id] = debt
    }
    charge(drawOnFunds(debts).map { ($0, max(0, min($1, gains[$0]?.reduce(0, -) ?? 0))) }, deferring: hidden, gains)
    for id in inOrder(state.liquidations.keys) where isFlat(id) { _ = finish(firm(id)) }
    finishRefunds()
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
      (id, min(share, requirement(portfolio(id)).baseExcess - max(0, openGain(id)), Int128(state.cash(id))))
    }
    return collect(left, from: assessed, layer: 6)
  }

  /// Layer 7, and CHARGE-6.
  private mutating func charge(_ debts: [Due], deferring hidden: [Due], _ gains: [AccountID: [Int128]]) {
    guard !debts.isEmpty || !hidden.isEmpty else { return }
    let (accounts, before) = (inOrder(gains.keys).filter(hasRoom), self)
    var (left, limits) = (gains, [AccountID: Int128]())
    for id in accounts { limits[id] = min(gains[id]?.reduce(0, +) ?? 0, stepEquity(id)) }
    for (debts, isDeferred) in [(debts, false), (hidden, true)] {
      func take(_ debts: [Due], in underlying: Int?) -> [Due] {
        let payers: [Due] = accounts.map { id in
          (id, min(limits[id] ?? 0, underlying.flatMap { left[id]?[$0] } ?? .max))
        }
        return Self.match(debts, payers) { amount, payer, debtor in
          limits[payer]? -= amount
          if let underlying { left[payer]?[underlying] -= amount }
          guard isDeferred, let step = before.awaitedStep(debtor) else { return pay(amount, payer, debtor, layer: 7) }
          for (id, signed) in [(debtor, -amount), (payer, amount)] {
            let own = gains[id, default: []].map { $0 * signed.signum() }
            let origin = underlying ?? own.firstIndex { $0 == own.max() } ?? 0
            state.deferred[step, default: [:]][id, default: [:]][origin, default: 0] += signed
          }
        }
      }
      let parts = debts.map { Self.divide($0.amount, over: (gains[$0.id] ?? []).map { max(0, -$0) }) }
      let rest = before.inForce.underlyings.indices.flatMap { underlying in
        take(zip(debts, parts).map { ($0.id, $1[underlying]) }, in: underlying)
      }
      _ = take(rest + zip(debts, parts).map { ($0.id, $1.reduce($0.amount, -)) }, in: nil)
    }
    for id in accounts where state.cash(id) < before.state.cash(id) {
      _ = isHit(id, wasInBreach: before.isInBreachDuringBacklog(id))
    }
  }

  private mutating func collect(_ debts: [Due], from payers: [Due], layer: UInt8) -> [Due] {
    Self.match(debts, payers) { pay($0, $1, $2, layer: layer) }
  }

  private mutating func pay(_ amount: Int128, _ payer: AccountID, _ debtor: AccountID, layer: UInt8) {
    let source = layer == 2 || layer == 5 ? SystemAccount.defaultFund.id : payer
    state.move(Int64(amount), from: source, to: debtor)
    if layer != 2 { state.liquidations[debtor]?.covered += Int64(amount) }
    state.emit(.waterfall(debtor: debtor, layer: layer, payer: source, amount: Int64(amount)))
    if layer != 2 { state.payments[Payer(id: payer, layer: layer), default: 0] += amount }
    if source != payer { changeShare(payer, by: -Int64(amount), isDefault: true) }
  }

  /// Settles the debts in their order, pro-rata to the payers' limits. Returns what is still unpaid.
  private static func match(_ debts: [Due], _ payers: [Due], _ settle: (Int128, AccountID, AccountID) -> Void) -> [Due]
  {
    var left = debts
    let parts = divide(debts.reduce(0) { $0 + $1.amount }, over: payers.map { max(0, $0.amount) })
    for (payer, var due) in zip(payers.map(\.id), parts) {
      for (index, debt) in left.enumerated() {
        guard case let amount = min(due, debt.amount), amount > 0 else { continue }
        settle(amount, payer, debt.id)
        left[index].amount -= amount
        due -= amount
      }
    }
    return left.filter { $0.amount > 0 }
  }
}
