// The waterfall: who pays a debt that positions left behind, in which order, to the last unit.
//
// Layers: 1 the defaulter's own money (its equity, spent before this begins), 2 its share of the default fund, 3 the
// house's own capital, 4 the insurance fund, 5 the other members' shares, 6 one assessment of the members, 7 those
// whose positions are torn up against the defaulter's, 8 a haircut on all holders.

import Ledger
import Primitives

extension ReleasedRules {
  /// The account of a flat debtor is brought to zero by whatever layers are left.
  func settleDebt(_ debtor: AccountIndex, _ work: inout LiquidationWork) {
    // Every member may have to pay a part of it: as much work as an account with many positions.
    work.turns -= Limits.maxSliceCandidates
    if Mutant.has(.flatDebtUncovered) { return }
    cover(debtor)
    // DOUBT-4: the haircut follows every holder's margin and equity.
    guard cash(debtor) < 0, work.tearUps > 0, !isAnyIndexContested else { return }
    work.tearUps -= 1
    cutGains(for: debtor)
    if Mutant.has(.unpaidDebtGrows) { moveInLiquidation(-cash(debtor) / 100, from: debtor, to: .fees) }
  }

  /// LIQ-9: layers 2 to 6, in order, pay what the account's equity is below zero.
  func cover(_ debtor: AccountIndex) {
    var need = -min(0, portfolios.requirement(debtor).equity)
    guard need > 0 else { return }
    let members = self.members()
    take(&need, 2, debtor, members.filter { $0.account == debtor })
    takeFrom(.houseCapital, &need, 3, debtor)
    takeFrom(.insurance, &need, 4, debtor)
    let others = members.filter { $0.account != debtor }
    take(&need, 5, debtor, others)
    if need > 0 { assess(&need, debtor, others) }
  }

  private struct Member {
    var account: AccountIndex
    var share: Amount
  }

  private func members() -> [Member] {
    var members: [Member] = []
    tables.fundShares.forEach { key, _, record in
      if let number = find(key.id) { members.append(Member(account: number, share: record.amount)) }
    }
    return members.sorted { $0.account < $1.account }
  }

  /// A payment of one layer into the debtor's account.
  private func pay(_ amount: Amount, from source: AccountIndex, layer: UInt8, debtor: AccountIndex) {
    guard amount > 0 else { return }
    portfolios.move(amount, from: source, to: debtor)
    let key = self[debtor].key
    if layer != 2 { tables.liquidations.update(key) { $0.covered = $0.covered.saturatingAdding(amount) } }
    house.emit(.waterfall(debtor: key.id, layer: layer, payer: self[source].id, amount: amount))
  }

  private func takeFrom(_ fund: AccountIndex, _ need: inout Amount, _ layer: UInt8, _ debtor: AccountIndex) {
    let paid = min(need, max(0, cash(fund)))
    pay(paid, from: fund, layer: layer, debtor: debtor)
    need -= paid
  }

  /// Shares of the default fund, each in proportion.
  private func take(_ need: inout Amount, _ layer: UInt8, _ debtor: AccountIndex, _ members: [Member]) {
    let parts = Self.split(need, over: members.map(\.share))
    for (member, part) in zip(members, parts) where part > 0 {
      let key = self[member.account].key
      pay(part, from: .defaultFund, layer: layer, debtor: debtor)
      need -= part
      changeShare(key, by: -part, since: nil, isPaid: false)
    }
  }

  /// Layer 6: each member pays once more up to its share, from what it has free.
  private func assess(_ need: inout Amount, _ debtor: AccountIndex, _ members: [Member]) {
    let key = self[debtor].key
    guard tables.liquidations[key]?.assessed == false else { return }
    tables.liquidations.update(key) { $0.assessed = true }
    let limits = members.map { member in
      max(0, min(member.share, portfolios.requirement(member.account).excess, cash(member.account)))
    }
    for (member, part) in zip(members, Self.split(need, over: limits)) {
      pay(part, from: member.account, layer: 6, debtor: debtor)
      need -= part
    }
  }

