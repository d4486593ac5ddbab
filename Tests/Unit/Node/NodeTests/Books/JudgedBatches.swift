// Real batches of a book with one seat and no series, whose proof has 64 bits.

import Books
import Clearing
import Primitives
import Sodium
import Testing
import Wire
import ZeroKnowledge

enum JudgedBatches {
  static func valid() throws -> BatchCase {
    let statement = try batchCase(proof: []).statement()
    let prover = try BookProver(statement, openings: [.identity(series: 0)], seed: SecretBytes(count: 32))
    return try batchCase(proof: prover.proveAll())
  }

  /// Distinct for each number, and refused at once.
  static func invalid(_ number: Int) throws -> BatchCase { try batchCase(proof: [UInt8(number)]) }

  private static func batchCase(proof: [UInt8]) throws -> BatchCase {
    let sheet = SheetRecord(
      number: 1, time: 0, term: 0, forward: 1, priceRange: 1, coefficients: try #require(SheetCoefficients([])),
      deposits: [1000])
    let totals = BookTotals(cash: 0, lots: [], cashBlinding: .zero, lotBlindings: [])
    return BatchCase(
      chain: .zero, book: BookRecord(number: 0, member: .zero, terms: BookTerms(), series: [], created: 0),
      sheet: sheet, seats: [SeatRecord(number: 0, client: .zero, series: 0)],
      batch: BookBatch(states: [], totals: totals, transfer: .none, proof: proof).wireBytes)
  }
}
