// The two equations of a range proof, as coefficients of points. docs/spec/cryptography/range-proofs.md writes them out.

import Curve
import Primitives
import Sodium

/// A proof with the challenges that its transcript gives.
struct ReplayedProof {
  let proof: RangeProof
  let y: Scalar25519
  let z: Scalar25519
  let x: Scalar25519
  let w: Scalar25519
  let u: [Scalar25519]
  /// Determines the statement and every byte of the proof, including a and b, which no challenge depends on.
  let digest: [UInt8]

  init(_ proof: RangeProof, transcript: Transcript, commitments: [RistrettoEncoding]?) {
    var transcript: ProofTranscript = ProofTranscript(transcript, shape: proof.shape, commitments: commitments)
    self.proof = proof
    (y, z) = transcript.constraintChallenges(bits: proof.bitCommitment, mask: proof.maskCommitment)
    x = transcript.evaluationChallenge(linear: proof.linearCommitment, quadratic: proof.quadraticCommitment)
    w = transcript.productChallenge(proof.evaluation)
    u = proof.innerProduct.rounds.map { transcript.foldingChallenge($0) }
    digest = transcript.digest + proof.innerProduct.a.bytes.bytes + proof.innerProduct.b.bytes.bytes
  }

  /// The part of t(0) that does not depend on the values: (z - z^2) sum(y^i) - z^3 (2^bits - 1) sum(z^j).
  var delta: Scalar25519 {
    func sumOfPowers(_ base: Scalar25519, count: Int) -> Scalar25519 {
      base.squares(count: count.trailingZeroBitCount).reduce(.one) { $0 * ($1 + .one) }
    }
    let shape: RangeShape = proof.shape
    let valueMax: Scalar25519 = Scalar25519(UInt64.max >> (64 - shape.bits))
    let zSquared: Scalar25519 = z * z
    let ofBits: Scalar25519 = (z - zSquared) * sumOfPowers(y, count: shape.length)
    return ofBits - zSquared * z * valueMax * sumOfPowers(z, count: shape.paddedValues)
  }
}

/// A weighted sum of the equations of several proofs, apart from the terms of their value commitments.
struct EquationSum {
  /// The generators of the widest and of the longest shape. `g` and `h` have a row of `bits` entries for each value.
  private let bits: Int
  private let values: Int
  private var g: ScalarVector
  private var h: ScalarVector
  private var valueBase: Scalar25519 = .zero
  private var blindingBase: Scalar25519 = .zero
  /// In the order of `RangeProof.points`, proof after proof.
  private var proofScalars: [Scalar25519] = []

  init(shapes: [RangeShape]) {
    bits = shapes.map(\.bits).max() ?? 0
    values = shapes.map(\.paddedValues).max() ?? 0
    g = ScalarVector(zeros: bits * values)
    h = g
  }

  /// `inverses` are those of y and of each u.
  mutating func add(
    _ replayed: ReplayedProof, inverses: [Scalar25519], polynomialWeight: Scalar25519, innerProductWeight: Scalar25519
  ) {
    let (c, d, x): (Scalar25519, Scalar25519, Scalar25519) = (polynomialWeight, innerProductWeight, replayed.x)
    let evaluation: RangeProof.Evaluation = replayed.proof.evaluation
    let product: Scalar25519 = replayed.proof.innerProduct.a * replayed.proof.innerProduct.b
    let uInverses: [Scalar25519] = Array(inverses.dropFirst())
    valueBase = valueBase + c * (replayed.delta - evaluation.value)
    valueBase = valueBase + d * replayed.w * (evaluation.value - product)
    blindingBase = blindingBase - c * evaluation.blinding - d * evaluation.vectorBlinding
    proofScalars += [d, d * x, c * x, c * x * x]
    for (u, inverse) in zip(replayed.u, uInverses) { proofScalars += [d * u * u, d * inverse * inverse] }
    addGenerators(replayed, yInverse: inverses[0], uInverses: uInverses, weight: d)
  }

  /// G[i] gets -z - a s[i], and H[i] gets z + y^-i (places[i] - b / s[i]), where s[i] is the factor that folding gave
  /// to G[i]. Each part is a product over the bits of i, so it costs one multiplication for each entry.
  private mutating func addGenerators(
    _ replayed: ReplayedProof, yInverse: Scalar25519, uInverses: [Scalar25519], weight: Scalar25519
  ) {
    let (shape, z): (RangeShape, Scalar25519) = (replayed.proof.shape, replayed.z)
    let argument: InnerProductProof = replayed.proof.innerProduct
    let yFactors: [Scalar25519] = yInverse.squares(count: shape.rounds)
    // The first round folds along the highest bit of i.
    let folded: ScalarVector = ScalarVector(
      first: uInverses.reduce(-weight * argument.a, *), factors: replayed.u.reversed().map { $0 * $0 })
    let unfolded: ScalarVector = ScalarVector(
      first: replayed.u.reduce(-weight * argument.b, *),
      factors: zip(uInverses.reversed(), yFactors).map { $0 * $0 * $1 })
    let places: ScalarVector = ScalarVector(
      first: weight * z * z, factors: zip(shape.placeFactors(z: z), yFactors).map { $0 * $1 })
    let offset: ScalarVector = ScalarVector(repeating: weight * z, count: shape.length)
    let (gScalars, hScalars): (ScalarVector, ScalarVector) = (folded - offset, unfolded + places + offset)
    for value in 0..<shape.paddedValues {
      let row: Range<Int> = value * shape.bits..<(value + 1) * shape.bits
      g.add(gScalars.part(row), at: value * bits)
      h.add(hScalars.part(row), at: value * bits)
    }
  }

  func terms(proofPoints: [RistrettoPoint], pause: () -> Void) -> Terms {
    let generators: Generators = Generators(bits: bits, values: values)
    pause()
    var terms: Terms = Terms()
    terms.reserve(points: 2 + proofPoints.count + g.count + h.count)
    terms.append(valueBase, .base)
    terms.append(blindingBase, Generators.blindingBase)
    terms.append(ScalarVector(proofScalars), proofPoints)
    terms.append(g, generators.g)
    terms.append(h, generators.h)
    pause()
    return terms
  }
}
