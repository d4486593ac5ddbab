// Market-maker protection: limits on what an account's quotes trade in a window, looked at inside the match loop.

import Ledger
import Primitives

/// What counts for the protection.
struct QuoteFill {
  var side: Side
  var instrument: InstrumentIndex
  var lots: Quantity
}

extension ProtectionRecord {
  fileprivate var isAtLimit: Bool {
    limits.quantity > 0 && lots >= limits.quantity || limits.trades > 0 && trades >= limits.trades
      || limits.delta > 0 && Int128(delta.magnitude) >= Int128(limits.delta) * 1_000_000
      || limits.vega > 0 && vega.magnitude >= limits.vega.magnitude
  }
}

extension ClearingHouse {
  /// Sets the limits of one underlying and ends a freeze.
  mutating func protect(_ limits: Protection, account: AccountIndex) throws(Rejection) {
    guard Int(limits.underlying) < terms.underlyings.count, limits.isAcceptable else {
      throw Rejection(.badQuantity)
    }
    let key = ProtectionKey(portfolios[account].id, limits.underlying)
    if limits.isOff {
      tables.protections.remove(key)
    } else {
      tables.protections.put(ProtectionRecord(limits), for: key)
    }
  }

  func checkFrozen(_ underlying: UnderlyingID, _ account: AccountIndex) throws(Rejection) {
    let key = ProtectionKey(portfolios[account].id, underlying)
    if let record = tables.protections[key], record.frozenUntil > totals.timestamp { throw Rejection(.protected) }
  }

  /// Q2: how many lots of a quote may trade now. Nil if there is no limit.
  func protectedLots(_ quote: OrderRecord) -> Quantity? {
    guard let record = tables.protections[ProtectionKey(quote.account, quote.instrument.underlying)] else { return nil }
    let limits = record.limits
    guard limits.quantity > 0 else { return .max }
    let used = isOver(record) ? 0 : record.lots
    let lot = tables.instruments[quote.instrument]?.lot ?? 1
    return (limits.quantity - min(limits.quantity, used)) / max(1, lot) * max(1, lot)
  }

  /// A window ends by time, and with the freeze that it brought about.
  private func isOver(_ record: ProtectionRecord) -> Bool {
    totals.timestamp - record.windowStart >= record.limits.window
      || record.frozenUntil > record.windowStart && record.frozenUntil <= totals.timestamp
  }

  /// As they stand at the last block.
  func protections(of account: AccountID) -> [ProtectionView] {
    terms.underlyings.indices.compactMap { place in
      let key = ProtectionKey(account, UnderlyingID(truncatingIfNeeded: place))
      guard let record = tables.protections[key] else { return nil }
      var view = ProtectionView(limits: record.limits, lots: 0, delta: 0, vega: 0, trades: 0)
      if !isOver(record) {
        (view.lots, view.delta, view.vega, view.trades) = (record.lots, record.delta, record.vega, record.trades)
        view.windowEnds = record.windowStart.saturatingAdding(record.limits.window)
      }
      if record.frozenUntil > totals.timestamp { view.frozenUntil = record.frozenUntil }
      return view
    }
  }

  /// Counts a fill of a quote; at a limit all quotes of the account in the underlying go before anything else trades.
  mutating func countQuoteFill(
    _ quote: OrderRecord, _ account: AccountIndex, instrument: InstrumentIndex, lots: Quantity
  ) {
    let key = ProtectionKey(quote.account, quote.instrument.underlying)
    guard var record = tables.protections[key] else { return }
    count(QuoteFill(side: quote.side, instrument: instrument, lots: lots), in: &record)
    tables.protections.put(record, for: key)
    if record.isAtLimit { withdrawQuotes(key, account) }
  }

  private func count(_ fill: QuoteFill, in record: inout ProtectionRecord) {
    if isOver(record) {
      (record.windowStart, record.lots, record.delta, record.vega, record.trades) = (totals.timestamp, 0, 0, 0, 0)
    }
    record.lots &+= fill.lots
    let signed = fill.side.sign &* fill.lots
    record.delta &+= signed &* marks[fill.instrument].delta
    record.vega &+= signed &* marks[fill.instrument].vega
    record.trades &+= 1
  }

  /// Whether a quote may trade in the same event after these fills of the account's other quotes.
  func mayTrade(_ quote: OrderRecord, after fills: [QuoteFill]) -> Bool {
    guard !fills.isEmpty,
      var record = tables.protections[ProtectionKey(quote.account, quote.instrument.underlying)]
    else { return true }
    for fill in fills { count(fill, in: &record) }
    return !record.isAtLimit
  }

  mutating func withdrawQuotes(_ key: ProtectionKey, _ account: AccountIndex) {
    tables.protections.update(key) {
      $0.frozenUntil = $0.limits.freeze > 0 ? totals.timestamp.saturatingAdding($0.limits.freeze) : .max
    }
    emit(.quotesProtected(account: key.account, underlying: key.underlying))
    cancelOrders(portfolios.orders(of: account) { $0.underlying == key.underlying }.flatMap(\.quotes), .protection)
  }
}

extension Protection {
  var isAcceptable: Bool {
    (1...Limits.maxProtectionTime).contains(window) && (0...Limits.maxProtectionTime).contains(freeze)
      && (0...Limits.maxAccountLots).contains(quantity) && (0...Limits.maxAccountLots).contains(delta)
      && (0...Limits.maxTransfer).contains(vega)
  }

  /// All limits off: ends the protection.
  var isOff: Bool { quantity == 0 && delta == 0 && vega == 0 && trades == 0 }
}
