import Primitives
import Sodium
import Testing
import ZeroKnowledge

@testable import BookProofsFixtures

@Suite struct AlteredStatementTests {
  private func verdict(_ change: (inout BookStatement) throws -> Void) throws -> BookVerdict {
    let proven = try ProvenBook.shared.get()
    var statement = proven.statement
    try change(&statement)
    #expect(statement.digest != proven.statement.digest)
    return statement.verify(proof: proven.proof)
  }

  @Test(arguments: 0..<4) func `ZK-7 a proof holds for one sheet`(field: Int) throws {
    let altered = try verdict { statement in
      let old = statement.sheet.series[1]
      var values = old.values
      values[17] += field == 1 ? 1 : 0
      let new = SeriesCoefficients(
        instrument: old.instrument + (field == 0 ? 1 : 0), values: values,
        longCharge: old.longCharge - (field == 2 ? 1 : 0), shortCharge: old.shortCharge - (field == 3 ? 1 : 0))
      let series = [statement.sheet.series[0], try #require(new)]
      statement.sheet = try #require(SheetCoefficients(series))
    }
    #expect(altered == .invalid(.rangeProof))
  }

  @Test func `ZK-7 a proof holds for one set of seats and totals`() throws {
    #expect(try verdict { $0.seats[0].deposited += 1 } == .invalid(.rangeProof))
    #expect(try verdict { $0.seats[1].withdrawn += 1 } == .invalid(.rangeProof))
    let swapped = try verdict { statement in
      let first = statement.seats[0].commitments
      statement.seats[0].commitments = statement.seats[1].commitments
      statement.seats[1].commitments = first
    }
    #expect(swapped == .invalid(.rangeProof))
    #expect(try verdict { $0.seats[0].commitments = .identity(series: 2) } == .invalid(.cashTotal))
    #expect(try verdict { $0.totals.cash += 1 } == .invalid(.cashTotal))
    #expect(try verdict { $0.totals.cashBlinding = .one } == .invalid(.cashTotal))
    for series in 0..<2 {
      #expect(try verdict { $0.totals.lots[series] += 1 } == .invalid(.lotTotal))
      #expect(try verdict { $0.totals.lotBlindings[series] = .one } == .invalid(.lotTotal))
    }
    #expect(try verdict { $0.payoffs = [0, 0] } == .invalid(.proofLength))
  }

  @Test func `ZK-7 a malformed statement is refused with its reason`() throws {
    #expect(try verdict { $0.seats.reverse() } == .invalid(.seatsUnordered))
    #expect(try verdict { $0.seats[1].number = $0.seats[0].number } == .invalid(.seatsUnordered))
    #expect(try verdict { $0.seats = .init(repeating: $0.seats[0], count: 321) } == .invalid(.tooManySeats))
    #expect(try verdict { $0.seats[1].commitments = .identity(series: 1) } == .invalid(.seriesMismatch))
    #expect(try verdict { $0.totals.lots.append(0) } == .invalid(.seriesMismatch))
    #expect(try verdict { $0.totals.lotBlindings = [] } == .invalid(.seriesMismatch))
    #expect(try verdict { $0.payoffs = [1] } == .invalid(.seriesMismatch))
    #expect(try verdict { $0.payoffs = [1, .min] } == .invalid(.amountOutOfRange))
    #expect(try verdict { $0.seats[0].withdrawn = .min } == .invalid(.amountOutOfRange))
    #expect(try verdict { $0.seats[0].deposited = -1 } == .invalid(.amountOutOfRange))
    let noPoint = RistrettoEncoding(words: (.max, .max, .max, .max))
    #expect(try verdict { $0.seats[1].commitments = .flat(cash: noPoint, series: 2) } == .invalid(.commitmentEncoding))
  }

  @Test func `ZK-7 an altered proof is refused`() throws {
    let proven = try ProvenBook.shared.get()
    let (statement, proof) = (proven.statement, proven.proof)
    #expect(statement.verify(proof: Array(proof.dropLast())) == .invalid(.proofLength))
    #expect(statement.verify(proof: proof + [0]) == .invalid(.proofLength))
    #expect(statement.verify(proof: proof.map { _ in 0xff }) == .invalid(.proofEncoding))
    #expect(!statement.verify(proof: proof.map { _ in 0 }).isValid)
    for offset in stride(from: 1, to: proof.count, by: 32 * 7) {
      var altered = proof
      altered[offset] ^= 1
      #expect(!statement.verify(proof: altered).isValid, "byte \(offset)")
    }
  }

  /// Seats that never traded have equal commitments, so the two range proofs are about the same values.
  @Test func `ZK-7 a range proof holds at one index only`() throws {
    var book = try SampleBook([], sheet: SampleBook.sheet(series: 0))
    book.openings = .init(repeating: .identity(series: 0), count: 128)
    book.deposits = .init(repeating: 9, count: 128)
    let statement = try book.statement()
    let first = try BookProver(statement, openings: book.openings, seed: SampleBook.seed).prove(job: 0)
    #expect(statement.verify(proof: first + first) == .invalid(.rangeProof))
  }
}
