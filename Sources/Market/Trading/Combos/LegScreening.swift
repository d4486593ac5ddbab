// Decides whether a resting order in a leg's book may give its part of a combo trade (SPREAD-5).
//
// The checks are those of an ordinary fill: self-trade prevention, reduce-only, quote protection and margin. But none
// of the planned fills has happened yet, so each check also counts what the same account gives earlier in the plan.

import MarketState
import Primitives

extension Trading {
  /// Returns nil if the fill may join the plan. Otherwise the attempt ends with the returned outcome: the order has
  /// left its book, or is capped in `comboLimits`, or the legs cannot be had.
  mutating func screenLegFill(
    _ fill: LegFill, after plan: [LegFill], for taker: inout Taker, in market: inout MarketState
  ) -> ImpliedMatchOutcome? {
    if market.isSameOwner(fill.order.account, taker.account) {
      return preventSelfTrade(&taker, inLeg: fill, in: &market)
    }
    guard let allowed = allowedLots(of: fill, after: plan, in: &market) else { return .booksChanged }
    guard allowed < fill.lots else { return nil }
    // Every cap costs another attempt, so their number is bounded.
    guard comboLimits.count < Limits.maxComboLimits else { return .unavailable }
    let lot = max(1, record(of: fill.instrument, in: market).lot)
    comboLimits.append(OrderLimit(order: fill.order.id, lots: max(0, allowed) / lot * lot))
    return .booksChanged
  }

  /// A combo cannot be decremented in one leg alone, so that mode stops the taker, as `cancelTaker` does.
  private mutating func preventSelfTrade(
    _ taker: inout Taker, inLeg fill: LegFill, in market: inout MarketState
  ) -> ImpliedMatchOutcome {
    guard taker.selfTrade == .cancelMaker || taker.selfTrade == .cancelBoth else {
      taker.stopReason = .selfTrade
      return .unavailable
    }
    cancelOrder(fill.order.id, fill.record, .selfTrade, in: &market)
    reportPreventedOrder(taker, fill.order.id, fill.record, in: market)
    if taker.selfTrade == .cancelBoth { taker.stopReason = .selfTrade }
    return .booksChanged
  }

  /// How many of the planned lots the order may give, which can be zero or less. It is nil if the order may not trade
  /// at all and was cancelled.
  private mutating func allowedLots(
    of fill: LegFill, after plan: [LegFill], in market: inout MarketState
  ) -> Quantity? {
    let record = fill.record
    let maker = fill.order.account
    let reducible = Self.reducibleLots(record, maker, fill.instrument, in: market)
    var allowed = fill.lots
    if record.reduceOnly {
      guard reducible != 0 else {
        cancelOrder(fill.order.id, record, .reduceOnly, in: &market)
        return nil
      }
      allowed = min(allowed, reducible - plan.lots(from: maker) { $0.legIndex == fill.legIndex })
    }
    if record.quote, let protectionLimit = protectedLots(record, in: market) {
      guard protectionLimit != 0 else {
        pullQuotes(ProtectionKey(record.account, record.instrument.underlying), maker, in: &market)
        return nil
      }
      let earlierQuoteFills = plan.quoteFills(of: maker)
      if mayTrade(record, after: earlierQuoteFills, in: market) {
        allowed = min(allowed, protectionLimit - plan.lots(from: maker) { $0.record.quote })
      } else {
        allowed = 0
      }
    }
    guard market.portfolios.hasRoom(maker) else { return 0 }
    guard !market.portfolios.isCovered(maker) else { return allowed }
    // An account without margin may only reduce its risk. That is checked one fill at a time, so its order takes no
    // part in a combo trade, but stays in the book if it has something to reduce (INV-9).
    guard reducible == 0 else { return 0 }
    cancelOrder(fill.order.id, record, .margin, in: &market)
    return nil
  }
}

extension [LegFill] {
  /// The lots that an account gives in the fills that `isCounted` selects.
  fileprivate func lots(from maker: AccountIndex, where isCounted: (LegFill) -> Bool) -> Quantity {
    var lots: Quantity = 0
    for fill in self where fill.order.account == maker && isCounted(fill) { lots += fill.lots }
    return lots
  }

  fileprivate func quoteFills(of maker: AccountIndex) -> [QuoteFill] {
    filter { $0.order.account == maker && $0.record.quote }
      .map { QuoteFill(side: $0.record.side, instrument: $0.instrument, lots: $0.lots) }
  }
}
