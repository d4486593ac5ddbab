import Primitives
import Sodium
import Testing
import ZeroKnowledge

/// A book with seeded coefficients and blindings, from which true and false statements are made.
struct SampleBook {
  static let seed = SecretBytes(copying: [UInt8](repeating: 7, count: 32))

  var sheet: SheetCoefficients
  var payoffs: [Amount]?
  var openings: [SeatOpenings]
  var deposits: [Amount]

  /// Each seat has deposited exactly what its worst scenario needs, or nothing if it needs nothing.
  init(_ positions: [SeatPosition], sheet: SheetCoefficients, payoffs: [Amount]? = nil) throws {
    self.sheet = sheet
    self.payoffs = payoffs
    openings = positions.enumerated().map { SeatOpenings($1, seed: Self.seed.derived("seat", counter: UInt64($0))) }
    deposits = try positions.map { position in
      let worst = try #require(payoffs.map(position.value(at:)) ?? sheet.worstMargin(of: position, funds: 0)?.margin)
      return Amount(clamping: max(0, -worst))
    }
  }

  /// Values of 50 to 150 USD a lot. If `peak` is given, that scenario is the only one at 200 USD.
  static func sheet(series: Int, peak: Int? = nil) throws -> SheetCoefficients {
    var random = SeededRandom(seed: 1)
    let all = (0..<series).compactMap { index in
      let values = (0..<40).map { $0 == peak ? 200_000_000 : 50_000_000 + Amount(random.below(100_000_000)) }
      return SeriesCoefficients(
        instrument: UInt64(100 + index), values: values, longCharge: 2_000, shortCharge: 500_000)
    }
    return try #require(SheetCoefficients(all))
  }

  func statement() throws -> BookStatement {
    let series = sheet.series.count
    let proven = try openings.map { seat in
      try #require(payoffs.map { seat.rolled(payoffs: $0, series: series) } ?? seat)
    }
    return BookStatement(
      chain: Blake2b.hash([1]), book: 3, batch: 5, term: 2, sheet: sheet, payoffs: payoffs,
      seats: openings.indices.map {
        .init(
          number: SeatNumber(2 * $0), deposited: deposits[$0], withdrawn: 0, commitments: openings[$0].commitments())
      }, totals: try #require(BookTotals(of: proven, series: series)))
  }

  func honestProof(of statement: BookStatement) throws -> [UInt8] {
    try BookProver(statement, openings: openings, seed: Self.seed).proveAll()
  }

  /// The verdict on what a prover that skips its own checks makes. The verdict from the openings must be the same.
  func verdictOnLie(_ statement: BookStatement) throws -> BookVerdict {
    let verdict = statement.verify(
      proof: try BookProver(unchecked: statement, openings: openings, seed: Self.seed).proveAll())
    #expect(statement.verify(openings: openings) == verdict)
    return verdict
  }

  /// Why the honest prover refuses.
  func refusal(of statement: BookStatement) -> ProverError? {
    do {
      _ = try BookProver(statement, openings: openings, seed: Self.seed)
      return nil
    } catch {
      return error
    }
  }
}

/// One honest proof of two seats and two series, shared because it takes a second to make. The second seat's margins are
/// split between two range proofs.
struct ProvenBook {
  static let shared = Result { try ProvenBook() }

  let book: SampleBook
  let statement: BookStatement
  let proof: [UInt8]

  init() throws {
    book = try SampleBook(
      [
        SeatPosition(cash: -900_000_000, long: [12, 0], short: [0, 7]),
        SeatPosition(cash: 250_000_000, long: [1, 4], short: [30, 4]),
      ], sheet: SampleBook.sheet(series: 2))
    statement = try book.statement()
    proof = try book.honestProof(of: statement)
  }
}
