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
  /// A node of release 0.6.0 omits them.
  var perpetuals: [InstrumentDocument]?
  var height: UInt64
}
