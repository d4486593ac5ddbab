// The answer of `GET /v1/accounts/{id}/survival` (DSR-9).

import APIModel
import Clearing
import Glibc
import Primitives
import Survival

/// Amounts, probabilities and moves are decimal strings. Moves are natural logarithms of the price ratio.
struct SurvivalDocument: Encodable, Sendable {
  struct Figure: Codable, Sendable {
    struct Underlying: Codable, Sendable {
      let underlying: String
      @Nullable var moveUp: String?
      @Nullable var moveDown: String?
      /// The index after each move.
      @Nullable var indexUp: String?
      @Nullable var indexDown: String?
    }

    let buffer: String
    @Nullable var moveUp: String?
    @Nullable var moveDown: String?
    /// Of survival, rounded down.
    let probability: String
    let stressed: String
    let underlyings: [Underlying]
  }

  struct Market: Encodable, Sendable {
    let underlying: String
    let index: String
    let volatility: String
    let priceAgeMilliseconds: Int64
  }

  struct Latency: Encodable, Sendable {
    let source: String
    let samples: Int
    let p50Milliseconds: Double
    let maxMilliseconds: Double
  }

  let account: String
  let reactionMilliseconds: Int64
  @Nullable var hedge: Figure?
  @Nullable var liquidation: Figure?
  /// Why a figure is null.
  @Nullable var reason: String?
  var markets: [Market] = []
  let latency: Latency
  let height: UInt64
  let stateRoot: String
  let consistency: String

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
