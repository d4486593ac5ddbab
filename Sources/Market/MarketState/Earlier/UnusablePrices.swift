// Versions 4 to 6 counted a trade at an unusable price with that price when they charged gains for a default.

import Primitives

extension MarketState {
  /// Whether a trade counts at its own price. Where the mark was trusted it counted at the mark, so that overpaying a friend did
  /// not pass a gain on.
  public func countsPrice(of number: InstrumentIndex) -> Bool {
    marks.countsGaps && !hasCurrentPrice(number, for: .trade)
  }
}

extension EarlierRules {
  static func include(
    _ party: MarketState.Party, filling fills: [Hypothesis], in check: inout SolvencyCheck, of market: inout MarketState
  ) {
    // This is a loop, because a closure would copy the market.
    var countsPrice = false
    for fill in fills where market.countsPrice(of: fill.instrument) { countsPrice = true }
    check.include(party.account, as: party.role, fills: fills, countsPrice: countsPrice, in: &market.portfolios)
  }
}
