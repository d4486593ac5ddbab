// ZK-7: which values each range proof of a batch covers, and the transcript that it starts from. Prover and verifier share it.

import Primitives
import Sodium

struct ProofLayout: Sendable {
  enum Kind: Sendable {
    case lots, margins
  }

  /// Consecutive values of one kind that belong to one seat.
  struct Run: Sendable {
    /// The seat's index in the statement.
    let seat: Int
    /// For lots, indices into `SeatPosition.values`; for margins, scenarios.
    let items: Range<Int>
  }

  /// One aggregated range proof.
  struct Part: Sendable {
    let kind: Kind
    let runs: [Run]
    let shape: RangeShape
  }

  /// Series in which the proven seats can hold lots: none after a roll.
  let series: Int
  let parts: [Part]

  init(_ statement: BookStatement) {
    self.init(seats: statement.seats.count, series: statement.payoffs == nil ? statement.sheet.series.count : 0)
  }

  init(seats: Int, series: Int) {
    let series: Int = max(0, min(series, BookProofLimits.series))
    let seats: Int = max(0, min(seats, BookProofLimits.seats) - (Mutant.has(.bookLastSeatSkipped) ? 1 : 0))
    let lots: Int = Mutant.has(.bookLotsUnproven) ? 0 : 2 * series
    // Without lots, all scenarios leave the same amount.
    let scenarios: Int = series == 0 ? 1 : BookProofLimits.scenarios - (Mutant.has(.bookScenarioSkipped) ? 1 : 0)
    self.series = series
    parts =
      Self.parts(.lots, bits: BookProofLimits.lotBits, seats: seats, items: 1..<1 + lots)
      + Self.parts(.margins, bits: BookProofLimits.marginBits, seats: seats, items: 0..<scenarios)
  }

  /// Orders the items of all seats by seat, and cuts them into the largest proofs there are.
  private static func parts(_ kind: Kind, bits: Int, seats: Int, items: Range<Int>) -> [Part] {
    let total: Int = seats * items.count
    return stride(from: 0, to: total, by: RangeShape.valuesMax).map { start in
      let values: Range<Int> = start..<min(total, start + RangeShape.valuesMax)
      let runs: [Run] = (start / items.count...(values.upperBound - 1) / items.count).map { seat in
        let first: Int = seat * items.count
        let own: Range<Int> = values.clamped(to: first..<first + items.count)
        return Run(seat: seat, items: items.dropFirst(own.lowerBound - first).prefix(own.count))
      }
      guard let shape = RangeShape(bits: bits, values: values.count) else {
        preconditionFailure("a part has from one value to the most that a proof takes")
      }
      return Part(kind: kind, runs: runs, shape: shape)
    }
  }

  var proofBytes: Int { parts.reduce(0) { $0 + $1.shape.proofBytes } }

  /// For each scenario, the factors of a proven seat's values.
  func rows(of sheet: SheetCoefficients) -> [[Scalar25519]] {
    (0..<BookProofLimits.scenarios).map { sheet.row($0).prefix(1 + 2 * series).map { Scalar25519(signed: $0) } }
  }

  /// The statement's digest and the part's index determine every commitment that the part is about, so the range proof need
  /// not absorb them, and the margin commitments need never be computed.
  static func transcript(statement digest: Digest, part: Int) -> Transcript {
    var transcript: Transcript = Transcript(label: "novation/book/v1")
    if !Mutant.has(.bookStatementUnbound) { transcript.append("statement", digest.bytes) }
    transcript.append("index", number: UInt64(part))
    return transcript
  }
}
