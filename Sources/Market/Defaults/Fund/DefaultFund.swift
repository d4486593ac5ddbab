// The mutual default fund: paying in, taking out, and the lock that keeps members from escaping a loss (LIQ-13).

import Ledger
public import Primitives

extension DefaultManagement {
  typealias FundMember = (account: AccountIndex, share: Amount)

  /// A loss of up to one hundredth of the default fund locks nobody in, or a dust account could lock everybody in.
  private static let negligibleLossDivisor: Int128 = 100

  /// The members of the default fund, oldest account first.
  func fundMembers(in market: MarketState) -> [FundMember] {
    var members: [FundMember] = []
    fundShares.forEach { key, _, record in
      if let account = market.portfolios.find(key.id) { members.append((account, record.amount)) }
    }
    return members.sorted { $0.account < $1.account }
  }

  /// Pays `amount` into the default fund, or takes it out if it is negative.
  public mutating func changeFund(_ amount: Amount, account: AccountIndex, in market: inout MarketState)
    throws(Rejection)
  {
    guard market.terms.liquidation.isOn else { throw Rejection(.fundLocked) }
    if amount < 0 {
      try withdrawFromFund(change: amount, of: account, in: &market)
    } else {
      try contribute(amount, from: account, in: &market)
    }
  }

  private mutating func contribute(_ amount: Amount, from account: AccountIndex, in market: inout MarketState)
    throws(Rejection)
  {
    let key = market.portfolios[account].key
    try requireFree(amount, account, in: &market)
    guard market.portfolios.hasRoom(.defaultFund) else { throw Rejection(.badAmount) }
    if !fundShares.contains(key), fundShares.count >= Limits.maxFundMembers {
      try evictSmallestMember(for: amount, in: &market)
    }
    market.portfolios.move(amount, from: account, to: .defaultFund)
    changeShare(of: key, by: amount, since: market.now, in: &market)
  }

  /// A member may leave after the notice, and only while no loss may reach the fund. `change` is negative.
  private mutating func withdrawFromFund(change: Amount, of account: AccountIndex, in market: inout MarketState)
    throws(Rejection)
  {
    let key = market.portfolios[account].key
    guard let share = fundShares[key], change >= -Limits.maxTransfer, share.amount >= -change,
      market.portfolios.hasRoom(account)
    else { throw Rejection(.badAmount) }
    guard market.now - share.since >= market.terms.liquidation.fundNotice, !budget.isFundHeld else {
      throw Rejection(.fundLocked)
    }
    market.portfolios.move(-change, from: .defaultFund, to: account)
    changeShare(of: key, by: change, since: nil, in: &market)
  }

  /// Repays the smallest share to free a slot for a larger contribution, so the fund never loses by it.
  private mutating func evictSmallestMember(for contribution: Amount, in market: inout MarketState) throws(Rejection) {
    var smallest: (share: Amount, id: AccountID)?
    fundShares.forEach { key, _, record in
      let member = (share: record.amount, id: key.id)
      if smallest.map({ member < $0 }) ?? true { smallest = member }
    }
    guard let smallest, smallest.share < contribution, let account = market.portfolios.find(smallest.id),
      market.portfolios.hasRoom(account)
    else { throw Rejection(.limitReached) }
    market.portfolios.move(smallest.share, from: .defaultFund, to: account)
    changeShare(of: AccountKey(smallest.id), by: -smallest.share, since: nil, in: &market)
  }

  /// Records and reports a change of a member's share. The caller moves the cash.
  ///
  /// - Parameters:
  ///   - since: When the notice starts anew, or nil if it runs on.
  ///   - isPaid: Whether the member pays or receives the amount. It is false for a loss that the share has borne.
  mutating func changeShare(
    of key: AccountKey, by amount: Amount, since: Timestamp?, isPaid: Bool = true, in market: inout MarketState
  ) {
    let before = fundShares[key]
    let after = (before?.amount ?? 0) &+ amount
    if after > 0 {
      let noticeStart = since ?? before?.since ?? market.now
      fundShares.put(FundShareRecord(amount: after, since: noticeStart), for: key)
    } else {
      fundShares.remove(key)
    }
    market.emit(.fundShare(account: key.id, change: isPaid ? amount : 0, amount: max(0, after)))
  }

  /// Whether the lock can matter to this account in the open block. A share that is paid in now has its whole notice ahead.
  public func mayLeaveFund(_ id: AccountID, in market: MarketState) -> Bool {
    fundShares.contains(AccountKey(id)) || market.terms.liquidation.fundNotice <= 0
  }

  /// Locks the default fund for this block if a loss in progress could reach it. The house calls this after the block's
  /// prices, and before any member takes a share out.
  ///
  /// What the accounts in liquidation lack to their initial margins is what they would leave unpaid in their worst
  /// scenarios. The house's capital and the insurance fund pay before the members do. While accounts wait for their review,
  /// that sum is not known (WATCH-4).
  public mutating func judgeFund(in market: inout MarketState) {
    if hasReviewBacklog, !Mutant.has(.fundIgnoresWaitingReviews) {
      budget.isFundHeld = true
      return
    }
    indexLiquidations(in: &market)
    var headroom = Int128(market.portfolios.cash(.defaultFund)) / Self.negligibleLossDivisor
    headroom += Int128(max(0, market.portfolios.cash(.houseCapital)))
    headroom += Int128(max(0, market.portfolios.cash(.insurance)))
    for debtor in worklists.liquidations.accounts where headroom >= 0 {
      headroom += Int128(min(0, market.portfolios.requirement(debtor).base.excess))
      market.portfolios.leaveCells(of: debtor)
    }
    budget.isFundHeld = headroom < 0
  }
}
