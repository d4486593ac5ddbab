// Who is served at a price: rules 12 and M1 to M3.

import Clearing
import Primitives

/// What an arriving order takes of a resting one.
struct Share {
  var order: OrderID
  var lots: Quantity
}

extension Model {
  /// At the best price that the order accepts, as it is now; empty if there is none.
  func shares(of taker: Order, byTime: Bool) -> [Share] {
    guard let best = state.best(taker.instrument, against: taker.side),
      taker.side == .buy ? best.price <= taker.price : best.price >= taker.price
    else { return [] }
    guard inForce.trading.firstShare < 1_000_000, !byTime else {
      return [Share(order: best.id, lots: best.shown)]
    }
    let waiting = state.orders.values
      .filter { $0.instrument == taker.instrument && $0.side != taker.side && $0.price == best.price }
      .sorted { $0.priority < $1.priority }.prefix(500)
    var shares = waiting.map { Share(order: $0.id, lots: $0.shown) }
    let offered = shares.reduce(0) { $0 + $1.lots }
    if taker.remaining < offered {
      let lots = divide(taker.remaining, shares.map(\.lots), state.instruments[taker.instrument]?.lot ?? 1)
      for place in shares.indices { shares[place].lots = lots[place] }
    }
    return shares.filter { $0.lots > 0 }
  }

  /// Fewer lots than are offered, in steps of `unit`.
  private func divide(_ lots: Quantity, _ offers: [Quantity], _ unit: Quantity) -> [Quantity] {
    let top = min(offers[0], lots * inForce.trading.firstShare / 1_000_000 / unit * unit)
    let open = offers.enumerated().map { $0.offset == 0 ? $0.element - top : $0.element }
    let (all, rest) = (Int128(open.reduce(0, +)), lots - top)
    // In proportion, cut to units; then a unit each for those who lost most by the cut.
    var parts = open.map { Int64(Int128(rest) * Int128($0) / all) / unit * unit }
    func cut(_ place: Int) -> Int128 { Int128(rest) * Int128(open[place]) - Int128(parts[place]) * all }
    let order = open.indices.sorted { cut($0) == cut($1) ? $0 < $1 : cut($0) > cut($1) }
    var spare = rest - parts.reduce(0, +)
    for place in order {
      let more = min(unit, spare, open[place] - parts[place])
      parts[place] += more
      spare -= more
    }
    // Too small a part goes back, and whatever is spare to the first who has room for it.
    for place in parts.indices where parts[place] < inForce.trading.leastAllocation {
      spare += parts[place]
      parts[place] = 0
    }
    parts[0] += top
    for place in parts.indices {
      let more = min(spare, offers[place] - parts[place])
      parts[place] += more
      spare -= more
    }
    return parts
  }
}
