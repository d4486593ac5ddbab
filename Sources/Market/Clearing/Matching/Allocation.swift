// Who gets how much of an arriving order among those that rest at one price, where the venue does not go by time alone: a
// share for the first, the rest in proportion (M1 to M3).

import Ledger
import Primitives

/// Lots of an arriving order for each of the orders at one price, in the order of time.
struct Allocation {
  private(set) var lots: [Quantity]

  /// `shown`: what each shows, the first in time first. `step`: the lot of the instrument.
  init(_ quantity: Quantity, over shown: [Quantity], rules: TradingRules, step: Quantity) {
    guard quantity < shown.reduce(0, +), let first = shown.first else {
      lots = shown
      return
    }
    // M1: at most 1e8 lots in an order, so that no product here leaves 64 bits.
    let head = min(first, quantity * rules.firstShare / 1_000_000 / step * step)
    let rest = quantity - head
    var open = shown
    open[0] -= head
    let sum = open.reduce(0, +)
    // M2: whole lots in proportion; what rounding leaves goes to the largest remainders, the first in time first.
    lots = open.map { rest * $0 / sum / step * step }
    let remainders = open.indices.map { (place: $0, left: rest * open[$0] - lots[$0] * sum) }
    var left = rest - lots.reduce(0, +)
    for (place, _) in remainders.sorted(by: { ($1.left, $0.place) < ($0.left, $1.place) }) where left > 0 {
      let more = min(step, left, open[place] - lots[place])
      lots[place] += more
      left -= more
    }
    // M3: nobody gets less than the least; that goes by time.
    for place in lots.indices where lots[place] < rules.leastAllocation {
      left += lots[place]
      lots[place] = 0
    }
    lots[0] += head
    for place in lots.indices where left > 0 {
      let more = min(left, shown[place] - lots[place])
      lots[place] += more
      left -= more
    }
  }
}

extension ClearingHouse {
  /// The match loop of such a venue: price by price, and where somebody may not trade what is left is shared again. It ends
  /// early where thousands in a row may not, for each sharing looks at hundreds, and at the band: then the caller goes on
  /// by time.
  mutating func matchInShares(_ taker: inout Taker) {
    var inVain = 0
    let band = terms.trading.hasBand ? tradeBand(taker.instrument) : nil
    let step = record(of: taker.instrument).lot
    while taker.remaining > 0, !taker.stopped, inVain < Limits.maxVainShares, let (price, makers) = bestLevel(taker) {
      guard taker.side == .buy ? price <= taker.price : price >= taker.price else { return }
      if let band, !band.contains(price) { return }
      let before = taker.fills
      let shares = Allocation(taker.remaining, over: makers.map(\.shown), rules: terms.trading, step: step)
      for (var maker, lots) in zip(makers, shares.lots) where lots > 0 && taker.remaining > 0 && !taker.stopped {
        guard taker.fills < Limits.maxFillsPerOrder, portfolios.hasRoom(taker.account), houseHasRoom() else {
          taker.stopReason = .limit
          return
        }
        // A fill before it can have taken this one away, or made it smaller.
        guard let record = tables.orders[OrderKey(maker.id)] else { continue }
        maker.shown = min(lots, record.remaining)
        meet(&taker, maker, record)
      }
      if taker.fills == before { inVain += 1 }
    }
  }

  /// The best price of the other side, with the orders there that can take part, the first in time first.
  private func bestLevel(_ taker: Taker) -> (Price, [BookOrder])? {
    orderBooks[taker.instrument, taker.side.opposite].levels.last.map {
      ($0.price, Array($0.queue.prefix(Limits.maxFillsPerOrder)))
    }
  }
}

extension TradingRules {
  var hasShares: Bool { firstShare < 1_000_000 }
}
