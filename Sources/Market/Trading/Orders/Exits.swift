// Exits: reduce-only orders that come before their account's resting orders (REDUCE-1).
//
// A resting order that would close a position has a claim on it, and an order that arrives later can reduce only the
// rest. That must not keep a trader in a position. So a reduce-only order that can trade now is judged against the
// position alone, and the resting orders lose the claim that it takes from them.
//
// For example, Alice is long 2, and offers 1 at 105,000 and 1 at 110,000. Her stop sells 1.5. The offer at 110,000 is
// cancelled, and the other shrinks to 0.5. Her orders can still close her position, and still cannot make her short.

import Ledger
import MarketState
import Primitives

extension Trading {
  // MARK: Recognising an exit

  /// Whether the order is reduce-only, has a position to reduce, and is meant to trade now. One that only joins the book,
  /// like a second take-profit, displaces nothing. A trigger's order always counts, because the trigger is spent.
  func isExit(_ order: PlaceOrder, at place: OrderPlace, origin: OrderOrigin, in market: MarketState) -> Bool {
    guard market.era.prefersExits, !Mutant.has(.restingOrdersBlockExit) else { return false }
    guard order.reduceOnly, !order.postOnly, exitLots(order.side, at: place, in: market) > 0 else { return false }
    return origin != .transaction || order.timeInForce.isImmediate || crosses(order, place.instrument, in: market)
  }

  /// The most that an exit on this side may trade: the position that it closes, in whole lots.
  func exitLots(_ side: Side, at place: OrderPlace, in market: MarketState) -> Quantity {
    let closable = max(0, 0 - side.sign * market.portfolios.held(place.account, place.instrument))
    let lot = max(1, record(of: place.instrument, in: market).lot)
    return closable - closable % lot
  }

  // MARK: Making way

  /// Cuts the account's resting orders after an exit has traded or come to rest. An exit that has done neither costs the
  /// account none of them. An amended exit had a claim on the `replaced` lots already.
  mutating func makeWay(forExit taker: Taker, replacing replaced: Quantity, in market: inout MarketState) {
    let claimed = taker.filled + (taker.rests ? taker.remaining : 0)
    guard claimed > 0 else { return }
    // The orders on the exit's side may reach as far beyond the position as they did before, and no further.
    let beyondPosition = 0 - market.portfolios.lots(taker.account, taker.instrument).closable(taker.side)
    cutOrders(by: min(claimed - replaced, beyondPosition), for: taker, in: &market)
    // An exit that was admitted as covered must leave the account so, even if it has used its other orders' margin.
    if taker.role == .covered, !market.portfolios.isCovered(taker.account) {
      cancelOtherOrders(for: taker, in: &market)
    }
  }

  /// Takes lots from the orders on the exit's side. Only a few of the newest are ranked at a time, so that the work does
  /// not grow with the number of orders that stay.
  private mutating func cutOrders(by lots: Quantity, for taker: Taker, in market: inout MarketState) {
    var uncut = lots
    while uncut > 0 {
      let ranked = nextOrdersToCut(for: taker, in: market)
      guard !ranked.isEmpty else { return }
      for (id, record) in ranked where uncut > 0 {
        // A one-cancels-the-other trigger would shrink with its order, although a resting exit may never trade.
        let keepsTrigger = taker.rests && tables.links[OrderKey(id)]?.kind == .oneCancelsOther
        if record.remaining > uncut, !keepsTrigger {
          shrinkOrder(id, record, to: record.remaining - uncut, in: &market)
        } else {
          cancelOrder(id, record, .reduceOnly, in: &market)
          reportPreventedOrder(taker, id, record, because: .notReducing, in: market)
        }
        uncut -= record.remaining
      }
    }
  }

  /// An order to which the exit is the alternative goes first. Then come reduce-only orders, since they are of no use without the position. Among equals, the one that is least
  /// likely to trade goes first: the furthest from the market, and then the newest.
  private func nextOrdersToCut(for taker: Taker, in market: MarketState) -> [(id: OrderID, record: OrderRecord)] {
    let newest = market.portfolios.orders(taker.account, taker.instrument)
      .newest(Limits.rankedOrdersPerExit, on: taker.side, except: taker.id)
    var orders: [(id: OrderID, record: OrderRecord)] = []
    for id in newest {
      if let record = tables.orders[OrderKey(id)] { orders.append((id, record)) }
    }
    let alternative = orders.first { tables.links[OrderKey($0.id)]?.triggers.contains(taker.id) == true }?.id
    return orders.sorted { first, second in
      if first.id == alternative || second.id == alternative { return second.id != alternative }
      if first.record.reduceOnly != second.record.reduceOnly { return first.record.reduceOnly }
      if first.record.price == second.record.price { return first.id > second.id }
      return (first.record.price > second.record.price) == (taker.side == .sell)
    }
  }

  /// Cancels all resting orders of the account except what is left of the exit itself.
  private mutating func cancelOtherOrders(for taker: Taker, in market: inout MarketState) {
    let ids = market.portfolios.orders(of: taker.account).flatMap(\.ids).filter { $0 != taker.id }.sorted()
    for id in ids {
      guard let record = tables.orders[OrderKey(id)] else { continue }
      reportPreventedOrder(taker, id, record, because: .insufficientMargin, in: market)
    }
    cancelOrders(ids, .margin, in: &market)
  }
}
