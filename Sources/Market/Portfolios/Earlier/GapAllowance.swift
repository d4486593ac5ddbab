// The gap allowance of version 4, which lacked GAP-4 and GAP-5.

import Primitives

extension EarlierRules {
  /// The percentage of an account's gap losses that closing its positions could cost beyond the allowance.
  private static var closingCostPercent: Int128 { 3 }

  /// The whole equity stood behind each underlying. An account with 300 that would lose 400 in BTC and 200 in ETH had gap
  /// debts of only 100 and 0. A joint loss of zero is never more than that of one underlying, so nothing is divided.
  static func undividedGapCover(equity: Amount) -> GapCover { GapCover(equity: equity, jointLoss: 0) }

  /// The directions that are above the allowance, and in which the party's debt has risen by more than closing may cost
  /// (GAP-3).
  @inline(never) static func barredDirections(
    _ underlying: Int, from before: GapRisk, to after: GapRisk, _ exposure: GapSums, allowance: Int128
  ) -> GapDirections {
    var slack = closingCost(of: before) - closingCost(of: after)
    if after.parts[underlying].losses.worst > before.parts[underlying].losses.worst { slack = min(0, slack) }
    let old = before.debts(underlying)
    let new = after.debts(underlying)
    return (
      fall: exposure.fall > allowance && Int128(new.fall - old.fall) > slack,
      rise: exposure.rise > allowance && Int128(new.rise - old.rise) > slack
    )
  }

  /// What closing all positions may cost beyond the allowance.
  private static func closingCost(of risk: GapRisk) -> Int128 {
    risk.parts.reduce(0) { $0 + Int128($1.losses.worst) } * closingCostPercent / 100
  }
}
