// Who may be a party to a transfer of positions before version 4 (P3, LINK-7).

import Ledger

extension EarlierRules {
  /// A parcel that is being emptied may be in a margin call, but has to wait for the end of its warning or liquidation.
  @inline(never) static func requireHealthy(
    _ account: AccountIndex, mayBeCalled: Bool, defaults: DefaultManagement, in market: inout MarketState
  ) throws(Rejection) {
    // A relief can keep a parcel warned and below its margin for long, so such a parcel need only be solvent (LINK-7).
    let key = market.portfolios[account].key
    let hasRelief = mayBeCalled && market.reliefs.contains(key)
    guard mayBeCalled || !market.portfolios.record(account).marginCall else { throw Rejection(.marginCall) }
    let isInTrouble = hasRelief ? defaults.isInLiquidation(key) : defaults.liquidations.contains(key)
    guard !isInTrouble else { throw Rejection(.marginCall) }
    guard market.pricesPermit(.trade, account: account) else { throw Rejection(.stalePrice) }

    // Margin calls come only with new prices, so the account may have fallen below its margin without one.
    let state = market.portfolios.statement(account)
    let equityMin = hasRelief ? 0 : state.maintenance
    guard state.equity >= equityMin else { throw Rejection(.marginCall) }
  }
}
