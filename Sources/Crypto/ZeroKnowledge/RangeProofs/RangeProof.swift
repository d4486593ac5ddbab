// An aggregated Bulletproof (Bünz and others, 2018, sections 4.2 and 4.3) and its encoding: docs/spec/cryptography/range-proofs.md.

import Primitives
import Sodium

/// Shows that each of some Pedersen commitments hides a number of `shape.bits` bits, and nothing else about them.
public struct RangeProof: Equatable, Sendable {
  public let shape: RangeShape
  /// A and S: commitments to the bits of the values, and to the vector that masks them.
  let bitCommitment: RistrettoEncoding
  let maskCommitment: RistrettoEncoding
  /// T1 and T2: commitments to the coefficients of t(X), the inner product of the masked vectors.
  let linearCommitment: RistrettoEncoding
  let quadraticCommitment: RistrettoEncoding
  let evaluation: Evaluation
  let innerProduct: InnerProductProof

  /// What the prover reveals at the challenge x.
  struct Evaluation: Equatable, Sendable {
    /// t(x) and its blinding.
    let value: Scalar25519
    let blinding: Scalar25519
    /// The blinding of A + xS.
    let vectorBlinding: Scalar25519
  }

  /// A, S, T1, T2, then L and R of each round.
  var points: [RistrettoEncoding] {
    [bitCommitment, maskCommitment, linearCommitment, quadraticCommitment]
      + innerProduct.rounds.flatMap { [$0.left, $0.right] }
  }

  public var bytes: [UInt8] {
    let points: [[UInt8]] = self.points.map(\.bytes)
    let scalars: [[UInt8]] = [
      evaluation.value, evaluation.blinding, evaluation.vectorBlinding, innerProduct.a, innerProduct.b,
    ].map(\.bytes.bytes)
    return Array([points[..<4], scalars[..<3], points[4...], scalars[3...]].joined().joined())
  }
}

extension RangeProof {
  /// RANGE-2: nil unless the length fits the shape, every scalar is canonical and no point is the identity. This is
  /// cheap: whether the points are valid encodings is left to the verifier.
  public init?(bytes: [UInt8], shape: RangeShape) {
    guard bytes.count == shape.proofBytes else { return nil }
    func element(_ index: Int) -> ArraySlice<UInt8> { bytes[32 * index..<32 * (index + 1)] }
    let end: Int = 7 + 2 * shape.rounds
    let points: [RistrettoEncoding] = [0..<4, 7..<end].joined().compactMap { Self.point(element($0)) }
    let scalars: [Scalar25519] = [4..<7, end..<end + 2].joined().compactMap { Self.scalar(element($0)) }
    guard points.count + scalars.count == end + 2 else { return nil }
    let rounds: [InnerProductProof.Round] = stride(from: 4, to: points.count, by: 2).map {
      InnerProductProof.Round(left: points[$0], right: points[$0 + 1])
    }
    self.init(
      shape: shape, bitCommitment: points[0], maskCommitment: points[1], linearCommitment: points[2],
      quadraticCommitment: points[3],
      evaluation: Evaluation(value: scalars[0], blinding: scalars[1], vectorBlinding: scalars[2]),
      innerProduct: InnerProductProof(rounds: rounds, a: scalars[3], b: scalars[4]))
  }

  private static func point(_ bytes: ArraySlice<UInt8>) -> RistrettoEncoding? {
    RistrettoEncoding(bytes).flatMap { $0 != .zero || Mutant.has(.rangeIdentityAccepted) ? $0 : nil }
  }

  private static func scalar(_ bytes: ArraySlice<UInt8>) -> Scalar25519? {
    if Mutant.has(.rangeScalarNoncanonical) { return Scalar25519(reducing: bytes + Array(repeating: 0, count: 32)) }
    return Bytes32<ScalarTag>(bytes).flatMap { Scalar25519(canonical: $0) }
  }
}
