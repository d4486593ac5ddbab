// The part of a ticker that comes from the state, and not from the history.

import Clearing
import Primitives

struct PresentPrices: Sendable {
  /// The best price of one side.
  struct Best: Sendable {
    let price: Price
    let quantity: Quantity
    /// Annual, in 1e-9. Only an option has one.
    let volatility: Int64?

    fileprivate init?(of levels: [BookLevelView], _ id: InstrumentID, in clearing: borrowing ClearingHouse) {
      guard let level = levels.first else { return nil }
      price = level.price
      quantity = level.quantity
      volatility = clearing.impliedVolatility(of: id, at: level.price)
    }
  }

  let bid: Best?
  let ask: Best?
  let mark: Price?
  let last: Price?

  /// Nil unless the instrument or combo is listed.
  init?(of id: InstrumentID, in clearing: borrowing ClearingHouse) {
    guard let book = clearing.tradableBook(id, depth: 1) else { return nil }
    bid = Best(of: book.bids, id, in: clearing)
    ask = Best(of: book.asks, id, in: clearing)
    let contract = clearing.instrument(id)
    let combo = clearing.combo(id)
    mark = contract?.markPrice ?? combo?.markPrice
    last = contract?.lastPrice ?? combo?.lastPrice
  }
}
