// The JSON documents of past trades, candles, the ticker and settlement prices.

import APIModel
import History
import Primitives

struct TradesDocument: Encodable, Sendable {
  let trades: [TradeDocument]
  @Nullable var next: String?
  /// Only on a page from the index.
  let coverage: CoverageDocument?
  let height: UInt64
  let stateRoot: String
  let consistency: String
}

struct CandleDocument: Encodable, Sendable {
  let time: String
  let open: String
  let high: String
  let low: String
  let close: String
  let volume: String
  let turnover: String
  let trades: Int64

  init(_ candle: Candle) {
    (open, high, low, close) = (money(candle.open), money(candle.high), money(candle.low), money(candle.close))
    (volume, turnover, trades) = (lots(candle.volume), money(candle.turnover), candle.trades)
    time = ISO8601.format(candle.time)
  }
}

struct CandlesDocument: Encodable, Sendable {
  let name: String
  let interval: String
  let candles: [CandleDocument]
  @Nullable var next: String?
  let coverage: CoverageDocument
  let height: UInt64
  let stateRoot: String
  let consistency: String
}

struct TickerDocument: Encodable, Sendable {
  let name: String
  let from: String
  let time: String
  @Nullable var open: String?
  @Nullable var high: String?
  @Nullable var low: String?
  @Nullable var last: String?
  @Nullable var change: String?
  let volume: String
  let turnover: String
  let trades: Int64
  @Nullable var bestBid: String?
  @Nullable var bestAsk: String?
  @Nullable var markPrice: String?
  let coverage: CoverageDocument
  let height: UInt64
  let stateRoot: String
  let consistency: String
}

struct SettlementPriceDocument: Encodable, Sendable {
  let expiry: String
  let price: String
  let positions: UInt32
  let height: UInt64
  let time: String

  init(_ settled: SettlementPrice) {
    (expiry, price, positions) = (ISO8601.format(settled.expiry), money(settled.price), settled.positions)
    (height, time) = (settled.height, ISO8601.format(settled.time))
  }
}

struct SettlementsDocument: Encodable, Sendable {
  let underlying: String
  let settlements: [SettlementPriceDocument]
  @Nullable var next: String?
  let coverage: CoverageDocument
  let height: UInt64
  let stateRoot: String
  let consistency: String
}
