// The stream of listings, halts, expiries and Greeks.

import Client
public import FoundationEssentials
public import NovationTypes
import Platform

/// One final change to what can be quoted.
public struct MarketEvent: Sendable, Hashable {
  /// What changed.
  public enum Change: Sendable, Hashable {
    /// An instrument is `listed`, or has a new state such as `open`, `halted`, `auction` or `settling`.
    case instrument(name: String, state: String)
    /// One authority's `halt`, `reduceOnly`, `margin` or `doubtPrice` measure on a whole underlying has begun or ended.
    case measure(underlying: String, kind: String, source: String, isInForce: Bool)
    /// An expiry is settled at this price of its underlying.
    case settlement(underlying: String, expiry: Date, price: FixedDecimal)
    /// Every instrument of an expiry. It replaces the last such list.
    case greeks(underlying: String, expiry: Date, instruments: [MarkedInstrument])
  }

  /// What changed.
  public let change: Change
  /// The block after which it holds.
  public let height: UInt64
  /// Resumes the stream after this event, on any node of the network.
  public let cursor: String

  /// Nil for a position in the stream, and for a kind of event that this version does not know.
  init?(_ event: ServerSentEvent) throws(MalformedField) {
    let fields = DocumentFields(JSONText.parse(JSONValue.self, Array(event.data.utf8)) ?? .null)
    guard let cursor = event.id, let change = try Self.change(event.event, fields) else { return nil }
    height = try fields.number("height")
    (self.change, self.cursor) = (change, cursor)
  }

  private static func change(_ name: String?, _ fields: DocumentFields) throws(MalformedField) -> Change? {
    switch name {
    case "instrument": try .instrument(name: fields.text("instrument"), state: fields.text("state"))
    case "measure":
      try .measure(
        underlying: fields.text("underlying"), kind: fields.text("kind"), source: fields.text("source"),
        isInForce: fields.text("state") == "imposed")
    case "settlement":
      try .settlement(
        underlying: fields.text("underlying"), expiry: fields.time("expiry"), price: fields.decimal("price"))
    case "expiryGreeks":
      try .greeks(
        underlying: fields.text("underlying"), expiry: fields.time("expiry"),
        instruments: fields.list("instruments", MarkedInstrument.init))
    default: nil
    }
  }
}

/// The mark and Greeks of one long contract. They are nil without a price, and once it has expired.
public struct MarkedInstrument: Sendable, Hashable {
  /// Such as `BTC-27MAR26-100000-C`.
  public let name: String
  /// Whether it trades without restrictions, given its state, its underlying's measures and the age of its prices.
  public let isOpen: Bool
  /// Prices are multiples of this.
  public let tick: FixedDecimal
  /// Quantities are multiples of this.
  public let lot: FixedDecimal
  /// The price used for margin, in dollars.
  public let markPrice: FixedDecimal?
  /// The mark's annual implied volatility: 0.6 is 60 %. Zero for a future.
  public let volatility: Double?
  /// The change of the price for one dollar of the underlying.
  public let delta: Double?
  /// The change of delta for one dollar of the underlying.
  public let gamma: Double?
  /// The change of the price for 0.01 of volatility.
  public let vegaPerPoint: Double?
  /// The change of the price over the next day.
  public let thetaPerDay: Double?

  init(_ fields: DocumentFields) throws(MalformedField) {
    func number(_ key: String) throws(MalformedField) -> Double? {
      fields.has(key) ? Double(try fields.text(key)) : nil
    }
    name = try fields.text("instrument")
    isOpen = try fields.text("state") == "open"
    tick = try fields.decimal("tick")
    lot = try fields.decimal("lot")
    markPrice = fields.has("markPrice") ? try fields.decimal("markPrice") : nil
    volatility = try number("volatility")
    delta = try number("delta")
    gamma = try number("gamma")
    vegaPerPoint = try number("vegaPerPoint")
    thetaPerDay = try number("thetaPerDay")
  }
}

/// An endless sequence of market events, for one reader. It reconnects and ends as `AccountEvents` does.
///
/// Each connection begins with the Greeks of every expiry. No other event is missed or repeated.
public struct MarketEvents: AsyncSequence, Sendable {
  /// Reads the events in order.
  public struct AsyncIterator: AsyncIteratorProtocol {
    fileprivate var reader: ResumingStream.Reader

    /// The next event; nil once the task is cancelled.
    public mutating func next() async throws(NovationError) -> MarketEvent? { try await reader.next(MarketEvent.init) }
  }

  fileprivate let stream: ResumingStream

  /// Call it once.
  public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(reader: stream.reader()) }
}

extension NodeClient {
  /// Subscribes to listings, halts, expiries and Greeks, from now or after the `cursor` of an earlier event. An underlying such as
  /// `BTC` and an expiry such as `27MAR26` narrow them.
  public func marketEvents(underlying: String? = nil, expiry: String? = nil, after cursor: String? = nil)
    async throws(NovationError) -> MarketEvents
  {
    let path = RequestPath("stream").with("topics", "instruments,greeks").with("underlying", underlying).with(
      "expiry", expiry)
    return MarketEvents(stream: try await ResumingStream(path, on: self, after: cursor))
  }
}
