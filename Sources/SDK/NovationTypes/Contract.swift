package import APIModel
public import FoundationEssentials

/// The terms of an option, a future, a perpetual or a combo.
public struct Contract: Sendable, Hashable {
  /// Future, perpetual, call, put or combo.
  public enum Kind: String, Sendable {
    case future
    case perpetual
    case call
    case put
    /// Only a request for it by name gives one. It expires with its first leg.
    case combo
  }

  /// Such as `BTC-27MAR26-100000-C`.
  public let name: String
  /// Such as `BTC`.
  public let underlying: String
  /// Future, perpetual, call, put or combo.
  public let kind: Kind
  /// In market time. A perpetual never expires, and has `Date.distantFuture`.
  public let expiry: Date
  /// Dollars; nil unless it is an option.
  public let strike: FixedDecimal?
  /// Prices are multiples of this.
  public let tick: FixedDecimal
  /// Quantities are multiples of this.
  public let lot: FixedDecimal
  /// The underlying's price at expiry, once the contract is settled.
  public let settlementPrice: FixedDecimal?

  package init(_ terms: some ContractTerms) throws(MalformedField) {
    name = terms.name
    underlying = terms.underlying
    kind = try terms.kind.asName(of: Kind.self)
    expiry = try terms.expiry?.asTime ?? .distantFuture
    strike = try terms.strike?.asDecimal
    tick = try terms.tick.asDecimal
    lot = try terms.lot.asDecimal
    settlementPrice = try terms.settlementPrice?.asDecimal
  }
}

/// The members of an instrument's document that its proof covers too.
package protocol ContractTerms {
  var name: String { get }
  var underlying: String { get }
  var kind: String { get }
  var expiry: String? { get }
  var strike: String? { get }
  var tick: String { get }
  var lot: String { get }
  var settlementPrice: String? { get }
}

extension InstrumentDocument: ContractTerms {}
