// What an account has left above a level as one underlying moves, according to the margin engine.

import Clearing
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
  private let exposure: Portfolio.Exposure
  private var portfolio: Portfolio
  private var known: [Int64: Portfolio.Standing] = [:]
  private let searches: MoveSearches

  init(_ portfolio: Portfolio, _ exposure: Portfolio.Exposure) {
    self.portfolio = portfolio
    self.exposure = exposure
    searches = MoveSearches(portfolio, exposure)
  }

  func standing(after move: Double = 0) -> Portfolio.Standing {
    let spot: Int64 = MoveSearches.spot(of: move)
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
    let nearest = searches.nearest { contribution(to: level, after: $0) - floor }
    return SurvivalFigure.Moves(underlying: exposure.underlying, up: nearest.up, down: nearest.down)
  }
}
