// The prover (RANGE-6). Values, bits, blindings and masks stay in `SecretScalars`, and meet points only in `Pedersen`.
// Single letters are those of the paper and of docs/spec/cryptography/range-proofs.md.

import Curve
public import Primitives
public import Sodium

extension RangeProof {
  /// Proves that `commitments`, made from `values` and `blindings`, hide numbers below 2^`shape.bits`. Each list has
  /// `shape.values` entries.
  ///
  /// The range is not checked here: a value outside it gives a well-formed proof that no verifier accepts. The masks are
  /// hashed from `seed`, the statement and the secrets, so a seed may be used again. One call uses one thread.
  public init(
    proving values: SecretScalars, blindings: SecretScalars, commitments: [RistrettoEncoding], shape: RangeShape,
    transcript: Transcript, seed: SecretBytes
  ) {
    precondition(commitments.count == shape.values)
    let prover: RangeProver = RangeProver(
      values: values, blindings: blindings, commitments: commitments, shape: shape, transcript: transcript)
    self = prover.prove(masks: prover.masks(from: seed))
  }

  /// The same for commitments that `transcript` already determines (RANGE-5). `RangeVerifier.equation` checks it.
  public init(
    provingImplicit values: SecretScalars, blindings: SecretScalars, shape: RangeShape, transcript: Transcript,
    seed: SecretBytes
  ) {
    let prover: RangeProver = RangeProver(
      values: values, blindings: blindings, commitments: nil, shape: shape, transcript: transcript)
    self = prover.prove(masks: prover.masks(from: seed))
  }
}

package struct RangeProver {
  private let values: SecretScalars
  private let blindings: SecretScalars
  private let shape: RangeShape
  private let start: ProofTranscript

  package init(
    values: SecretScalars, blindings: SecretScalars, commitments: [RistrettoEncoding]?, shape: RangeShape,
    transcript: Transcript
  ) {
    precondition(values.count == shape.values && blindings.count == shape.values)
    self.values = values
    self.blindings = blindings
    self.shape = shape
    start = ProofTranscript(transcript, shape: shape, commitments: commitments)
  }

  /// The blindings of A, S, T1 and T2, then one mask for each bit.
  package var maskCount: Int { 4 + shape.length }

  func masks(from seed: SecretBytes) -> SecretScalars {
    let bound: SecretBytes = SecretScalars(joining: [values, blindings]).derivedSeed(from: seed, context: start.digest)
    return SecretScalars(count: maskCount, seed: bound, domain: "novation/range-proof/masks", context: [])
  }

  package func prove(masks: SecretScalars) -> RangeProof {
    var transcript: ProofTranscript = start
    let padding: SecretScalars = SecretScalars(zeros: shape.paddedValues - shape.values)
    let bits: SecretScalars = SecretScalars(joining: [values, padding]).bits(width: shape.bits)
    let s: SecretScalars = masks[4..<maskCount]
    let (bitCommitment, maskCommitment) = commit(bits: bits, mask: s, blindings: masks[0..<2])
    let (y, z) = transcript.constraintChallenges(bits: bitCommitment, mask: maskCommitment)

    // l(X) = bits - z + sX and r(X) = y^i (l(X) + 2z - 1) + places; t(X) is their inner product.
    let yPowers: ScalarVector = ScalarVector(powersOf: y, count: shape.length)
    let places: ScalarVector = ScalarVector(first: z * z, factors: shape.placeFactors(z: z))
    let weightedMask: SecretScalars = s * Array(yPowers)
    let t1: SecretScalars = bits.innerProduct(weightedMask) * Scalar25519(2) + s.innerProduct(Array(places - yPowers))
    let t2: SecretScalars = s.innerProduct(weightedMask)
    let t: [RistrettoEncoding] = Pedersen.commit(values: SecretScalars(joining: [t1, t2]), blindings: masks[2..<4])
    let x: Scalar25519 = transcript.evaluationChallenge(linear: t[0], quadratic: t[1])

    // l(x) is uniformly random, and r(x) a public function of it.
    let l: ScalarVector = ScalarVector((s * x + bits - z).revealed())
    let r: ScalarVector = (l + ScalarVector(repeating: z + z - .one, count: l.count)) * yPowers + places
    let valueWeights: [Scalar25519] = Array(ScalarVector(powersOf: z, count: shape.values, first: z * z))
    let evaluation: RangeProof.Evaluation = RangeProof.Evaluation(
      value: l.innerProduct(r),
      blinding: (blindings.innerProduct(valueWeights) + masks[2..<4].innerProduct([x, x * x])).revealed()[0],
      vectorBlinding: masks[0..<2].innerProduct([.one, x]).revealed()[0])
    let w: Scalar25519 = transcript.productChallenge(evaluation)
    let generators: Generators = Generators(bits: shape.bits, values: shape.paddedValues)
    return RangeProof(
      shape: shape, bitCommitment: bitCommitment, maskCommitment: maskCommitment, linearCommitment: t[0],
      quadraticCommitment: t[1], evaluation: evaluation,
      innerProduct: InnerProductProof(a: l, b: r, generators: generators, y: y, w: w, transcript: &transcript))
  }

  /// A = <bits, G> + <bits - 1, H> and S = <mask, G + H>, each blinded.
  private func commit(
    bits: SecretScalars, mask: SecretScalars, blindings: SecretScalars
  ) -> (a: RistrettoEncoding, s: RistrettoEncoding) {
    let generators: EncodedGenerators = EncodedGenerators(bits: shape.bits, values: shape.paddedValues)
    guard let a = Pedersen.commit(bits: bits, ifOne: generators.g, ifZero: generators.minusH, blinding: blindings[0]),
      let s = Pedersen.commit(mask, to: generators.gPlusH, blinding: blindings[1])
    else { preconditionFailure("the generators are encodings of points") }
    return (a, s)
  }
}
