import Primitives
import Sodium
import Testing
import Wire
import ZeroKnowledge

@testable import BookProofsFixtures

@Suite struct HonestProverTests {
  @Test func `ZK-6 a book whose seats have exactly their margin is accepted`() throws {
    let proven = try ProvenBook.shared.get()
    for (seat, openings) in zip(proven.statement.seats, proven.book.openings) {
      #expect(proven.statement.sheet.worstMargin(of: openings.position, funds: Int128(seat.deposited))?.margin == 0)
    }
    #expect(proven.statement.totals.cash == -650_000_000 && proven.statement.totals.lots == [-17, -7])
    #expect(proven.statement.verify(proof: proven.proof) == .valid(rolledCash: []))
    #expect(proven.statement.verify(openings: proven.book.openings) == .valid(rolledCash: []))
    #expect(try WireReader.decode(BookStatement.self, from: proven.statement.wireBytes) == proven.statement)
  }

  @Test func `ZK-8 verification pauses within its longest sum too, with the same verdict`() throws {
    let proven = try ProvenBook.shared.get()
    var pauses = 0
    #expect(proven.statement.verify(proof: proven.proof) { pauses += 1 } == .valid(rolledCash: []))
    #expect(pauses > 24 + proven.statement.seats.count)
  }

  @Test func `ZK-6 margins follow the formula`() throws {
    let series = try #require(
      SeriesCoefficients(instrument: 1, values: (0..<40).map { 100 + $0 }, longCharge: 2, shortCharge: 5))
    let sheet = try #require(SheetCoefficients([series]))
    let position = SeatPosition(cash: 1_000, long: [3], short: [10])
    // 1,000 - 50 + 3 (98 + k) - 10 (105 + k)
    #expect(sheet.margins(of: position, funds: -50) == (0..<40).map { 194 - 7 * Int128($0) })
    let worst = try #require(sheet.worstMargin(of: position, funds: -50))
    #expect(worst.scenario == 39 && worst.margin == -79)
    #expect(sheet.margins(of: .flat(series: 2), funds: 0) == nil)
    #expect(sheet.margins(of: position, funds: .min) == nil)
  }

  @Test func `ZK-6 the largest lots, coefficients and withdrawals are provable`() throws {
    let most = BookProofLimits.lots - 1
    let top = BookProofLimits.coefficient - 1
    let series = try #require(
      SeriesCoefficients(instrument: 1, values: .init(repeating: top, count: 40), longCharge: 0, shortCharge: 0))
    var book = try SampleBook(
      [SeatPosition(cash: Int128(Amount.max), long: [most], short: [most])],
      sheet: #require(SheetCoefficients([series])))
    book.deposits = [.max]
    var statement = try book.statement()
    statement.seats[0].withdrawn = 1
    #expect(statement.verify(proof: try book.honestProof(of: statement)).isValid)
  }

  @Test(arguments: [0, 24]) func `ZK-6 a book without seats needs no proof, and its totals are zero`(series: Int) throws
  {
    let book = try SampleBook([], sheet: SampleBook.sheet(series: series))
    var statement = try book.statement()
    #expect(try book.honestProof(of: statement).isEmpty)
    #expect(statement.verify(proof: []).isValid)
    #expect(statement.verify(proof: [0]) == .invalid(.proofLength))
    statement.totals.cash = -1
    #expect(statement.verify(proof: []) == .invalid(.cashTotal))
  }

  @Test func `ZK-6 a term without series proves cash alone, also of a seat that never traded`() throws {
    var book = try SampleBook([.flat(series: 0, cash: -5), .flat(series: 0)], sheet: SampleBook.sheet(series: 0))
    book.openings[1] = .identity(series: 0)
    var statement = try book.statement()
    #expect(statement.seats[1].commitments == .identity(series: 0))
    #expect(statement.verify(proof: try book.honestProof(of: statement)).isValid)
    statement.seats[1].withdrawn = 1
    #expect(try book.verdictOnLie(statement) == .invalid(.rangeProof))
  }

  @Test func `ZK-7 jobs are independent, and the proof has the announced length`() throws {
    let proven = try ProvenBook.shared.get()
    let prover = try BookProver(proven.statement, openings: proven.book.openings, seed: SampleBook.seed)
    #expect(prover.jobCount == 3)
    let last = prover.prove(job: 2)
    #expect(Array(proven.proof.suffix(last.count)) == last)
    #expect(proven.proof.count == proven.statement.proofBytes)
    // 24 proofs of 2,048 bits and 20 of 4,096.
    #expect(BookStatement.proofBytes(seats: 32, series: 24, isRoll: false) == 24 * 992 + 20 * 1_056)
    #expect(BookStatement.proofBytes(seats: .max, series: .max, isRoll: false) == BookProofLimits.proofBytes)
    #expect(BookStatement.proofBytes(seats: -1, series: -1, isRoll: true) == 0)
  }

  @Test func `ZK-12 a roll proves the settled cash, and clients follow it alone`() throws {
    let payoffs: [Amount] = [90_000_000, 0]
    let book = try SampleBook(
      [SeatPosition(cash: -100, net: [3, -8]), SeatPosition(cash: 40, long: [1, 2], short: [6, 0])],
      sheet: SampleBook.sheet(series: 3), payoffs: payoffs)
    var statement = try book.statement()
    let rolled = book.openings.compactMap { $0.rolled(payoffs: payoffs, series: 3) }
    #expect(rolled.map(\.position) == [.flat(series: 3, cash: 269_999_900), .flat(series: 3, cash: -449_999_960)])
    let commitments = rolled.map { $0.commitments() }
    #expect(statement.seats.map { $0.commitments.rolled(payoffs: payoffs, series: 3) } == commitments)
    let proof = try book.honestProof(of: statement)
    #expect(statement.verify(proof: proof) == .valid(rolledCash: commitments.map(\.cash)))
    #expect(statement.verify(openings: book.openings) == .valid(rolledCash: commitments.map(\.cash)))

    var otherPayoff = statement
    otherPayoff.payoffs = [90_000_001, 0]
    #expect(otherPayoff.verify(proof: proof) == .invalid(.cashTotal))
    var lotsKept = statement
    lotsKept.totals.lots[0] = -2
    #expect(try book.verdictOnLie(lotsKept) == .invalid(.lotTotal))
    statement.seats[1].deposited -= 1
    #expect(try book.verdictOnLie(statement) == .invalid(.rangeProof))
  }
}
