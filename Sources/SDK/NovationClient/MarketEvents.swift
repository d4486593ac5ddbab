// The stream of listings, halts, expiries and Greeks.

import APIModel
import Client
public import FoundationEssentials
public import NovationTypes

/// One final change to what can be quoted.
public struct MarketEvent: Sendable, Hashable {
  /// What changed. A perpetual counts as an expiry of its own, at `Date.distantFuture`.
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
  init?(_ event: ServerSentEvent) throws {
    guard let cursor = event.id else { return nil }
    self.cursor = cursor
    switch event.event {
    case "instrument":
      let listed = try event.decoded(as: InstrumentEventDocument.self)
      change = .instrument(name: listed.instrument, state: listed.state)
      height = listed.height
    case "measure":
      let measure = try event.decoded(as: MeasureDocument.self)
      guard let state = measure.state, let since = measure.height else {
        throw MalformedField("a measure's event lacks its state or height")
      }
      change = .measure(
        underlying: measure.underlying, kind: measure.kind, source: measure.source, isInForce: state == "imposed")
      height = since
    case "settlement":
      let settled = try event.decoded(as: SettlementEventDocument.self)
      change = try .settlement(
        underlying: settled.underlying, expiry: settled.expiry.asTime, price: settled.price.asDecimal)
      height = settled.height
    case "expiryGreeks":
      let greeks = try event.decoded(as: ExpiryGreeksDocument.self)
      change = try .greeks(
        underlying: greeks.underlying, expiry: greeks.expiry.asTime,
        instruments: greeks.instruments.map(MarkedInstrument.init))
      height = greeks.height
    case "perpetual":
      let listed = try event.decoded(as: PerpetualEventDocument.self)
      change = .instrument(name: listed.instrument, state: listed.state)
      height = listed.height
    case "perpetualSettlement":
      let settled = try event.decoded(as: PerpetualSettlementEventDocument.self)
      change = try .settlement(underlying: settled.underlying, expiry: .distantFuture, price: settled.price.asDecimal)
      height = settled.height
    case "perpetualGreeks":
      let greeks = try event.decoded(as: PerpetualGreeksDocument.self)
      change = try .greeks(
        underlying: greeks.underlying, expiry: .distantFuture,
        instruments: greeks.instruments.map(MarkedInstrument.init))
      height = greeks.height
    default: return nil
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

  init(_ row: ExpiryGreeksDocument.Mark) throws(MalformedField) {
    name = row.instrument
    isOpen = row.state == "open"
    tick = try row.tick.asDecimal
    lot = try row.lot.asDecimal
    markPrice = try row.markPrice?.asDecimal
    volatility = row.volatility.flatMap { Double($0) }
    delta = row.delta.flatMap { Double($0) }
    gamma = row.gamma.flatMap { Double($0) }
    vegaPerPoint = row.vegaPerPoint.flatMap { Double($0) }
    thetaPerDay = row.thetaPerDay.flatMap { Double($0) }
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
