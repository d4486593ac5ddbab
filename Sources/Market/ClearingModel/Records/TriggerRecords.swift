// Records of triggers, of what links them to orders, and of icebergs.

public import Ledger
public import Primitives
public import Wire

/// A trigger that waits for its level, or a stop that has fired and is still trying. Its key is the number that its order will have.
public struct TriggerRecord: TableRecord, Equatable {
  public var account: AccountID
  /// What it places; the quantity is what it would place now. 0: it waits for the order that it guards (TRIG-7).
  public var order: PlaceOrder
  public var source: TriggerSource
  public var condition: TriggerCondition
  public var level: Price
  /// Real time of the block that took it.
  public var placed: Timestamp
  /// The other trigger of its pair; 0 for none.
  public var partner: OrderID = 0
  /// The open order that it is linked to; 0 for none.
  public var parent: OrderID = 0
  /// Whether the trader has given no limit (REDUCE-3).
  public var isMarket: Bool
  /// The real time at which a stop has fired. It is nil while the trigger waits for its level.
  public var fired: Timestamp?
  public var attempts: ExitAttempts = ExitAttempts()

  /// A record that stores its attempts adds this to the byte of its source, so all other records keep their bytes.
  private static var attemptsFlag: UInt8 { 4 }
  private var storesAttempts: Bool { attempts != ExitAttempts() || fired != nil && !isMarket }

  /// Whether its level lies where the position that it would close gains. Otherwise it is a stop (TRIG-1).
  public var isTakeProfit: Bool {
    let gainsWithRise = (order.side == .sell) != (source == .index && order.instrument.kind == .put)
    return gainsWithRise == (condition == .atOrAbove)
  }

  package init(_ trigger: TriggerOrder, account: AccountID, placed: Timestamp) {
    self.account = account
    order = trigger.order
    source = trigger.source
    condition = trigger.condition
    level = trigger.level
    isMarket = trigger.isMarket
    self.placed = placed
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(account)
    writer.write(order)
    writer.write(source.byte(isMarket: isMarket) | (storesAttempts ? Self.attemptsFlag : 0))
    writer.write(condition)
    writer.write(level)
    writer.write(placed)
    writer.write(partner)
    writer.write(parent)
    guard isMarket || storesAttempts else { return }
    writer.write(fired != nil)
    if let fired { writer.write(fired) }
    if storesAttempts { writer.write(attempts) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    account = try reader.readBytes32()
    order = try PlaceOrder(from: &reader)
    let sourceByte: UInt8 = try reader.read()
    let hasAttempts = sourceByte & Self.attemptsFlag != 0
    (source, isMarket) = try TriggerSource.decode(sourceByte & ~Self.attemptsFlag, of: &reader)
    condition = try TriggerCondition(from: &reader)
    level = try reader.read()
    placed = try reader.read()
    partner = try reader.read()
    parent = try reader.read()
    if isMarket || hasAttempts, try reader.readBool() { fired = try reader.read(Timestamp.self) }
    if hasAttempts { attempts = try ExitAttempts(from: &reader) }
    guard hasAttempts == storesAttempts else { throw reader.invalid("empty attempts of a trigger") }
  }
}

/// What the attempts of a stop or take-profit have come to so far (REDUCE-2).
public struct ExitAttempts: Hashable, Sendable, WireCodable {
  /// The pause after a refusal doubles so often, from 1 s to 32 s.
  private static var doublingsMax: UInt8 { 5 }

  /// The lots that it has traded.
  public private(set) var filled: Quantity = 0
  /// How many attempts in a row were refused. It stops counting where the pause stops growing.
  public private(set) var refusals: UInt8 = 0
  /// The real time before which it makes no attempt.
  public private(set) var pausedUntil: Timestamp = 0

  public init() {}

  public mutating func noteTrade(of lots: Quantity) {
    filled = filled.saturatingAdding(lots)
    endPause()
  }

  public mutating func noteRefusal(at now: Timestamp) {
    let doublings = min(refusals, Self.doublingsMax)
    pausedUntil = now.saturatingAdding(Duration64.second << doublings)
    refusals = doublings + 1
  }

  public mutating func endPause() {
    refusals = 0
    pausedUntil = 0
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(filled)
    writer.write(refusals)
    writer.write(pausedUntil)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    filled = try reader.read()
    refusals = try reader.read()
    pausedUntil = try reader.read()
  }
}

/// The terms of a trigger that can change while it waits.
public struct TriggerTerms: Hashable, Sendable, WireCodable {
  public var remaining: Quantity
  public var price: Price
  public var level: Price
  public var isMarket: Bool
  public var reduceOnly: Bool

  public init(remaining: Quantity, price: Price, level: Price, isMarket: Bool, reduceOnly: Bool) {
    self.remaining = remaining
    self.price = price
    self.level = level
    self.isMarket = isMarket
    self.reduceOnly = reduceOnly
  }

  public init(_ record: TriggerRecord) {
    self.init(
      remaining: record.order.quantity, price: record.order.price, level: record.level, isMarket: record.isMarket,
      reduceOnly: record.order.reduceOnly)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(remaining)
    writer.write(price)
    writer.write(level)
    writer.write(isMarket)
    writer.write(reduceOnly)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    remaining = try reader.read()
    price = try reader.read()
    level = try reader.read()
    isMarket = try reader.readBool()
    reduceOnly = try reader.readBool()
  }
}

/// What hangs on an open order. Its key is the order's.
public struct LinkRecord: TableRecord {
  public var kind: LinkKind
  /// One or two.
  public var triggers: [OrderID]

  package init(kind: LinkKind, triggers: [OrderID]) {
    self.kind = kind
    self.triggers = triggers
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(kind)
    writer.write(UInt8(truncatingIfNeeded: triggers.count))
    for id in triggers { writer.write(id) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    kind = try LinkKind(from: &reader)
    triggers = []
    for _ in 0..<(try reader.read(UInt8.self)) { triggers.append(try reader.read()) }
  }
}

/// I1: an open order of which the book shows a part. Its key is the order's.
public struct IcebergRecord: TableRecord {
  /// Lots of a fresh slice.
  public var display: Quantity
  /// Lots of the present one.
  public var shown: Quantity

  package init(display: Quantity, shown: Quantity) {
    self.display = display
    self.shown = shown
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(display)
    writer.write(shown)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    display = try reader.read()
    shown = try reader.read()
  }
}
