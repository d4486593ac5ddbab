// Statements with their secrets, and the ways in which tests change a proof.

import Curve
import Primitives
import Sodium
import Testing
import ZeroKnowledge

struct Statement {
  let shape: RangeShape
  let values: SecretScalars
  let blindings: SecretScalars
  let commitments: [ValueCommitment]
  let seed: SecretBytes
  var transcript = Transcript(label: "range proof tests")

  init(bits: Int, _ numbers: [Int128], seed number: UInt8 = 1) throws {
    shape = try #require(RangeShape(bits: bits, values: numbers.count))
    seed = SecretBytes(copying: Array(repeating: number, count: 32))
    values = SecretScalars(numbers)
    blindings = SecretScalars(count: numbers.count, seed: seed, domain: "blindings", context: [])
    commitments = try Pedersen.commit(values: values, blindings: blindings).map { try #require(ValueCommitment($0)) }
  }

  func proof(seed: SecretBytes? = nil) -> RangeProof {
    RangeProof(
      proving: values, blindings: blindings, commitments: commitments.map(\.encoding), shape: shape,
      transcript: transcript, seed: seed ?? self.seed)
  }

  func implicitProof() -> RangeProof {
    RangeProof(provingImplicit: values, blindings: blindings, shape: shape, transcript: transcript, seed: seed)
  }

  func claim(_ proof: RangeProof? = nil) -> RangeClaim {
    RangeClaim(proof: proof ?? self.proof(), commitments: commitments, transcript: transcript)
  }
}

extension RangeProof {
  /// The 32-byte elements of the encoding.
  var elements: [[UInt8]] {
    let bytes = bytes
    return stride(from: 0, to: bytes.count, by: 32).map { Array(bytes[$0..<$0 + 32]) }
  }

  func isScalar(_ element: Int) -> Bool { (4..<7).contains(element) || element >= shape.proofBytes / 32 - 2 }

  func replacing(_ element: Int, with replacement: [UInt8]) -> RangeProof? {
    var bytes = bytes
    bytes.replaceSubrange(32 * element..<32 * element + 32, with: replacement)
    return RangeProof(bytes: bytes, shape: shape)
  }

  /// A well-formed proof with `offset` added to a scalar, or that multiple of the base point to a point.
  func shifting(_ element: Int, by offset: Scalar25519 = .one) throws -> RangeProof {
    let old = elements[element]
    if isScalar(element) {
      let scalar = Scalar25519(reducing: old + Array(repeating: 0, count: 32))
      return try #require(replacing(element, with: (scalar + offset).bytes.bytes))
    }
    let point = try #require(RistrettoEncoding(old).flatMap { RistrettoPoint($0) })
    return try #require(replacing(element, with: (point + RistrettoPoint.base.multiplied(by: offset)).encoding.bytes))
  }
}
