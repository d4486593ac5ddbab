// ZK-2: one client's place in a book. Its cash and positions are hidden in commitments.

public import Ledger
public import Primitives
public import Wire
public import ZeroKnowledge

public struct SeatRecord: TableRecord, Hashable {
  public static let table: TableID = TableID(121)

  public var number: SeatNumber
  public var client: PublicKey
  /// Of the last committed state; zero before the first.
  public var sequence: UInt64 = 0
  /// Cumulative.
  public var deposited: Amount = 0
  /// Cumulative.
  public var withdrawn: Amount = 0
  public var commitments: SeatCommitments
  /// ZK-12: the first term that ended since the last committed state. Later ones found the seat flat, so this is all that a
  /// client needs to compute its present openings.
  public var settlement: SeatSettlement?
  /// ZK-11: when the client gave notice, in book time.
  public var notice: Timestamp?
  /// ZK-10: the equity of an opened seat that has not been paid. Nil while the seat is active.
  public var owed: Int128?
  /// Whether the client has used its one free attempt to claim the seat.
  public var hasTriedOpening: Bool = false

  /// An empty seat in a term of so many series.
  public init(number: SeatNumber, client: PublicKey, series: Int) {
    self.number = number
    self.client = client
    commitments = .identity(series: series)
  }

  /// The only account that the seat pays.
  public var account: AccountID { AccountID(client) }

  public var isActive: Bool { owed == nil }

  public var netDeposits: Int128 { Int128(deposited) - Int128(withdrawn) }

  public func encode(to writer: inout WireWriter) {
    writer.write(number)
    writer.write(client)
    writer.write(sequence)
    writer.write(deposited)
    writer.write(withdrawn)
    writer.write(commitments)
    writer.write(settlement)
    writer.write(optional: notice)
    writer.write(optional: owed)
    writer.write(hasTriedOpening)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    number = try reader.read()
    client = try reader.readBytes32()
    sequence = try reader.read()
    deposited = try reader.read()
    withdrawn = try reader.read()
    commitments = try SeatCommitments(from: &reader)
    settlement = try reader.readOptional()
    notice = try reader.readOptionalNumber()
    owed = try reader.readOptionalNumber()
    hasTriedOpening = try reader.readBool()
  }
}

/// The payoffs with which a seat was carried into a new term.
public struct SeatSettlement: Hashable, Sendable, WireCodable {
  /// The term that ended.
  public var term: UInt64
  /// Per lot of each of its series.
  public var payoffs: [Amount]

  public init(term: UInt64, payoffs: [Amount]) {
    self.term = term
    self.payoffs = payoffs
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(term)
    writer.write(numbers: payoffs)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(term: try reader.read(), payoffs: try reader.readNumbers(limit: BookLimits.series))
  }
}
