// The JSON documents of past trades, candles, the ticker, funding and settlement prices.

package import APIModel
import Clearing
import History
import Primitives

package struct TradesDocument: Codable, Sendable {
  package let trades: [TradeDocument]
  /// The cursor of the next, older page; null on the last. A page can be short or empty and still have one.
  @Nullable package var next: String?
  /// Only on a page from the history index.
  package let coverage: CoverageDocument?
  package let height: UInt64
  package let stateRoot: HashText
  package let consistency: ConsistencyText
}

extension CandleDocument {
  init(_ candle: Candle) {
    self.init(
      time: ISO8601.format(candle.time), open: money(candle.open), high: money(candle.high), low: money(candle.low),
      close: money(candle.close), volume: lots(candle.volume), turnover: money(candle.turnover), trades: candle.trades)
  }
}

extension FundingHourDocument {
  init(_ hour: FundingHour) {
    self.init(
      time: ISO8601.format(hour.time), total: money(hour.total.perContract), amount: money(hour.amount),
      markPrice: money(hour.mark), rate: Decimal.format(hour.ratePpt, scale: 12))
  }
}

/// It includes every block up to height, and may include later ones.
package struct TickerDocument: Codable, Sendable {
  package let name: String
  /// The first whole minute of the 24 hours.
  package let from: TimeText
  /// The time of the latest block.
  package let time: TimeText
  /// Null without a trade or price in the period, as are high, low and change.
  @Nullable package var open: DecimalText?
  @Nullable package var high: DecimalText?
  @Nullable package var low: DecimalText?
  /// The latest price, however old.
  @Nullable package var last: DecimalText?
  /// last minus open.
  @Nullable package var change: DecimalText?
  /// Contracts; 0 for an index.
  package let volume: DecimalText
  /// The sum of price times quantity, in USD.
  package let turnover: DecimalText
  package let trades: Int64
  /// Null unless it is a listed instrument, as are `bestAsk` and `markPrice`. A combo's includes what its legs' books offer.
  @Nullable package var bestBid: DecimalText?
  @Nullable package var bestAsk: DecimalText?
  @Nullable package var markPrice: DecimalText?
  /// The contracts shown at the best bid; absent without one.
  package let bestBidQuantity: DecimalText?
  /// The contracts shown at the best ask; absent without one.
  package let bestAskQuantity: DecimalText?
  /// The implied volatility of an option's best bid, as a fraction; absent if no volatility gives that price.
  package let bidVolatility: DecimalText?
  /// The same for the best ask.
  package let askVolatility: DecimalText?
  /// Only for a listed perpetual: its rate in `/v1/funding`.
  package var fundingRate: DecimalText?
  package let coverage: CoverageDocument
  package let height: UInt64
  package let stateRoot: HashText
  package let consistency: ConsistencyText
}

package struct SettlementPriceDocument: Codable, Sendable {
  /// For a perpetual, the time at which it was settled.
  package let expiry: TimeText
  /// Of the underlying.
  package let price: DecimalText
  /// How many positions were paid out.
  package let positions: UInt32
  package let height: UInt64
  /// The time of that block.
  package let time: TimeText

  init(_ settled: SettlementPrice) {
    (expiry, price, positions) = (ISO8601.format(settled.expiry), money(settled.price), settled.positions)
    (height, time) = (settled.height, ISO8601.format(settled.time))
  }
}

/// It includes every block up to height, and may include later ones.
package struct SettlementsDocument: Codable, Sendable {
  package let underlying: String
  package let settlements: [SettlementPriceDocument]
  /// The cursor of the next, older page; null on the last.
  @Nullable package var next: String?
  package let coverage: CoverageDocument
  package let height: UInt64
  package let stateRoot: HashText
  package let consistency: ConsistencyText
}
