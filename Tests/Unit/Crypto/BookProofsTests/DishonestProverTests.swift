import Primitives
import Sodium
import TestSupport
import Testing
import ZeroKnowledge

@testable import BookProofsFixtures

@Suite struct DishonestProverTests: DishonestProverFixture {
  @Test(arguments: 0..<40) func `ZK-6 the honest prover names the seat that is one unit short`(scenario: Int) throws {
    let (book, statement) = try oneUnitShort(in: scenario)
    let refusal = book.refusal(of: statement)
    #expect(refusal == .marginShort(seat: 0, scenario: scenario, shortfall: 1))
    #expect(refusal?.description == "seat 0 is 0.000001 USD short of margin in scenario \(scenario)")
  }

  /// The low 64 bits of both seats are zero, and so is their sum.
  @Test(arguments: [1 << 64, 1 << 126] as [Int128]) func `ZK-6 cash that wraps around is refused`(cash: Int128) throws {
    var book = try SampleBook([], sheet: SampleBook.sheet(series: 0))
    book.openings = [cash, -cash].map { SeatOpenings(.flat(series: 0, cash: $0), seed: SampleBook.seed) }
    book.deposits = [0, 0]
    let statement = try book.statement()
    #expect(statement.totals.cash == 0)
    #expect(book.refusal(of: statement) == (cash == 1 << 64 ? .marginTooLarge(seat: 0) : .positionOutOfRange(seat: 0)))
    #expect(try book.verdictOnLie(statement) == .invalid(.rangeProof))
  }

  @Test(arguments: 0..<3) func `ZK-6 a seat cannot be left out`(omitted: Int) throws {
    var book = try SampleBook([-1, -2, -3].map { .flat(series: 0, cash: $0) }, sheet: SampleBook.sheet(series: 0))
    book.deposits[omitted] = 0
    let whole = try book.statement()
    var partial = whole
    partial.seats.remove(at: omitted)
    var rest = book
    rest.openings.remove(at: omitted)
    partial.totals = try #require(BookTotals(of: rest.openings, series: 0))
    let proof = try rest.honestProof(of: partial)
    #expect(partial.verify(proof: proof).isValid)
    #expect(whole.verify(proof: proof) == .invalid(.proofLength))

    // A proof of the right length, in which an empty seat stands in for the one in debt.
    rest.openings.insert(.identity(series: 0), at: omitted)
    let standIn = try BookProver(unchecked: whole, openings: rest.openings, seed: SampleBook.seed).proveAll()
    #expect(whole.verify(proof: standIn) == .invalid(.rangeProof))
    var uncounted = whole
    uncounted.totals = partial.totals
    #expect(try book.verdictOnLie(uncounted) == .invalid(.cashTotal))
  }

  @Test func `ZK-6 false totals are refused although every seat is proven`() throws {
    let book = try SampleBook([SeatPosition(cash: 5, net: [2])], sheet: SampleBook.sheet(series: 1))
    var statement = try book.statement()
    statement.totals.lots[0] -= 1
    #expect(book.refusal(of: statement) == .totalsMismatch)
    #expect(try book.verdictOnLie(statement) == .invalid(.lotTotal))

    let flat = try SampleBook([.flat(series: 0, cash: 5)], sheet: SampleBook.sheet(series: 0))
    statement = try flat.statement()
    statement.totals.cash -= 1
    #expect(flat.refusal(of: statement) == .totalsMismatch)
    #expect(try flat.verdictOnLie(statement) == .invalid(.cashTotal))
  }

  @Test func `ZK-6 the prover refuses openings of another shape`() throws {
    let proven = try ProvenBook.shared.get()
    var book = proven.book
    book.openings[1] = .identity(series: 3)
    #expect(book.refusal(of: proven.statement) == .openingsMismatch)
    book.openings.removeLast()
    #expect(book.refusal(of: proven.statement) == .openingsMismatch)
  }
}
