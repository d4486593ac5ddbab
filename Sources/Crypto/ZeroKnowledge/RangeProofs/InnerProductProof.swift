// The inner-product argument (Bünz and others, 2018, section 3). It only compresses two vectors that are already masked,
// and that the proof could reveal whole, so it runs on the fast arithmetic for public data.

import Curve
import Sodium

struct InnerProductProof: Equatable, Sendable {
  /// Commitments to the cross terms of the halves.
  struct Round: Equatable, Sendable {
    let left: RistrettoEncoding
    let right: RistrettoEncoding
  }

  let rounds: [Round]
  /// What is left of the two vectors.
  let a: Scalar25519
  let b: Scalar25519
}

extension InnerProductProof {
  /// Proves knowledge of the vectors in <a, G> + <b, H'> + <a, b> w B, where H'[i] = y^-i H[i].
  init(
    a: ScalarVector, b: ScalarVector, generators: Generators, y: Scalar25519, w: Scalar25519,
    transcript: inout ProofTranscript
  ) {
    // A challenge is zero with probability 2^-252. The proof is then invalid, and nothing leaks.
    let yInversePowers: ScalarVector = ScalarVector(powersOf: y.inverted() ?? .zero, count: a.count)
    var g: FoldedGenerators = FoldedGenerators(generators.g, weights: ScalarVector(repeating: .one, count: a.count))
    var h: FoldedGenerators = FoldedGenerators(generators.h, weights: yInversePowers)
    var (a, b): (ScalarVector, ScalarVector) = (a, b)
    var rounds: [Round] = []

    func crossTerm(_ a: ScalarVector, gOffset: Int, _ b: ScalarVector, hOffset: Int) -> RistrettoEncoding {
      var terms: Terms = Terms()
      g.append(a, from: gOffset, to: &terms)
      h.append(b, from: hOffset, to: &terms)
      terms.append(a.innerProduct(b) * w, .base)
      return terms.sum.encoding
    }

    while a.count > 1 {
      let half: Int = a.count / 2
      let (aLow, aHigh): (ScalarVector, ScalarVector) = (a.part(0..<half), a.part(half..<a.count))
      let (bLow, bHigh): (ScalarVector, ScalarVector) = (b.part(0..<half), b.part(half..<b.count))
      let round: Round = Round(
        left: crossTerm(aLow, gOffset: half, bHigh, hOffset: 0),
        right: crossTerm(aHigh, gOffset: 0, bLow, hOffset: half))
      rounds.append(round)
      let u: Scalar25519 = transcript.foldingChallenge(round)
      let uInverse: Scalar25519 = u.inverted() ?? .zero
      a = aLow * u + aHigh * uInverse
      b = bLow * uInverse + bHigh * u
      g.halve(scale: uInverse, ratio: u * u)
      h.halve(scale: u, ratio: uInverse * uInverse * yInversePowers[half])
    }
    self.init(rounds: rounds, a: a[0], b: b[0])
  }
}

/// A vector of generators that is halved in every round, but whose points are combined only every third round.
///
/// Combining two points costs a whole scalar multiplication, while a term of a large sum costs a small part of one. So
/// `points` stays as blocks of the present length, and generator i is weights[i] * sum(factors[t] * block t [i]).
private struct FoldedGenerators {
  private static let blocksMax: Int = 8
  /// Below this length, too few rounds remain to repay the combination.
  private static let combinedLengthMin: Int = 8

  private var points: [RistrettoPoint]
  private var factors: [Scalar25519] = [.one]
  private var weights: ScalarVector

  init(_ points: [RistrettoPoint], weights: ScalarVector) {
    self.points = points
    self.weights = weights
  }

  /// Appends the terms of sum(coefficients[i] * generator[offset + i]).
  func append(_ coefficients: ScalarVector, from offset: Int, to terms: inout Terms) {
    let weighted: ScalarVector = coefficients * weights.part(offset..<offset + coefficients.count)
    for (block, factor) in factors.enumerated() {
      let start: Int = block * weights.count + offset
      terms.append(weighted * factor, points[start..<start + coefficients.count])
    }
  }

  /// Keeps the lower half of the weights, times `scale`, and adds `ratio` times the upper points to the lower ones.
  mutating func halve(scale: Scalar25519, ratio: Scalar25519) {
    weights = weights.part(0..<weights.count / 2) * scale
    factors = factors.flatMap { [$0, $0 * ratio] }
    guard factors.count == Self.blocksMax, weights.count >= Self.combinedLengthMin else { return }
    points = RistrettoPoint.fold(points, by: ScalarVector(factors))
    factors = [.one]
  }
}
