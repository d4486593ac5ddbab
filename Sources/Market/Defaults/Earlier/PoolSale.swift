// The forced sale of a closed private book's pool (POOL-4 to POOL-7).
//
// It is a liquidation that is never cured, and in which only the member's share counts as equity. So slippage, fees and
// rewards come out of that share, and whoever buys from the pool gains nothing that belongs to the book's clients.

import Ledger
import Trading

extension EarlierRules {
  /// The sale that governs an account, if any. A pool that owes the house is an ordinary debtor instead (POOL-7).
  private static func governingSale(of account: AccountIndex, defaults: DefaultManagement, in market: inout MarketState)
    -> PoolSaleRecord?
  {
    guard defaults.poolSales.count > 0 else { return nil }
    let key = market.portfolios[account].key
    guard let sale = defaults.poolSales[key], (defaults.liquidations[key]?.covered ?? 0) == 0,
      market.portfolios.requirement(account).equity >= 0
    else { return nil }
    return sale
  }

  /// The record that gives a debtor's stage and reward: that of its sale, or else that of its liquidation.
  static func progress(of account: AccountIndex, defaults: DefaultManagement, in market: inout MarketState)
    -> LiquidationRecord?
  {
    if let sale = governingSale(of: account, defaults: defaults, in: &market) { return sale.progress }
    let key = market.portfolios[account].key
    return defaults.liquidations[key]
  }

  /// A debtor's requirement as liquidation sees it. The equity of a pool on sale is the member's share, or zero (POOL-5).
  static func standing(of account: AccountIndex, defaults: DefaultManagement, in market: inout MarketState)
    -> Requirement
  {
    var state = market.portfolios.requirement(account)
    guard let sale = governingSale(of: account, defaults: defaults, in: &market) else { return state }
    state.isOnSale = true
    state.equity = max(0, state.equity - sale.reserved)
    return state
  }

  /// Whether a slice leaves enough equity for the positions that remain (LIQ-4). For a pool on sale, the member's share must
  /// also cover their margin, in full or as well as before (POOL-5).
  static func mayClose(
    _ slice: Hypothesis, of account: AccountIndex, defaults: DefaultManagement, in market: inout MarketState
  ) -> Bool {
    guard market.mayReduce(account, slice) else { return false }
    let before = standing(of: account, defaults: defaults, in: &market)
    guard before.isOnSale else { return true }
    let after = market.portfolios.requirement(account, with: slice)
    let equityChange = Int128(after.equity) - Int128(market.portfolios.requirement(account).equity)
    let share = Int128(before.equity) + equityChange
    if share >= Int128(after.maintenance) { return true }
    return share >= 0 && share * Int128(before.maintenance) >= Int128(before.equity) * Int128(after.maintenance)
  }

  /// One turn for a pool that has a record of a sale.
  static func sell(
    pool: AccountIndex, at round: Round, _ work: inout LiquidationWork, defaults: inout DefaultManagement,
    trading: inout Trading, in market: inout MarketState
  ) {
    let key = market.portfolios[pool].key
    if market.portfolios.isFlat(pool) {
      endSale(key, defaults: &defaults, in: &market)
      return
    }
    guard var sale = governingSale(of: pool, defaults: defaults, in: &market) else {
      defaults.poolSales.update(key) { $0.progress.acted = round }
      if defaults.isInLiquidation(key) {
        takeTurn(of: pool, at: round, &work, defaults: &defaults, trading: &trading, in: &market)
      }
      return
    }
    guard market.hasFreshPrices(pool), !closableInstruments(of: pool, trading: trading, in: market).isEmpty else {
      return
    }
    work.countTurn(holdings: market.portfolios[pool].holdingCount)

    let state = standing(of: pool, defaults: defaults, in: &market)
    let stage = nextSaleStage(of: pool, after: sale.progress, state, defaults: defaults, in: &market)
    sale.progress.stage = stage
    sale.progress.acted = round
    if sale.progress.turns < .max { sale.progress.turns += 1 }
    defaults.poolSales.put(sale, for: key)
    reportTurn(of: pool, stage, state, defaults: defaults, in: &market)
    if stage == .tearUp {
      let isWhole = state.equity == 0
      tearUp(pool, &work, isWhole: isWhole, defaults: &defaults, trading: &trading, in: &market)
    } else {
      tradeSlices(of: pool, defaults: &defaults, trading: &trading, in: &market)
      if stage == .backstop { callBackstop(for: pool, &work, defaults: &defaults, trading: &trading, in: &market) }
    }
    // If the pool is safe for the house again, its liquidation ends, but its sale goes on.
    let after = market.portfolios.requirement(pool)
    if isCured(after, in: market) { defaults.forgetLiquidation(key) }
  }

  /// A sale has the stages of LIQ-3, but a tear-up only if the share is gone or the house's own margin needs it (POOL-6).
  private static func nextSaleStage(
    of pool: AccountIndex, after record: LiquidationRecord, _ state: Requirement, defaults: DefaultManagement,
    in market: inout MarketState
  ) -> LiquidationStage {
    guard state.equity > 0 else { return .tearUp }
    let key = market.portfolios[pool].key
    let stage = nextStage(after: record, state, isFlat: false, in: market)
    guard stage == .tearUp else { return stage }
    guard defaults.isInLiquidation(key) else { return .backstop }
    let wholePool = market.portfolios.requirement(pool)
    return isCured(wholePool, in: market) ? .backstop : .tearUp
  }

  /// A debt that is left after the sale is liquidated like any other.
  private static func endSale(_ key: AccountKey, defaults: inout DefaultManagement, in market: inout MarketState) {
    defaults.poolSales.remove(key)
    if !defaults.isInLiquidation(key) { market.emit(.liquidationEnded(account: key.id)) }
  }
}
