// The stream's events about perpetuals. Those of dated contracts name an expiry, which a perpetual does not have.

package import ClearingModel
package import Primitives

/// A perpetual's listing, or a change of its own state.
package struct PerpetualEventDocument: Codable, Sendable {
  package var instrument: String
  package var underlying: String
  /// listed, or the new state. settling means that a quorum has ended it.
  package var state: String
  package var height: UInt64

  package init(_ id: InstrumentID, became state: String, height: Height, underlyings: [UnderlyingTerms]) {
    instrument = InstrumentName.format(id, underlyings: underlyings)
    underlying = underlyings.symbol(of: id.underlying)
    self.state = state
    self.height = height
  }
}

/// A perpetual that a quorum has ended is settled at this price of its underlying.
package struct PerpetualSettlementEventDocument: Codable, Sendable {
  package var instrument: String
  package var underlying: String
  package var price: DecimalText
  package var positions: UInt32
  /// The total paid to the accounts that gained.
  package var paid: DecimalText
  package var height: UInt64

  package init(
    of underlying: UnderlyingID, price: Price, positions: UInt32, paid: Amount, height: Height,
    underlyings: [UnderlyingTerms]
  ) {
    instrument = InstrumentName.format(InstrumentID(perpetualOf: underlying), underlyings: underlyings)
    self.underlying = underlyings.symbol(of: underlying)
    self.price = money(price)
    self.positions = positions
    self.paid = money(paid)
    self.height = height
  }
}

/// The state and mark of an underlying's perpetual. It replaces the last such event. `MarketDataWriter` writes its bytes.
package struct PerpetualGreeksDocument: Codable, Sendable {
  package var underlying: String
  /// The index.
  @Nullable package var forward: DecimalText?
  /// - Count: 1
  package var instruments: [ExpiryGreeksDocument.Mark]
  package var height: UInt64
}
