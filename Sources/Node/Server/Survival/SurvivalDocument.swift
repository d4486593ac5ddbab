// The answer of `GET /v1/accounts/{id}/survival` (DSR-9).

package import APIModel
import Clearing
import Glibc
import Primitives
import Survival

/// Amounts, probabilities and moves are decimal strings. Moves are natural logarithms of the price ratio.
package struct SurvivalDocument: Codable, Sendable {
  package struct Figure: Codable, Sendable {
    package struct Underlying: Codable, Sendable {
      package let underlying: String
      @Nullable package var moveUp: String?
      @Nullable package var moveDown: String?
      /// The index after each move.
      @Nullable package var indexUp: String?
      @Nullable package var indexDown: String?
    }

    package let buffer: String
    @Nullable package var moveUp: String?
    @Nullable package var moveDown: String?
    /// Of survival, rounded down.
    package let probability: String
    package let stressed: String
    package let underlyings: [Underlying]
  }

  package struct Market: Codable, Sendable {
    package let underlying: String
    package let index: String
    package let volatility: String
    package let priceAgeMilliseconds: Int64
  }

  package struct Latency: Codable, Sendable {
    package let source: String
    package let samples: Int
    package let p50Milliseconds: Double
    package let maxMilliseconds: Double
  }

  package let account: String
  package let reactionMilliseconds: Int64
  @Nullable package var hedge: Figure?
  @Nullable package var liquidation: Figure?
  /// Why a figure is null.
  @Nullable package var reason: String?
  package var markets: [Market] = []
  package let latency: Latency
  package let height: UInt64
  package let stateRoot: String
  package let consistency: String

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
