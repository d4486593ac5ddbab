// Who pays for an account without equity: rules LIQ-9 to LIQ-11, and the default fund.

import Clearing
package import Primitives

/// A member's part of the default fund.
package struct FundShare: Equatable {
  package var amount: Amount
  /// Of the last payment into it.
  var since: Timestamp
}

/// What the house owes for a gain that it cut.
struct Claim: Equatable {
  var account: AccountID
  var amount: Amount
}

extension Model {
  // MARK: LIQ-9

  /// Layers 2 to 6.
  mutating func cover(_ debtor: AccountID) {
    var need = -requirement(portfolio(debtor)).equity
    guard need > 0 else { return }
    let members = inOrder(state.fundShares.keys).map { (id: $0, share: Int128(state.fundShares[$0]?.amount ?? 0)) }
    let others = members.filter { $0.id != debtor }
    takeShares(members.filter { $0.id == debtor }, &need, 2, debtor)
    for (layer, fund) in [(3, SystemAccount.houseCapital), (4, .insurance)] as [(UInt8, SystemAccount)] {
      payFor(debtor, min(need, max(0, Int128(state.cash(fund.id)))), &need, layer, from: fund.id)
    }
    takeShares(others, &need, 5, debtor)
    guard need > 0, state.liquidations[debtor]?.isAssessed == false else { return }
    state.liquidations[debtor]?.isAssessed = true
    let free = others.map { member in
      max(0, min(member.share, requirement(portfolio(member.id)).excess, Int128(state.cash(member.id))))
    }
    for (member, part) in zip(others, Self.divide(need, over: free)) { payFor(debtor, part, &need, 6, from: member.id) }
  }

  mutating func payFor(
    _ debtor: AccountID, _ amount: Int128, _ need: inout Int128, _ layer: UInt8, from payer: AccountID
  ) {
    guard amount > 0 else { return }
    need -= amount
    state.move(Int64(amount), from: payer, to: debtor)
    if (3...(checksSolvency ? 7 : 6)).contains(layer) { state.liquidations[debtor]?.covered += Int64(amount) }
    state.emit(.waterfall(debtor: debtor, layer: layer, payer: payer, amount: Int64(amount)))
  }

  private mutating func takeShares(
    _ members: [(id: AccountID, share: Int128)], _ need: inout Int128, _ layer: UInt8, _ debtor: AccountID
  ) {
    for (member, part) in zip(members, Self.divide(need, over: members.map(\.share))) where part > 0 {
      payFor(debtor, part, &need, layer, from: SystemAccount.defaultFund.id)
      changeShare(member.id, by: -Int64(part), isDefault: true)
    }
  }

  /// In proportion, and no more than there is. All up to one get what is due to them together, cut to a unit.
  static func divide(_ amount: Int128, over parts: [Int128]) -> [Int128] {
    let all = parts.reduce(0, +)
    guard all > 0, amount > 0 else { return parts.map { _ in 0 } }
    let wanted = min(amount, all)
    return parts.indices.map { place in
      func due(_ count: Int) -> Int128 { wanted * parts[..<count].reduce(0, +) / all }
      return due(place + 1) - due(place)
    }
  }

  // MARK: LIQ-10

  mutating func tearUp(_ debtor: AccountID) {
    guard state.passes > 0 else { return }
    state.passes -= 1
    cover(debtor)
    let now = requirement(portfolio(debtor))
    let share = curingShare(now, reward: 0)
    let torn = movable(debtor).map { id in
      let held = state.position(debtor, id).quantity
      return (id: id, lots: wholeLots((Int128(abs(held)) * share + 999_999) / Self.million, id, held))
    }
    if boundsDefaults { return deleverage(debtor, torn, debt: max(0, -now.equity)) }
    func index(_ id: InstrumentID) -> Int128 { Int128(self.index(underlying(id)) / 1_000) }
    // Also of what has to wait: the holders on the other side all lose the same.
    let weight = torn.reduce(0) { $0 + Int128($1.lots) * index($1.id) }
    let debt = max(0, -now.equity)
    var left = debt
    for (id, lots) in torn where hasFreshPrice(id) {
      let worse = weight > 0 ? (debt * index(id) + weight - 1) / weight : 0
      let most = index(id) * Int128(priceRange(underlying(id))) / Self.million
      close(id, lots, of: debtor, worse: min(worse, most), &left)
    }
  }

