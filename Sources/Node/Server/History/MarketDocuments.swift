// The JSON documents of past trades, candles, the ticker and settlement prices.

package import APIModel
import History
import Primitives

package struct TradesDocument: Codable, Sendable {
  package let trades: [TradeDocument]
  @Nullable package var next: String?
  /// Only on a page from the index.
  package let coverage: CoverageDocument?
  package let height: UInt64
  package let stateRoot: String
  package let consistency: String
}

package struct CandleDocument: Codable, Sendable {
  package let time: String
  package let open: String
  package let high: String
  package let low: String
  package let close: String
  package let volume: String
  package let turnover: String
  package let trades: Int64

  init(_ candle: Candle) {
    (open, high, low, close) = (money(candle.open), money(candle.high), money(candle.low), money(candle.close))
    (volume, turnover, trades) = (lots(candle.volume), money(candle.turnover), candle.trades)
    time = ISO8601.format(candle.time)
  }
}

package struct CandlesDocument: Codable, Sendable {
  package let name: String
  package let interval: String
  package let candles: [CandleDocument]
  @Nullable package var next: String?
  package let coverage: CoverageDocument
  package let height: UInt64
  package let stateRoot: String
  package let consistency: String
}

package struct TickerDocument: Codable, Sendable {
  package let name: String
  package let from: String
  package let time: String
  @Nullable package var open: String?
  @Nullable package var high: String?
  @Nullable package var low: String?
  @Nullable package var last: String?
  @Nullable package var change: String?
  package let volume: String
  package let turnover: String
  package let trades: Int64
  @Nullable package var bestBid: String?
  @Nullable package var bestAsk: String?
  @Nullable package var markPrice: String?
  package let coverage: CoverageDocument
  package let height: UInt64
  package let stateRoot: String
  package let consistency: String
}

package struct SettlementPriceDocument: Codable, Sendable {
  package let expiry: String
  package let price: String
  package let positions: UInt32
  package let height: UInt64
  package let time: String

  init(_ settled: SettlementPrice) {
    (expiry, price, positions) = (ISO8601.format(settled.expiry), money(settled.price), settled.positions)
    (height, time) = (settled.height, ISO8601.format(settled.time))
  }
}

package struct SettlementsDocument: Codable, Sendable {
  package let underlying: String
  package let settlements: [SettlementPriceDocument]
  @Nullable package var next: String?
  package let coverage: CoverageDocument
  package let height: UInt64
  package let stateRoot: String
  package let consistency: String
}
