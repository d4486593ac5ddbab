// Members who lie about their private book, each in the way that one check of ZK-6 or ZK-7 is there to stop.

import Primitives
import Sodium
import ZeroKnowledge

enum StatementScenario: Sendable {
  case negativeLots, shortInLastScenario, lastSeatInDebt, falseCash, falseLots, replayOnAnotherChain

  /// A lot is worth 1 in the first scenario and 40 in the last.
  private var positions: [SeatPosition] {
    switch self {
    case .negativeLots: [SeatPosition(cash: 0, long: [0], short: [-1])]
    case .shortInLastScenario: [SeatPosition(cash: 39, net: [-1])]
    case .lastSeatInDebt: [.flat(series: 0, cash: 1), .flat(series: 0, cash: -1)]
    case .falseLots: [SeatPosition(cash: 0, net: [1])]
    case .falseCash, .replayOnAnotherChain: [.flat(series: 0, cash: 1)]
    }
  }

  func violation() -> String? {
    let seed: SecretBytes = SecretBytes(count: 32)
    let openings: [SeatOpenings] = positions.map { SeatOpenings($0, seed: seed) }
    let series: [SeriesCoefficients] = positions[0].long.compactMap { _ in
      SeriesCoefficients(instrument: 1, values: Array(1...40), longCharge: 0, shortCharge: 0)
    }
    guard let sheet = SheetCoefficients(series), var totals = BookTotals(of: openings, series: series.count) else {
      preconditionFailure("the scenario is within the limits")
    }
    if self == .falseCash { totals.cash -= 1 }
    if self == .falseLots { totals.lots[0] -= 1 }
    let seats: [BookStatement.Seat] = openings.enumerated().map {
      BookStatement.Seat(number: SeatNumber($0), deposited: 0, withdrawn: 0, commitments: $1.commitments())
    }
    var statement: BookStatement = BookStatement(
      chain: .zero, book: 0, batch: 0, term: 0, sheet: sheet, seats: seats, totals: totals)
    guard let prover = try? BookProver(unchecked: statement, openings: openings, seed: seed) else {
      preconditionFailure("the scenario's statement is well formed")
    }
    if self == .replayOnAnotherChain { statement.chain = Blake2b.hash([1]) }
    guard statement.verify(proof: prover.proveAll()).isValid else { return nil }
    return self == .replayOnAnotherChain
      ? "ZK-7: a proof holds for one statement" : "ZK-6: a false statement is refused"
  }
}
