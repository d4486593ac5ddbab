// The room under a gap allowance in versions 4 and 5.

import MarketState
import Primitives

extension EarlierRules {
  /// What each exposure could still grow by. In version 5 the two together also had to stay within twice the allowance
  /// (GAP-5).
  static func room(in gap: GapView, era: Era) -> (fall: Amount, rise: Amount) {
    let belowFall = Int128(gap.allowance) - Int128(gap.fall)
    let belowRise = Int128(gap.allowance) - Int128(gap.rise)
    let belowSum = era.protectsBystanders ? belowFall + belowRise : .max
    return (Amount(clamping: max(0, min(belowFall, belowSum))), Amount(clamping: max(0, min(belowRise, belowSum))))
  }
}
