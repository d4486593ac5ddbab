// Checks any number of range proofs with one multi-scalar product (RANGE-4). The proofs share their generators, so each
// further proof adds only its own few points to the product.

public import Curve
import Primitives
import Sodium

/// What remains to be checked of implicit proofs. They all hold if, and only if, `remainder` plus the sum of
/// `weights[p][j]` times commitment j of proof p is the identity.
public struct RangeEquation: Sendable {
  public let remainder: RistrettoPoint
  public let weights: [ScalarVector]
}

public enum RangeVerifier {
  /// Whether every claim holds. Shapes may differ. Any input is safe: what is malformed is false.
  public static func verify(_ claims: [RangeClaim]) -> Bool {
    guard claims.allSatisfy({ $0.commitments.count == $0.proof.shape.values }) else { return false }
    let replayed: [ReplayedProof] = claims.map {
      ReplayedProof($0.proof, transcript: $0.transcript, commitments: $0.commitments.map(\.encoding))
    }
    guard let combined = combine(replayed, pause: {}) else { return false }
    var terms: Terms = combined.terms
    for (claim, weights) in zip(claims, combined.weights) { terms.append(weights, claim.commitments.map(\.point)) }
    return terms.sum.isIdentity
  }

  /// For commitments that the caller keeps as combinations of other points. Nil if a proof has an invalid point.
  ///
  /// RANGE-5: each transcript must already have absorbed everything that its proof's commitments are derived from.
  /// Otherwise a prover can choose them after the challenges, and prove anything.
  ///
  /// `pause` is called between the steps of the work.
  public static func equation(
    implicit proofs: [(proof: RangeProof, transcript: Transcript)], pause: () -> Void = {}
  ) -> RangeEquation? {
    let replayed: [ReplayedProof] = proofs.map {
      pause()
      return ReplayedProof($0.proof, transcript: $0.transcript, commitments: nil)
    }
    guard let combined = combine(replayed, pause: pause) else { return nil }
    return RangeEquation(remainder: combined.terms.sum(pause: pause), weights: combined.weights)
  }

  /// The weighted sum of both equations of every proof, without the commitments, and the weights of those.
  private static func combine(_ proofs: [ReplayedProof], pause: () -> Void) -> (terms: Terms, weights: [ScalarVector])?
  {
    var points: [RistrettoPoint] = []
    var weights: Transcript = Transcript(label: "novation/range-proof/weights")
    for proof in proofs { weights.append("proof", proof.digest) }
    func nextWeight(unless mutant: Mutant) -> Scalar25519 {
      Mutant.has(mutant) ? .zero : Mutant.has(.rangeWeightsEqual) ? .one : weights.scalar("weight")
    }
    var sum: EquationSum = EquationSum(shapes: proofs.map(\.proof.shape))
    var commitmentWeights: [ScalarVector] = []
    for proof in proofs {
      pause()
      guard let decoded = RistrettoPoint.decode(proof.proof.points),
        let inverses = ScalarVector([proof.y] + proof.u).inverted()
      else { return nil }
      points += decoded
      let polynomial: Scalar25519 = nextWeight(unless: .rangePolynomialUnchecked)
      let innerProduct: Scalar25519 = nextWeight(unless: .rangeInnerProductUnchecked)
      sum.add(proof, inverses: Array(inverses), polynomialWeight: polynomial, innerProductWeight: innerProduct)
      commitmentWeights.append(
        ScalarVector(powersOf: proof.z, count: proof.proof.shape.values, first: polynomial * proof.z * proof.z))
    }
    return (sum.terms(proofPoints: points, pause: pause), commitmentWeights)
  }
}

extension RangeProof {
  /// `RangeVerifier.verify` for one proof.
  public func verifies(_ commitments: [ValueCommitment], transcript: Transcript) -> Bool {
    RangeVerifier.verify([RangeClaim(proof: self, commitments: commitments, transcript: transcript)])
  }
}
