// Writes market data straight from the engine's values, as `DocumentWriter` does for receipts and accounts. The bytes equal
// those of the `Codable` documents with sorted keys; `DocumentWriterTests` compares the two.
//
// With `JSONEncoder` for books and instruments, an observer with 50 subscribers needs 20 % more processor time, and a cancel
// through it takes 10 % longer (`novation-lab bench venue`, medians of three alternating rounds). Lists of instruments are
// cached and gain nothing, but each new stream's snapshot of them is written afresh.

public import ClearingModel
import Platform
import Pricing
public import Primitives

public struct MarketDataWriter: ~Copyable {
  public typealias Level = (price: Price, quantity: Quantity)

  public var underlyings: [UnderlyingTerms] {
    get { names.underlyings }
    set { names.underlyings = newValue }
  }
  private var json: JSONBuffer = JSONBuffer()
  private var names: InstrumentNames
  /// The latest expiry that was written. Neighbours in a list mostly share it.
  private var expiry: (time: Timestamp, text: String) = (0, ISO8601.format(0))

  public init(underlyings: [UnderlyingTerms]) { names = InstrumentNames(underlyings: underlyings) }

  /// The data of the stream events `book` and, without a sequence, `bookSnapshot`.
  public mutating func book(_ id: InstrumentID, height: Height, sequence: UInt64?, bids: [Level], asks: [Level])
    -> [UInt8]
  {
    json.removeAll()
    json.open("{")
    append("asks", asks)
    append("bids", bids)
    json.key("height")
    json.number(height)
    json.key("instrument")
    json.literal(encoded: names.quoted(id))
    if let sequence {
      json.key("sequence")
      json.number(sequence)
    }
    json.close("}")
    return Array(json.bytes)
  }

  private mutating func append(_ key: StaticString, _ levels: [Level]) {
    json.key(key)
    json.open("[")
    for level in levels {
      json.open("{")
      json.key("price")
      json.money(level.price)
      json.key("quantity")
      json.lots(level.quantity)
      json.close("}")
    }
    json.close("]")
  }

  /// An `OrderBookDocument` of the orders that these events left.
  public mutating func orders(_ id: InstrumentID, _ events: [BookEvent]) -> [UInt8] {
    json.removeAll()
    json.open("{")
    for side in [Side.sell, .buy] {
      if side == .sell { json.key("asks") } else { json.key("bids") }
      json.open("[")
      for event in events where event.side == side {
        json.open("{")
        json.key("order")
        json.identifier(event.order)
        json.key("price")
        json.money(event.price)
        json.key("priority")
        json.number(event.priority)
        json.key("quantity")
        json.lots(event.shown)
        json.close("}")
      }
      json.close("]")
    }
    json.key("instrument")
    json.literal(encoded: names.quoted(id))
    json.close("}")
    return Array(json.bytes)
  }

  /// An `InstrumentDocument`.
  public mutating func instrument(_ view: InstrumentView) -> [UInt8] {
    if expiry.time != view.expiry { expiry = (view.expiry, ISO8601.format(view.expiry)) }
    json.removeAll()
    json.open("{")
    json.key("auction")
    if let auction = view.auction { json.encode(AuctionDocument(auction)) } else { json.literal("null") }
    money("bestAsk", view.bestAsk)
    money("bestBid", view.bestBid)
    json.key("expiry")
    if view.id.isPerpetual { json.literal("null") } else { json.string(expiry.text) }
    json.key("id")
    json.identifier(view.id.raw)
    money("index", view.index)
    string("kind", view.id.kindName)
    money("lastPrice", view.lastPrice)
    lots("lot", view.lot)
    money("markPrice", view.markPrice)
    string("name", view.name)
    lots("openInterest", view.openInterest)
    money("settlementPrice", view.settlementPrice)
    string("state", view.state == .open ? "open" : String(describing: view.state))
    money("strike", view.kind.isOption ? view.strike : nil)
    money("tick", view.tick)
    string("underlying", view.underlying)
    lots("volume", view.volume)
    json.close("}")
    return Array(json.bytes)
  }

  /// The data of the stream event `expiryGreeks` or `perpetualGreeks`, without its height.
  /// `remaining` is the time to expiry in nanoseconds.
  public mutating func greeks(of key: FeedKey, forward: Price?, remaining: Int64?, _ rows: [GreeksRow]) -> [UInt8] {
    json.removeAll()
    json.open("{")
    string("underlying", underlyings.symbol(of: key.underlying))
    if !key.isPerpetual { string("expiry", ISO8601.format(key.expiry)) }
    money("forward", forward)
    if let remaining, !key.isPerpetual { decimal("days", remaining / (Duration64.day / 1_000_000), scale: 6) }
    json.key("instruments")
    json.open("[")
    for row in rows {
      json.open("{")
      json.key("instrument")
      json.literal(encoded: names.quoted(row.id))
      string("state", row.state == .open ? "open" : String(describing: row.state))
      money("tick", row.tick)
      lots("lot", row.lot)
      money("markPrice", row.mark)
      decimal("volatility", row.volatility, scale: 9)
      decimal("delta", row.values?.delta, scale: TheoreticalPrice.deltaScale)
      decimal("gamma", row.values?.gamma, scale: TheoreticalPrice.gammaScale)
      decimal("vegaPerPoint", row.values?.vegaPerPoint, scale: TheoreticalPrice.vegaScale)
      decimal("thetaPerDay", row.values?.thetaPerDay, scale: TheoreticalPrice.thetaPerDayScale)
      json.close("}")
    }
    json.close("]")
    json.close("}")
    return Array(json.bytes)
  }

  private mutating func decimal(_ key: StaticString, _ value: Int64?, scale: Int) {
    json.key(key)
    json.decimal(value, scale: scale)
  }

  private mutating func money(_ key: StaticString, _ value: Int64?) {
    json.key(key)
    json.money(value)
  }

  private mutating func lots(_ key: StaticString, _ value: Int64) {
    json.key(key)
    json.lots(value)
  }

  private mutating func string(_ key: StaticString, _ value: String) {
    json.key(key)
    json.string(value)
  }
}
