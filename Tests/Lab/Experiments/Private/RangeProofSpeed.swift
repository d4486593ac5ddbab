// One range proof of 64 bits, against libsodium's Ed25519 verification in the same run.

import Benchmarks
import Platform
import Primitives
import Sodium
import ZeroKnowledge

/// Processor time on one core. A unit is one Ed25519 verification by libsodium.
public struct RangeProofSpeed: Codable, Sendable {
  /// The arithmetic that was chosen for this processor.
  public var backend: String
  public var unitMicroseconds: Double
  /// Includes decoding the proof and the commitment.
  public var verifyUnits: Double
  public var proveUnits: Double

  private static let rounds: Int = 31
  private static let signaturesPerRound: Int = 32

  /// Takes about a second. The three measurements take turns, so a change in the machine's speed affects them alike.
  static func measure() throws(CommandFailure) -> RangeProofSpeed {
    var samples: [Sample] = []
    for _ in 0..<rounds { samples.append(try Sample()) }
    func median(_ figure: (Sample) -> Double) -> Double { samples.map(figure).sorted().quantile(perMille: 500) ?? 0 }
    return RangeProofSpeed(
      backend: Ed25519.backendName, unitMicroseconds: median { $0.unit / 1_000 },
      verifyUnits: median { $0.verify / $0.unit }, proveUnits: median { $0.prove / $0.unit })
  }

  /// Nanoseconds.
  private struct Sample {
    let unit: Double
    let prove: Double
    let verify: Double

    init() throws(CommandFailure) {
      guard let shape = RangeShape(bits: 64, values: 1) else { throw CommandFailure(.failed, "no proof has 64 bits") }
      let (seed, key): (SecretBytes, SigningKey) = (.random(32), .generate())
      let value: SecretScalars = SecretScalars([Int128(SecureRandom.uint64())])
      let blinding: SecretScalars = SecretScalars(count: 1, seed: seed, domain: "novation/bench/v1", context: [])
      let commitments: [RistrettoEncoding] = Pedersen.commit(values: value, blindings: blinding)
      let transcript: Transcript = Transcript(label: "novation/bench/v1")
      let messages: [[UInt8]] = (0..<signaturesPerRound).map { [UInt8](repeating: UInt8($0), count: 200) }
      let (signatures, signer): ([Signature], PublicKey) = (messages.map { key.sign($0) }, key.publicKey)

      let start: Int64 = ProcessFigures.threadProcessorTime
      let bytes: [UInt8] = RangeProof(
        proving: value, blindings: blinding, commitments: commitments, shape: shape, transcript: transcript, seed: seed
      ).bytes
      let proven: Int64 = ProcessFigures.threadProcessorTime
      let areSigned: Bool = zip(signatures, messages).allSatisfy { Ed25519.verifyWithLibsodium($0, $1, by: signer) }
      let signed: Int64 = ProcessFigures.threadProcessorTime
      let isValid: Bool? = RangeProof(bytes: bytes, shape: shape)?
        .verifies(commitments.compactMap { ValueCommitment($0) }, transcript: transcript)
      let verified: Int64 = ProcessFigures.threadProcessorTime
      guard areSigned, isValid == true else { throw CommandFailure(.failed, "a valid proof or signature was refused") }
      prove = Double(proven - start)
      unit = Double(max(1, signed - proven)) / Double(signaturesPerRound)
      verify = Double(verified - signed)
    }
  }
}
