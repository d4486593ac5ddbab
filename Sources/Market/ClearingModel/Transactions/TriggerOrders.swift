// Orders that wait for a price: stops and take-profits, alone or linked to each other or to an order.

public import Primitives
public import Wire

/// Which price a trigger watches.
public enum TriggerSource: UInt8, Sendable, WireByte {
  /// The mark of its instrument.
  case mark = 0
  /// The index of the underlying.
  case index = 1
}

/// On which side of its level a trigger fires. A stop to sell is `atOrBelow` the mark, a take-profit to sell
/// `atOrAbove`; with the index and puts it is the other way round.
public enum TriggerCondition: UInt8, Sendable, WireByte {
  case atOrAbove = 0
  case atOrBelow = 1
}

/// TRIG-1: an order that is placed when a price reaches a level.
public struct TriggerOrder: Hashable, Sendable {
  public var order: PlaceOrder
  public var source: TriggerSource
  public var condition: TriggerCondition
  /// Whether the trader has given no limit. The order's price then counts only if there is no position to close, or for the
  /// take-profit of an option on the index (REDUCE-3, REDUCE-4).
  public var isMarket: Bool
  /// 1e-6 USD: per contract for the mark, of the underlying for the index.
  public var level: Price

  public init(
    order: PlaceOrder, source: TriggerSource, condition: TriggerCondition, level: Price, isMarket: Bool = false
  ) {
    self.order = order
    self.source = source
    self.condition = condition
    self.level = level
    self.isMarket = isMarket
  }
}

/// What the parts of `LinkedOrders` are to each other.
public enum LinkKind: UInt8, Sendable, WireByte {
  /// TRIG-6 (OCO): an order and a trigger, or two triggers; what one of them trades the other does not.
  case oneCancelsOther = 0
  /// TRIG-7 (OTO): triggers that guard what the order has bought or sold; two of them are also linked to each other by
  /// TRIG-6.
  case oneTriggersOther = 1
}

/// Orders and triggers of one instrument that know of each other.
public struct LinkedOrders: Hashable, Sendable {
  public static let maxTriggers = 2

  public var kind: LinkKind
  /// None for two triggers that cancel each other.
  public var order: PlaceOrder?
  public var triggers: [TriggerOrder]

  public init(kind: LinkKind, order: PlaceOrder?, triggers: [TriggerOrder]) {
    self.kind = kind
    self.order = order
    self.triggers = triggers
  }

  /// Whether the parts fit each other: one instrument, one size, and sides that belong together.
  package var isWellFormed: Bool {
    guard let first = order ?? triggers.first?.order, (1...Self.maxTriggers).contains(triggers.count),
      triggers.allSatisfy({ $0.order.instrument == first.instrument && $0.order.quantity == first.quantity })
    else { return false }
    switch (kind, order) {
    case (.oneCancelsOther, nil): return triggers.count == 2
    case (.oneCancelsOther, let order?):
      return triggers.count == 1 && order.timeInForce.mayRest && triggers[0].order.side == order.side
    case (.oneTriggersOther, nil): return false
    case (.oneTriggersOther, let order?): return triggers.allSatisfy { $0.order.side == order.side.opposite }
    }
  }
}

extension TriggerSource {
  /// A market stop adds this to the byte of its source, so all other triggers keep their bytes.
  private static var marketFlag: UInt8 { 2 }

  func byte(isMarket: Bool) -> UInt8 { isMarket ? rawValue | Self.marketFlag : rawValue }

  static func decode(_ byte: UInt8, of reader: inout WireReader) throws(WireError) -> (TriggerSource, isMarket: Bool) {
    guard let source = TriggerSource(rawValue: byte & ~marketFlag) else { throw reader.invalid("trigger source") }
    return (source, byte & marketFlag != 0)
  }
}

extension TriggerOrder: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(order)
    writer.write(source.byte(isMarket: isMarket))
    writer.write(condition)
    writer.write(level)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    order = try PlaceOrder(from: &reader)
    let sourceByte: UInt8 = try reader.read()
    (source, isMarket) = try TriggerSource.decode(sourceByte, of: &reader)
    if isMarket { try reader.require(version: 6) }
    condition = try TriggerCondition(from: &reader)
    level = try reader.read()
  }
}

extension LinkedOrders: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(kind)
    writer.write(order != nil)
    if let order { writer.write(order) }
    writer.write(triggers)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    kind = try LinkKind(from: &reader)
    order = try reader.readBool() ? PlaceOrder(from: &reader) : nil
    triggers = try reader.readArray(limit: Self.maxTriggers)
  }
}
