// Finds the price of a call auction from the two sides of a book. It changes nothing.

import Primitives

/// The one price at which a call auction trades.
///
/// It is the price with the largest volume, and among those the one with the smallest imbalance. If several remain, it
/// is the highest when all leave buyers over, the lowest when all leave sellers over, and otherwise the one nearest to
/// the reference price (PHASE-2).
///
/// For example, the bids are 5 lots at 2,100 and 3 at 2,000, and the offers are 4 lots at 1,900 and 3 at 2,000. At
/// 2,000 demand is 8 and supply is 7. Less trades at any other price, so 7 lots trade at 2,000.
struct CallPrice: Equatable {
  var price: Price
  /// The lots that trade at this price if no order drops out.
  var quantity: Quantity

  /// A run of neighbouring prices with the same demand and supply.
  private struct Run {
    var low: Price
    var high: Price
    var demand: Quantity
    var supply: Quantity

    var volume: Quantity { min(demand, supply) }
    /// Positive if buyers are left over, and negative if sellers are.
    var imbalance: Quantity { demand - supply }
  }

  /// Returns nil if the sides do not cross. The cost grows with the number of levels that do, not of ticks.
  static func find(bids: BookSide, asks: BookSide, tick: Price, reference: Price) -> CallPrice? {
    let best = bestRuns(bids: bids, asks: asks, tick: tick)
    guard let lowest = best.first, let highest = best.last, lowest.volume > 0 else { return nil }
    // The imbalance falls as the price rises, so the outermost runs speak for all.
    if highest.imbalance > 0 { return CallPrice(price: highest.high, quantity: lowest.volume) }
    if lowest.imbalance < 0 { return CallPrice(price: lowest.low, quantity: lowest.volume) }
    let referenceOnTick = reference / tick * tick
    let nearest = min(max(referenceOnTick, lowest.low), highest.high)
    return CallPrice(price: nearest, quantity: lowest.volume)
  }

  /// Walks up through the crossing prices, and returns the runs with the best volume and imbalance, ascending.
  private static func bestRuns(bids: BookSide, asks: BookSide, tick: Price) -> [Run] {
    guard let highestBid = bids.best, let lowestAsk = asks.best, highestBid >= lowestAsk else { return [] }
    // Levels are stored from worst to best, so the buyers' prices ascend and the sellers' descend.
    let buys = bids.levels[bids.place(of: lowestAsk)...]
    let sells = asks.levels[asks.place(of: highestBid)...]
    var prices = buys.map(\.price) + sells.map(\.price)
    prices.sort()

    var demand = buys.reduce(Quantity(0)) { $0 + $1.total }
    var supply: Quantity = 0
    var nextBuy = buys.startIndex
    var nextSell = sells.endIndex - 1
    var best: [Run] = []
    var previous: Price?
    for price in prices where price != previous {
      // Between two levels, supply is that of the lower one and demand is that of the higher one.
      if let previous, previous + tick <= price - tick {
        keepIfBest(Run(low: previous + tick, high: price - tick, demand: demand, supply: supply), in: &best)
      }
      while nextSell >= sells.startIndex, sells[nextSell].price <= price {
        supply += sells[nextSell].total
        nextSell -= 1
      }
      keepIfBest(Run(low: price, high: price, demand: demand, supply: supply), in: &best)
      while nextBuy < buys.endIndex, buys[nextBuy].price <= price {
        demand -= buys[nextBuy].total
        nextBuy += 1
      }
      previous = price
    }
    return best
  }

  /// Demand falls and supply rises with the price, so equally good runs are neighbours.
  private static func keepIfBest(_ run: Run, in best: inout [Run]) {
    guard let leader = best.last else {
      best.append(run)
      return
    }
    if run.volume != leader.volume {
      if run.volume > leader.volume { best = [run] }
    } else if abs(run.imbalance) != abs(leader.imbalance) {
      if abs(run.imbalance) < abs(leader.imbalance) { best = [run] }
    } else {
      best.append(run)
    }
  }
}
