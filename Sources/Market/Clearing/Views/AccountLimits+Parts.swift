// Gathers what binds an account from the checks themselves, and from the house's gap exposures.

import MarketState
import Primitives

extension AccountLimits {
  /// It may bring the account's risk arrays up to date.
  init(of account: AccountIndex, defaults: borrowing DefaultManagement, in market: inout MarketState) {
    let withdrawable = Withdrawable(from: account, defaults: defaults, in: &market)
    let exposures = market.portfolios.gapExposures
    let debts = exposures.isEmpty ? [] : market.portfolios.gapDebts(of: account)
    let era = market.era
    let gaps = zip(exposures, debts).enumerated().map { number, gap in
      Gap(
        underlying: UnderlyingID(number), allowance: gap.0.allowance, debts: gap.1,
        room: gap.0.room(in: era))
    }
    self.init(withdrawable: withdrawable.amount, limitedBy: withdrawable.limitedBy, gaps: gaps)
  }
}

extension GapView {
  /// What each exposure can still grow by before the allowance is exceeded.
  fileprivate func room(in era: Era) -> (fall: Amount, rise: Amount) {
    guard era.boundsExposureByFees else { return EarlierRules.room(in: self, era: era) }
    return (max(0, allowance - fall), max(0, allowance - rise))
  }
}
