// DSR-9: combines the moves that exhaust a buffer with the time that the network takes. See docs/spec/market/survival.md.

public import Clearing
public import Primitives

extension SurvivalEstimate {
  /// The longest reaction time. The estimate ignores time decay, which matters over longer spans.
  public static let reactionMax: Int64 = Duration64.hour

  /// Revalues the portfolio a few hundred times for each underlying, so it does not belong on a node's event loop.
  ///
  /// - Parameters:
  ///   - reaction: nanoseconds from seeing a price to sending a hedge, limited to `reactionMax`.
  ///   - now: real time. Block time stands still while the network does, and cannot tell the age of a price.
  public init(_ portfolio: Portfolio, waits: WaitDistribution, reaction: Int64, now: Timestamp) throws(StalePrices) {
    let model: SurvivalModel = try SurvivalModel(portfolio, waits: waits, reaction: reaction, now: now)
    self.init(
      markets: model.markets, hedge: model.figure(above: .maintenance),
      liquidation: portfolio.terms.liquidation.isOn ? model.figure(above: .zero) : nil)
  }
}

private struct SurvivalModel {
  private struct Risk {
    let market: SurvivalEstimate.Market
    /// What remains of LIQ-2's grace after an earlier outage, in nanoseconds.
    let graceLeft: Int64
    let curve: BufferCurve
    /// After each of rule 21's volatility shocks.
    let shifted: [BufferCurve]
  }

  private static let stressFactor: Double = 3
  private static let year: Double = Double(365 * Duration64.day)

  private let portfolio: Portfolio
  private let waits: WaitDistribution
  private let reaction: Int64
  private let risks: [Risk]
  /// Each underlying's part of a buffer. They sum to one.
  private let shares: [Double]

  var markets: [SurvivalEstimate.Market] { risks.map(\.market) }

  init(_ portfolio: Portfolio, waits: WaitDistribution, reaction: Int64, now: Timestamp) throws(StalePrices) {
    let now: Timestamp = max(now, portfolio.timestamp)
    func age(_ exposure: Portfolio.Exposure) -> Int64 { exposure.pricedAt.flatMap(now.subtracting) ?? .max }
    let stale: [UnderlyingID] = portfolio.exposures.filter { age($0) > Limits.freshFor }.map(\.underlying)
    guard stale.isEmpty else { throw StalePrices(underlyings: stale) }
    self.portfolio = portfolio
    self.waits = waits
    self.reaction = min(max(0, reaction), SurvivalEstimate.reactionMax)
    risks = portfolio.exposures.map { exposure in
      Risk(
        market: SurvivalEstimate.Market(
          underlying: exposure.underlying, index: exposure.index, volatility: Self.volatility(of: exposure),
          priceAge: max(0, age(exposure))),
        graceLeft: max(0, exposure.graceUntil?.subtracting(now) ?? 0), curve: BufferCurve(portfolio, exposure),
        shifted: Portfolio.VolatilityShift.allCases.map { BufferCurve(portfolio.shifted($0, of: exposure), exposure) })
    }
    // Without a floor, an underlying with almost no margin would fail at its first rounding error.
    let margins: [Double] = risks.map { Double($0.curve.standing().maintenance) }
    let least: Double = max(1, margins.reduce(0, +) / 100)
    let total: Double = margins.reduce(0) { $0 + max($1, least) }
    shares = margins.map { max($0, least) / total }
  }

  /// The larger of implied and realised. With neither, the volatility that the price range is meant for.
  private static func volatility(of exposure: Portfolio.Exposure) -> Double {
    let implied: Double? = exposure.impliedVolatility.map { Double($0) / 1e6 }
    let realised: Double? = exposure.dailyVariance.map { (Double(max(0, $0)) / 1e12 * 365).squareRoot() }
    let assumed: Double = Double(RangeRecord.dailyMove(for: exposure.priceRange)) / 1e6 * Double(365).squareRoot()
    return max(0.01, [implied, realised].compactMap { $0 }.max() ?? assumed)
  }

  func figure(above level: Level) -> SurvivalFigure {
    let buffer: Amount = Int64(
      clamping: Int128(portfolio.equity) - Int128(level == .maintenance ? portfolio.maintenance : 0))
    guard buffer >= 0 else {
      let moves: [SurvivalFigure.Moves] = markets.map {
        SurvivalFigure.Moves(underlying: $0.underlying, up: 0, down: 0)
      }
      return SurvivalFigure(buffer: buffer, moves: moves, failure: 1, stressedFailure: 1)
    }
    let moves: [SurvivalFigure.Moves] = moves(exhausting: Double(buffer), above: level, on: risks.map(\.curve))
    let failure: Double = failure(moves, above: level, volatilityFactor: 1)
    return SurvivalFigure(
      buffer: buffer, moves: moves, failure: failure,
      stressedFailure: max(failure, stressedFailure(of: Double(buffer), above: level)))
  }

  private func stressedFailure(of buffer: Double, above level: Level) -> Double {
    var buffer: Double = buffer
    var curves: [BufferCurve] = []
    for risk in risks {
      var worst: BufferCurve = risk.curve
      for curve in risk.shifted where curve.contribution(to: level) < worst.contribution(to: level) { worst = curve }
      buffer += worst.contribution(to: level) - risk.curve.contribution(to: level)
      curves.append(worst)
    }
    guard buffer >= 0 else { return 1 }
    let moves: [SurvivalFigure.Moves] = moves(exhausting: buffer, above: level, on: curves)
    return failure(moves, above: level, volatilityFactor: Self.stressFactor)
  }

  private func moves(exhausting buffer: Double, above level: Level, on curves: [BufferCurve]) -> [SurvivalFigure.Moves]
  {
    zip(curves, shares).map { curve, share in curve.moves(exhausting: buffer * share, above: level) }
  }

  /// Where the search found no move, the end of its range counts as one: nothing is known beyond it.
  private func failure(_ moves: [SurvivalFigure.Moves], above level: Level, volatilityFactor: Double) -> Double {
    let yearsPerNanosecond: Double = Double(portfolio.genesis.clockRate) / Self.year
    var sum: Double = 0
    for bucket in waits.buckets {
      var touches: Double = 0
      for (risk, moves) in zip(risks, moves) {
        let years: Double = max(1, horizon(of: risk, above: level, waiting: bucket)) * yearsPerNanosecond
        let deviation: Double = volatilityFactor * risk.market.volatility * years.squareRoot()
        touches += 2 * StudentTail.probability(above: (moves.up ?? MoveSearches.limitUp) / deviation)
        touches += 2 * StudentTail.probability(above: (moves.down.map { -$0 } ?? MoveSearches.limitDown) / deviation)
      }
      sum += min(1, touches) * Double(bucket.count)
    }
    return sum / Double(waits.count)
  }

  /// Nanoseconds of real time from the last price until the hedge or the liquidation is final.
  private func horizon(of risk: Risk, above level: Level, waiting bucket: WaitDistribution.Bucket) -> Double {
    let hedge: Double = Double(risk.market.priceAge + reaction) + bucket.mean
    guard level == .zero else { return hedge }
    let terms: LiquidationParameters = portfolio.terms.liquidation
    let turns: Int64 = terms.bookTurns + terms.auctionTurns + terms.lastTurns
    let isOutage: Bool = bucket.longest > Limits.cancelOnlyAfter - risk.market.priceAge
    return hedge + Double(turns * Limits.roundLength) + Double(isOutage ? terms.grace : risk.graceLeft)
  }
}
