// The checks of earlier protocol versions. Old blocks replay through them, so they never change.
//
// Versions 1 to 3 had no solvency check, and judged the fills of an account without its initial margin by the rules below.
// They forgave what an account could not pay on a resumed chain, and what a block had found out about an account's prices
// outlasted that block's round. Version 3 alone granted relief (`Reliefs.swift`). Before version 5 the grace after an outage
// also held up a cure. `Upgrades.swift` says when a new version outdates the marks.

import Primitives

enum EarlierRules {
  /// Whether an account without its initial margin may make a fill that reduces a position (rule 24).
  ///
  /// Its excess at the marks must get no worse, and a price worse than the mark must leave the maintenance margin covered, or
  /// as well covered in proportion as it was. Otherwise the margin that closing frees could be given away to an accomplice,
  /// down to a debt.
  @inline(never) static func mayReduce(_ account: AccountIndex, _ fill: Hypothesis, in market: inout MarketState)
    -> Bool
  {
    let before = market.portfolios.requirement(account)
    let after = market.portfolios.requirement(account, with: fill)
    // Only the budget of a close-out may create a debt or add to one (DEFAULT-3).
    let addsDebt = after.debt > before.debt && market.era.rules.boundsDefaultCosts && market.terms.liquidation.isOn
    guard after.excessAtMarks >= before.excessAtMarks, !addsDebt else { return false }

    let isAtMarkOrBetter = fill.lots.signum() * market.marks.lots[fill.instrument].edge(over: fill.price) >= 0
    if isAtMarkOrBetter || after.equity >= after.maintenance { return true }
    guard before.equity >= 0 else { return false }
    // This compares equity / maintenance, after and before, without dividing.
    return Int128(after.equity) * Int128(before.maintenance) >= Int128(before.equity) * Int128(after.maintenance)
  }

  /// Only an account that has lost a hedge to another's default may open a position to hedge again (DEFAULT-7).
  @inline(never) static func restoresHedge(_ account: AccountIndex, _ fill: Hypothesis, in market: inout MarketState)
    -> Bool
  {
    guard market.reliefs.contains(market.portfolios[account].key), !market.marks[fill.instrument].id.isCombo else {
      return false
    }
    let after = market.portfolios.requirement(account, with: fill)
    return after.maintenance < market.portfolios.requirement(account).maintenance
  }
}
