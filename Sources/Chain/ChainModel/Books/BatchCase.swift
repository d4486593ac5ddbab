// ZK-6: everything on which the verdict on a batch depends, and the verdict as a pure function of it.
// The member, the chain, a node's background thread and an outside verifier all derive the statement here.

public import ClearingModel
public import Primitives
public import Sodium
import Wire
public import ZeroKnowledge

public struct BatchCase: Sendable {
  /// Two cases with one digest have one verdict. Deposits and notices since the sheet do not change it.
  public let digest: Digest

  private let chain: Digest
  private let book: BookRecord
  private let sheet: SheetRecord
  /// The active ones.
  private let seats: [SeatRecord]
  private let bytes: [UInt8]

  /// `seats` are the book's stored seats, ascending. `batch` is the encoding of a `BookBatch`, or any bytes.
  public init(chain: Digest, book: BookRecord, sheet: SheetRecord, seats: [SeatRecord], batch: [UInt8]) {
    self.chain = chain
    self.book = book
    self.sheet = sheet
    self.seats = seats.filter(\.isActive)
    bytes = batch
    digest = Blake2b.hash(
      domain: "novation/book-case/v1", Self.judgedState(chain, book, sheet, self.seats), batch)
  }

  /// The statement that the batch must prove. It does not depend on the batch's proof, signatures or transfer.
  public func statement() throws(Rejection) -> BookStatement { statement(of: try checkedBatch()) }

  /// All costly checks of a batch: its clients' signatures, its totals and its range proofs.
  public func verdict(
    scheme: SignatureScheme, proofs: (BookStatement, [UInt8]) -> BookVerdict = { $0.verify(proof: $1) }
  ) -> BatchRuling {
    let batch: BookBatch
    do { batch = try checkedBatch() } catch { return .refused(error.code) }
    guard isSigned(batch, scheme: scheme) || Mutant.has(.seatSignatureUnchecked) else {
      return .refused(.badSeatSignature)
    }
    switch proofs(statement(of: batch), batch.proof) {
    case .valid(let rolledCash): return .proven(rolledCash: rolledCash)
    case .invalid(let fault): return .refused(RejectionCode(fault))
    }
  }

  /// The same verdict, with calls of `pause` between the steps of the work.
  public func pausingVerdict(scheme: SignatureScheme, pause: () -> Void) -> BatchRuling {
    verdict(scheme: scheme) { $0.verify(proof: $1, pause: pause) }
  }

  /// The batch, if it passes the cheap checks. Deadlines are checked only if the time of its admission is given.
  package func checkedBatch(admitted: Timestamp? = nil) throws(Rejection) -> BookBatch {
    guard let batch = try? WireReader.decode(BookBatch.self, from: bytes), batch.transfer.isWellFormed,
      sheet.deposits.count == seats.count, batch.totals.lots.count == sheet.coefficients.series.count,
      batch.totals.cash.magnitude <= Limits.maxTransfer.magnitude,
      batch.totals.lots.allSatisfy({ $0.magnitude <= Limits.maxAccountLots.magnitude })
    else { throw Rejection(.malformedBatch) }
    // The search only moves forward, so states that repeat a seat or are out of order find none.
    var later: IndexingIterator<[SeatRecord]> = seats.makeIterator()
    for signed in batch.states {
      guard signed.state.chain == chain else { throw Rejection(.wrongChain) }
      var seat: SeatRecord? = later.next()
      while let passed = seat, passed.number != signed.state.seat { seat = later.next() }
      guard signed.state.book == book.number, let seat else { throw Rejection(.unknownSeat) }
      try check(signed.state, replacing: seat, admitted: admitted)
    }
    return batch
  }

  private func check(_ state: SeatState, replacing seat: SeatRecord, admitted: Timestamp?) throws(Rejection) {
    guard state.term == book.term && state.series == book.series.map(\.raw) || Mutant.has(.seatTermUnchecked) else {
      throw Rejection(.wrongTerm)
    }
    guard state.commitments.seriesCount == book.series.count else { throw Rejection(.malformedBatch) }
    guard state.sequence > seat.sequence || Mutant.has(.seatSequenceUnchecked) else { throw Rejection(.staleSeatState) }
    guard state.deadline >= admitted ?? .min || Mutant.has(.seatDeadlineUnchecked) else {
      throw Rejection(.seatStateExpired)
    }
    guard state.withdrawn >= seat.withdrawn || Mutant.has(.seatWithdrawalFalls) else {
      throw Rejection(.withdrawalReduced)
    }
    guard (0...Limits.maxTransfer).contains(state.withdrawn) else { throw Rejection(.withdrawalReduced) }
  }

  private func isSigned(_ batch: BookBatch, scheme: SignatureScheme) -> Bool {
    let messages: [SignedMessage] = zip(seats, changes(of: batch)).compactMap { seat, signed in
      signed.map { SignedMessage($0.signature, $0.state.message(for: .client), by: seat.client) }
    }
    return scheme.verify(all: messages).allSatisfy { $0 }
  }

  private func statement(of batch: BookBatch) -> BookStatement {
    let proven: [BookStatement.Seat] = zip(zip(seats, sheet.deposits), changes(of: batch)).map { stored, signed in
      BookStatement.Seat(
        number: stored.0.number, deposited: stored.1, withdrawn: signed?.state.withdrawn ?? stored.0.withdrawn,
        commitments: signed?.state.commitments ?? stored.0.commitments)
    }
    return BookStatement(
      chain: chain, book: book.number, batch: book.batches &+ 1, term: sheet.term, sheet: sheet.coefficients,
      payoffs: Mutant.has(.bookPayoffIgnored) ? book.payoffs?.map { _ in 0 } : book.payoffs, seats: proven,
      totals: batch.totals)
  }

  /// For each active seat, its new state in a checked batch.
  private func changes(of batch: BookBatch) -> [SignedSeatState?] {
    var rest: ArraySlice<SignedSeatState> = batch.states[...]
    return seats.map { rest.first?.state.seat == $0.number ? rest.popFirst() : nil }
  }

  /// Every field of the records that the methods above read.
  private static func judgedState(_ chain: Digest, _ book: BookRecord, _ sheet: SheetRecord, _ seats: [SeatRecord])
    -> [UInt8]
  {
    var writer: WireWriter = WireWriter(capacity: 16_384 + seats.count * (128 + 64 * book.series.count))
    writer.write(chain)
    writer.write(book.number)
    writer.write(book.batches)
    writer.write(book.term)
    writer.write(book.series)
    writer.write(optionalNumbers: book.payoffs)
    writer.write(sheet)
    writer.write(UInt32(truncatingIfNeeded: seats.count))
    for seat in seats {
      writer.write(seat.number)
      writer.write(seat.client)
      writer.write(seat.sequence)
      writer.write(seat.withdrawn)
      writer.write(seat.commitments)
    }
    return writer.finish()
  }
}

extension RejectionCode {
  fileprivate init(_ fault: StatementFault) {
    switch fault {
    case .tooManySeats, .seatsUnordered, .seriesMismatch, .amountOutOfRange, .commitmentEncoding: self = .malformedBatch
    case .cashTotal, .lotTotal: self = .wrongTotals
    case .proofLength, .proofEncoding, .rangeProof: self = .badRangeProof
    }
  }
}

public enum BatchRuling: Hashable, Sendable {
  case refused(RejectionCode)
  /// ZK-12: for a batch that begins a term, the new cash commitment of each active seat. Otherwise empty.
  case proven(rolledCash: [RistrettoEncoding])
}
