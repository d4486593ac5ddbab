// Joining and leaving the default fund (LIQ-13), and the claims of earlier haircuts (LIQ-11).

import Ledger
import Primitives

extension DefaultRules {
  typealias Member = (account: AccountIndex, share: Amount)

  func members() -> [Member] {
    var members: [Member] = []
    tables.fundShares.forEach { key, _, record in
      if let number = find(key.id) { members.append(Member(account: number, share: record.amount)) }
    }
    return members.sorted { $0.account < $1.account }
  }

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
  func changeShare(_ key: AccountKey, by amount: Amount, since: Timestamp?, isPaid: Bool = true) {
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

  /// Part of the default fund that the others can do without.
  private static var slight: Int128 { 100 }

  /// LIQ-13: at the prices of the block, before anybody takes a share out in it. What accounts in liquidation lack to
  /// their initial margins is what they leave unpaid in their worst scenarios; the house's capital and the insurance
  /// fund pay first.
  func judgeFund() {
    var left = [AccountIndex.houseCapital, .insurance].reduce(Int128(cash(.defaultFund)) / Self.slight) {
      $0 + Int128(max(0, cash($1)))
    }
    var debtors: [AccountIndex] = []
    tables.liquidations.forEach { key, _, _ in if let number = find(key.id) { debtors.append(number) } }
    for debtor in debtors where left >= 0 { left += Int128(min(0, portfolios.requirement(debtor).base.excess)) }
    budget.isFundHeld = left < 0
  }
}
