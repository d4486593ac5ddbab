// The data of the stream's busiest events. `MarketDataWriter` writes their bytes straight from the engine's values, so
// a field that is added here must be added there too. `OpenAPITests` holds a node's events against these types.

import APIModel

/// The levels of a book that have changed, or all of them in a snapshot.
struct BookEventDocument: Codable, Sendable {
  /// A quantity of 0 removes the level.
  struct Level: Codable, Sendable {
    var price: DecimalText
    var quantity: DecimalText
  }

  var instrument: String
  var height: UInt64
  /// The sequence number of the last change in the chain's events, so gaps are normal; omitted in a snapshot.
  var sequence: UInt64?
  /// Best first.
  var bids: [Level]
  /// Best first.
  var asks: [Level]
}

/// Up to 256 instruments. Their states leave out measures and stale prices.
struct InstrumentSnapshotDocument: Codable, Sendable {
  var instruments: [InstrumentDocument]
  var height: UInt64
}

/// Every instrument of one expiry. It replaces the last such event.
struct ExpiryGreeksDocument: Codable, Sendable {
  /// The mark and Greeks of one long contract. They are null without a price, and once it has expired.
  struct Mark: Codable, Sendable {
    var instrument: String
    /// With the effects of the underlying's measures and of stale prices.
    var state: String
    var tick: DecimalText
    var lot: DecimalText
    @Nullable var markPrice: DecimalText?
    /// The mark's annual implied volatility; 0 for a future.
    @Nullable var volatility: DecimalText?
    @Nullable var delta: DecimalText?
    @Nullable var gamma: DecimalText?
    @Nullable var vegaPerPoint: DecimalText?
    @Nullable var thetaPerDay: DecimalText?
  }

  var underlying: String
  var expiry: TimeText
  @Nullable var forward: DecimalText?
  var instruments: [Mark]
  var height: UInt64
}
