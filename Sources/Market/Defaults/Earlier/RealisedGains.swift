// The gains that trades in open steps realised under versions 4 to 6.
//
// Nothing trades in an open step today. But a step can be open across the upgrade, and its gains then keep their meaning until it
// ends. Otherwise the upgrade would cure an account for having closed a hedge, which ended that hedge's credit.

import Ledger
import Primitives
import Trading

extension EarlierRules {
  /// Takes the realised part out of an open gain, so that it counts as firm equity. From version 5 on that part is also locked: it
  /// repays no debt before its step has ended, since it would then be missing for the debts of those who lost it (CHARGE-5).
  static func realiseGainOfTrades(
    in openGain: inout Amount, locking lockedGain: inout Amount, of key: AccountKey, isFlat: Bool,
    in market: borrowing MarketState
  ) {
    let realised = realisedPart(ofOpenGain: openGain, of: key, isFlat: isFlat, in: market)
    openGain -= realised
    if market.era.protectsBystanders { lockedGain = realised }
  }

  /// What the account's trades have gained, as far as its positions have not lost it again. Before version 6, only an account
  /// without any position was sure of an open gain.
  private static func realisedPart(
    ofOpenGain openGain: Amount, of key: AccountKey, isFlat: Bool, in market: borrowing MarketState
  ) -> Amount {
    guard market.era.restoresFormerRisk else { return isFlat ? max(0, openGain) : 0 }
    guard openGain > 0, let traded = market.portfolios.tables.steps.tradingGain(of: key) else { return 0 }
    return max(0, min(openGain, traded &- max(0, market.portfolios.tables.steps.deferred(of: key))))
  }
}
