// The default rules of protocol versions 1 to 3. Stored blocks replay under them, so nothing in this folder may change its behaviour.

import Ledger
import Primitives

struct ReleasedRules: DefaultRules {
  let access: HouseAccess

  func perform(_ step: DefaultStep) throws(Rejection) {
    switch step {
    case .liquidate: liquidate()
    case .beforePrices: endReliefOfCovered()
    case .review(let account, let state): review(account, state)
    case .bid(let offer, let account): try bid(offer, account: account)
    default: try performShared(step)
    }
  }

  func view(of account: AccountIndex) -> LiquidationView? {
    guard let record = progress(of: account) else { return nil }
    let state = standing(account)
    return LiquidationView(
      account: self[account].id, stage: record.stage, found: record.found, equity: state.equity,
      maintenance: state.maintenance, reward: reward(account, record, state))
  }

  /// DOUBT-6: rounds in doubt or in the grace also put an account into liquidation, although the house does not act on them.
  func isShortfallCertain(_ account: AccountIndex) -> Bool {
    guard let record = tables.liquidations[self[account].key], record.stage != .warned else { return false }
    guard rules.refusesDoubt, record.turns == 0, record.insolventTurns == 0 else { return true }
    return !isSpared(account, record, portfolios.requirement(account)) && isCertain(account)
  }
}
