// The decoder and the verifier of range proofs.

import Primitives
import Sodium
import ZeroKnowledge

/// A true statement of a small shape, with its proof.
private struct RangeSample: Sendable {
  static let all: [RangeSample] = [(8, [200]), (16, [0, 1, 65_535]), (64, [1 << 63])].compactMap(RangeSample.init)
  static let transcript: Transcript = Transcript(label: "fuzz")

  let proof: RangeProof
  let commitments: [ValueCommitment]

  private init?(bits: Int, numbers: [Int128]) {
    guard let shape = RangeShape(bits: bits, values: numbers.count) else { return nil }
    let (values, seed): (SecretScalars, SecretBytes) = (SecretScalars(numbers), SecretBytes(count: 32))
    let blindings: SecretScalars = SecretScalars(count: numbers.count, seed: seed, domain: "fuzz", context: [])
    let encodings: [RistrettoEncoding] = Pedersen.commit(values: values, blindings: blindings)
    commitments = encodings.compactMap { ValueCommitment($0) }
    proof = RangeProof(
      proving: values, blindings: blindings, commitments: encodings, shape: shape, transcript: Self.transcript,
      seed: seed)
  }
}

extension FuzzTarget {
  /// Two bytes give the shape. What decodes has no other encoding, and only the prover's own proof verifies.
  static let rangeProof: FuzzTarget = FuzzTarget(
    "range-proof",
    seeds: { RangeSample.all.map { [UInt8($0.proof.shape.bits), UInt8($0.proof.shape.values)] + $0.proof.bytes } },
    run: { input in
      var script: Script = Script(input)
      guard let shape = RangeShape(bits: Int(script.byte()), values: Int(script.byte())) else { return }
      let bytes: [UInt8] = script.remainder()
      guard let proof = RangeProof(bytes: bytes, shape: shape) else { return }
      precondition(proof.bytes == bytes, "a proof has two encodings")
      for sample in RangeSample.all {
        let isAccepted: Bool = proof.verifies(sample.commitments, transcript: RangeSample.transcript)
        precondition(isAccepted == (proof == sample.proof), "a false proof passed, or a true one failed")
      }
    })
}
