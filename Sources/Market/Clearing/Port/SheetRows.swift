// MARGIN-6: the forty rows of a private book's sheet, chosen so that they also cover every price between them.
//
// A seat proves forty linear inequalities. The tails and the skew keep their rows, and the other thirty become nodes for tangents
// and chords. A row holds the value of a long lot, and the charge for a short lot makes up the distance to the upper bound.

import Primitives

struct SheetRows {
  /// Nodes across the price range, and the lowest and highest volatility that they stand for.
  private struct Family {
    let nodes: [Price]
    let volatilities: (ValueCurve.Volatilities) -> (long: Int64, short: Int64)
  }

  private static let slots: [Int] = Array(0..<ExpiryMarket.firstTail) + Array(37..<Marks.scenarios)

  private let families: [Family]

  /// Nil without options: futures lose most at the ends of the range.
  init?(for curves: [ValueCurve]) {
    let options = curves.filter { $0.kind != nil }
    guard let first = options.first else { return nil }
    func even(_ count: Int) -> [Price] { (0..<count).map { first.forward($0, of: count - 1) } }
    // Whether a standard deviation is at least a sixteenth of the price range R.
    let isSmooth = options.allSatisfy {
      (Int128($0.volatilities.lowest) * Int128($0.low + $0.high)) >> 52 >= Int128($0.high - $0.low)
    }
    guard isSmooth else {
      let nodes = Self.nodes(from: first.low, to: first.high, through: options.map(\.strike))
      families = [Family(nodes: nodes) { ($0.lowest, $0.up) }]
      return
    }
    families = [
      Family(nodes: even(15)) { ($0.down, $0.down) }, Family(nodes: even(9)) { ($0.tomorrow, $0.unchanged) },
      Family(nodes: even(6)) { ($0.up, $0.up) },
    ]
  }

  /// The ends, the strikes between them, and then the middle of the widest gap until all rows are used.
  private static func nodes(from low: Price, to high: Price, through strikes: [Price]) -> [Price] {
    var nodes = [low] + Set(strikes.filter { low < $0 && $0 < high }).sorted().prefix(slots.count - 2) + [high]
    while nodes.count < slots.count {
      var widest = 1
      for end in 2..<nodes.count where nodes[end] - nodes[end - 1] > nodes[widest] - nodes[widest - 1] { widest = end }
      nodes.insert((nodes[widest - 1] + nodes[widest]) / 2, at: widest)
    }
    return nodes
  }

  func applied(to series: SeriesRisk) -> SeriesRisk {
    guard let curve = series.curve else { return series }
    var (result, first) = (series, 0)
    for family in families {
      let (long, short) = family.volatilities(curve.volatilities)
      let (below, above) = (curve.pricer(long), curve.pricer(short))
      let lines = zip(family.nodes, family.nodes.dropFirst()).map { below.support(from: $0, to: $1) }
      for (node, forward) in family.nodes.enumerated() {
        let least = min(node > 0 ? lines[node - 1].high : .max, node < lines.count ? lines[node].low : .max)
        let (long, short) = (Valuation.perLot(least), Valuation.perLot(above.price(at: forward)))
        // The charge for a long lot is subtracted from the row, so it may absorb the width of the band.
        let value = min(long + series.longCharge, short)
        result.values[Self.slots[first + node]] = value
        result.shortCharge = max(result.shortCharge, short - value)
      }
      first += family.nodes.count
    }
    return result
  }
}

extension TermPrices {
  /// With the rows that seats and the member's share must cover. It prices each series about sixty times.
  public var forSheet: TermPrices {
    guard let rows = SheetRows(for: series.compactMap(\.curve)), !Mutant.has(.sheetIgnoresStrikes) else { return self }
    var prices = self
    prices.series = series.map(rows.applied)
    return prices
  }
}
