// Market makers: mass quotes (rule Q1) and their protection (rule Q2).

import Clearing
import Primitives

/// An account in an underlying.
struct MakerKey: Hashable {
  var account: AccountID
  var underlying: UnderlyingID
}

/// Limits of an account's quotes in an underlying, and what these have traded in the window.
struct Guard: Equatable {
  var limits: Protection
  var began: Timestamp = 0
  var lots: Quantity = 0
  var trades: UInt32 = 0
  /// In 1e-6 of a lot, and in 1e-6 USD for a point of volatility.
  var delta: Int64 = 0
  var vega: Int64 = 0
  /// No quotes before this time.
  var frozenUntil: Timestamp = 0
}

extension Model {
  // MARK: Q1

  mutating func quote(_ quotes: [Quote], _ place: UInt16, _ account: AccountID) throws(Rejection) {
    guard state.quotes + quotes.count <= 512 else { throw Rejection(.limitReached) }
    state.quotes += quotes.count
    for quote in quotes {
      let sides = [
        PlaceOrder(
          instrument: quote.instrument, side: .buy, quantity: quote.bidQuantity, price: quote.bidPrice, postOnly: true),
        PlaceOrder(
          instrument: quote.instrument, side: .sell, quantity: quote.askQuantity, price: quote.askPrice, postOnly: true),
      ]
      // QUOTE-1
      let former = sides.map { makeWay(for: $0, account) }
      for (new, old) in zip(sides, former) { setQuote(new, after: old, place, account) }
    }
  }

  /// Returns the previous quote if it stays in the book, or leaves its number to the new one (QUOTE-2).
  private mutating func makeWay(for new: PlaceOrder, _ account: AccountID) -> Order? {
    let found = state.ordersOf(account).first { $0.isQuote && $0.instrument == new.instrument && $0.side == new.side }
    guard let old = found else { return nil }
    let stays =
      state.instruments[new.instrument].map {
        $0.state.isTrading && !isHalted(new.instrument.underlying) && new.quantity % $0.lot == 0
      } ?? false
    if stays, new.price == old.price, (1...old.remaining).contains(new.quantity) {
      if new.quantity < old.remaining { shrink(old, to: new.quantity) }
      return old
    }
    guard new.quantity != 0 else {
      remove(old, .requested)
      return nil
    }
    state.orders[old.id] = nil
    emitBook(old)
    return old
  }

  private mutating func setQuote(_ new: PlaceOrder, after old: Order?, _ place: UInt16, _ account: AccountID) {
    if let old, state.orders[old.id] != nil { return report(old, new.quantity, .open, place) }
    guard new.quantity != 0 else { return }
    let saved = state
    do throws(Rejection) {
      let protection = state.guards[MakerKey(account: account, underlying: UInt8(new.instrument.raw >> 56))]
      guard protection?.frozenUntil ?? 0 <= state.timestamp else { throw Rejection(.protected) }
      let placed = try submit(new, id: old?.id ?? state.nextOrder, account, placed: state.timestamp, true, path: .quote)
      report(new, placed, place)
    } catch {
      state = saved
      if let old {
        state.emit(
          .orderCancelled(old.id, account: account, instrument: old.instrument, remaining: old.remaining, .requested))
      }
      state.outcome.orders.append(
        OrderOutcome(
          action: place, id: 0, clientID: nil, instrument: new.instrument, filled: 0, remaining: new.quantity,
          state: .rejected, error: error.code))
    }
  }

  // MARK: Q2

  mutating func protect(_ limits: Protection, _ account: AccountID) throws(Rejection) {
    let hour = 3_600 * Self.second
    guard Int(limits.underlying) < inForce.underlyings.count, (1...hour).contains(limits.window),
      (0...hour).contains(limits.freeze), (0...1_000_000_000).contains(limits.quantity),
      (0...1_000_000_000).contains(limits.delta), (0...1_000_000_000_000_000_000).contains(limits.vega)
    else { throw Rejection(.badQuantity) }
    let isNone = limits.quantity == 0 && limits.delta == 0 && limits.vega == 0 && limits.trades == 0
    state.guards[MakerKey(account: account, underlying: limits.underlying)] = isNone ? nil : Guard(limits: limits)
  }

  private func key(of order: Order) -> MakerKey {
    MakerKey(account: order.account, underlying: UInt8(order.instrument.raw >> 56))
  }

  private func hasWindow(_ protection: Guard) -> Bool {
    let isThawed = protection.frozenUntil > protection.began && protection.frozenUntil <= state.timestamp
    return state.timestamp - protection.began < protection.limits.window && !isThawed
  }

  /// Whole lots that a quote may still trade.
  func allowed(_ order: Order) -> Quantity {
    guard order.isQuote, let protection = state.guards[key(of: order)], protection.limits.quantity > 0 else {
      return .max
    }
    let left = protection.limits.quantity - (hasWindow(protection) ? protection.lots : 0)
    let lot = state.instruments[order.instrument]?.lot ?? 1
    return left / lot * lot
  }

  /// After a fill: at a limit all quotes go.
  mutating func countFill(_ order: Order, _ lots: Quantity) {
    guard order.isQuote, let protection = state.guards[key(of: order)] else { return }
    let (after, isReached) = counted(protection, order, lots)
    state.guards[key(of: order)] = after
    if isReached { withdrawQuotes(order) }
  }

  /// Whether a quote of the account may trade in the same event after these.
  func mayTrade(_ quote: Order, after fills: [(order: Order, lots: Quantity)]) -> Bool {
    guard var protection = state.guards[key(of: quote)] else { return true }
    var isReached = false
    for fill in fills { (protection, isReached) = counted(protection, fill.order, fill.lots) }
    return !isReached
  }

  private func counted(_ before: Guard, _ order: Order, _ lots: Quantity) -> (after: Guard, isReached: Bool) {
    var protection = before
    if !hasWindow(protection) {
      let frozenUntil = protection.frozenUntil
      protection = Guard(limits: protection.limits, began: state.timestamp, frozenUntil: frozenUntil)
    }
    let (value, signed) = (value(of: order.instrument), order.side == .buy ? lots : -lots)
    protection.lots += lots
    protection.trades += 1
    protection.delta += signed * (value?.delta ?? 0)
    protection.vega += signed * (value?.point ?? 0)
    let limits = protection.limits
    let reached = [
      (Int128(protection.lots), Int128(limits.quantity)), (Int128(protection.trades), Int128(limits.trades)),
      (Int128(abs(protection.delta)), Int128(limits.delta) * 1_000_000),
      (Int128(abs(protection.vega)), Int128(limits.vega)),
    ]
    return (protection, reached.contains { $1 > 0 && $0 >= $1 })
  }

  /// Those of the account in the underlying of the order.
  mutating func withdrawQuotes(_ order: Order) {
    let key = key(of: order)
    let freeze = state.guards[key]?.limits.freeze ?? 0
    state.guards[key]?.frozenUntil = freeze > 0 ? state.timestamp + freeze : .max
    state.emit(.quotesProtected(account: key.account, underlying: key.underlying))
    for quote in state.ordersOf(key.account) where quote.isQuote && self.key(of: quote) == key {
      remove(quote, .protection)
    }
  }
}
