// Keeps an order's book and its owner's portfolio in step. Each function returns what the order's level shows afterwards.

import Primitives

extension ClearingHouse {
  @discardableResult mutating func indexOrder(_ id: OrderID, _ order: OrderRecord, at known: OrderPlace? = nil)
    -> Quantity
  {
    guard let numbers = numbers(of: order, known) else { return 0 }
    portfolios.reserve(order.remaining, for: id, order, at: numbers)
    return orderBooks.insert(id, order, shown: shownLots(id, of: order.remaining), at: numbers)
  }

  @discardableResult mutating func unindexOrder(_ id: OrderID, _ order: OrderRecord, at known: OrderPlace? = nil)
    -> Quantity
  {
    guard let numbers = numbers(of: order, known) else { return 0 }
    portfolios.reserve(0, for: id, order, at: numbers)
    return orderBooks.remove(order, from: numbers.instrument)
  }

  mutating func resizeOrder(_ id: OrderID, _ order: OrderRecord, to lots: Quantity, at known: OrderPlace? = nil)
    -> Quantity
  {
    guard let numbers = numbers(of: order, known) else { return 0 }
    portfolios.reserve(lots, for: id, order, at: numbers)
    return orderBooks.resize(order, in: numbers.instrument, to: lots, shown: shownLots(id, of: lots))
  }

  /// Nil only for a damaged record.
  func numbers(of order: OrderRecord, _ known: OrderPlace? = nil) -> OrderPlace? {
    guard order.remaining > 0 else { return nil }
    if known != nil { return known }
    guard let account = portfolios.find(order.account), let number = marks.numbers[order.instrument] else { return nil }
    return (account, number)
  }
}
