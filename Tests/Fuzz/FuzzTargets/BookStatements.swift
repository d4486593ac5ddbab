// Private books: any bytes as a statement, a proof, a seat's state or its openings.

import Primitives
import Sodium
import Wire
import ZeroKnowledge

/// A roll of one seat, whose proof is the smallest there is.
private struct StatementSample: Sendable {
  static let made: StatementSample = StatementSample()

  let openings: SeatOpenings
  let statement: BookStatement
  let proof: [UInt8]

  init() {
    let seed: SecretBytes = SecretBytes(count: 32)
    let payoffs: [Amount] = [70, 0]
    openings = SeatOpenings(SeatPosition(cash: -100, net: [2, -3]), seed: seed)
    guard let series = SeriesCoefficients(instrument: 1, values: Array(1...40), longCharge: 1, shortCharge: 2),
      let sheet = SheetCoefficients([series]), let rolled = openings.rolled(payoffs: payoffs, series: 1),
      let totals = BookTotals(of: [rolled], series: 1)
    else { preconditionFailure("the sample is within the limits") }
    statement = BookStatement(
      chain: Market.chain, book: 0, batch: 1, term: 1, sheet: sheet, payoffs: payoffs,
      seats: [BookStatement.Seat(number: 0, deposited: 5, withdrawn: 1, commitments: openings.commitments())],
      totals: totals)
    proof = (try? BookProver(statement, openings: [openings], seed: seed).proveAll()) ?? []
    precondition(statement.verify(proof: proof).isValid, "an honest proof is refused")
  }

  /// The same seat without a roll, so that mutations also reach the checks of lots.
  var unrolled: BookStatement {
    var unrolled: BookStatement = statement
    unrolled.payoffs = nil
    unrolled.seats[0].commitments = .identity(series: 1)
    unrolled.totals = BookTotals(cash: 0, lots: [0], cashBlinding: .zero, lotBlindings: [.zero])
    return unrolled
  }

  var state: SeatState {
    SeatState(
      chain: Market.chain, book: 0, seat: 0, term: 0, series: [1, 2], sequence: 1, deadline: 9, withdrawn: 1,
      commitments: statement.seats[0].commitments)
  }
}

extension FuzzTarget {
  static let bookStatements: [FuzzTarget] = [
    decoder("book-statement", { [StatementSample.made.statement, StatementSample.made.unrolled] }) {
      (statement: BookStatement) in
      let sample: StatementSample = StatementSample.made
      let proof: [UInt8] = Array(
        (sample.proof + repeatElement(0, count: statement.proofBytes)).prefix(statement.proofBytes))
      let isValid: Bool = statement.verify(proof: proof).isValid
      precondition(statement.seats.isEmpty || isValid == (statement == sample.statement), "a proof of two statements")
      _ = try? BookProver(statement, openings: [sample.openings], seed: SecretBytes(count: 32))
    },
    FuzzTarget("book-proof", seeds: { [StatementSample.made.proof] }) { bytes in
      let sample: StatementSample = StatementSample.made
      precondition(sample.statement.verify(proof: bytes).isValid == (bytes == sample.proof), "a forged proof")
    },
    decoder("seat-state", { [StatementSample.made.state] }) { (state: SeatState) in
      _ = state.commitments.rolled(payoffs: [70, 0], series: 1)
    },
    decoder("seat-openings", { [StatementSample.made.openings] }) { (openings: SeatOpenings) in
      _ = openings.rolled(payoffs: [70, 0], series: 1)
      _ = BookTotals(of: [openings, openings], series: 2)
    },
    decoder("published-opening", { [StatementSample.made.openings.published()] }) { (opening: PublishedOpening) in
      let sample: StatementSample = StatementSample.made
      let opens: Bool = opening.opens(sample.statement.seats[0].commitments)
      precondition(!opens || opening.position == sample.openings.position, "a seat opens to two positions")
    },
  ]
}
