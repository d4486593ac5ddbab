// The margin check of versions 1 to 4, which has no limit on the reviews of a block (rule 25, WATCH-1).

import Trading

extension EarlierRules {
  /// Before version 5, the block with the prices reviews every account.
  @inline(never) static func checkAllAtOnce(
    _ scope: ReviewScope, defaults: inout DefaultManagement, trading: inout Trading, in market: inout MarketState
  ) -> [AccountIndex] {
    defaults.indexLiquidations(in: &market)
    var isUnusable = [Bool](repeating: true, count: market.marks.instruments.count)
    for number in trading.heldContracts(in: market) {
      isUnusable[number.offset] = trading.isStepOpen(number, in: market)
    }

    var uncovered: [AccountIndex] = []
    for account in defaults.accountsDueForCheck(trading: trading, in: &market) {
      let isDecided =
        !scope.everyAccount && checkBounds(account, isUnusable: isUnusable, defaults: &defaults, in: &market)
      if !isDecided, !defaults.checkMargin(account, trading: &trading, in: &market) { uncovered.append(account) }
      market.portfolios.leaveCells(of: account)
    }
    return uncovered
  }

  /// Does what `checkMargin` would, where bounds show that no debt arises and no cure falls due. Returns false if the account
  /// needs the exact check after all.
  private static func checkBounds(
    _ account: AccountIndex, isUnusable: [Bool], defaults: inout DefaultManagement, in market: inout MarketState
  ) -> Bool {
    let key = market.portfolios[account].key
    let isCalled = market.portfolios.record(account).marginCall
    let record = defaults.worklists.liquidations[account]
    guard !market.reliefs.contains(key), let bounds = market.portfolios.bounds(of: account, isClose: isCalled) else {
      return false
    }
    if let headroom = bounds.headroomToChange(isCalled: isCalled, record, buffer: market.terms.liquidation.buffer) {
      market.portfolios.excuse(account, headroom: headroom)
      return true
    }

    guard bounds.headroom < 0, bounds.sureEquity >= bounds.stopMax, !defaults.isInLiquidation(key),
      market.terms.liquidation.isOn, !market.portfolios.holdsAny(account, of: isUnusable)
    else { return false }
    return defaults.callAndWarn(account, in: &market)
  }

  /// The exact check before version 4, which knows neither a stop level nor open gains. Returns whether the account is clearly
  /// covered.
  @inline(never) static func checkMargin(
    _ account: AccountIndex, defaults: inout DefaultManagement, in market: inout MarketState
  ) -> Bool {
    let key = market.portfolios[account].key
    let isCalled = market.portfolios.record(account).marginCall
    let isWatched = defaults.watches(key, in: market)

    // The bounded margins are upper bounds (MARGIN-2), so an account that covers them needs no closer look.
    var state = market.portfolios.requirement(account, .bounded).base
    let isClear = state.equity >= state.maintenance
    if isCalled || isWatched || !isClear { state = market.portfolios.statement(account, .exact).base }
    DefaultManagement.updateMarginCall(of: account, state, isCalled: isCalled, in: &market)
    if isWatched || state.equity < state.maintenance { review(account, state, defaults: &defaults, in: &market) }
    return isClear
  }
}
