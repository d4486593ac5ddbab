// Which expiry an account meets next. Everything that speaks of an account's next expiry asks here.

import MarketState
public import Primitives

/// The first expiry of an account's positions, in any underlying. Orders do not count, because they hedge nothing, and a perpetual
/// has no expiry. An expiry stays the next one until it has settled. Both times are market times.
public struct NextExpiry: Hashable, Sendable {
  public let time: Timestamp
  /// When the margin begins to change. From then on the settlement price is fixed bit by bit, so the expiring contracts follow
  /// the index less and less, and hedge nothing by the end (MARK-1).
  public let fadeStart: Timestamp

  /// Nil if the account has no position that expires.
  init?(of account: AccountIndex, in market: borrowing MarketState) {
    var first: Timestamp?
    for position in market.portfolios.positions(of: account) {
      let id = market.marks[position.instrument].id
      guard !id.isPerpetual else { continue }
      first = min(first ?? id.expiry, id.expiry)
    }
    guard let first else { return nil }
    time = first
    fadeStart = first - Self.fadeSpan(in: market.era)
  }

  private static func fadeSpan(in era: Era) -> Int64 {
    guard era.rules.marksFollowSettlementMean else { return 0 }
    return Limits.settlementWindow
  }
}

extension ClearingHouse {
  /// Nil if there is no such account, or it has no position that expires. It values nothing, so it is quick.
  public func nextExpiry(of id: AccountID) -> NextExpiry? {
    market.portfolios.find(id).flatMap { NextExpiry(of: $0, in: market) }
  }
}
