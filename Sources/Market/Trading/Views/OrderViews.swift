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

  /// Like `book`, but a combo's levels also have what the books of its legs offer (SPREAD-5).
  public func tradableBook(_ id: InstrumentID, depth: Int, in market: MarketState) -> BookView? {
    guard let own = book(id, depth: depth, in: market), let number = market.marks.numbers[id] else { return nil }
    guard id.isCombo else { return own }
    let bids = own.bids.adding(implied: impliedSteps(number, .sell, in: market)).sorted { $0.price > $1.price }
    let asks = own.asks.adding(implied: impliedSteps(number, .buy, in: market)).sorted { $0.price < $1.price }
    return BookView(instrument: id, bids: Array(bids.prefix(max(0, depth))), asks: Array(asks.prefix(max(0, depth))))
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

extension [BookLevelView] {
  /// New levels go to the end.
  fileprivate func adding(implied steps: [(price: Price, lots: Quantity)]) -> [BookLevelView] {
    var levels = self
    for step in steps {
      let index = levels.firstIndex { $0.price == step.price } ?? levels.count
      if index == levels.count { levels.append(BookLevelView(price: step.price, quantity: 0, orders: [])) }
      levels[index].quantity += step.lots
      levels[index].implied += step.lots
    }
    return levels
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
