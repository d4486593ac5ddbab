// What a transaction did, as its receipt reports it.

public import Primitives
public import SealQueue
public import Wire

public enum TransactionStatus: UInt8, Sendable, WireByte {
  /// At least one action was executed (in all-or-nothing mode: all).
  case executed = 0
  /// Nothing was.
  case rejected = 1
}

public enum OrderOutcomeState: UInt8, Sendable, WireByte {
  /// Rests in the book, perhaps partly filled.
  case open = 0
  case filled = 1
  case cancelled = 2
  case rejected = 3
  /// A trigger that has not fired.
  case waiting = 4
}

/// What became of one order that an action of the transaction placed, amended or cancelled.
public struct OrderOutcome: Hashable, Sendable {
  /// Place of the action in the transaction.
  public var action: UInt16
  /// 0 if the order was refused before it had a number; for `duplicateClientId` the order that has the client id.
  public var id: OrderID
  public var clientID: UInt64?
  public var instrument: InstrumentID
  /// Where what is left of it rests; nil if nothing does. The engine may have made it: of a volatility, or by sliding.
  public var price: Price?
  public var filled: Quantity
  public var remaining: Quantity
  public var state: OrderOutcomeState
  public var error: RejectionCode?
  /// The rule behind `error`.
  public var note: RuleNote = RuleNote()

  public init(
    action: UInt16, id: OrderID, clientID: UInt64?, instrument: InstrumentID, price: Price? = nil, filled: Quantity,
    remaining: Quantity, state: OrderOutcomeState, error: RejectionCode?, rule: BindingRule? = nil,
    deposit: Amount? = nil
  ) {
    self.action = action
    self.id = id
    self.clientID = clientID
    self.instrument = instrument
    self.price = price
    self.filled = filled
    self.remaining = remaining
    self.state = state
    self.error = error
    note = RuleNote(rule, deposit: deposit)
  }
}

/// One fill of an order of the transaction.
public struct FillOutcome: Hashable, Sendable {
  public var order: OrderID
  public var trade: UInt64
  public var instrument: InstrumentID
  public var side: Side
  public var price: Price
  public var quantity: Quantity
  public var fee: Amount
  /// The resting order that was met.
  public var makerOrder: OrderID
  public var maker: AccountID

  public init(
    order: OrderID, trade: UInt64, instrument: InstrumentID, side: Side, price: Price, quantity: Quantity, fee: Amount,
    makerOrder: OrderID, maker: AccountID
  ) {
    self.order = order
    self.trade = trade
    self.instrument = instrument
    self.side = side
    self.price = price
    self.quantity = quantity
    self.fee = fee
    self.makerOrder = makerOrder
    self.maker = maker
  }
}

/// The refusal of an action; orders also carry it in their outcome.
public struct ActionError: Hashable, Sendable {
  public var action: UInt16
  public var code: RejectionCode
  /// The rule behind `code`.
  public var note: RuleNote = RuleNote()

  public init(action: UInt16, code: RejectionCode, rule: BindingRule? = nil, deposit: Amount? = nil) {
    self.action = action
    self.code = code
    note = RuleNote(rule, deposit: deposit)
  }
}

/// The receipt of one transaction, without its place in the chain.
public struct TransactionOutcome: Hashable, Sendable {
  public var hash: Digest
  /// Place in the block's input; for an envelope, in the input of the block that admitted it.
  public var input: UInt32
  public var status: TransactionStatus
  /// Why the transaction as a whole was refused (or, for all-or-nothing, its first refused action).
  public var rejection: RejectionCode?
  /// For `duplicateClientId`: the transaction that used the id first.
  public var duplicateOf: Digest?
  public var orders: [OrderOutcome] = []
  public var fills: [FillOutcome] = []
  /// What its actions made, in their order: numbers of withdrawals, and combos.
  public var withdrawals: [UInt64] = []
  public var combos: [InstrumentID] = []
  public var errors: [ActionError] = []
  /// Set for an envelope that was queued, or refused as `badSeal`.
  public var sealed: SealOutcome?

  public init(hash: Digest, input: UInt32, status: TransactionStatus = .executed, rejection: RejectionCode? = nil) {
    self.hash = hash
    self.input = input
    self.status = status
    self.rejection = rejection
  }
}

extension OrderOutcome: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(atMost: 53) {
      $0.write(action)
      $0.write(id)
      $0.write(clientID != nil)
      if let clientID { $0.write(clientID) }
      $0.write(instrument.raw)
      $0.write(price != nil)
      if let price { $0.write(price) }
      $0.write(filled)
      $0.write(remaining)
      $0.write(state.rawValue)
    }
    writer.write(error)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    action = try reader.read()
    id = try reader.read()
    clientID = try reader.readBool() ? reader.read() : nil
    instrument = try InstrumentID(from: &reader)
    price = try reader.readBool() ? reader.read() : nil
    filled = try reader.read()
    remaining = try reader.read()
    state = try OrderOutcomeState(from: &reader)
    error = try reader.readOptional()
  }
}

extension FillOutcome: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(atMost: 89) {
      $0.write(order)
      $0.write(trade)
      $0.write(instrument.raw)
      $0.write(side.rawValue)
      $0.write(price)
      $0.write(quantity)
      $0.write(fee)
      $0.write(makerOrder)
      $0.write(maker)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    order = try reader.read()
    trade = try reader.read()
    instrument = try InstrumentID(from: &reader)
    side = try Side(from: &reader)
    price = try reader.read()
    quantity = try reader.read()
    fee = try reader.read()
    makerOrder = try reader.read()
    maker = try reader.readBytes32()
  }
}

extension ActionError: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(action)
    writer.write(code)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    action = try reader.read()
    code = try RejectionCode(from: &reader)
  }
}

extension TransactionOutcome: WireCodable {
  public var expectedBytes: Int { 96 + 56 * orders.count + 89 * fills.count + 4 * errors.count }

  public func encode(to writer: inout WireWriter) {
    writer.write(hash)
    writer.write(input)
    writer.write(status)
    writer.write(rejection)
    writer.write(duplicateOf)
    writer.write(orders)
    writer.write(fills)
    writer.write(UInt16(truncatingIfNeeded: withdrawals.count))
    for number in withdrawals { writer.write(number) }
    writer.write(combos)
    writer.write(errors)
    // Without a flag, so that plain receipts keep their bytes. An outcome must therefore be the last value of its message.
    if let sealed { writer.write(sealed) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    hash = try reader.readBytes32()
    input = try reader.read()
    status = try TransactionStatus(from: &reader)
    rejection = try reader.readOptional()
    duplicateOf = try reader.readOptional()
    // A cancel of everything names each order, a sweep each fill: bounded by what the engine itself allows a transaction.
    // What the transaction placed, up to three orders an action and two a quote, may be named a second time.
    orders = try reader.readArray(
      limit: 6 * Limits.maxActions + 4 * Limits.maxQuotes + Limits.maxOpenOrders + Limits.maxTriggersOfAccount)
    fills = try reader.readArray(limit: Limits.maxActions * Limits.maxFillsPerOrder)
    for _ in 0..<(try reader.read(UInt16.self)) { withdrawals.append(try reader.read()) }
    combos = try reader.readArray(limit: Limits.maxActions)
    errors = try reader.readArray(limit: Limits.maxActions)
    guard reader.remaining > 0 else { return }
    try reader.require(version: ActionTag.sealed.since)
    sealed = try SealOutcome(from: &reader)
  }
}
