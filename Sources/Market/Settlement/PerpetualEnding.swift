// When a perpetual that a quorum has ended stops trading, settles and is delisted (PERP-9).
//
// The quorum's decision is a setting, so it has the usual notice. The payments are those of an expiry. Only the price differs: it is
// the index itself, because a perpetual's mark never follows a mean that could be paid without a jump.

import Ledger
import MarketState
import Oracle
import Primitives
import Trading

extension Settlement {
  /// Stops the trading and the funding of each perpetual that the terms no longer allow.
  static func endPerpetuals(trading: inout Trading, in market: inout MarketState) {
    for number in market.marks.perpetuals {
      let id = market.marks[number].id
      guard !market.terms.allowsPerpetual(of: id.underlying), market.funding[id]?.endedAt == nil else { continue }
      trading.expire(number, in: &market)
      let now = market.now
      market.funding.end(id, at: now)
    }
  }

  /// Settles each ended perpetual at the last index that was not in doubt. It waits for a usable one, but only for a minute, so
  /// that a silent oracle cannot hold the positions for ever.
  mutating func settlePerpetuals(trading: inout Trading, in market: inout MarketState) {
    for number in market.marks.perpetuals where trading.record(of: number, in: market).state == .settling {
      let id = market.marks[number].id
      let now = market.now
      guard let endedAt = market.funding[id]?.endedAt, let price = market.oracle.lastTrustedIndex(of: id.underlying),
        market.pricesPermit(.irreversible, for: id) || now - endedAt >= Limits.haltAfter
      else { continue }
      let mean = SettlementMean(price: price, observations: 1)
      settle(FeedKey(id.underlying, id.expiry), [number], at: mean, trading: &trading, in: &market)
      // The day until the delisting counts from here, so that the total outlasts the block whose gains are measured with it.
      if trading.record(of: number, in: market).state == .settled { market.funding.end(id, at: now) }
    }
  }

  /// Delists the perpetuals that had settled by a market time. One whose underlying never had a price cannot settle, but nobody
  /// can hold it either.
  static func prunePerpetuals(endedBy cutoff: Timestamp, trading: inout Trading, in market: inout MarketState) {
    for number in market.marks.perpetuals {
      let id = market.marks[number].id
      guard let endedAt = market.funding[id]?.endedAt, market.marketTime(at: endedAt) <= cutoff else { continue }
      let isSettled = trading.record(of: number, in: market).state == .settled && !market.portfolios.isUnpaid(number)
      if isSettled || market.feed(FeedKey(id.underlying)) == nil { trading.delist(number, in: &market) }
    }
  }
}
