// The order in which a range proof's messages are hashed and its challenges drawn (RANGE-3). The prover and the verifier
// both go through these steps, so they cannot disagree.

import Primitives
import Sodium

struct ProofTranscript {
  private var transcript: Transcript
  private let shape: RangeShape

  /// `commitments` is nil for an implicit proof, whose caller's transcript already determines them.
  init(_ transcript: Transcript, shape: RangeShape, commitments: [RistrettoEncoding]?) {
    self.transcript = transcript
    self.shape = shape
    self.transcript.append("dom-sep", Array((commitments == nil ? "implicit rangeproof v1" : "rangeproof v1").utf8))
    self.transcript.append("n", number: UInt64(shape.bits))
    self.transcript.append("m", number: UInt64(shape.paddedValues))
    guard let commitments else {
      self.transcript.append("count", number: UInt64(shape.values))
      return
    }
    if Mutant.has(.rangeCommitmentsUnbound) { return }
    for commitment in commitments + Array(repeating: .zero, count: shape.paddedValues - shape.values) {
      self.transcript.append("V", commitment.bytes)
    }
  }

  /// A hash of everything so far. It leaves the transcript as it is.
  var digest: [UInt8] {
    var copy: Transcript = transcript
    return copy.challenge("digest", count: 32)
  }

  /// y and z combine the constraints on all bits and values into one inner product.
  mutating func constraintChallenges(
    bits: RistrettoEncoding, mask: RistrettoEncoding
  ) -> (y: Scalar25519, z: Scalar25519) {
    transcript.append("A", bits.bytes)
    transcript.append("S", mask.bytes)
    return (transcript.scalar("y"), transcript.scalar("z"))
  }

  /// x, at which the polynomials are evaluated.
  mutating func evaluationChallenge(linear: RistrettoEncoding, quadratic: RistrettoEncoding) -> Scalar25519 {
    transcript.append("T_1", linear.bytes)
    transcript.append("T_2", quadratic.bytes)
    return transcript.scalar("x")
  }

  /// w: the inner-product argument commits to its product with w times the base point.
  mutating func productChallenge(_ evaluation: RangeProof.Evaluation) -> Scalar25519 {
    transcript.append("t_x", evaluation.value.bytes.bytes)
    transcript.append("t_x_blinding", evaluation.blinding.bytes.bytes)
    transcript.append("e_blinding", evaluation.vectorBlinding.bytes.bytes)
    let w: Scalar25519 = transcript.scalar("w")
    transcript.append("dom-sep", Array("ipp v1".utf8))
    transcript.append("n", number: UInt64(shape.length))
    return w
  }

  /// u, which folds the halves of the vectors into one.
  mutating func foldingChallenge(_ round: InnerProductProof.Round) -> Scalar25519 {
    transcript.append("L", round.left.bytes)
    transcript.append("R", round.right.bytes)
    return transcript.scalar("u")
  }
}

extension Transcript {
  mutating func scalar(_ label: String) -> Scalar25519 { Scalar25519(reducing: challenge(label, count: 64)) }
}
