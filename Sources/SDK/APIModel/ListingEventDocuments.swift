// The data of the stream's events about what can be quoted. `MarketDataWriter` writes the bytes of the Greeks straight from the
// engine's values, so a field that is added to them must be added there too.

package import ClearingModel
import Platform
package import Primitives

/// A listing, or a change of an option's or future's own state.
package struct InstrumentEventDocument: Codable, Sendable {
  package var instrument: String
  package var underlying: String
  package var expiry: TimeText
  package var kind: String
  @Nullable package var strike: DecimalText?
  /// listed, or the new state. settling means expired.
  package var state: String
  package var height: UInt64

  package init(
    _ id: InstrumentID, of kind: InstrumentKind, became state: String, height: Height, underlyings: [UnderlyingTerms]
  ) {
    instrument = InstrumentName.format(id, underlyings: underlyings)
    underlying = underlyings.symbol(of: id.underlying)
    expiry = ISO8601.format(id.expiry)
    self.kind = "\(kind)"
    self.state = state
    self.height = height
    strike = kind.isOption ? money(id.strike) : nil
  }
}

package struct SettlementEventDocument: Codable, Sendable {
  package var underlying: String
  package var expiry: TimeText
  package var price: DecimalText
  package var positions: UInt32
  /// The total paid to the accounts that gained.
  package var paid: DecimalText
  package var height: UInt64

  package init(underlying: String, expiry: Timestamp, price: Price, positions: UInt32, paid: Amount, height: Height) {
    self.underlying = underlying
    self.expiry = ISO8601.format(expiry)
    self.price = money(price)
    self.positions = positions
    self.paid = money(paid)
    self.height = height
  }
}

/// Every instrument of one expiry. It replaces the last such event.
package struct ExpiryGreeksDocument: Codable, Sendable {
  /// The mark and Greeks of one long contract. They are null without a price, and once it has expired.
  package struct Mark: Codable, Sendable {
    package var instrument: String
    /// With the effects of the underlying's measures and of stale prices.
    package var state: String
    package var tick: DecimalText
    package var lot: DecimalText
    @Nullable package var markPrice: DecimalText?
    /// The mark's annual implied volatility; 0 for a future.
    @Nullable package var volatility: DecimalText?
    @Nullable package var delta: DecimalText?
    @Nullable package var gamma: DecimalText?
    @Nullable package var vegaPerPoint: DecimalText?
    @Nullable package var thetaPerDay: DecimalText?
  }

  package var underlying: String
  package var expiry: TimeText
  @Nullable package var forward: DecimalText?
  /// The time to expiry in the round whose prices these are.
  package var days: DecimalText?
  package var instruments: [Mark]
  package var height: UInt64
}
