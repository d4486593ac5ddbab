// What validators say of money elsewhere, and what the state remembers of it (rules CUSTODY-1 to CUSTODY-4).

public import Ledger
public import Primitives
public import Wire

/// One validator's word about the world outside.
public enum Attestation: Hashable, Sendable {
  /// CUSTODY-2: the source's deposit of this number is `amount` for `account`. With amount 0 nobody gets anything for
  /// the number: there was no such deposit, or it went back to whoever paid. The negative amount reverses it (CUSTODY-11).
  case deposit(source: SourceID, number: UInt64, account: AccountID, amount: Amount)
  /// CUSTODY-8: an authorised withdrawal was paid, or was not and cannot be any more.
  case payment(withdrawal: UInt64, paid: Bool)

  /// With the reference that its event has. Nil for a payment.
  public var booking: Deposit? {
    guard case .deposit(let source, let number, let account, let amount) = self else { return nil }
    return Deposit(account: account, amount: amount, reference: Digest(words: (0, 0, UInt64(source), number)))
  }

  /// What it is about.
  public var key: AttestationKey {
    switch self {
    case .deposit(let source, let number, _, _): AttestationKey(place: source, number: number)
    case .payment(let number, _): AttestationKey(place: AttestationKey.withdrawals, number: number)
    }
  }
}

extension Attestation: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(key)
    switch self {
    case .deposit(_, _, let account, let amount):
      writer.write(account)
      writer.write(amount)
    case .payment(_, let paid): writer.write(paid)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    let key = try AttestationKey(from: &reader)
    self =
      key.place == AttestationKey.withdrawals
      ? .payment(withdrawal: key.number, paid: try reader.readBool())
      : .deposit(
        source: key.place, number: key.number, account: try reader.readBytes32(), amount: try reader.read())
  }
}

/// A deposit by source and number, or a withdrawal.
public struct AttestationKey: TableKey {
  /// Of withdrawals, which have one sequence for all sources.
  package static let withdrawals: UInt8 = 255

  public var place: UInt8
  public var number: UInt64

  public init(place: UInt8, number: UInt64) {
    self.place = place
    self.number = number
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(place)
    writer.write(number)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    place = try reader.read()
    number = try reader.readOrdinal()
  }
}

/// What is attested and not executed yet: at most one word of each validator, its latest.
public struct AttestationsRecord: TableRecord {
  public struct Entry: Hashable, Sendable {
    public var validator: PublicKey
    /// Real time of the block.
    public var time: Timestamp
    public var attestation: Attestation

    package init(validator: PublicKey, time: Timestamp, attestation: Attestation) {
      self.validator = validator
      self.time = time
      self.attestation = attestation
    }
  }

  public var entries: [Entry]

  package init(entries: [Entry]) { self.entries = entries }

  public func encode(to writer: inout WireWriter) {
    writer.write(UInt32(truncatingIfNeeded: entries.count))
    for entry in entries {
      writer.write(entry.validator)
      writer.write(entry.time)
      writer.write(entry.attestation)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    entries = []
    for _ in 0..<(try reader.readCount(limit: Limits.maxValidators)) {
      entries.append(
        Entry(
          validator: try reader.readBytes32(), time: try reader.read(), attestation: try Attestation(from: &reader)))
    }
  }
}

public struct SourceKey: TableKey {
  public var id: SourceID
  public init(_ id: SourceID) { self.id = id }
  public func encode(to writer: inout WireWriter) { writer.write(id) }
  public init(from reader: inout WireReader) throws(WireError) { id = try reader.read() }
}

/// CUSTODY-3: which deposits of a source were executed, for ever, in 16 bytes: all below `next`, and of the 64 from
/// there on those whose bit is set. The lowest bit never is.
public struct SourceRecord: TableRecord, Hashable {
  public static let window: UInt64 = 64

  public var next: UInt64 = 1
  public var executed: UInt64 = 0
  /// What came in from the source, and what was paid out of it.
  public var received: Amount = 0
  public var paid: Amount = 0

  package init() {}

  public func hasExecuted(_ number: UInt64) -> Bool {
    number < next || number - next < Self.window && executed >> (number - next) & 1 == 1
  }

  /// Whether the number is so near that it can be remembered.
  package func reaches(_ number: UInt64) -> Bool { number < next || number - next < Self.window }

  /// `number` is within reach and not executed.
  package mutating func execute(_ number: UInt64) {
    executed |= 1 << (number - next)
    let run = (~executed).trailingZeroBitCount
    executed >>= run
    next += UInt64(run)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(next)
    writer.write(executed)
    writer.write(received)
    writer.write(paid)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    next = try reader.readOrdinal()
    executed = try reader.read()
    received = try reader.read()
    paid = try reader.read()
  }
}
