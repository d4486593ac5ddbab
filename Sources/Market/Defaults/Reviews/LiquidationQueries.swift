// What readers and other parts may ask about an account's liquidation.

import Ledger
public import Trading

extension DefaultManagement {
  /// Returns nil unless the account is warned, in liquidation or a pool on sale.
  public func view(of account: AccountIndex, trading: Trading, in market: inout MarketState) -> LiquidationView? {
    guard market.era.checksSolvency else { return EarlierRules.view(of: account, defaults: self, in: &market) }
    let firm = FirmAccount(account, trading: trading, defaults: self, in: &market)
    guard let record = liquidations[firm.key] else { return nil }
    // While a step is open, a reader sees the account at the present marks. A pool on sale shows its member's share.
    let cover = firm.isComplete || firm.isOnSale ? firm.cover(in: &market) : market.portfolios.cover(account)
    let costs = CostLimit(of: firm, .gradual(turns: record.turns), in: &market)
    return LiquidationView(
      account: firm.key.id, stage: record.stage, found: record.found, equity: cover.equity,
      maintenance: cover.maintenance, reward: costs.offer)
  }

  /// Whether an account's shortfall is confirmed (STOP-3), on prices that the house may act on (DOUBT-6).
  public func isShortfallCertain(of account: AccountIndex, trading: Trading, in market: inout MarketState) -> Bool {
    guard market.era.checksSolvency else {
      return EarlierRules.isShortfallCertain(account, defaults: self, trading: trading, in: &market)
    }
    let key = market.portfolios[account].key
    guard isInLiquidation(key) else { return false }
    let firm = FirmAccount(account, trading: trading, defaults: self, in: &market)
    guard firm.isInGrace else { return !firm.usable.isEmpty || market.hasFreshPrices(account) }
    let cover = firm.cover(in: &market)
    return firm.mustStop(cover) || owesWaterfall(key) || awaitsCureAsVictim(key, cover, in: market)
  }

  /// A later tear-up can lift a victim above its stop level again, and its cure still follows.
  private func awaitsCureAsVictim(_ key: AccountKey, _ cover: Cover, in market: MarketState) -> Bool {
    guard market.era.restoresFormerRisk else { return false }
    return liquidations[key]?.stage == .tearUp && cover.isBelowMaintenance
  }
}
