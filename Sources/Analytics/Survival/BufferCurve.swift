// What an account has left above a level as one underlying moves, according to the margin engine.

import Clearing
import Glibc
import Primitives

/// What equity must not fall below.
enum Level {
  case maintenance, zero

  func buffer(equity: Amount, maintenance: Amount) -> Double {
    Double(equity) - (self == .maintenance ? Double(maintenance) : 0)
  }
}

/// One underlying of a portfolio at fixed volatilities. It remembers the engine's answers, which serve both levels.
final class BufferCurve {
  /// The ends of `WhatIf.spotRange` as distances in log price.
  static let limitUp: Double = log1p(Double(WhatIf.spotRange.upperBound) / 1e6)
  static let limitDown: Double = -log1p(Double(WhatIf.spotRange.lowerBound) / 1e6)

  private let exposure: Portfolio.Exposure
  private var portfolio: Portfolio
  private var known: [Int64: Portfolio.Standing] = [:]
  private let searchUp: MoveSearch
  private let searchDown: MoveSearch

  init(_ portfolio: Portfolio, _ exposure: Portfolio.Exposure) {
    self.portfolio = portfolio
    self.exposure = exposure
    let kinks: [MoveSearch.Kink] = Self.kinks(of: portfolio, exposure)
    searchUp = MoveSearch(limit: Self.limitUp, kinks: kinks)
    searchDown = MoveSearch(
      limit: Self.limitDown, kinks: kinks.map { MoveSearch.Kink(distance: -$0.distance, width: $0.width) })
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

  func standing(after move: Double = 0) -> Portfolio.Standing {
    let spot: Int64 = Int64((expm1(move) * 1e6).rounded())
    if let standing = known[spot] { return standing }
    let standing: Portfolio.Standing = portfolio.standing(of: exposure, spot: spot)
    known[spot] = standing
    return standing
  }

  /// This underlying's contribution to the account's buffer.
  func contribution(to level: Level, after move: Double = 0) -> Double {
    let standing: Portfolio.Standing = standing(after: move)
    return level.buffer(equity: standing.value, maintenance: standing.maintenance)
  }

  /// The nearest moves that lose more than `allowance`, which is not negative.
  func moves(exhausting allowance: Double, above level: Level) -> SurvivalFigure.Moves {
    let floor: Double = contribution(to: level) - allowance
    return SurvivalFigure.Moves(
      underlying: exposure.underlying, up: searchUp.nearest { contribution(to: level, after: $0) - floor },
      down: searchDown.nearest { contribution(to: level, after: -$0) - floor }.map { -$0 })
  }
}
