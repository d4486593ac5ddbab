// Mass quotes in protocol versions 1 and 2.

import MarketState

extension EarlierRules {
  /// The bid is replaced before the previous ask leaves, so a bid at or beyond that ask is refused (QUOTE-1).
  @inline(never)
  static func replaceSides(
    _ bid: inout QuoteSide, _ ask: inout QuoteSide, at actionIndex: UInt16, account: AccountIndex,
    trading: inout Trading, in market: inout MarketState
  ) {
    trading.makeWay(for: &bid, account: account, in: &market)
    trading.enter(bid, at: actionIndex, account: account, in: &market)
    trading.makeWay(for: &ask, account: account, in: &market)
    trading.enter(ask, at: actionIndex, account: account, in: &market)
  }
}
