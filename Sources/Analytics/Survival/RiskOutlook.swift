// What a move of one underlying's price would do to an account, if volatilities and all other prices stayed as they are.
//
// Example. An account with an equity of 20,000 is long one future at 100,000. Its outlook says that a fall of 18 % sets its
// margin, and that it lacks its initial margin below about 98,830, its maintenance margin below 94,030, and its stop level
// below 84,190. The margins fall with the price, so those are a little lower than the present buffers suggest.
//
// Every figure for today comes from the margin engine, which revalues a copy of the account at each price.

public import Clearing
import Glibc
public import Primitives

public struct RiskOutlook: Sendable {
  /// The levels of margin, from the highest down.
  public enum Level: String, CaseIterable, Sendable { case initial, maintenance, stop }

  /// The nearest prices of the index at which equity falls below a level. A side is nil if no move within
  /// `WhatIf.spotRange` gets there. Both are nil if equity is below the level already.
  public struct Limit: Hashable, Sendable {
    public let level: Level
    public let fall: Price?
    public let rise: Price?
    public fileprivate(set) var isBreached: Bool = false
  }

  /// The account's cash and marked positions at one price of the index.
  public struct Point: Hashable, Sendable {
    public let price: Price
    public let value: Amount
  }

  /// The curves have this many equal steps on either side of the index.
  private static let stepsEachWay: Int64 = 12
  /// They reach this far, in 1e-6, or to the end of the price range if that is further.
  private static let reachMin: Int64 = 300_000

  public let underlying: UnderlyingID
  public let index: Price
  /// Nil if no scenario loses, and for a fully collateralised account.
  public let scenario: MarginScenario?
  /// A level that the protocol version in force does not have is left out.
  public let limits: [Limit]
  /// Ascending by price.
  public let today: [Point]
  /// The first expiry of the positions, or nil if there are only orders and perpetuals.
  public let expiry: Timestamp?
  /// The value at that expiry, if the index goes to each price and stays there. Later contracts keep their present volatilities and their present premium over the first
  /// forward. The points include the strikes at which the line bends.
  public let atExpiry: [Point]

  /// One for each underlying in which the account has positions or orders, and which has an index price. Each takes about
  /// 100 to 300 revaluations of the positions in it.
  ///
  /// - Parameter pause: Is called before each price that is tried, so that the caller can give way to more urgent work, or
  ///   give up by throwing.
  public static func all(of portfolio: Portfolio, pause: () throws -> Void) rethrows -> [RiskOutlook] {
    let positions = portfolio.greeks.positions
    return try portfolio.underlyings.filter { $0.index > 0 }.map { exposure in
      let held = positions.filter { $0.greeks.instrument.underlying == exposure.underlying }
      return try RiskOutlook(portfolio, exposure, held, pause: pause)
    }
  }

  private init(
    _ portfolio: Portfolio, _ exposure: Portfolio.Exposure, _ positions: [AccountGreeks.Position],
    pause: () throws -> Void
  ) rethrows {
    var moved = MovedPortfolio(portfolio, exposure)
    underlying = exposure.underlying
    index = exposure.index
    scenario = moved.scenario()

    let searches = MoveSearches(portfolio, exposure)
    let levelsNow = moved.levels(afterSpot: 0)
    limits = try Level.allCases.compactMap { level in
      guard let buffer = levelsNow.buffer(above: level) else { return nil }
      guard buffer >= 0 else { return Limit(level: level, fall: nil, rise: nil, isBreached: true) }
      let moves = try searches.nearest { move in
        try pause()
        return moved.bufferMin(above: level, afterSpot: MoveSearches.spot(of: move))
      }
      func price(after move: Double) -> Price { Self.price(exposure.index, afterSpot: MoveSearches.spot(of: move)) }
      return Limit(level: level, fall: moves.down.map(price), rise: moves.up.map(price))
    }

    let reach = min(-WhatIf.spotRange.lowerBound, max(Self.reachMin, exposure.priceRange))
    today = try (-Self.stepsEachWay...Self.stepsEachWay).map { step in
      try pause()
      let spot = reach * step / Self.stepsEachWay
      return Point(price: Self.price(exposure.index, afterSpot: spot), value: moved.bounds(afterSpot: spot).value)
    }

    let payoff = ExpiryPayoff(positions, index: exposure.index, valueNow: moved.bounds(afterSpot: 0).value)
    expiry = payoff?.expiry
    atExpiry = try payoff?.points(atAndBetween: today.map(\.price), pause: pause) ?? []
  }

  private static func price(_ index: Price, afterSpot spot: Int64) -> Price {
    Price(clamping: Int128(index) * Int128(1_000_000 + spot) / 1_000_000)
  }
}

/// A portfolio after moves of one underlying. It remembers the engine's answers, which serve all three levels.
private struct MovedPortfolio {
  private var portfolio: Portfolio
  private let exposure: Portfolio.Exposure
  private var knownBounds: [Int64: (value: Amount, excessMin: Amount)] = [:]
  private var knownLevels: [Int64: Portfolio.Levels] = [:]

  init(_ portfolio: Portfolio, _ exposure: Portfolio.Exposure) {
    self.portfolio = portfolio
    self.exposure = exposure
  }

  mutating func scenario() -> MarginScenario? { portfolio.scenario(of: exposure) }

  mutating func bounds(afterSpot spot: Int64) -> (value: Amount, excessMin: Amount) {
    let bounds = knownBounds[spot] ?? portfolio.bounds(of: exposure, spot: spot)
    knownBounds[spot] = bounds
    return bounds
  }

  mutating func levels(afterSpot spot: Int64) -> Portfolio.Levels {
    let levels = knownLevels[spot] ?? portfolio.levels(of: exposure, spot: spot)
    knownLevels[spot] = levels
    return levels
  }

  /// At most the equity above a level, and with the same sign. An account that clearly covers its initial margin covers the
  /// lower levels too, so at most prices the exact margins are not needed.
  mutating func bufferMin(above level: RiskOutlook.Level, afterSpot spot: Int64) -> Double {
    let excessMin = bounds(afterSpot: spot).excessMin
    return excessMin >= 0 ? Double(excessMin) : levels(afterSpot: spot).buffer(above: level) ?? 0
  }
}

extension Portfolio.Levels {
  /// Nil for a level that the protocol version in force does not have.
  public func amount(of level: RiskOutlook.Level) -> Amount? {
    switch level {
    case .initial: initial
    case .maintenance: maintenance
    case .stop: stop
    }
  }

  fileprivate func buffer(above level: RiskOutlook.Level) -> Double? {
    amount(of: level).map { Double(equity) - Double($0) }
  }
}
