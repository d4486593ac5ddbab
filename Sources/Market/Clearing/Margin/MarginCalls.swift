// Margin calls (rule 25): after new prices every account that may be in breach is checked. Below the maintenance margin an
// account may only reduce (STAGE-1), and liquidation begins to watch it.

import Ledger
import Primitives

extension ClearingHouse {
  /// Returns the accounts that are not clearly covered.
  @discardableResult mutating func checkMargins() -> [AccountIndex] {
    let (held, watched) = (heldContracts, tables.defaults.watched)
    var isUnusable = [Bool](repeating: true, count: marks.instruments.count)
    for number in held { isUnusable[number.offset] = isStepOpen(number) }
    var uncovered: [AccountIndex] = []
    for account in portfolios.mayBeInBreach(held: held, watched: watched, withDebtors: terms.liquidation.isOn) {
      if !checkBounds(account, isUnusable: isUnusable), !checkMargin(account) { uncovered.append(account) }
      portfolios.leaveCells(of: account)
    }
    return uncovered
  }

  /// Those with open interest.
  var heldContracts: [InstrumentIndex] {
    marks.groups.flatMap { $0.instruments.filter { record(of: $0).openInterest > 0 } }
  }

  /// WATCH-1: does what `checkMargin` would, where bounds show that no debt arises and no cure falls due. Otherwise it returns false.
  private mutating func checkBounds(_ account: AccountIndex, isUnusable: [Bool]) -> Bool {
    let (key, isCalled) = (portfolios[account].key, portfolios.record(account).marginCall)
    guard !rebuildsBeforeTransactions, !Mutant.has(.marginCallTooEarly),
      let bounds = portfolios.bounds(of: account, isClose: isCalled), bounds.sureEquity >= bounds.stopMax
    else { return false }
    let rules = terms.liquidation
    if tables.defaults.isInLiquidation(key) {
      guard isCalled, tables.defaults.goesOn(key, within: bounds, buffer: rules.buffer) else { return false }
    } else if bounds.headroom < 0 {
      guard rules.isOn, !portfolios.holdsAny(account, of: isUnusable) else { return false }
      let (cover, now) = (portfolios.cover(account, .maintenance, findsStop: false), round(at: totals.timestamp))
      guard tables.defaults.warn(key, of: cover, in: now, certainBelow: rules.certainBelow) else { return false }
      if !isCalled { callMargin(of: account, equity: cover.equity, maintenance: cover.maintenance) }
      return true
    } else if tables.defaults.watches(key) {
      return false
    }
    if !isCalled { portfolios.excuse(account, within: bounds) }
    return !isCalled || bounds.equity < bounds.maintenanceMin
      || portfolios.sufficientRequirement(account).base.excess < 0
  }

  private mutating func callMargin(of account: AccountIndex, equity: Amount, maintenance: Amount) {
    portfolios.setMarginCall(true, of: account)
    totals.marginCalls &+= 1
    emit(.marginCall(account: portfolios[account].id, equity: equity, maintenance: maintenance))
  }

  /// The caller has made sure that the account covers its initial margin.
  mutating func endMarginCall(of account: AccountIndex) {
    guard portfolios.record(account).marginCall else { return }
    portfolios.setMarginCall(false, of: account)
    emit(.marginRestored(account: portfolios[account].id))
  }

  private mutating func checkMargin(_ account: AccountIndex) -> Bool {
    let (key, isCalled) = (portfolios[account].key, portfolios.record(account).marginCall)
    let isWatched = tables.defaults.watches(key) || Mutant.has(.liquidationSpreadsToPools)
    var state = portfolios.requirement(account, .bounded).base
    // Both levels are at most the initial margin, and the bounds of MARGIN-2 are upper bounds.
    let isClear =
      checksSolvency ? state.excess >= max(0, portfolios.openGain(account)) : state.equity >= state.maintenance
    let precision: Precision = checksSolvency ? .maintenance : .exact
    if isCalled || isWatched || !isClear { state = portfolios.statement(account, precision).base }
    if !isCalled, state.equity < (Mutant.has(.marginCallTooEarly) ? state.initial : state.maintenance) {
      callMargin(of: account, equity: state.equity, maintenance: state.maintenance)
    } else if isCalled, state.excess >= 0, portfolios.sufficientRequirement(account).base.excess >= 0 {
      endMarginCall(of: account)
    }
    // STOP-1, STOP-2: W2 and open steps can put an account in breach that its statement shows as covered.
    let mayDiffer =
      checksSolvency && !isClear && (portfolios.isCollateralised(account) || portfolios.openGain(account) > 0)
    if isWatched || state.equity < state.maintenance || mayDiffer { try? perform(.review(account, state)) }
    return isClear
  }

  /// Rule 24: whether an account that its equity does not cover may make a fill that only reduces: its excess at the marks gets
  /// no worse, and a price worse than the mark leaves the maintenance margin covered, or as well covered in proportion as it
  /// was. Otherwise the margin that closing frees could be given away to an accomplice, down to a debt.
  mutating func mayReduce(_ account: AccountIndex, _ fill: Hypothesis) -> Bool {
    guard !checksSolvency else { return isNoWorse(account, after: fill) }
    let before = portfolios.requirement(account)
    let after = portfolios.requirement(account, with: fill)
    // DEFAULT-3: only a close-out's budget may create a debt or add to one.
    let addsDebt = after.debt > before.debt && rules.boundsDefaultCosts && terms.liquidation.isOn
    guard after.excessAtMarks >= before.excessAtMarks, !addsDebt else { return false }
    if fill.lots.signum() * marks.lots[fill.instrument].edge(over: fill.price) >= 0 || after.equity >= after.maintenance
    {
      return true
    }
    let (old, new) = (Int128(before.equity), Int128(after.equity))
    return old >= 0 && new * Int128(before.maintenance) >= old * Int128(after.maintenance)
  }

  /// DEFAULT-7, COVER-3: whether a fill counts as reducing in rules 24 and 25 although it opens a position.
  mutating func restoresHedge(_ account: AccountIndex, _ fill: Hypothesis) -> Bool {
    guard !checksSolvency else { return isNoWorse(account, after: fill) }
    guard tables.reliefs.contains(portfolios[account].key), !marks[fill.instrument].id.isCombo else { return false }
    return portfolios.requirement(account, with: fill).maintenance < portfolios.requirement(account).maintenance
  }
}
