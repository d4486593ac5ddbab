public import FoundationEssentials

/// The terms of an option or a future.
public struct Contract: Sendable, Hashable {
  /// Future, call or put.
  public enum Kind: String, Sendable {
    case future
    case call
    case put
  }

  /// Such as `BTC-27MAR26-100000-C`.
  public let name: String
  /// Such as `BTC`.
  public let underlying: String
  /// Future, call or put.
  public let kind: Kind
  /// In market time.
  public let expiry: Date
  /// Dollars; nil for a future.
  public let strike: FixedDecimal?
  /// Prices are multiples of this.
  public let tick: FixedDecimal
  /// Quantities are multiples of this.
  public let lot: FixedDecimal
  /// The underlying's price at expiry, once the contract is settled.
  public let settlementPrice: FixedDecimal?

  package init(_ fields: DocumentFields) throws(MalformedField) {
    name = try fields.text("name")
    underlying = try fields.text("underlying")
    kind = try fields.name("kind")
    expiry = try fields.time("expiry")
    strike = fields.has("strike") ? try fields.decimal("strike") : nil
    tick = try fields.decimal("tick")
    lot = try fields.decimal("lot")
    settlementPrice = fields.has("settlementPrice") ? try fields.decimal("settlementPrice") : nil
  }
}
