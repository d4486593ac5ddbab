// Finds the debts that a block's prices have revealed, and has them paid before any order or payout (CHARGE-3).

import Ledger
import Primitives
import Trading

extension StopRules {
  /// - Parameters:
  ///   - uncovered: The accounts that the margin check did not find clearly covered.
  ///   - steps: What everybody gained or lost in the steps that have just ended.
  static func payDebts(
    among uncovered: [AccountIndex], from steps: StepGains, defaults: inout DefaultManagement, trading: Trading,
    in market: inout MarketState, recall: DefaultManagement.Recall
  ) {
    guard market.era.checksSolvency else { return }
    var gains = steps
    Deferrals.release(into: &gains, in: &market)
    recallOwnMoney(ofDebtorsAmong: uncovered, after: gains, in: &market, recall: recall)

    var debts: [AccountAmount] = []
    var hiddenDebts: [AccountAmount] = []
    for account in market.portfolios.debtors(among: uncovered, after: gains) {
      // A gap can leave a hundred thousand debtors, whose cached sums would otherwise all stay in memory.
      defer { market.portfolios.leaveCells(of: account) }
      let firm = FirmAccount(account, trading: trading, defaults: defaults, in: &market)
      let (debt, hidden) = deficit(of: firm, after: gains, defaults: defaults, in: &market)
      if hidden > 0 { hiddenDebts.append((account, hidden)) }
      guard debt > 0 else { continue }
      let stage: LiquidationStage = market.portfolios.isFlat(account) ? .debt : .insolvent
      announce(stage, of: firm, reward: 0, in: &market)
      debts.append((account, debt))
      defaults.budget.debts[account] = debt
    }

    var loss = LossSharing(debts: debts)
    loss.drawOnFunds(defaults: &defaults, in: &market)
    for payer in loss.chargeWinners(of: gains, deferring: hiddenDebts, defaults: &defaults, in: &market) {
      reviewVictim(payer, defaults: &defaults, trading: trading, in: &market)
    }

    // An account without positions gets no turn, so its liquidation has to end here.
    defaults.indexLiquidations(in: &market)
    for account in flatAccounts(defaults: defaults, in: market) {
      let firm = FirmAccount(account, trading: trading, defaults: defaults, in: &market)
      releaseIfCovered(firm, defaults: &defaults, in: &market)
    }
    // What earlier debtors have just recovered is a gain of this step, so it is refunded only after the step's debts are paid.
    Refunds.finish(defaults: &defaults, in: &market)
  }

  /// Before anybody else pays for a debtor, its own waiting withdrawals and bonds return to its account (CHARGE-7).
  private static func recallOwnMoney(
    ofDebtorsAmong uncovered: [AccountIndex], after gains: StepGains, in market: inout MarketState,
    recall: DefaultManagement.Recall
  ) {
    guard market.era.protectsBystanders, !Mutant.has(.waitingWithdrawalEscapes) else { return }
    var missing: [AccountAmount] = []
    for account in market.portfolios.debtors(among: uncovered, after: gains) {
      // An account that is left with nothing could not pay even the smallest spread to be closed.
      let margin = market.portfolios.cover(account, .maintenance, findsStop: false).maintenance
      market.portfolios.leaveCells(of: account)
      let debt = 0 &- market.portfolios.stepEquity(account)
      missing.append((account, debt.saturatingAdding(CostLimit.leastForDebtor(withMargin: margin, in: market))))
    }
    if !missing.isEmpty { recall(missing, &market) }
  }

  /// Divides an account's negative equity into the debt that is paid now, and the hidden debt that an open step may yet make
  /// good (CHARGE-3, CHARGE-6). A part that is not positive means none.
  private static func deficit(
    of firm: FirmAccount, after gains: StepGains, defaults: DefaultManagement, in market: inout MarketState
  ) -> (debt: Amount, hidden: Amount) {
    // A firm mark that an upgrade has set may have been in doubt, so beside an open step only a new loss is certain.
    let certainMax = firm.isComplete ? Amount.max : market.portfolios.loss(of: firm.account, in: gains)
    let missing = min(certainMax, 0 &- market.portfolios.stepEquity(firm.account))
    let isCureDue = defaults.liquidations[firm.key]?.isUrgent == true
    let debt = isCureDue ? min(firm.cover(in: &market).debt, missing) : 0
    return (debt, hidden: missing > debt ? missing - debt : 0)
  }

  /// The accounts that are warned or in liquidation and have no positions, oldest first.
  private static func flatAccounts(defaults: DefaultManagement, in market: MarketState) -> [AccountIndex] {
    var accounts = defaults.worklists.liquidations.accounts
    accounts.removeAll { !market.portfolios.isFlat($0) }
    return accounts.sorted()
  }
}
