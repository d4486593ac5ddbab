// Candles of an instrument's trades, or of an underlying's index.

package struct CandleDocument: Codable, Sendable {
  /// The start of the interval.
  package let time: TimeText
  package let open: DecimalText
  package let high: DecimalText
  package let low: DecimalText
  package let close: DecimalText
  /// Contracts; 0 for an index.
  package let volume: DecimalText
  /// The sum of price times quantity, in USD.
  package let turnover: DecimalText
  package let trades: Int64

  package init(
    time: String, open: String, high: String, low: String, close: String, volume: String, turnover: String,
    trades: Int64
  ) {
    self.time = time
    self.open = open
    self.high = high
    self.low = low
    self.close = close
    self.volume = volume
    self.turnover = turnover
    self.trades = trades
  }
}

/// It includes every block up to height, and may include later ones.
package struct CandlesDocument: Codable, Sendable {
  package let name: String
  package let interval: String
  package let candles: [CandleDocument]
  /// The cursor of the next, older page; null on the last.
  @Nullable package var next: String?
  package let coverage: CoverageDocument
  package let height: UInt64
  package let stateRoot: HashText
  package let consistency: ConsistencyText

  package init(
    name: String, interval: String, candles: [CandleDocument], next: String?, coverage: CoverageDocument,
    at point: ReadPoint
  ) {
    self.name = name
    self.interval = interval
    self.candles = candles
    self.coverage = coverage
    height = point.height
    stateRoot = point.stateRoot
    consistency = point.consistency
    self.next = next
  }
}
