// Keeps the two indices of a resting order in step: its entry in the book, and the lots reserved in its owner's
// portfolio.
//
// These functions do not write the table of orders. Each returns the lots that the order's price level shows
// afterwards, for the book's feed. A caller that knows the order's account and instrument passes them as `known`, which
// saves two look-ups.

import MarketState
import Primitives

extension Trading {
  @discardableResult
  mutating func indexOrder(
    _ id: OrderID, _ order: OrderRecord, at known: OrderPlace? = nil, in market: inout MarketState
  ) -> Quantity {
    guard let numbers = Self.locate(order, known, in: market) else { return 0 }
    market.portfolios.reserve(order.remaining, for: id, order, at: numbers)
    if order.reduceOnly { reducingOrders.insert(id, closing: ClosingSide(order.side, at: numbers)) }
    let shown = shownLots(id, of: order.remaining)
    return orderBooks.insert(id, order, shown: shown, at: numbers)
  }

  @discardableResult
  mutating func unindexOrder(
    _ id: OrderID, _ order: OrderRecord, at known: OrderPlace? = nil, in market: inout MarketState
  ) -> Quantity {
    guard let numbers = Self.locate(order, known, in: market) else { return 0 }
    market.portfolios.reserve(0, for: id, order, at: numbers)
    if order.reduceOnly { reducingOrders.remove(id, closing: ClosingSide(order.side, at: numbers)) }
    return orderBooks.remove(order, from: numbers.instrument)
  }

  /// Changes the order's remaining lots, and keeps its place in the queue.
  mutating func resizeOrder(
    _ id: OrderID, _ order: OrderRecord, to lots: Quantity, at known: OrderPlace? = nil, in market: inout MarketState
  ) -> Quantity {
    guard let numbers = Self.locate(order, known, in: market) else { return 0 }
    market.portfolios.reserve(lots, for: id, order, at: numbers)
    let shown = shownLots(id, of: lots)
    return orderBooks.resize(order, in: numbers.instrument, to: lots, shown: shown)
  }

  /// The indices of an order's account and instrument. It is nil only for a damaged record.
  func numbers(of order: OrderRecord, in market: MarketState) -> OrderPlace? { Self.locate(order, nil, in: market) }

  private static func locate(_ order: OrderRecord, _ known: OrderPlace?, in market: MarketState) -> OrderPlace? {
    guard order.remaining > 0 else { return nil }
    if let known { return known }
    guard let account = market.portfolios.find(order.account), let number = market.marks.numbers[order.instrument]
    else { return nil }
    return (account, number)
  }
}
