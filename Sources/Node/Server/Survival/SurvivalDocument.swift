// The answer of `GET /v1/accounts/{id}/survival` (DSR-9).

package import APIModel
import Clearing
import Glibc
import Primitives
import Survival

/// The chance that an account survives until it can react. Moves are natural logarithms of the price ratio.
package struct SurvivalDocument: Codable, Sendable {
  package struct Figure: Codable, Sendable {
    package struct Underlying: Codable, Sendable {
      package let underlying: String
      @Nullable package var moveUp: DecimalText?
      @Nullable package var moveDown: DecimalText?
      /// The index after `moveUp`.
      @Nullable package var indexUp: DecimalText?
      /// The index after `moveDown`.
      @Nullable package var indexDown: DecimalText?
    }

    /// Equity above the level, in USD; negative if it is below already.
    package let buffer: DecimalText
    /// The nearest log move that exhausts the buffer; null if none does up to +900 %.
    @Nullable package var moveUp: DecimalText?
    /// The same downwards, not positive; null if none does down to -99 %.
    @Nullable package var moveDown: DecimalText?
    /// Of survival, rounded down to twelve places.
    package let probability: DecimalText
    /// The same at three times the volatility, after the worse volatility shock.
    package let stressed: DecimalText
    /// The moves that exhaust each underlying's share of the buffer.
    package let underlyings: [Underlying]
  }

  package struct Market: Codable, Sendable {
    package let underlying: String
    package let index: DecimalText
    /// The larger of implied and realised, annualised.
    package let volatility: DecimalText
    package let priceAgeMilliseconds: Int64
  }

  package struct Latency: Codable, Sendable {
    /// The last day's probes; else the node's latest orders; else one second.
    /// - Values: probes, orders, assumed
    package let source: String
    package let samples: Int
    package let p50Milliseconds: Double
    package let maxMilliseconds: Double
  }

  package let account: HashText
  package let reactionMilliseconds: Int64
  /// Equity stays at or above the maintenance margin until a hedge is final.
  @Nullable package var hedge: Figure?
  /// Equity stays at or above zero until a liquidation has run all its stages.
  @Nullable package var liquidation: Figure?
  /// Why a figure is null: stale prices, or a network that does not liquidate.
  @Nullable package var reason: String?
  /// Empty if prices are stale or cannot hurt the account.
  package var markets: [Market] = []
  package let latency: Latency
  package let height: UInt64
  package let stateRoot: HashText
  package let consistency: ConsistencyText

  init(
    _ result: Result<SurvivalEstimate, StalePrices>, account: AccountID, reaction: Int64, latency: SurvivalLatency,
    at point: ReadPoint, underlyings: [UnderlyingTerms]
  ) {
    self.account = account.hex
    reactionMilliseconds = reaction / Duration64.millisecond
    self.latency = Latency(
      source: latency.source.rawValue, samples: latency.source == .assumed ? 0 : latency.waits.count,
      p50Milliseconds: Double(latency.waits.median / 1_000) / 1_000,
      maxMilliseconds: Double(latency.waits.longest / 1_000) / 1_000)
    (height, stateRoot, consistency) = (point.height, point.stateRoot, point.consistency)
    switch result {
    case .failure(let stale):
      let symbols: String = stale.underlyings.map { underlyings[Int($0)].symbol }.joined(separator: ", ")
      reason = "prices of \(symbols) are missing, older than 3 s or in doubt"
    case .success(let estimate):
      hedge = Figure(estimate.hedge, markets: estimate.markets, underlyings: underlyings)
      liquidation = estimate.liquidation.map { Figure($0, markets: estimate.markets, underlyings: underlyings) }
      reason = liquidation == nil ? "this network does not liquidate accounts" : nil
      markets = estimate.markets.map { market in
        Market(
          underlying: underlyings[Int(market.underlying)].symbol, index: Decimal.format(market.index, scale: 6),
          volatility: millionths(market.volatility), priceAgeMilliseconds: market.priceAge / Duration64.millisecond)
      }
    }
  }
}

extension SurvivalDocument.Figure {
  fileprivate init(_ figure: SurvivalFigure, markets: [SurvivalEstimate.Market], underlyings: [UnderlyingTerms]) {
    func survival(_ failure: Double) -> String {
      Decimal.format(SurvivalFigure.survival(failing: failure), scale: SurvivalFigure.scale)
    }
    buffer = Decimal.format(figure.buffer, scale: 6)
    probability = survival(figure.failure)
    stressed = survival(figure.stressedFailure)
    self.underlyings = zip(figure.moves, markets).map { moves, market in
      func index(after move: Double) -> String {
        Decimal.format(Int64(exactly: (Double(market.index) * exp(move) / 1_000).rounded()) ?? 0, scale: 3)
      }
      return Underlying(
        underlying: underlyings[Int(moves.underlying)].symbol, moveUp: moves.up.map(millionths),
        moveDown: moves.down.map(millionths), indexUp: moves.up.map(index), indexDown: moves.down.map(index))
    }
    moveUp = figure.moveUp.map(millionths)
    moveDown = figure.moveDown.map(millionths)
  }
}

private func millionths(_ value: Double) -> String {
  Decimal.format(Int64(exactly: (value * 1e6).rounded()) ?? 0, scale: 6)
}
