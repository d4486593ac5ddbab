// What one block did to one account's positions and orders.

public import ClearingModel
public import Primitives
public import Wire

/// A change of one position. The signed quantities of an account's fills add up to its positions.
public struct Fill: Hashable, Sendable {
  public enum Kind: UInt8, Sendable, WireByte {
    case trade
    /// A trade in which the account's own order was for a combo.
    case comboLeg
    case negotiated
    /// The engine closed the position, or the account took over a liquidated one.
    case liquidation
    case transfer
    case settlement
  }

  public enum Role: UInt8, Sendable, WireByte {
    case taker
    case maker
  }

  public var kind: Kind
  public var instrument: InstrumentID
  /// Negative for a sale.
  public var lots: Quantity
  /// For a settlement, the payoff of an option or the final price of a future.
  public var price: Price
  public var fee: Amount = 0
  /// Nil, like `trade`, for a position that changed without a trade.
  public var role: Role?
  public var trade: UInt64?
  public var order: OrderID?
  public var clientID: UInt64?
  public var combo: InstrumentID?
  /// The position afterwards.
  public var position: Quantity = 0
  /// Before fees. For a perpetual it includes the funding of the closed lots, as the cash that the engine pays does.
  public var realised: Amount = 0
}

public struct OrderUpdate: Hashable, Sendable {
  /// After the block.
  public var order: OrderEntry
  public var changes: OrderChanges
}

public struct AccountUpdate: Hashable, Sendable {
  /// In execution order.
  public var fills: [Fill] = []
  /// Ascending by id.
  public var orders: [OrderUpdate] = []
}

extension Fill: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(kind)
    writer.write(instrument)
    writer.write(lots)
    writer.write(price)
    writer.write(fee)
    writer.write(role)
    writer.write(optional: trade)
    writer.write(optional: order)
    writer.write(optional: clientID)
    writer.write(combo)
    writer.write(position)
    writer.write(realised)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      kind: try Kind(from: &reader), instrument: try InstrumentID(from: &reader), lots: try reader.read(),
      price: try reader.read(), fee: try reader.read(), role: try reader.readOptional(),
      trade: try reader.readOptionalInteger(), order: try reader.readOptionalInteger(),
      clientID: try reader.readOptionalInteger(), combo: try reader.readOptional(), position: try reader.read(),
      realised: try reader.read())
  }
}

extension OrderUpdate: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(order)
    writer.write(changes.rawValue)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(order: try OrderEntry(from: &reader), changes: OrderChanges(rawValue: try reader.read()))
  }
}

extension AccountUpdate: WireCodable {
  public var expectedBytes: Int { 8 + 80 * fills.count + 144 * orders.count }

  public func encode(to writer: inout WireWriter) {
    writer.write(fills)
    writer.write(orders)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      fills: try reader.readArray(limit: BlockEvents.countMax),
      orders: try reader.readArray(limit: BlockEvents.countMax))
  }
}
