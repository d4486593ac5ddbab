// What the API may ask about orders, triggers, protections, books and trades. Nothing here changes state.

import Ledger
public import MarketState
public import Primitives

extension Trading {
  // MARK: Orders and triggers

  /// Nil unless the order is open.
  public func order(_ id: OrderID, in market: MarketState) -> OrderView? {
    guard let record = tables.orders[OrderKey(id)] else { return nil }
    var view = OrderView(id, record)
    view.shown = tables.icebergs[OrderKey(id)]?.shown
    view.volatility = volatility(of: id, record, in: market)
    return view
  }

  /// Nil unless the trigger is waiting.
  public func trigger(_ id: OrderID) -> TriggerView? {
    tables.triggers[OrderKey(id)].map { TriggerView(id, $0) }
  }

  public func hasTriggers(_ id: AccountID) -> Bool { triggerQueues.owned[id] != nil }

  /// Every trigger of an account, ascending by number.
  public func triggers(of id: AccountID) -> [TriggerView] {
    triggerQueues.owned[id, default: []].sorted().compactMap { trigger($0) }
  }

  /// An account's market maker protections as of the last block, ascending by underlying.
  public func protections(of account: AccountID, in market: MarketState) -> [ProtectionView] {
    var views: [ProtectionView] = []
    for underlying in market.terms.underlyings.indices {
      let key = ProtectionKey(account, UnderlyingID(truncatingIfNeeded: underlying))
      if let record = tables.protections[key] { views.append(record.view(at: market.now)) }
    }
    return views
  }

  // MARK: Books and trades

  /// The best `depth` levels of each side, best first. Nil if there is no such instrument.
  public func book(_ id: InstrumentID, depth: Int, in market: MarketState) -> BookView? {
    guard let number = market.marks.numbers[id] else { return nil }
    let bids = orderBooks[number, .buy].levelViews(depth: depth)
    let asks = orderBooks[number, .sell].levelViews(depth: depth)
    return BookView(instrument: id, bids: bids, asks: asks)
  }

  /// Every book that has orders, those of combos included, ascending by identity.
  public func books(where isWanted: (InstrumentID) -> Bool = { _ in true }, in market: MarketState) -> [BookView] {
    var ids: [InstrumentID] = []
    for (id, number) in market.marks.numbers where isWanted(id) && hasOrders(number) { ids.append(id) }
    return ids.sorted().compactMap { book($0, depth: .max, in: market) }
  }

  /// Three counts: the books that are empty, those with orders on one side, and those with orders on both.
  public func booksBySides(in market: MarketState) -> [Int] {
    var counts = [0, 0, 0]
    for number in market.marks.numbers.values {
      var sides = 0
      if !orderBooks[number, .buy].levels.isEmpty { sides += 1 }
      if !orderBooks[number, .sell].levels.isEmpty { sides += 1 }
      counts[sides] += 1
    }
    return counts
  }

  /// The latest trades since the node started, newest first. At most `Limits.maxTradesKept` are kept.
  public func trades(_ id: InstrumentID, in market: MarketState) -> [TradeView] {
    guard let number = market.marks.numbers[id] else { return [] }
    return orderBooks.trades(of: number)
  }
}

extension BookSide {
  /// The side keeps its best level last, and a view shows it first.
  fileprivate func levelViews(depth: Int) -> [BookLevelView] {
    levels.suffix(max(0, depth)).reversed().map {
      BookLevelView(price: $0.price, quantity: $0.shown, orders: $0.queue)
    }
  }
}

extension ProtectionRecord {
  /// The record keeps the counts of an ended window until the next fill, but the view shows them as zero.
  fileprivate func view(at now: Timestamp) -> ProtectionView {
    var view = ProtectionView(limits: limits, lots: 0, delta: 0, vega: 0, trades: 0)
    if !hasWindowEnded(at: now) {
      view.lots = lots
      view.delta = delta
      view.vega = vega
      view.trades = trades
      view.windowEnds = windowStart.saturatingAdding(limits.window)
    }
    if frozenUntil > now { view.frozenUntil = frozenUntil }
    return view
  }
}
