// What the history keeps of the market as a whole: trades, candles and settlement prices.

public import ClearingModel
public import Primitives
public import Wire

/// What a candle is made of.
public enum PriceSeries: Hashable, Sendable {
  case trades(InstrumentID)
  case index(UnderlyingID)
}

/// The prices of one period. Its sums saturate.
public struct Candle: Hashable, Sendable {
  /// The start of the period.
  public var time: Timestamp
  public var open: Price
  public var high: Price
  public var low: Price
  public var close: Price
  /// Zero for an index, as are `turnover` and `trades`.
  public var volume: Quantity = 0
  public var turnover: Amount = 0
  public var trades: Int64 = 0

  /// Extends it by a later period.
  mutating func append(_ later: Candle) {
    (high, low, close) = (max(high, later.high), min(low, later.low), later.close)
    volume = volume.saturatingAdding(later.volume)
    turnover = turnover.saturatingAdding(later.turnover)
    trades = trades.saturatingAdding(later.trades)
  }

  /// This one after `earlier`, in a period that starts at `start`.
  func following(_ earlier: Candle?, from start: Timestamp) -> Candle {
    var joined = earlier ?? self
    if earlier != nil { joined.append(self) }
    joined.time = start
    return joined
  }
}

extension Candle {
  init(_ price: Price, at time: Timestamp) { self.init(time: time, open: price, high: price, low: price, close: price) }

  init(trading quantity: Quantity, for price: Price, at time: Timestamp) {
    self.init(price, at: time)
    (volume, trades) = (quantity, 1)
    turnover = Amount(clamping: Int128(price / Limits.pricePerLot) * Int128(quantity))
  }
}

/// The length of a candle. Periods are aligned to midnight UTC.
public enum CandleInterval: String, CaseIterable, Sendable {
  case minute = "1m"
  case fiveMinutes = "5m"
  case quarterHour = "15m"
  case halfHour = "30m"
  case hour = "1h"
  case fourHours = "4h"
  case day = "1d"

  var minutes: Int64 {
    switch self {
    case .minute: 1
    case .fiveMinutes: 5
    case .quarterHour: 15
    case .halfHour: 30
    case .hour: 60
    case .fourHours: 240
    case .day: 1_440
    }
  }

  var span: Int64 { minutes * Duration64.minute }
  /// Only minutes and hours are saved.
  var saved: CandleInterval { minutes < 60 ? .minute : .hour }

  /// The start of the period that contains `time`. No block is older than 1970.
  func start(of time: Timestamp) -> Timestamp { max(0, time) / span * span }
}

/// The price at which one expiry of an underlying was settled.
public struct SettlementPrice: Hashable, Sendable {
  public var expiry: Timestamp
  public var price: Price
  /// How many were paid out.
  public var positions: UInt32
  public var height: Height
  public var time: Timestamp
}

extension EventKind {
  /// Its trades in execution order, legs included.
  public func trades(height: Height, time: Timestamp) -> [TradeView] {
    func view(_ trade: TradeEvent, combo: InstrumentID? = nil) -> TradeView {
      TradeView(
        trade: trade.trade, height: height, timestamp: time, instrument: trade.instrument, price: trade.price,
        quantity: trade.quantity, takerSide: trade.takerSide, combo: combo)
    }
    return switch self {
    case .trade(let trade): [view(trade)]
    case .comboTrade(let trade): trade.legs.map { view($0, combo: trade.combo) }
    case .negotiatedTrade(let trade): trade.trades.map { view($0) }
    default: []
    }
  }
}

struct SavedTrade: WireCodable {
  let view: TradeView

  init(_ view: TradeView) { self.view = view }

  func encode(to writer: inout WireWriter) {
    writer.write(view.trade)
    writer.write(view.height)
    writer.write(view.timestamp)
    writer.write(view.instrument)
    writer.write(view.price)
    writer.write(view.quantity)
    writer.write(view.takerSide)
    writer.write(view.combo)
  }

  init(from reader: inout WireReader) throws(WireError) {
    view = TradeView(
      trade: try reader.read(), height: try reader.read(), timestamp: try reader.read(),
      instrument: try InstrumentID(from: &reader), price: try reader.read(), quantity: try reader.read(),
      takerSide: try Side(from: &reader), combo: try reader.readOptional())
  }
}

extension Candle: WireCodable {
  public func encode(to writer: inout WireWriter) {
    for value in [time, open, high, low, close, volume, turnover, trades] { writer.write(value) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      time: try reader.read(), open: try reader.read(), high: try reader.read(), low: try reader.read(),
      close: try reader.read(), volume: try reader.read(), turnover: try reader.read(), trades: try reader.read())
  }
}

extension SettlementPrice: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(expiry)
    writer.write(price)
    writer.write(positions)
    writer.write(height)
    writer.write(time)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      expiry: try reader.read(), price: try reader.read(), positions: try reader.read(), height: try reader.read(),
      time: try reader.read())
  }
}
