// Pro-rata matching, for markets that do not go by time alone. At one price the oldest order gets a fixed share of the
// arriving order, and the rest is divided in proportion to what each order shows (M1 to M3).
//
// For example, three orders show 10, 10 and 24 lots, the first share is 40 %, and an order for 10 lots arrives. The
// oldest gets 4. The other 6 are divided as 6 to 10 to 24, which is 0.9, 1.5 and 3.6. Rounding down leaves 2 lots,
// which go to the largest remainders, the first and the third. The result is 5, 1 and 4.

import Ledger
import MarketState
import Primitives

/// The division of an arriving order among the orders at one price.
struct Allocation {
  /// The whole of an order, in parts per million.
  fileprivate static var wholePpm: Int64 { 1_000_000 }

  /// The lots for each resting order, oldest first.
  private(set) var lots: [Quantity]

  /// - Parameters:
  ///   - shown: The lots that each resting order shows, oldest first.
  ///   - step: The instrument's lot size.
  init(_ quantity: Quantity, over shown: [Quantity], rules: TradingRules, step: Quantity) {
    guard quantity < shown.reduce(0, +), let oldest = shown.first else {
      lots = shown
      return
    }
    // An order has at most 1e8 lots, so no product here overflows 64 bits (M1).
    let firstShare = min(oldest, quantity * rules.firstShare / Self.wholePpm / step * step)
    var weights = shown
    weights[0] -= firstShare
    lots = []
    var unallocated = divide(quantity - firstShare, inProportionTo: weights, step: step)

    // Allocations below the minimum are withdrawn, and go to the oldest orders that have room for them (M3).
    for index in lots.indices where lots[index] < rules.leastAllocation {
      unallocated += lots[index]
      lots[index] = 0
    }
    lots[0] += firstShare
    for index in lots.indices where unallocated > 0 {
      let extra = min(unallocated, shown[index] - lots[index])
      lots[index] += extra
      unallocated -= extra
    }
  }

  /// Sets `lots` to whole steps in proportion to the weights. What rounding leaves goes to the largest remainders, and
  /// among equal ones to the oldest order (M2). Returns the lots that are still unallocated.
  private mutating func divide(_ quantity: Quantity, inProportionTo weights: [Quantity], step: Quantity) -> Quantity {
    let totalWeight = weights.reduce(0, +)
    lots = weights.map { quantity * $0 / totalWeight / step * step }
    var remainders = weights.indices.map { (index: $0, size: quantity * weights[$0] - lots[$0] * totalWeight) }
    remainders.sort { first, second in
      if first.size != second.size { return first.size > second.size }
      return first.index < second.index
    }
    var unallocated = quantity - lots.reduce(0, +)
    for (index, _) in remainders where unallocated > 0 {
      let extra = min(step, unallocated, weights[index] - lots[index])
      lots[index] += extra
      unallocated -= extra
    }
    return unallocated
  }
}

extension Trading {
  /// Matches an arriving order pro rata, one price after another. If a maker may not trade its share, what is left is
  /// allocated again.
  ///
  /// It returns early at the trading band. It also returns after a few allocations that led to no fill, because each
  /// one examines hundreds of orders (M4). In both cases the caller continues in time order.
  mutating func matchProRata(_ taker: inout Taker, in market: inout MarketState) {
    var passesWithoutFill = 0
    let band = matchingBand(taker.instrument, in: market)
    let step = record(of: taker.instrument, in: market).lot
    while taker.remaining > 0, !taker.stopped, passesWithoutFill < Limits.maxVainShares,
      let (price, makers) = bestOppositeLevel(taker)
    {
      let isWithinLimit = taker.side == .buy ? price <= taker.price : price >= taker.price
      guard isWithinLimit else { return }
      if let band, !band.contains(price) { return }
      let fillsBefore = taker.fills
      let allocation = Allocation(taker.remaining, over: makers.map(\.shown), rules: market.terms.trading, step: step)
      for (var maker, lots) in zip(makers, allocation.lots) where lots > 0 && taker.remaining > 0 && !taker.stopped {
        guard taker.hasRoomForFill(in: market) else {
          taker.stopReason = .limit
          return
        }
        // An earlier fill may have cancelled this order, or made it smaller.
        guard let record = tables.orders[OrderKey(maker.id)] else { continue }
        maker.shown = min(lots, record.remaining)
        matchAgainst(&taker, maker: maker, record: record, in: &market)
      }
      if taker.fills == fillsBefore { passesWithoutFill += 1 }
    }
  }

  /// The best price of the other side, and the orders there that take part, oldest first.
  private func bestOppositeLevel(_ taker: Taker) -> (Price, [BookOrder])? {
    guard let level = orderBooks[taker.instrument, taker.side.opposite].levels.last else { return nil }
    return (level.price, Array(level.queue.prefix(Limits.maxFillsPerOrder)))
  }
}

extension TradingRules {
  /// Whether orders at one price are filled pro rata, rather than by time alone.
  var hasShares: Bool { firstShare < Allocation.wholePpm }
}