  /// `amount`, or as much as there is, in proportion to the weights, none above its own. The parts sum exactly: each is
  /// the difference of two rounded sums, so none is a unit off its due.
  static func split(_ amount: Amount, over weights: [Amount]) -> [Amount] {
    let total = weights.reduce(Int128(0)) { $0 + Int128(max(0, $1)) }
    guard total > 0, amount > 0 else { return weights.map { _ in 0 } }
    let wanted = min(Int128(amount), total)
    var sum: Int128 = 0
    var given: Int128 = 0
    return weights.map { weight in
      sum += Int128(max(0, weight))
      let due = product(wanted, sum, over: total)
      defer { given = due }
      return Int64(clamping: due - given)
    }
  }

  /// a x b / c, rounded down, for 0 <= a, b <= c without overflow: the factors can each be near 2^96.
  private static func product(_ a: Int128, _ b: Int128, over c: Int128) -> Int128 {
    if a == c { return b }
    let wide = UInt128(a).multipliedFullWidth(by: UInt128(b))
    return Int128(UInt128(c).dividingFullWidth(wide).quotient)
  }

  // MARK: Members

  /// LIQ-13: puts money into the default fund, or takes it out (`amount` below zero) after the notice and while no loss
  /// may reach it.
  func changeFund(_ amount: Amount, account: AccountIndex) throws(Rejection) {
    guard terms.liquidation.isOn else { throw Rejection(.fundLocked) }
    let key = self[account].key
    guard amount < 0 else {
      try house.requireFree(amount, account)
      guard hasRoom(.defaultFund) else { throw Rejection(.badAmount) }
      if !tables.fundShares.contains(key), tables.fundShares.count >= Limits.maxFundMembers {
        try makeRoom(for: amount)
      }
      portfolios.move(amount, from: account, to: .defaultFund)
      return changeShare(key, by: amount, since: totals.timestamp)
    }
    guard let share = tables.fundShares[key], amount >= -Limits.maxTransfer, share.amount >= -amount,
      hasRoom(account)
    else { throw Rejection(.badAmount) }
    guard totals.timestamp - share.since >= terms.liquidation.fundNotice, !budget.isFundHeld else {
      throw Rejection(.fundLocked)
    }
    portfolios.move(-amount, from: .defaultFund, to: account)
    changeShare(key, by: amount, since: nil)
  }

  /// The smallest share goes back to its member for a larger one: the fund never loses by it.
  private func makeRoom(for amount: Amount) throws(Rejection) {
    var least: (share: Amount, id: AccountID)?
    tables.fundShares.forEach { key, _, record in
      let member = (share: record.amount, id: key.id)
      if least.map({ member < $0 }) ?? true { least = member }
    }
    guard let least, least.share < amount, let account = find(least.id), hasRoom(account) else {
      throw Rejection(.limitReached)
    }
    portfolios.move(least.share, from: .defaultFund, to: account)
    changeShare(AccountKey(least.id), by: -least.share, since: nil)
  }

  /// `isPaid`: by the member, or to it.
  private func changeShare(_ key: AccountKey, by amount: Amount, since: Timestamp?, isPaid: Bool = true) {
    let before = tables.fundShares[key]
    let after = (before?.amount ?? 0) &+ amount
    if after > 0 {
      let record = FundShareRecord(amount: after, since: since ?? before?.since ?? totals.timestamp)
      tables.fundShares.put(record, for: key)
    } else {
      tables.fundShares.remove(key)
    }
    house.emit(.fundShare(account: key.id, change: isPaid ? amount : 0, amount: max(0, after)))
  }

  // MARK: Claims

  /// What the house owes for gains it cut has to be paid before the insurance fund keeps anything.
  func payClaims() {
    for _ in 0..<Limits.maxClaimsPaid {
      let fund = cash(.insurance)
      guard fund > 0, totals.oldestClaim < totals.nextClaim else { return }
      let key = ClaimKey(totals.oldestClaim)
      guard let claim = tables.claims[key], let account = find(claim.account), hasRoom(account)
      else {
        totals.oldestClaim &+= 1
        continue
      }
      let paid = min(fund, claim.amount)
      portfolios.move(paid, from: .insurance, to: account)
      totals.claims &-= paid
      house.emit(.claimPaid(account: claim.account, amount: paid))
      guard paid == claim.amount else {
        tables.claims.update(key) { $0.amount &-= paid }
        return
      }
      tables.claims.remove(key)
      totals.oldestClaim &+= 1
    }
  }
}
