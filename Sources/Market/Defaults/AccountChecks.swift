// What other parts ask before cash or positions leave an account: that it does not escape a liquidation or a debt that way.

import Ledger
public import Primitives

extension DefaultManagement {
  /// Requires that `amount` is free cash which the account's initial margin does not need, on fresh prices (rule 3). Nothing
  /// leaves before others have back what they paid for the account (LIQ-9).
  public func requireFree(
    _ amount: Amount, _ account: AccountIndex, for use: PriceUse = .irreversible, in market: inout MarketState
  ) throws(Rejection) {
    try market.checkFree(account, amount)
    try requireMargin(account, without: amount, for: use, in: &market)
  }

  /// Requires the same as `requireFree`, apart from the cash itself.
  public func requireMargin(
    _ account: AccountIndex, without amount: Amount, for use: PriceUse = .irreversible, withRaise: Bool = true,
    in market: inout MarketState
  ) throws(Rejection) {
    let owes = owesWaterfall(market.portfolios[account].key)
    try market.requireMargin(account, without: amount, for: use, withRaise: withRaise, owesWaterfall: owes)
  }

  /// Requires that a party to a transfer of positions is not in trouble, and that all it holds has a fresh price (P3).
  ///
  /// - Parameter mayBeCalled: Whether it is a parcel that is being emptied, which may lack margin (LINK-7).
  public func requireHealthy(_ account: AccountIndex, mayBeCalled: Bool = false, in market: inout MarketState)
    throws(Rejection)
  {
    guard market.era.checksSolvency else {
      return try EarlierRules.requireHealthy(account, mayBeCalled: mayBeCalled, defaults: self, in: &market)
    }
    if mayBeCalled { return try requireSolventParcel(account, in: &market) }
    let key = market.portfolios[account].key
    guard !market.portfolios.record(account).marginCall, !liquidations.contains(key) else {
      throw Rejection(.marginCall)
    }
    guard market.pricesPermit(.trade, account: account) else { throw Rejection(.stalePrice) }

    // Margin calls come only with new prices, so the account may have fallen below its margin without one.
    let state = market.portfolios.statement(account)
    guard state.equity >= state.maintenance else { throw Rejection(.marginCall) }
  }

  /// A liquidation has no deadline, so a parcel cannot wait for its end. It may be emptied if it owes nothing and
  /// has no open gain that a charge could still reach (LINK-7).
  private func requireSolventParcel(_ account: AccountIndex, in market: inout MarketState) throws(Rejection) {
    let owes = owesWaterfall(market.portfolios[account].key) || market.portfolios.equity(account) < 0
    guard !owes else { throw Rejection(.marginCall) }
    guard market.pricesPermit(.trade, account: account), market.portfolios.openGain(account) <= 0 else {
      throw Rejection(.stalePrice)
    }
  }
}
