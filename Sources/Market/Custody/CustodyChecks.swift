// The invariant of custody that every node checks now and then, counted again from the table.

import Ledger
public import MarketState
import Primitives

extension Custody {
  /// Exactly what the open withdrawals request is set aside (INV-17).
  public func checkWithdrawals(in market: MarketState) -> [Violation] {
    var requested: Int128 = 0
    tables.withdrawals.forEach { _, _, record in requested += Int128(record.amount) }
    let setAside = Int128(market.portfolios.cash(.withdrawals))
    if setAside == requested { return [] }
    return [Violation(invariant: 17, detail: "\(setAside) set aside for requests of \(requested)")]
  }
}
