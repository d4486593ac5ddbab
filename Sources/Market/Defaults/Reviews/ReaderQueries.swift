// What the API asks about all accounts at once. Each answer reads only a few accounts, however many there are.

import Ledger

extension DefaultManagement {
  /// The oldest of the accounts with these numbers that is warned, in liquidation or a pool on sale. Ask between blocks.
  public func firstInLiquidation(among numbers: Range<Int>, in market: MarketState) -> AccountIndex? {
    let isAnyPoolOnSale = poolSales.count > 0
    for number in numbers {
      let account = AccountIndex(number)
      if worklists.liquidations[account] != nil { return account }
      if isAnyPoolOnSale, poolSales.contains(market.portfolios[account].key) { return account }
    }
    return nil
  }

  /// Whether any backstop provider has the capacity to take over a position (LIQ-8). The age of prices is ignored, because a
  /// price outage has warnings of its own.
  public func hasBackstopCapacity(in market: inout MarketState) -> Bool {
    for key in backstops.sortedKeys() {
      guard let account = market.portfolios.find(key.id), let limit = backstops[key]?.limit else { continue }
      if !Self.capacities(of: [(account, limit)], in: &market).isEmpty { return true }
    }
    return false
  }
}
