// The two steps of a block that today's rules do not have. On a chain that began with version 4 or later, both do nothing.

import Ledger
public import Trading

extension DefaultManagement {
  /// Runs at the start of a block, on the prices of the block before. Versions 1 to 3 take their turns here. Later versions only
  /// wind up what those have left behind.
  public mutating func liquidate(trading: inout Trading, in market: inout MarketState) {
    if market.era.checksSolvency {
      EarlierRules.windUp(defaults: &self, in: &market)
    } else {
      EarlierRules.liquidate(defaults: &self, trading: &trading, in: &market)
    }
  }

  /// Runs before a block's prices. Version 3 ends the relief of accounts that have restored their margin.
  public func prepareForPrices(in market: inout MarketState) {
    guard !market.era.checksSolvency else { return }
    EarlierRules.endReliefOfCovered(in: &market)
  }
}

extension EarlierRules {
  /// Pays the claims of earlier versions, drops their close-outs, and ends each relief when its time is over (STOP-9).
  fileprivate static func windUp(defaults: inout DefaultManagement, in market: inout MarketState) {
    defaults.payClaims(in: &market)
    for key in defaults.closeOuts.sortedKeys() { defaults.closeOuts.remove(key) }
    for key in market.reliefs.keys where (market.reliefs[key]?.until ?? 0) <= market.now { market.reliefs.end(key) }
  }
}
