// Orders priced in volatility (X1 to X4), and their record.

public import Ledger
public import Primitives
public import Wire

/// An order for an option that names a volatility instead of a price.
public struct VolatilityOrder: Hashable, Sendable, WireCodable {
  /// Its price is not looked at.
  public var order: PlaceOrder
  /// A year, in 1e-6.
  public var volatility: Int64

  public init(order: PlaceOrder, volatility: Int64) {
    self.order = order
    self.volatility = volatility
  }
  public func encode(to writer: inout WireWriter) {
    writer.write(order)
    writer.write(volatility)
  }
  public init(from reader: inout WireReader) throws(WireError) {
    order = try PlaceOrder(from: &reader)
    volatility = try reader.read()
  }
}

/// X2: open orders of an owner that follow a volatility.
public struct VolatilityRecord: TableRecord {
  public struct Entry: Hashable, Sendable, WireCodable {
    public var order: OrderID
    public var volatility: Int64
    /// What the engine made of it last.
    public var price: Price

    package init(order: OrderID, volatility: Int64, price: Price) {
      self.order = order
      self.volatility = volatility
      self.price = price
    }
    public func encode(to writer: inout WireWriter) {
      writer.write(order)
      writer.write(volatility)
      writer.write(price)
    }
    public init(from reader: inout WireReader) throws(WireError) {
      order = try reader.read()
      volatility = try reader.read()
      price = try reader.read()
    }
  }

  /// In the order of their numbers.
  public var entries: [Entry]

  package init(entries: [Entry]) { self.entries = entries }
  public func encode(to writer: inout WireWriter) { writer.write(entries) }
  public init(from reader: inout WireReader) throws(WireError) {
    entries = try reader.readArray(limit: Limits.maxVolatilityOrdersOfOwner)
  }
}
