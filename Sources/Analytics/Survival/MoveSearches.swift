// The searches for a rise and for a fall of one underlying, prepared for the places where a portfolio's buffers can dip.

import Clearing
import Glibc

struct MoveSearches {
  /// The ends of `WhatIf.spotRange` as distances in log price.
  static let limitUp: Double = log1p(Double(WhatIf.spotRange.upperBound) / 1e6)
  static let limitDown: Double = -log1p(Double(WhatIf.spotRange.lowerBound) / 1e6)

  private let searchUp: MoveSearch
  private let searchDown: MoveSearch

  init(_ portfolio: Portfolio, _ exposure: Portfolio.Exposure) {
    let kinks: [MoveSearch.Kink] = Self.kinks(of: portfolio, exposure)
    searchUp = MoveSearch(limit: Self.limitUp, kinks: kinks)
    searchDown = MoveSearch(
      limit: Self.limitDown, kinks: kinks.map { MoveSearch.Kink(distance: -$0.distance, width: $0.width) })
  }

  /// A move in log price as the engine takes it, in parts per million of the price.
  static func spot(of move: Double) -> Int64 { Int64((expm1(move) * 1e6).rounded()) }

  /// The nearest moves in log price after which `left` is negative. `left(0)` is not.
  func nearest(_ left: (Double) throws -> Double) rethrows -> (up: Double?, down: Double?) {
    (try searchUp.nearest(left), try searchDown.nearest { try left(-$0) }.map { -$0 })
  }

  /// Equity has its minima near long strikes. Maintenance margin peaks where one of rule 21's nine spot moves lands on such a
  /// strike, most sharply under the downward volatility shock, which leaves about a quarter.
  private static func kinks(of portfolio: Portfolio, _ exposure: Portfolio.Exposure) -> [MoveSearch.Kink] {
    let scenarios: [Double] = (-4...4).map { log1p(max(-0.99, Double($0) / 4 * Double(exposure.priceRange) / 1e6)) }
    return portfolio.longStrikes(of: exposure).flatMap { strike, forward, totalVolatility in
      let distance: Double = log(Double(strike) / Double(max(1, forward)))
      return scenarios.map { MoveSearch.Kink(distance: distance - $0, width: Double(totalVolatility) * 0x1p-56 / 4) }
    }
  }
}
