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
  /// Derives all generators now and not at their first use. Call it before verifying on a thread of low priority, since
  /// other threads would wait for that one to finish them.
  public static func prepare() {
    _ = Generators(bits: 1, values: RangeShape.valuesMax)
    _ = Generators.blindingBase
  }

  /// Whether every claim holds. Shapes may differ. Any input is safe: what is malformed is false.
  public static func verify(_ claims: [RangeClaim]) -> Bool {
    guard claims.allSatisfy({ $0.commitments.count == $0.proof.shape.values }) else { return false }
    let replayed: [ReplayedProof] = claims.map {
      ReplayedProof($0.proof, transcript: $0.transcript, commitments: $0.commitments.map(\.encoding))
    }
    guard let combined = combine(replayed) else { return false }
    var terms: Terms = combined.terms
    for (claim, weights) in zip(claims, combined.weights) { terms.append(weights, claim.commitments.map(\.point)) }
    return terms.sum.isIdentity
  }

  /// For commitments that the caller keeps as combinations of other points. Nil if a proof has an invalid point.
  ///
  /// RANGE-5: each transcript must already have absorbed everything that its proof's commitments are derived from.
  /// Otherwise a prover can choose them after the challenges, and prove anything.
  public static func equation(implicit proofs: [(proof: RangeProof, transcript: Transcript)]) -> RangeEquation? {
    combine(proofs.map { ReplayedProof($0.proof, transcript: $0.transcript, commitments: nil) })
      .map { RangeEquation(remainder: $0.terms.sum, weights: $0.weights) }
  }

  /// The weighted sum of both equations of every proof, without the commitments, and the weights of those.
  private static func combine(_ proofs: [ReplayedProof]) -> (terms: Terms, weights: [ScalarVector])? {
    guard let points = RistrettoPoint.decode(proofs.flatMap(\.proof.points)) else { return nil }
    var weights: Transcript = Transcript(label: "novation/range-proof/weights")
    for proof in proofs { weights.append("proof", proof.digest) }
    func nextWeight(unless mutant: Mutant) -> Scalar25519 {
      Mutant.has(mutant) ? .zero : Mutant.has(.rangeWeightsEqual) ? .one : weights.scalar("weight")
    }
    var sum: EquationSum = EquationSum(shapes: proofs.map(\.proof.shape))
    var commitmentWeights: [ScalarVector] = []
    for proof in proofs {
      guard let inverses = ScalarVector([proof.y] + proof.u).inverted() else { return nil }
      let polynomial: Scalar25519 = nextWeight(unless: .rangePolynomialUnchecked)
      let innerProduct: Scalar25519 = nextWeight(unless: .rangeInnerProductUnchecked)
      sum.add(proof, inverses: Array(inverses), polynomialWeight: polynomial, innerProductWeight: innerProduct)
      commitmentWeights.append(
        ScalarVector(powersOf: proof.z, count: proof.proof.shape.values, first: polynomial * proof.z * proof.z))
    }
    return (sum.terms(proofPoints: points), commitmentWeights)
  }
}

extension RangeProof {
  /// `RangeVerifier.verify` for one proof.
  public func verifies(_ commitments: [ValueCommitment], transcript: Transcript) -> Bool {
    RangeVerifier.verify([RangeClaim(proof: self, commitments: commitments, transcript: transcript)])
  }
}
