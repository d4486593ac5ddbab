// How far an order would go into the other side of its book.

import ClearingModel
import Primitives

struct BookReach {
  /// The worst price at which it would trade or rest. Nil if it would do neither.
  let worstPrice: Price?

  init(of limit: PriceLimit, taking quantity: Quantity, in listing: MarketMemory.Listing) {
    let best = listing.best(for: limit.side)
    // Where only the best price is known, the order may trade all the way to its limit.
    let assumed = best.map { [MarketMemory.Level(price: $0, quantity: 0), .init(price: limit.price, quantity: .max)] }
    let levels = listing.levels(for: limit.side) ?? assumed ?? []
    var missing = quantity
    var reached: Price?
    for level in levels {
      guard missing > 0, limit.side == .buy ? level.price <= limit.price : level.price >= limit.price else { break }
      missing -= min(missing, max(0, level.quantity))
      reached = level.price
    }
    let mayGoFurther = limit.use != .immediate(quantity) || levels.count >= MarketMemory.levelsMax
    worstPrice = missing > 0 && mayGoFurther ? limit.price : reached
  }
}
