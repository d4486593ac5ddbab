// MARGIN-8: the loss when every smile takes the shape that is worst for a portfolio.

import Clearing
import Primitives

extension Model {
  /// Tries each knot of each expiry both ways, with the orders that lose by that.
  func shapeLoss(_ portfolio: Portfolio, _ orders: [Order], _ underlying: UnderlyingID) -> Int128 {
    let held = portfolio.positions.filter { $0.key.underlying == underlying }.map { knotGains($1.quantity, of: $0) }
    let open = orders.map { knotGains($0.lots, of: $0.instrument) }
    var loss: Int128 = orders.reduce(0) { $0 - min(0, edge($1)) }
    for knot in Set((held + open).flatMap(\.keys)) {
      var worst: Int128 = 0
      for direction: Int128 in [1, -1] {
        let ofPositions: Int128 = held.reduce(0) { $0 + direction * $1[knot, default: 0] }
        let ofOrders: Int128 = open.reduce(0) { $0 + min(0, direction * $1[knot, default: 0]) }
        worst = min(worst, ofPositions + ofOrders)
      }
      loss -= worst
    }
    return loss
  }

  private struct Knot: Hashable {
    let expiry: Timestamp
    let number: Int
  }

  /// What signed lots of a contract or a combo gain when a knot rises.
  private func knotGains(_ lots: Quantity, of id: InstrumentID) -> [Knot: Int128] {
    var gains: [Knot: Int128] = [:]
    for leg in legs(id) {
      for (number, gain) in (state.values[leg.instrument]?.knots ?? []).enumerated() where gain != 0 {
        gains[Knot(expiry: leg.instrument.expiry, number: number), default: 0] += Int128(lots * leg.ratio) * gain
      }
    }
    return gains
  }

}
