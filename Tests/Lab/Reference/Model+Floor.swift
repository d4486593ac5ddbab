// MARGIN-1 to MARGIN-3: the floor under both margins, which covers the losses between the scenarios.

import Clearing
import Primitives

/// Positions and open orders of one underlying.
struct Floor {
  struct Line {
    var legs: [(lots: Int128, expiry: Timestamp, mark: Int64, curve: LotCurve)]
    /// Of an order: what its lots are worth above its price.
    var edge: Int128?
    var isCombo: Bool
  }

  var lines: [Line]
  var sag: Int128
  /// Expiries of its options within a day.
  var expiring: Int

  /// The worst loss, given the changes in the scenarios and the loss of Z1. Only a loss that `counts` has to be exact.
  func loss(scenarios: [Int128], basis: Int128, counts: (Int128) -> Bool) -> Int128 {
    var worst: Int128 = 0
    for (level, row) in [0, 1, 2, 1].enumerated() {
      for interval in 0..<8 {
        let bound = sag - min(scenarios[3 * interval + row], scenarios[3 * interval + 3 + row])
        if bound > worst, counts(bound) { worst = max(worst, min(bound, loss(level, interval, expiry: nil))) }
      }
    }
    guard counts(basis + sag) else { return worst }
    var sum: Int128 = lines.filter(\.isCombo).reduce(0) { $0 - min(0, $1.edge ?? 0) }
    for expiry in Set(lines.flatMap { $0.legs.map(\.expiry) }) {
      sum += max(loss(1, 3, expiry: expiry), loss(1, 4, expiry: expiry))
    }
    return max(worst, min(basis + sag, sum))
  }

  /// STOP-1: within a quarter of the range at unchanged volatility, tomorrow and today.
  func nearbyLoss(scenarios: [Int128], atLeast least: Int128) -> Int128 {
    var worst = least
    for (level, interval) in [(3, 3), (3, 4), (1, 3), (1, 4)] {
      let bound = sag - min(scenarios[3 * interval + 1], scenarios[3 * interval + 4])
      if bound > worst { worst = max(worst, min(bound, loss(level, interval, expiry: nil))) }
    }
    return worst
  }

  private func loss(_ level: Int, _ interval: Int, expiry: Timestamp?) -> Int128 {
    var sums = [Int128](repeating: 0, count: 18)
    for line in lines where expiry == nil || line.legs.contains(where: { $0.expiry == expiry }) {
      var gains = [Int128](repeating: expiry != nil && line.isCombo ? 0 : line.edge ?? 0, count: 18)
      for leg in line.legs where expiry == nil || leg.expiry == expiry {
        let keepsTime = level == 3 && leg.lots < 0 && expiring > (leg.curve.expiresWithinDay ? 1 : 0)
        let values = leg.curve.values(level: keepsTime ? 1 : level, interval: interval, isLong: leg.lots > 0)
        for node in 0..<18 {
          var change = Int128(values[node] - leg.mark)
          if expiry != nil { change = (change * leg.curve.basis - (change < 0 ? 999_999 : 0)) / 1_000_000 }
          gains[node] += leg.lots * change
        }
      }
      for node in 0..<18 { sums[node] += line.edge == nil ? gains[node] : min(0, gains[node]) }
    }
    return Self.loss(of: sums)
  }

  /// Under the better of the two bounds.
  static func loss(of gains: [Int128]) -> Int128 { -max(gains[..<9].min() ?? 0, gains[9...].min() ?? 0) }
}

extension Model {
  /// An order if it has a price.
  func floorLine(_ id: InstrumentID, _ lots: Quantity, price: Price? = nil) -> Floor.Line {
    var line = Floor.Line(legs: [], isCombo: state.combos[id] != nil)
    for leg in legs(id) {
      guard let value = state.values[leg.instrument], let curve = value.curve else { continue }
      line.legs.append((Int128(lots * leg.ratio), leg.instrument.expiry, value.mark, curve))
    }
    if let price {
      line.edge = line.legs.reduce(-Int128(lots) * Int128(price / 1_000)) { $0 + $1.lots * Int128($1.mark) }
    }
    return line
  }

}
