// Market maker protection: limits on what an account's quotes in one underlying may trade within a window of time (Q2).
//
// A maker who quotes hundreds of options cannot requote them all before one sweep hits them. It therefore limits lots,
// fills, net delta and net vega. Matching counts every fill of a quote, and at a limit pulls the account's quotes in the
// underlying and refuses new ones for a while, which is called a freeze. With a limit of 100 lots, of which 70 have
// traded in this window, a quote for 50 fills 30 and is then pulled with all the others.

import Ledger
public import MarketState
import Primitives

/// A fill of a quote, as the protection counts it.
struct QuoteFill {
  /// The quote's side.
  var side: Side
  var instrument: InstrumentIndex
  var lots: Quantity
}

extension Trading {
  /// Sets the account's limits for one underlying. This also clears the counts and ends a freeze.
  public mutating func protect(_ limits: Protection, account: AccountIndex, in market: MarketState) throws(Rejection) {
    guard Int(limits.underlying) < market.terms.underlyings.count, limits.isAcceptable else {
      throw Rejection(.badQuantity)
    }
    let key = ProtectionKey(market.portfolios[account].id, limits.underlying)
    if limits.isOff {
      tables.protections.remove(key)
    } else {
      tables.protections.put(ProtectionRecord(limits), for: key)
    }
  }

  /// Refuses a new quote during a freeze.
  func checkFrozen(_ underlying: UnderlyingID, _ account: AccountIndex, in market: MarketState) throws(Rejection) {
    let key = ProtectionKey(market.portfolios[account].id, underlying)
    if let record = tables.protections[key], record.frozenUntil > market.now { throw Rejection(.protected) }
  }

  /// How much of a quote may still trade in this window, rounded down to the instrument's lot size.
  ///
  /// - Returns: Nil if the account has no protection in the underlying, and `.max` if it has no limit on lots.
  func protectedLots(_ quote: OrderRecord, in market: MarketState) -> Quantity? {
    guard let record = tables.protections[ProtectionKey(quote.account, quote.instrument.underlying)] else { return nil }
    let limit = record.limits.quantity
    guard limit > 0 else { return .max }
    let used = record.hasWindowEnded(at: market.now) ? 0 : record.lots
    let left = limit - min(limit, used)
    let lot = max(1, tables.instruments[quote.instrument]?.lot ?? 1)
    return left / lot * lot
  }

  /// Whether a quote may trade after these fills of the account's other quotes, which belong to the same match and have
  /// not been counted yet.
  func mayTrade(_ quote: OrderRecord, after fills: [QuoteFill], in market: MarketState) -> Bool {
    guard !fills.isEmpty,
      var record = tables.protections[ProtectionKey(quote.account, quote.instrument.underlying)]
    else { return true }
    for fill in fills { record.count(fill, in: market) }
    return !record.isAtLimit
  }

  /// Counts a fill of a quote. At a limit, the account's quotes in the underlying go before anything else trades.
  mutating func countQuoteFill(
    _ quote: OrderRecord, _ account: AccountIndex, instrument: InstrumentIndex, lots: Quantity,
    in market: inout MarketState
  ) {
    let key = ProtectionKey(quote.account, quote.instrument.underlying)
    guard var record = tables.protections[key] else { return }
    record.count(QuoteFill(side: quote.side, instrument: instrument, lots: lots), in: market)
    tables.protections.put(record, for: key)
    if record.isAtLimit { pullQuotes(key, account, in: &market) }
  }

  /// Starts a freeze, and cancels the account's quotes in the underlying.
  mutating func pullQuotes(_ key: ProtectionKey, _ account: AccountIndex, in market: inout MarketState) {
    let now = market.now
    tables.protections.update(key) { $0.freeze(at: now) }
    market.emit(.quotesProtected(account: key.account, underlying: key.underlying))
    let quotes = market.portfolios.orders(of: account) { $0.underlying == key.underlying }.flatMap(\.quotes)
    cancelOrders(quotes, .protection, in: &market)
  }
}

extension ProtectionRecord {
  /// The limit on delta is in lots, and the count is in millionths of a lot.
  private static let deltaUnitsPerLot: Int128 = 1_000_000

  /// A window ends when its time is up, or when the freeze that it caused has ended.
  func hasWindowEnded(at now: Timestamp) -> Bool {
    if now - windowStart >= limits.window { return true }
    return frozenUntil > windowStart && frozenUntil <= now
  }

  /// A limit of zero is switched off.
  fileprivate var isAtLimit: Bool {
    if limits.quantity > 0, lots >= limits.quantity { return true }
    if limits.trades > 0, trades >= limits.trades { return true }
    if limits.delta > 0, Int128(delta.magnitude) >= Int128(limits.delta) * Self.deltaUnitsPerLot { return true }
    return limits.vega > 0 && vega.magnitude >= limits.vega.magnitude
  }

  /// Adds a fill to the counts. The first fill after the end of a window opens the next one.
  fileprivate mutating func count(_ fill: QuoteFill, in market: MarketState) {
    let now = market.now
    if hasWindowEnded(at: now) {
      windowStart = now
      lots = 0
      delta = 0
      vega = 0
      trades = 0
    }
    let signedLots = fill.side.sign &* fill.lots
    lots &+= fill.lots
    delta &+= signedLots &* market.marks[fill.instrument].delta
    vega &+= signedLots &* market.marks[fill.instrument].vega
    trades &+= 1
  }

  /// A freeze without a duration lasts until the maker sets its limits again.
  fileprivate mutating func freeze(at now: Timestamp) {
    frozenUntil = limits.freeze > 0 ? now.saturatingAdding(limits.freeze) : .max
  }
}

extension Protection {
  fileprivate var isAcceptable: Bool {
    (1...Limits.maxProtectionTime).contains(window) && (0...Limits.maxProtectionTime).contains(freeze)
      && (0...Limits.maxAccountLots).contains(quantity) && (0...Limits.maxAccountLots).contains(delta)
      && (0...Limits.maxTransfer).contains(vega)
  }

  /// Switching every limit off removes the protection.
  fileprivate var isOff: Bool { quantity == 0 && delta == 0 && vega == 0 && trades == 0 }
}
