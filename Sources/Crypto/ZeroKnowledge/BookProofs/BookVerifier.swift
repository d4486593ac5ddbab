// Verifies ZK-6. The checks run from the cheapest to the costliest, and the limits of the statement bound all of them.

import Curve
import Primitives
import Sodium

extension BookStatement {
  /// A pure function of the statement and the proof, whatever bytes they hold. It calls `pause` about once a
  /// millisecond, while it holds no lock, so that the caller can spread the work over time.
  public func verify(proof: [UInt8], pause: () -> Void = {}) -> BookVerdict {
    do {
      return .valid(rolledCash: try check(proof, pause: pause))
    } catch {
      return .invalid(error)
    }
  }

  private func check(_ proof: [UInt8], pause: () -> Void) throws(StatementFault) -> [RistrettoEncoding] {
    if let defect { throw defect }
    let layout: ProofLayout = ProofLayout(self)
    let proofs: [RangeProof] = try Self.split(proof, by: layout)
    let points: [[RistrettoPoint]] = try provenCommitments(pause: pause)
    try checkTotals(points, series: layout.series, pause: pause)
    try checkRanges(proofs, layout, points, pause: pause)
    return payoffs == nil ? [] : RistrettoPoint.encode(points.map { $0[0] })
  }

  private static func split(_ proof: [UInt8], by layout: ProofLayout) throws(StatementFault) -> [RangeProof] {
    guard proof.count == layout.proofBytes else { throw .proofLength }
    var rest: ArraySlice<UInt8> = proof[...]
    var proofs: [RangeProof] = []
    for part in layout.parts {
      guard let next = RangeProof(bytes: Array(rest.prefix(part.shape.proofBytes)), shape: part.shape) else {
        throw .proofEncoding
      }
      proofs.append(next)
      rest = rest.dropFirst(part.shape.proofBytes)
    }
    return proofs
  }

  /// Each seat's commitments in the order of `SeatPosition.values`. After a roll, only the new cash is left.
  private func provenCommitments(pause: () -> Void) throws(StatementFault) -> [[RistrettoPoint]] {
    let roll: Roll? = payoffs.flatMap(Roll.init(payoffs:))
    var all: [[RistrettoPoint]] = []
    for seat in seats {
      pause()
      guard let points = RistrettoPoint.decode(seat.commitments.all) else { throw .commitmentEncoding }
      all.append(roll.map { [$0.cash(of: points)] } ?? points)
    }
    return all
  }

  private func checkTotals(_ points: [[RistrettoPoint]], series: Int, pause: () -> Void) throws(StatementFault) {
    let cash: RistrettoPoint = points.reduce(.identity) { $0 + $1[0] }
    guard
      cash.commits(to: Scalar25519(signed: Int128(totals.cash)), blinding: totals.cashBlinding)
        || Mutant.has(.bookCashTotalUnchecked)
    else { throw .cashTotal }
    for (index, lots) in totals.lots.enumerated() {
      pause()
      let net: RistrettoPoint =
        index < series ? points.reduce(.identity) { $0 + $1[1 + index] - $1[1 + series + index] } : .identity
      guard
        net.commits(to: Scalar25519(signed: Int128(lots)), blinding: totals.lotBlindings[index])
          || Mutant.has(.bookLotTotalUnchecked)
      else { throw .lotTotal }
    }
  }

  /// The range proofs reduce to one equation with a weight for each proven value. A margin is a linear combination of its
  /// seat's values, so its weight is spread over the seat's commitments, which takes only scalar arithmetic.
  private func checkRanges(
    _ proofs: [RangeProof], _ layout: ProofLayout, _ points: [[RistrettoPoint]], pause: () -> Void
  ) throws(StatementFault) {
    let digest: Digest = digest
    let claims: [(proof: RangeProof, transcript: Transcript)] = proofs.enumerated().map {
      ($1, ProofLayout.transcript(statement: digest, part: $0))
    }
    guard let equation = RangeVerifier.equation(implicit: claims, pause: pause) else { throw .proofEncoding }
    let rows: [ScalarVector] = layout.rows(of: sheet).map { ScalarVector($0) }
    let width: Int = 1 + 2 * layout.series
    var scalars: ScalarVector = ScalarVector(zeros: seats.count * width)
    for (part, weights) in zip(layout.parts, equation.weights) {
      pause()
      var used: Int = 0
      for run in part.runs {
        let own: ScalarVector = weights.part(used..<used + run.items.count)
        used += run.items.count
        switch part.kind {
        case .lots: scalars.add(own, at: run.seat * width + run.items.lowerBound)
        case .margins:
          for (scenario, weight) in zip(run.items, own) {
            scalars.add(rows[scenario], times: weight, at: run.seat * width)
          }
        }
      }
    }
    // Funds enter each margin with the same factor as cash, and are committed to without blinding.
    let funds: Scalar25519 = seats.indices.reduce(.zero) {
      $0 + scalars[$1 * width] * Scalar25519(signed: seats[$1].funds)
    }
    scalars.append(funds)
    let committed: RistrettoPoint = RistrettoPoint.sum(scalars, Array(points.joined()) + [.base], pause: pause)
    guard (equation.remainder + committed).isIdentity else { throw .rangeProof }
  }
}
