// POOL-4 to POOL-7: the forced sale of a closed book's pool.
//
// It is a liquidation that is never cured, and in which only the member's share counts as equity. So slippage, fees and
// rewards come out of that share, and whoever buys from the pool gains nothing that belongs to the book's clients.

import Ledger
import Primitives

extension ReleasedRules {
  /// POOL-7: the sale that governs an account. A pool that owes the house is an ordinary debtor instead.
  private func sale(of account: AccountIndex) -> PoolSaleRecord? {
    guard tables.poolSales.count > 0 else { return nil }
    let key = self[account].key
    guard let sale = tables.poolSales[key], tables.liquidations[key]?.covered ?? 0 == 0,
      portfolios.requirement(account).equity >= 0
    else { return nil }
    return sale
  }

  /// The record that gives a debtor's stage and reward.
  func progress(of account: AccountIndex) -> LiquidationRecord? {
    sale(of: account)?.progress ?? tables.liquidations[self[account].key]
  }

  /// POOL-5: a debtor's requirement as liquidation sees it. The equity of a pool on sale is the member's share, or zero.
  func standing(_ account: AccountIndex) -> Requirement {
    var state = portfolios.requirement(account)
    guard let sale = sale(of: account) else { return state }
    state.isOnSale = true
    if !Mutant.has(.poolSaleUnbounded) { state.equity = max(0, state.equity - sale.reserved) }
    return state
  }

  /// LIQ-4, POOL-5: whether a slice leaves enough equity for the positions that remain.
  func mayClose(_ account: AccountIndex, _ slice: Hypothesis) -> Bool {
    guard house.mayReduce(account, slice) else { return false }
    let before: Requirement = standing(account)
    guard before.isOnSale else { return true }
    let after = portfolios.requirement(account, with: slice)
    let share = Int128(before.equity) + Int128(after.equity) - Int128(portfolios.requirement(account).equity)
    return share >= Int128(after.maintenance)
      || share >= 0 && share * Int128(before.maintenance) >= Int128(before.equity) * Int128(after.maintenance)
  }

  /// One turn for a pool that has a record of a sale.
  func sell(pool: AccountIndex, _ now: Round, _ work: inout LiquidationWork) {
    let key = self[pool].key
    if Mutant.has(.poolSaleEndsWithFee), isFlat(pool) {
      moveInLiquidation(cash(pool) / 100, from: pool, to: .insurance)
    }
    guard !isFlat(pool) else { return endSale(key) }
    guard var sale = sale(of: pool) else {
      tables.poolSales.update(key) { $0.progress.acted = now }
      if tables.isInLiquidation(key) { turn(pool, now, &work) }
      return
    }
    guard isFresh(pool), !closable(pool).isEmpty else { return }
    work.turns -= min(Limits.maxSliceCandidates, 1 + self[pool].holdingCount)
    let state: Requirement = standing(pool)
    let stage: LiquidationStage = stage(ofSale: sale.progress, state, pool: pool)
    (sale.progress.stage, sale.progress.acted) = (stage, now)
    if sale.progress.turns < .max { sale.progress.turns += 1 }
    tables.poolSales.put(sale, for: key)
    house.emit(.liquidation(evidence(pool, stage, state)))
    if stage == .tearUp {
      tearUp(pool, &work, isWhole: state.equity == 0 || Mutant.has(.poolTornUpEarly))
    } else {
      tradeSlices(pool)
      if stage == .backstop { callBackstop(pool, &work) }
    }
    // The pool is safe for the house again, but its sale goes on.
    if isCured(portfolios.requirement(pool)) { forgetLiquidation(key) }
  }

  /// POOL-6: the stages of LIQ-3, but a tear-up only if the share is gone, or if the house's own margin needs it.
  private func stage(ofSale record: LiquidationRecord, _ state: Requirement, pool: AccountIndex)
    -> LiquidationStage
  {
    guard state.equity > 0 else { return .tearUp }
    if Mutant.has(.haircutTearsUpPool) {
      let id = self[pool].id
      for event in house.events { if case .waterfall(_, _, id, _) = event.kind { return .tearUp } }
    }
    let stage: LiquidationStage = stage(record, state, flat: false)
    guard stage == .tearUp, !Mutant.has(.poolTornUpEarly) else { return stage }
    let isAtRisk = tables.isInLiquidation(self[pool].key) && !isCured(portfolios.requirement(pool))
    return isAtRisk ? .tearUp : .backstop
  }

  /// A debt that is left is liquidated like any other.
  private func endSale(_ key: AccountKey) {
    tables.poolSales.remove(key)
    if !tables.isInLiquidation(key) { house.emit(.liquidationEnded(account: key.id)) }
  }
}
