// For each check of the range-proof verifier, a forgery that only this check stops.

import Curve
import Primitives
import Sodium
import ZeroKnowledge

enum RangeForgery: Sendable {
  case commitmentsChosenLast, valueOutOfRange, falseInnerProduct, cancellingErrors, secondEncoding, noMasks

  func violation() -> String? {
    guard let prover = Prover(self == .valueOutOfRange ? [3, 256] : [3, 4]) else { return nil }
    let honest = prover.proof().bytes
    switch self {
    case .commitmentsChosenLast:
      return prover.accepts([honest], commitments: prover.commitments(chosenAfter: honest))
        ? "RANGE-3: commitments chosen after the proof were accepted" : nil
    case .valueOutOfRange:
      return prover.accepts([honest]) ? "RANGE-4: 256 passed for a number of 8 bits" : nil
    case .falseInnerProduct:
      return prover.accepts([shifted(honest, by: .one)]) ? "RANGE-4: a false inner product was accepted" : nil
    case .cancellingErrors:
      return prover.accepts([shifted(honest, by: .one), shifted(honest, by: -.one)])
        ? "RANGE-4: the errors of two false proofs cancelled" : nil
    case .secondEncoding:
      return prover.accepts([withOrderAdded(honest)]) ? "RANGE-2: a proof has a second encoding" : nil
    case .noMasks:
      return prover.accepts([prover.unmaskedProof().bytes]) ? "RANGE-2: a proof contains the identity" : nil
    }
  }

  /// Changes the last scalar, on which no challenge depends.
  private func shifted(_ proof: [UInt8], by offset: Scalar25519) -> [UInt8] {
    let last = Scalar25519(reducing: proof.suffix(32) + Array(repeating: 0, count: 32))
    return proof.dropLast(32) + (last + offset).bytes.bytes
  }

  /// Adds the group's order to the last scalar, as an integer.
  private func withOrderAdded(_ proof: [UInt8]) -> [UInt8] {
    var carry = 1
    let sum = zip(proof.suffix(32), (-Scalar25519.one).bytes.bytes).map { a, b in
      let total = Int(a) + Int(b) + carry
      carry = total >> 8
      return UInt8(total & 0xff)
    }
    return proof.dropLast(32) + sum
  }
}

/// Of two values of 8 bits.
private struct Prover {
  private let shape: RangeShape
  private let values: SecretScalars
  private let blindings = SecretScalars([11, 12] as [Int128])
  private let commitments: [ValueCommitment]
  private let transcript = Transcript(label: "forgery")

  init?(_ numbers: [Int128]) {
    guard let shape = RangeShape(bits: 8, values: 2) else { return nil }
    self.shape = shape
    values = SecretScalars(numbers)
    commitments = Pedersen.commit(values: values, blindings: blindings).compactMap { ValueCommitment($0) }
  }

  func proof() -> RangeProof {
    RangeProof(
      proving: values, blindings: blindings, commitments: commitments.map(\.encoding), shape: shape,
      transcript: transcript, seed: SecretBytes(count: 32))
  }

  /// Both equations hold, but S, T1 and T2 are the identity.
  func unmaskedProof() -> RangeProof {
    let prover = RangeProver(
      values: values, blindings: blindings, commitments: commitments.map(\.encoding), shape: shape,
      transcript: transcript)
    return prover.prove(masks: SecretScalars(zeros: prover.maskCount))
  }

  /// The "Frozen Heart" forgery. The equation sees only V0 + z V1, so a prover who knows z before it chooses the
  /// commitments can make the second value negative.
  func commitments(chosenAfter proof: [UInt8]) -> [ValueCommitment] {
    var transcript = transcript
    transcript.append("dom-sep", Array("rangeproof v1".utf8))
    transcript.append("n", number: 8)
    transcript.append("m", number: 2)
    if !Mutant.has(.rangeCommitmentsUnbound) {
      for commitment in commitments { transcript.append("V", commitment.encoding.bytes) }
    }
    transcript.append("A", Array(proof[0..<32]))
    transcript.append("S", Array(proof[32..<64]))
    _ = transcript.challenge("y", count: 64)
    let z = Scalar25519(reducing: transcript.challenge("z", count: 64))
    let debt = RistrettoPoint.base.multiplied(by: Scalar25519(1_000))
    return [commitments[0].point + debt.multiplied(by: z), commitments[1].point - debt].map { ValueCommitment($0) }
  }

  func accepts(_ proofs: [[UInt8]], commitments others: [ValueCommitment]? = nil) -> Bool {
    let claims = proofs.compactMap { RangeProof(bytes: $0, shape: shape) }
      .map { RangeClaim(proof: $0, commitments: others ?? commitments, transcript: transcript) }
    return claims.count == proofs.count && RangeVerifier.verify(claims)
  }
}
