// What an account may still trade when it does not cover its initial margin: only what lowers its risk.

import Primitives

extension MarketState {
  /// Whether such an account may make a fill that reduces a position (rule 24).
  ///
  /// From version 4 the solvency check decides. Before, its excess at the marks must get no worse, and a price worse
  /// than the mark must leave the maintenance margin covered, or as well covered in proportion as it was. Otherwise the
  /// margin that closing frees could be given away to an accomplice, down to a debt.
  public mutating func mayReduce(_ account: AccountIndex, _ fill: Hypothesis) -> Bool {
    guard !era.checksSolvency else { return isNoWorse(account, after: fill) }
    let before = portfolios.requirement(account)
    let after = portfolios.requirement(account, with: fill)
    // Only the budget of a close-out may create a debt or add to one (DEFAULT-3).
    let addsDebt = after.debt > before.debt && era.rules.boundsDefaultCosts && terms.liquidation.isOn
    guard after.excessAtMarks >= before.excessAtMarks, !addsDebt else { return false }

    let isAtMarkOrBetter = fill.lots.signum() * marks.lots[fill.instrument].edge(over: fill.price) >= 0
    if isAtMarkOrBetter || after.equity >= after.maintenance { return true }
    guard before.equity >= 0 else { return false }
    // This compares equity / maintenance, after and before, without dividing.
    return Int128(after.equity) * Int128(before.maintenance) >= Int128(before.equity) * Int128(after.maintenance)
  }

  /// Whether a fill counts as reducing although it opens a position, because it hedges the others (COVER-3). Before
  /// version 4 only an account that has lost a hedge to another's default may do that (DEFAULT-7).
  public mutating func restoresHedge(_ account: AccountIndex, _ fill: Hypothesis) -> Bool {
    guard !era.checksSolvency else { return isNoWorse(account, after: fill) }
    guard reliefs.contains(portfolios[account].key), !marks[fill.instrument].id.isCombo else { return false }
    return portfolios.requirement(account, with: fill).maintenance < portfolios.requirement(account).maintenance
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
  func onlyClosesLegs(_ order: Hypothesis, of account: AccountIndex) -> Bool {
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
