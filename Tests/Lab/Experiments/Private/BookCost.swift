// What the largest batch of a book costs its member and each node. The book is made up, and needs no network.

import Benchmarks
import BookWallet
import Books
import Clearing
import Platform
import Primitives
import Sodium
import Wire
import ZeroKnowledge

/// For a batch that changes every seat of a book with 24 series.
public struct BookCost: Codable, Sendable {
  public var clients: Int
  public var rangeProofs: Int
  public var batchBytes: Int
  /// Processor time of one thread for a node's whole verdict: decoding, signatures, totals and range proofs.
  public var verifySeconds: Double
  /// Elapsed time on `cores` cores.
  public var proveSeconds: Double
  public var cores: Int
  /// The most resident memory that the process has had so far; left out where the system does not say.
  public var peakBytes: Int64?

  private static let verifications: Int = 3

  static func measure(clients: Int, progress: @Sendable (String) -> Void) async throws -> BookCost {
    var book: SyntheticBook = try SyntheticBook()
    for seat in 0..<clients {
      progress("book of \(clients): signing the state of seat \(seat)")
      book.addSeat()
    }
    var batch: BookBatch = try book.unprovenBatch()
    let start: Instant = Clock.monotonic
    let prover: BookProver = try BookProver(
      book.batchCase(batch.wireBytes).statement(), openings: book.openings, seed: .random(32))
    progress("book of \(clients): proving")
    batch.proof = await ParallelProver.prove(prover) { progress("book of \(clients): proving, \($0) of \($1)") }
    let proving: Int64 = Clock.monotonic - start

    progress("book of \(clients): verifying")
    let bytes: [UInt8] = batch.wireBytes
    let times: [Int64] = try (0..<verifications).map { _ in
      let start: Int64 = ProcessFigures.threadProcessorTime
      if case .refused(let code) = book.batchCase(bytes).verdict(scheme: .ed25519) {
        throw CommandFailure(refusal: code, "a valid batch was refused")
      }
      return ProcessFigures.threadProcessorTime - start
    }
    return BookCost(
      clients: clients, rangeProofs: prover.jobCount, batchBytes: bytes.count,
      verifySeconds: Double(times.sorted().quantile(perMille: 500) ?? 0) / Double(Duration64.second),
      proveSeconds: Double(proving) / Double(Duration64.second), cores: ParallelProver.cores,
      peakBytes: ProcessFigures.ownPeakBytes)
  }
}

/// Proving and verifying take the same time whatever the prices and positions are, so these are merely plausible.
private struct SyntheticBook {
  private static let dollar: Amount = 1_000_000
  private static let deposit: Amount = 1_000_000 * dollar
  private static let chain: Digest = Blake2b.hash(Array("novation/bench/v1".utf8))

  private let coefficients: SheetCoefficients
  private var random: SeededRandom = SeededRandom(seed: 1)
  private var seats: [SeatRecord] = []
  private var states: [SignedSeatState] = []
  private(set) var openings: [SeatOpenings] = []

  init() throws(CommandFailure) {
    let series: [SeriesCoefficients] = (1...BookLimits.series).compactMap { number in
      let values: [Amount] = (0..<BookProofLimits.scenarios).map { Amount(number + $0) * Self.dollar / 10 }
      return SeriesCoefficients(
        instrument: UInt64(number), values: values, longCharge: Self.dollar / 100, shortCharge: Self.dollar)
    }
    guard series.count == BookLimits.series, let coefficients = SheetCoefficients(series) else {
      throw CommandFailure(.failed, "the benchmark's sheet is out of range")
    }
    self.coefficients = coefficients
  }

  mutating func addSeat() {
    let (number, key): (SeatNumber, SigningKey) = (SeatNumber(seats.count), .generate())
    let lots: [Quantity] = coefficients.series.map { _ in Quantity(random.below(2_001)) - 1_000 }
    let opening: SeatOpenings = SeatOpenings(SeatPosition(cash: -Int128(Self.dollar), net: lots), seed: .random(32))
    let state: SeatState = SeatState(
      chain: Self.chain, book: 0, seat: number, term: 0, series: coefficients.instruments, sequence: 1, deadline: .max,
      withdrawn: 0, commitments: opening.commitments())
    seats.append(SeatRecord(number: number, client: key.publicKey, series: lots.count))
    states.append(SignedSeatState(state: state, signature: key.sign(state.message(for: .client))))
    openings.append(opening)
  }

  func unprovenBatch() throws(CommandFailure) -> BookBatch {
    guard let totals = BookTotals(of: openings, series: BookLimits.series) else {
      throw CommandFailure(.failed, "the benchmark's totals are out of range")
    }
    return BookBatch(states: states, totals: totals, transfer: .none, proof: [])
  }

  func batchCase(_ batch: [UInt8]) -> BatchCase {
    let sheet: SheetRecord = SheetRecord(
      number: 1, time: 0, term: 0, forward: 0, priceRange: 0, coefficients: coefficients,
      deposits: seats.map { _ in Self.deposit })
    let book: BookRecord = BookRecord(number: 0, member: .zero, terms: BookTerms(), series: sheet.series, created: 0)
    return BatchCase(chain: Self.chain, book: book, sheet: sheet, seats: seats, batch: batch)
  }
}
