// ZK-1: the public state of one private book.

public import ClearingModel
public import Ledger
public import Primitives
public import Wire
public import ZeroKnowledge

public struct BookRecord: TableRecord, Hashable {
  public static let table: TableID = TableID(120)

  public var number: BookID
  public var member: AccountID
  public var terms: BookTerms
  public var term: UInt64 = 0
  /// Ascending, of one underlying and expiry.
  public var series: [InstrumentID]
  /// ZK-12: per lot of each series, from the term's settlement until the batch that begins the next term.
  public var payoffs: [Amount]?
  /// Every stored seat, ascending.
  public var seats: [SeatNumber] = []
  public var nextSeat: SeatNumber = 0
  /// C of ZK-6, over the active seats.
  public var cash: Int128 = 0
  /// N of ZK-6, over the active seats, for each series.
  public var lots: [Quantity]
  /// Deposits less withdrawals of the active seats.
  public var netDeposits: Int128 = 0
  /// What opened seats are still owed.
  public var unpaid: Int128 = 0
  /// Sheets taken so far, which is the number of the last.
  public var sheets: UInt64 = 0
  /// Batches committed so far.
  public var batches: UInt64 = 0
  public var lastBatch: BatchOutcome?
  /// ZK-13: running time that has not counted for this book.
  public var paused: Timestamp = 0
  /// Book time of the last commit, or of the book's creation.
  public var lastCommit: Timestamp
  /// Book time of the oldest notice whose seat has not been opened and paid.
  public var oldestNotice: Timestamp?
  public var closure: BookClosure?

  /// A book without seats, at the start of its first term.
  public init(number: BookID, member: AccountID, terms: BookTerms, series: [InstrumentID], created: Timestamp) {
    self.number = number
    self.member = member
    self.terms = terms
    self.series = series
    lots = Array(repeating: 0, count: series.count)
    lastCommit = created
  }

  /// The keyless account that holds the book's money and net positions.
  public var pool: AccountID { .pool(number) }

  /// Book time, on which silence and notices are measured.
  public func time(at runningTime: Timestamp) -> Timestamp { runningTime &- paused }

  /// ZK-13: which of the periods of silence and notice ends first, and how much of it is left. Nil for a closed book.
  public func deadline(at runningTime: Timestamp) -> (reason: ClosureReason, left: Timestamp)? {
    guard closure == nil else { return nil }
    func left(of period: Timestamp, since start: Timestamp) -> Timestamp {
      max(0, start.saturatingAdding(period).subtracting(time(at: runningTime)) ?? 0)
    }
    let silence: Timestamp = left(of: terms.silence, since: lastCommit)
    let notice: Timestamp = oldestNotice.map { left(of: terms.notice, since: $0) } ?? .max
    return notice <= silence ? (.notice, notice) : (.silence, silence)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(number)
    writer.write(member)
    writer.write(terms)
    writer.write(term)
    writer.write(series)
    writer.write(optionalNumbers: payoffs)
    writer.write(numbers: seats)
    writer.write(nextSeat)
    writer.write(cash)
    writer.write(numbers: lots)
    writer.write(netDeposits)
    writer.write(unpaid)
    writer.write(sheets)
    writer.write(batches)
    writer.write(lastBatch)
    writer.write(paused)
    writer.write(lastCommit)
    writer.write(optional: oldestNotice)
    writer.write(closure)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    number = try reader.read()
    member = try reader.readBytes32()
    terms = try BookTerms(from: &reader)
    term = try reader.readOrdinal()
    series = try reader.readArray(limit: BookLimits.series)
    payoffs = try reader.readOptionalNumbers(limit: BookLimits.series)
    seats = try reader.readNumbers(limit: BookLimits.seats)
    nextSeat = try reader.read()
    cash = try reader.read()
    lots = try reader.readNumbers(limit: BookLimits.series)
    netDeposits = try reader.read()
    unpaid = try reader.read()
    sheets = try reader.readOrdinal()
    batches = try reader.readOrdinal()
    lastBatch = try reader.readOptional()
    paused = try reader.read()
    lastCommit = try reader.read()
    oldestNotice = try reader.readOptionalNumber()
    closure = try reader.readOptional()
    guard Int(number) < BookLimits.numbers, terms.isAcceptable, lots.count == series.count,
      payoffs?.count ?? series.count == series.count
    else { throw reader.invalid("private book") }
  }
}

/// What became of a book's last queued batch.
public struct BatchOutcome: Hashable, Sendable, WireCodable {
  public var sheet: UInt64
  public var height: Height
  /// `BatchCase.digest`; zero for a batch that was voided.
  public var digest: Digest
  /// Nil if the batch was committed.
  public var refusal: RejectionCode?

  public init(sheet: UInt64, height: Height, digest: Digest, refusal: RejectionCode?) {
    self.sheet = sheet
    self.height = height
    self.digest = digest
    self.refusal = refusal
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(sheet)
    writer.write(height)
    writer.write(digest)
    writer.write(refusal)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      sheet: try reader.read(), height: try reader.read(), digest: try reader.readBytes32(),
      refusal: try reader.readOptional())
  }
}

/// ZK-13
public enum ClosureReason: UInt8, Sendable, CaseIterable, WireByte {
  case silence = 0
  case notice = 1
  case thinShare = 2
  case liquidation = 3
}

public struct BookClosure: Hashable, Sendable, WireCodable {
  public var reason: ClosureReason
  /// Running time.
  public var time: Timestamp

  public init(reason: ClosureReason, time: Timestamp) {
    self.reason = reason
    self.time = time
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(reason)
    writer.write(time)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(reason: try ClosureReason(from: &reader), time: try reader.read())
  }
}
