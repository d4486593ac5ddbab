// A private book's records, as the parts of its documents. Every field follows from the records, so it can be proven.

public import ChainModel
public import ClearingModel
import Primitives
import Sodium
import ZeroKnowledge

public struct PrivateBookSummary: Codable, Sendable {
  /// Fixed when the book is created.
  public struct Terms: Codable, Sendable {
    public var sheetAgeMilliseconds: Int64
    public var silenceMilliseconds: Int64
    public var noticeMilliseconds: Int64
    public var claimPeriodMilliseconds: Int64
    public var spacingMilliseconds: Int64
    /// What the member's share must have to spare after each batch.
    public var reserve: DecimalText
  }

  public struct Series: Codable, Sendable {
    public var instrument: String
    /// The net position of all active seats.
    public var quantity: DecimalText
    /// Set from the settlement until the batch that begins the next term. A lot is 0.001 contracts.
    @Nullable public var payoffPerLot: DecimalText?
  }

  public struct Outcome: Codable, Sendable {
    public var sheet: UInt64
    public var height: UInt64
    /// Of everything that was judged, as `novation verify` prints it; null for a voided batch.
    @Nullable public var digest: HashText?
    /// A rejection code, or null if the batch was committed.
    @Nullable public var refusal: String?
  }

  public var number: Int
  /// Either open or closed.
  public var state: String
  /// One of silence, notice, thinShare or liquidation.
  @Nullable public var closure: String?
  public var member: HashText
  /// The keyless account that holds the book's money and net positions.
  public var pool: HashText
  public var terms: Terms
  public var term: UInt64
  public var series: [Series]
  /// Active seats, and opened ones that are still owed money.
  public var seats: Int
  /// The trading cash of all active seats.
  public var cash: DecimalText
  /// Their deposits less their withdrawals.
  public var netDeposits: DecimalText
  /// What opened seats are owed.
  public var unpaid: DecimalText
  /// Taken so far.
  public var sheets: UInt64
  /// Committed so far.
  public var batches: UInt64
  @Nullable public var lastBatch: Outcome?

  public init(_ book: BookRecord, underlyings: [UnderlyingTerms]) {
    number = Int(book.number)
    state = book.closure == nil ? "open" : "closed"
    closure = book.closure.map { "\($0.reason)" }
    (member, pool) = (book.member.hex, book.pool.hex)
    terms = Terms(
      sheetAgeMilliseconds: book.terms.sheetAge / Duration64.millisecond,
      silenceMilliseconds: book.terms.silence / Duration64.millisecond,
      noticeMilliseconds: book.terms.notice / Duration64.millisecond,
      claimPeriodMilliseconds: book.terms.claimPeriod / Duration64.millisecond,
      spacingMilliseconds: book.terms.spacing / Duration64.millisecond, reserve: money(book.terms.reserve))
    term = book.term
    series = zip(book.series, book.lots).enumerated().map { place, held in
      Series(
        instrument: InstrumentName.format(held.0, underlyings: underlyings), quantity: lots(held.1),
        payoffPerLot: book.payoffs?.dropFirst(place).first.map(money))
    }
    seats = book.seats.count
    (cash, netDeposits, unpaid) = (wideMoney(book.cash), wideMoney(book.netDeposits), wideMoney(book.unpaid))
    (sheets, batches) = (book.sheets, book.batches)
    lastBatch = book.lastBatch.map {
      Outcome(
        sheet: $0.sheet, height: $0.height, digest: $0.digest == .zero ? nil : $0.digest.hex, refusal: $0.refusal?.name)
    }
  }
}

/// What is public about a seat, without its commitments.
public struct SeatSummary: Codable, Sendable {
  public var number: UInt32
  /// Either active or opened.
  public var state: String
  public var client: HashText
  /// Of the last committed state; 0 before the first.
  public var sequence: UInt64
  /// Both are cumulative.
  public var deposited: DecimalText
  /// Cumulative.
  public var withdrawn: DecimalText
  public var noticeGiven: Bool
  /// Null while the seat is active.
  @Nullable public var owed: DecimalText?

  public init(_ seat: SeatRecord) {
    (number, client, sequence) = (seat.number, seat.client.hex, seat.sequence)
    state = seat.isActive ? "active" : "opened"
    (deposited, withdrawn) = (money(seat.deposited), money(seat.withdrawn))
    noticeGiven = seat.notice != nil
    owed = seat.owed.map(wideMoney)
  }
}

/// Compressed ristretto255 points. The lists are in the order of the book's series.
public struct SeatCommitmentsDocument: Codable, Sendable {
  public var cash: HashText
  public var long: [HashText]
  public var short: [HashText]

  init(_ seat: SeatRecord) {
    cash = seat.commitments.cash.hex
    long = seat.commitments.long.map(\.hex)
    short = seat.commitments.short.map(\.hex)
  }
}

/// ZK-5: the prices and deposits against which a batch is proven.
public struct SheetSummary: Codable, Sendable {
  /// All amounts are for one lot of 0.001 contracts.
  public struct Series: Codable, Sendable {
    public var instrument: String
    /// In each of the forty scenarios.
    public var values: [DecimalText]
    public var longCharge: DecimalText
    public var shortCharge: DecimalText
  }

  public var number: UInt64
  /// Block time.
  public var time: TimeText
  public var term: UInt64
  public var forward: DecimalText
  /// The largest move of the forward in the scenarios.
  public var priceRange: DecimalText
  public var series: [Series]
  /// Of the active seats, by ascending number.
  public var deposits: [DecimalText]

  public init(_ sheet: SheetRecord, underlyings: [UnderlyingTerms]) {
    (number, time, term) = (sheet.number, ISO8601.format(sheet.time), sheet.term)
    (forward, priceRange) = (money(sheet.forward), money(sheet.priceRange))
    series = zip(sheet.series, sheet.coefficients.series).map { id, coefficients in
      Series(
        instrument: InstrumentName.format(id, underlyings: underlyings), values: coefficients.values.map(money),
        longCharge: money(coefficients.longCharge), shortCharge: money(coefficients.shortCharge))
    }
    deposits = sheet.deposits.map(money)
  }
}

public struct PendingBatchSummary: Codable, Sendable {
  public var book: Int
  public var sheet: UInt64
  /// Block times.
  public var admittedAt: TimeText
  public var dueAt: TimeText
  /// A voided batch keeps its place until it is due.
  public var voided: Bool

  public init(_ batch: PendingBatch) {
    (book, sheet, voided) = (Int(batch.book), batch.sheet, batch.isVoid)
    (admittedAt, dueAt) = (ISO8601.format(batch.admitted), ISO8601.format(batch.due))
  }
}

/// The text of `money` for a sum that may exceed 64 bits.
private func wideMoney(_ value: Int128) -> String {
  let (dollars, fraction): (UInt128, UInt128) = value.magnitude.quotientAndRemainder(dividingBy: 1_000_000)
  return (value < 0 ? "-" : "") + String(dollars) + money(Int64(fraction)).dropFirst()
}
