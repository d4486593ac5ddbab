// One order over its whole life, as the account history keeps it.

public import ClearingModel
public import Primitives
public import Wire

public struct OrderEntry: Hashable, Sendable {
  public enum State: UInt8, Sendable, CaseIterable, WireByte {
    /// A trigger that has not fired.
    case waiting
    case open
    case filled
    case cancelled
    /// Its time in force ended, or its instrument expired.
    case expired
    /// A trigger fired and its order was refused.
    case rejected

    public var isClosed: Bool { self != .waiting && self != .open }
  }

  public enum Origin: UInt8, Sendable, WireByte {
    case order
    case quote
    case trigger
    case sealed
    case liquidation
    /// Sent through a shard's anchor (SHARD-3).
    case forced
  }

  public var id: OrderID
  public var account: AccountID
  public var instrument: InstrumentID
  public var origin: Origin
  public var state: State = .open
  public var clientID: UInt64?
  /// Nil for a sealed order that has neither rested nor traded.
  public var side: Side?
  /// The latest limit. Nil for a sealed, volatility or liquidation order that never rested.
  public var price: Price?
  /// Nil for a sealed order.
  public var timeInForce: TimeInForce?
  /// Over all amendments.
  public var filled: Quantity = 0
  /// For a closed order, what was left unfilled.
  public var remaining: Quantity = 0
  /// The sum of price times lots over its fills.
  var turnover: Int128 = 0
  public var fee: Amount = 0
  /// It traded before the history began, so `turnover` and `fee` lack those fills.
  public var hasEarlierFills: Bool = false
  public var cancelReason: CancelReason?
  public var rejection: RejectionCode?
  public var placed: Timestamp
  /// The block of its latest change.
  public var height: Height
  public var time: Timestamp

  /// Its book events show only a slice of it.
  var isIceberg: Bool = false
  /// Triggers whose quantity follows this order, and how.
  var linked: [OrderID] = []
  var linkKind: LinkKind = .oneCancelsOther

  public var quantity: Quantity { filled.saturatingAdding(remaining) }

  var cursor: HistoryCursor { HistoryCursor(placed, id) }

  /// Rounded towards zero. Nil without fills, or with unknown ones.
  public var averagePrice: Price? {
    filled > 0 && !hasEarlierFills ? Price(clamping: turnover / Int128(filled)) : nil
  }
}

/// What happened to an order in one block.
public struct OrderChanges: OptionSet, Hashable, Sendable {
  public static let placed: OrderChanges = OrderChanges(rawValue: 1)
  public static let triggered: OrderChanges = OrderChanges(rawValue: 2)
  /// Its price or quantity changed, by request or by the engine.
  public static let amended: OrderChanges = OrderChanges(rawValue: 4)
  public static let filled: OrderChanges = OrderChanges(rawValue: 8)
  public static let closed: OrderChanges = OrderChanges(rawValue: 16)

  public let rawValue: UInt8

  public init(rawValue: UInt8) { self.rawValue = rawValue }
}

extension OrderEntry: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(id)
    writer.write(account)
    writer.write(instrument)
    writer.write(origin)
    writer.write(state)
    writer.write(optional: clientID)
    writer.write(side)
    writer.write(optional: price)
    writer.write(timeInForce)
    writer.write(filled)
    writer.write(remaining)
    writer.write(Int64(truncatingIfNeeded: turnover >> 64))
    writer.write(UInt64(truncatingIfNeeded: turnover))
    writer.write(fee)
    writer.write(hasEarlierFills)
    writer.write(cancelReason)
    writer.write(rejection)
    writer.write(placed)
    writer.write(height)
    writer.write(time)
    writer.write(isIceberg)
    writer.write(linkKind)
    writer.write(UInt8(clamping: linked.count))
    for trigger in linked { writer.write(trigger) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    id = try reader.read()
    account = try reader.readBytes32()
    instrument = try InstrumentID(from: &reader)
    origin = try Origin(from: &reader)
    state = try State(from: &reader)
    clientID = try reader.readOptionalInteger()
    side = try reader.readOptional()
    price = try reader.readOptionalInteger()
    timeInForce = try reader.readOptional()
    filled = try reader.read()
    remaining = try reader.read()
    turnover = try Int128(reader.read(Int64.self)) << 64 | Int128(reader.read(UInt64.self))
    fee = try reader.read()
    hasEarlierFills = try reader.readBool()
    cancelReason = try reader.readOptional()
    rejection = try reader.readOptional()
    placed = try reader.read()
    height = try reader.read()
    time = try reader.read()
    isIceberg = try reader.readBool()
    linkKind = try LinkKind(from: &reader)
    for _ in 0..<(try reader.read(UInt8.self)) { linked.append(try reader.read()) }
  }
}

extension OrderEntry {
  init(_ id: OrderID, of account: AccountID, in instrument: InstrumentID, _ origin: Origin, placed: Timestamp) {
    self.id = id
    self.account = account
    self.instrument = instrument
    self.origin = origin
    self.placed = placed
    (height, time) = (0, placed)
  }
}

extension WireWriter {
  mutating func write(optional value: (some FixedWidthInteger)?) {
    write(value != nil)
    if let value { write(value) }
  }
}

extension WireReader {
  mutating func readOptionalInteger<Value: FixedWidthInteger>() throws(WireError) -> Value? {
    try readBool() ? read(Value.self) : nil
  }
}
