// The point to which a failed takeover returns before version 4, when it could also draw on the insurance fund.

import Trading

extension DefaultManagement {
  /// The state of this part, of trading and of the market, for a takeover that changes all three and may yet fail.
  struct TakeoverSavepoint {
    fileprivate let taker: AccountIndex
    fileprivate let trading: Trading.Savepoint
    fileprivate let defaults: Savepoint
  }

  /// Returns nil if the taker's owner has used up its rollbacks of this block (rule 5).
  mutating func savepoint(for taker: AccountIndex, trading: inout Trading, in market: inout MarketState)
    -> TakeoverSavepoint?
  {
    guard market.mayTakeBack(taker) else { return nil }
    return TakeoverSavepoint(taker: taker, trading: trading.savepoint(in: &market), defaults: savepoint())
  }

  /// Undoes everything since `point`, and charges the wasted work to the taker's owner (rule 5).
  mutating func takeBack(to point: TakeoverSavepoint, trading: inout Trading, in market: inout MarketState) {
    trading.takeBack(to: point.trading, of: point.taker, with: [], in: &market)
    restore(point.defaults)
  }
}
