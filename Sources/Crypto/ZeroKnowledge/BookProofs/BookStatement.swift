// Everything that a batch's proof is about (ZK-6).

public import Primitives
import Sodium
public import Wire

/// The claim that, for every seat, the prover knows openings such that
///
/// 1. all long and short lots lie in [0, 2^32),
/// 2. all forty `SheetCoefficients.margins` lie in [0, 2^64), and
/// 3. the seats add up to `totals`.
public struct BookStatement: Hashable, Sendable {
  public struct Seat: Hashable, Sendable {
    public var number: SeatNumber
    /// d, as the sheet recorded it.
    public var deposited: Amount
    /// w.
    public var withdrawn: Amount
    public var commitments: SeatCommitments

    public init(number: SeatNumber, deposited: Amount, withdrawn: Amount, commitments: SeatCommitments) {
      self.number = number
      self.deposited = deposited
      self.withdrawn = withdrawn
      self.commitments = commitments
    }

    var funds: Int128 { Int128(deposited) - Int128(withdrawn) }
  }

  public var chain: Digest
  public var book: BookID
  public var batch: UInt64
  public var term: UInt64
  public var sheet: SheetCoefficients
  /// ZK-12: the payoffs per lot, if the seats' commitments belong to an ended term. The claim is then about the rolled seats.
  public var payoffs: [Amount]?
  /// All seats of the book in ascending order, with the batch's changes applied.
  public var seats: [Seat]
  public var totals: BookTotals

  public init(
    chain: Digest, book: BookID, batch: UInt64, term: UInt64, sheet: SheetCoefficients, payoffs: [Amount]? = nil,
    seats: [Seat], totals: BookTotals
  ) {
    self.chain = chain
    self.book = book
    self.batch = batch
    self.term = term
    self.sheet = sheet
    self.payoffs = payoffs
    self.seats = seats
    self.totals = totals
  }

  /// Covers every field. Each range proof is bound to it (ZK-7).
  public var digest: Digest { Blake2b.hash(domain: "novation/book/statement/v1", wireBytes) }

  /// What is wrong with the counts, order or amounts. It costs no curve arithmetic.
  public var defect: StatementFault? {
    guard seats.count <= BookProofLimits.seats else { return .tooManySeats }
    guard zip(seats, seats.dropFirst()).allSatisfy({ $0.number < $1.number }) else { return .seatsUnordered }
    let committedSeries: Int = payoffs?.count ?? sheet.series.count
    guard committedSeries <= BookProofLimits.series,
      seats.allSatisfy({ $0.commitments.seriesCount == committedSeries }),
      totals.lots.count == sheet.series.count, totals.lotBlindings.count == sheet.series.count
    else { return .seriesMismatch }
    guard seats.allSatisfy({ $0.deposited >= 0 && $0.withdrawn >= 0 }),
      (payoffs ?? []).allSatisfy(BookProofLimits.isCoefficient)
    else { return .amountOutOfRange }
    return nil
  }

  /// The exact length of this statement's proof.
  public var proofBytes: Int { ProofLayout(self).proofBytes }

  /// The exact length of a proof. Counts beyond the limits are treated as the limits.
  public static func proofBytes(seats: Int, series: Int, isRoll: Bool) -> Int {
    ProofLayout(seats: seats, series: isRoll ? 0 : series).proofBytes
  }
}

extension BookStatement.Seat: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(number)
    writer.write(deposited)
    writer.write(withdrawn)
    writer.write(commitments)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      number: try reader.read(), deposited: try reader.read(), withdrawn: try reader.read(),
      commitments: try SeatCommitments(from: &reader))
  }
}

extension BookStatement: WireCodable {
  public var expectedBytes: Int { 10_000 + seats.reduce(0) { $0 + 20 + $1.commitments.expectedBytes } }

  public func encode(to writer: inout WireWriter) {
    writer.write(chain)
    writer.write(book)
    writer.write(batch)
    writer.write(term)
    writer.write(sheet)
    writer.write(payoffs != nil)
    if let payoffs { writer.write(integers: payoffs) }
    writer.write(seats)
    writer.write(totals)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      chain: try reader.readBytes32(), book: try reader.read(), batch: try reader.readOrdinal(),
      term: try reader.readOrdinal(), sheet: try SheetCoefficients(from: &reader),
      payoffs: try reader.readBool() ? try reader.readSeriesIntegers() : nil,
      seats: try reader.readArray(limit: BookProofLimits.seats), totals: try BookTotals(from: &reader))
  }
}
