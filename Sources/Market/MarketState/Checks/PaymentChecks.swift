// What may leave an account: free cash that its margin does not need, on fresh prices (rule 3).

public import Primitives

extension MarketState {
  /// Refuses an amount that is not positive, is too large, or is more than the account's cash.
  public func checkFree(_ account: AccountIndex, _ amount: Amount) throws(Rejection) {
    guard amount > 0, amount <= Limits.maxTransfer, amount <= portfolios.cash(account) else {
      throw Rejection(.badAmount)
    }
  }

  /// Refuses unless the account would cover its margin without `amount`. It does not look at the cash itself.
  ///
  /// `withRaise` says whether a margin raise counts that is announced but not yet in force. `owesWaterfall` says
  /// whether others have paid a debt of the account and not had it back, which only default management knows (LIQ-9).
  public mutating func requireMargin(
    _ account: AccountIndex, without amount: Amount, for use: PriceUse, withRaise: Bool, owesWaterfall: Bool
  ) throws(Rejection) {
    try payoutDebts.requireNone(of: portfolios[account].id)
    guard !owesWaterfall else { throw Rejection(.insufficientMargin, by: .debt) }
    guard pricesPermit(use, account: account) else { throw Rejection(.stalePrice) }
    if Mutant.has(.payoutUnchecked) { return }

    var requirement = portfolios.requirement(account)
    if !withRaise { requirement = requirement.base }
    guard requirement.excess >= amount else { throw Rejection(.insufficientMargin, by: .initialMargin) }
    requirement.equity -= amount
    guard hasReserve(requirement, account) else { throw Rejection(.degradedSurface) }
    // Cash that leaves must also leave the outage add-on covered (DSR-7).
    guard requirement.free >= 0 || Mutant.has(.addOnWithdrawable) else {
      throw Rejection(.insufficientMargin, by: .outageAddOn)
    }
    try requireSolvency(of: account, paying: amount, withRaise: withRaise)
  }
}