  /// Those with a gain first, and only they pay.
  private mutating func close(
    _ id: InstrumentID, _ lots: Quantity, of debtor: AccountID, worse: Int128, _ left: inout Int128
  ) {
    let sign = state.position(debtor, id).quantity.signum()
    let (lot, mark) = (state.instruments[id]?.lot ?? 1, Int128(state.values[id]?.mark ?? 0))
    var need = lots / lot
    /// What a lot has gained.
    func gain(_ account: AccountID) -> Int128 {
      let position = state.position(account, id)
      return (Int128(position.quantity) * mark - Int128(position.entry)) / Int128(abs(position.quantity))
    }
    let holders = inOrder(state.positions.keys).filter { state.position($0, id).quantity.signum() == -sign }
    let gains = holders.map { gain($0) }
    for isPaying in [true, false] {
      let chosen = zip(holders, gains).filter { ($0.1 > 0) == isPaying }
      let parts = Self.divide(Int128(need), over: chosen.map { Int128(abs(state.position($0.0, id).quantity) / lot) })
      for ((holder, gain), part) in zip(chosen, parts) where part > 0 {
        guard handOver(id, sign * Int64(part) * lot, from: debtor, to: holder) else { continue }
        need -= Int64(part)
        guard isPaying, hasRoom(holder) else { continue }
        let due = min(left, min(worse, gain) * part * Int128(lot), requirement(portfolio(holder)).equity)
        payFor(debtor, due, &left, 7, from: holder)
      }
    }
  }

  // MARK: LIQ-11

  mutating func cutGains(for debtor: AccountID) {
    guard state.cash(debtor) < 0, state.passes > 0 else { return }
    // DOUBT-4
    for (series, feed) in state.feeds where series.expiry == 0 && state.timestamp - feed.time <= 60 * Self.second {
      if isInDoubt(feed) || isInGrace(series.underlying) { return }
    }
    state.passes -= 1
    let gains = haircutLimits(but: debtor)
    var need = -Int128(state.cash(debtor))
    for (winner, part) in zip(gains, Self.divide(need, over: gains.map(\.gain))) where part > 0 {
      let before = requirement(portfolio(winner.id))
      payFor(debtor, part, &need, 8, from: winner.id)
      relieve(winner.id, from: before)
      state.claims[state.nextClaim] = Claim(account: winner.id, amount: Int64(part))
      state.nextClaim += 1
    }
  }

  mutating func payClaims() {
    for (number, claim) in state.claims.sorted(by: { $0.key < $1.key }) {
      let paid = min(state.cash(SystemAccount.insurance.id), claim.amount)
      guard paid > 0 else { return }
      state.move(paid, from: SystemAccount.insurance.id, to: claim.account)
      state.emit(.claimPaid(account: claim.account, amount: paid))
      state.claims[number] = paid < claim.amount ? Claim(account: claim.account, amount: claim.amount - paid) : nil
    }
  }

  // MARK: Members

  /// LIQ-13: what those in liquidation lack to their initial margins, against what pays before the members do.
  func mayLossesReachMembers() -> Bool {
    func cash(_ account: SystemAccount) -> Int128 { Int128(max(0, state.cash(account.id))) }
    let first = cash(.houseCapital) + cash(.insurance) + cash(.defaultFund) / 100
    return state.liquidations.keys.reduce(Int128(0)) { $0 + max(0, -requirement(portfolio($1)).baseExcess) } > first
  }

  mutating func changeFund(_ amount: Amount, _ account: AccountID) throws(Rejection) {
    guard inForce.liquidation.isOn else { throw Rejection(.fundLocked) }
    let fund = SystemAccount.defaultFund.id
    if amount >= 0 {
      try requireFree(amount, account, .fundContribution)
      guard hasRoom(fund) else { throw Rejection(.badAmount) }
    } else {
      guard let share = state.fundShares[account], -Int128(amount) <= Int128(share.amount), hasRoom(account) else {
        throw Rejection(.badAmount)
      }
      guard state.timestamp - share.since >= inForce.liquidation.fundNotice, !isFundHeld else {
        throw Rejection(.fundLocked)
      }
    }
    state.move(amount, from: account, to: fund)
    changeShare(account, by: amount)
  }

  /// What a default takes stands in an event of its own.
  mutating func changeShare(_ account: AccountID, by amount: Amount, isDefault: Bool = false) {
    var share = state.fundShares[account] ?? FundShare(amount: 0, since: state.timestamp)
    share.amount += amount
    if amount > 0 { share.since = state.timestamp }
    state.fundShares[account] = share.amount > 0 ? share : nil
    state.emit(.fundShare(account: account, change: isDefault ? 0 : amount, amount: share.amount))
  }
}
