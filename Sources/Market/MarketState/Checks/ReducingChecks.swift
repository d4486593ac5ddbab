// What an account may still trade when it does not cover its initial margin: only what lowers its risk.

import Primitives

extension MarketState {
  /// Whether such an account may make a fill that reduces a position (rule 24). The solvency check must find it no worse off.
  /// Otherwise the margin that closing frees could be given away to an accomplice, down to a debt.
  public mutating func mayReduce(_ account: AccountIndex, _ fill: Hypothesis) -> Bool {
    guard era.checksSolvency else { return EarlierRules.mayReduce(account, fill, in: &self) }
    return isNoWorse(account, after: fill)
  }

  /// Whether a fill counts as reducing although it opens a position, because it hedges the others (COVER-3).
  public mutating func restoresHedge(_ account: AccountIndex, _ fill: Hypothesis) -> Bool {
    guard era.checksSolvency else { return EarlierRules.restoresHedge(account, fill, in: &self) }
    return isNoWorse(account, after: fill)
  }

  /// Whether a combo's order closes a spread and frees at least the margin that it costs (RAISE-2). The solvency check
  /// admits no combo of an uncovered account, and neither leg of a spread may be closable alone.
  public mutating func closesSpread(_ order: Hypothesis, of account: AccountIndex) -> Bool {
    guard onlyClosesLegs(order, of: account) else { return false }
    var fill = order
    fill.fills = true
    fill.closesLegs = true
    let before = portfolios.requirement(account)
    let after = portfolios.requirement(account, with: fill)
    let cost = marks.cost(of: fill)
    return after.maintenance <= before.maintenance && after.initial.saturatingAdding(cost) <= before.initial
  }

  /// Whether the order is for a combo, and together with the account's resting orders for it only closes held legs.
  public func onlyClosesLegs(_ order: Hypothesis, of account: AccountIndex) -> Bool {
    guard let combo = marks[order.instrument].combo else { return false }
    let side: Side = order.lots > 0 ? .buy : .sell
    let ordered = portfolios.lots(account, order.instrument).open(side) + abs(order.lots)
    for leg in combo.legs {
      let closable = portfolios.lots(account, leg.number).closable(side.ofLeg(leg.ratio))
      if closable < ordered * abs(leg.ratio) { return false }
    }
    return true
  }
}

extension Side {
  /// The side on which a leg with this ratio trades when its combo trades on this side.
  public func ofLeg(_ ratio: Int64) -> Side { ratio > 0 ? self : opposite }
}
