// Ed25519 verification in batches of 64, as a node does it, against libsodium on the same signatures.

import Benchmarks
import Platform
import Primitives
import Sodium

/// Verifications per second of processor time, on one core.
public struct SignatureSpeed: Codable, Sendable {
  /// The arithmetic that was chosen for this processor.
  public var backend: String
  /// libsodium, one signature at a time.
  public var libsodiumPerSecond: Double
  /// 64 different keys that sign often, like those of active traders.
  public var knownKeysPerSecond: Double
  /// Keys that were never seen before.
  public var unknownKeysPerSecond: Double

  static let batchSize: Int = 64
  private static let rounds: Int = 48
  /// Verifications of each known key before the measurement, so that the verifier has cached it.
  private static let warmupRounds: Int = 100

  /// Takes about a second. No signature that is timed was verified before.
  static func measure() throws(CommandFailure) -> SignatureSpeed {
    let traders: [SigningKey] = newKeys()
    let warmup: Batch = Batch(signedBy: traders, number: rounds)
    for _ in 0..<warmupRounds { _ = try warmup.timeTogether() }
    var (reference, known, unknown): (Int64, Int64, Int64) = (0, 0, 0)
    // The three take turns, so a change in the machine's speed affects them alike.
    for round in 0..<rounds {
      let batch: Batch = Batch(signedBy: traders, number: round)
      known += try batch.timeTogether()
      reference += try batch.timeWithLibsodium()
      unknown += try Batch(signedBy: newKeys(), number: round).timeTogether()
    }
    return SignatureSpeed(
      backend: Ed25519.backendName, libsodiumPerSecond: rate(reference), knownKeysPerSecond: rate(known),
      unknownKeysPerSecond: rate(unknown))
  }

  private static func newKeys() -> [SigningKey] { (0..<batchSize).map { _ in SigningKey.generate() } }

  private static func rate(_ nanoseconds: Int64) -> Double {
    Double(rounds * batchSize) * Double(Duration64.second) / Double(max(1, nanoseconds))
  }

  /// Signatures on a message of about the size of one order.
  private struct Batch {
    private let message: [UInt8]
    private let signatures: [(signature: Signature, key: PublicKey)]

    init(signedBy keys: [SigningKey], number: Int) {
      let message: [UInt8] = [UInt8](repeating: UInt8(number), count: 200)
      self.message = message
      signatures = keys.map { ($0.sign(message), $0.publicKey) }
    }

    func timeTogether() throws(CommandFailure) -> Int64 {
      let all: [SignedMessage] = signatures.map { SignedMessage($0.signature, message, by: $0.key) }
      return try time { !Ed25519.verify(all: all).contains(false) }
    }

    func timeWithLibsodium() throws(CommandFailure) -> Int64 {
      try time { signatures.allSatisfy { Ed25519.verifyWithLibsodium($0.signature, message, by: $0.key) } }
    }

    private func time(_ verify: () -> Bool) throws(CommandFailure) -> Int64 {
      let start: Int64 = ProcessFigures.threadProcessorTime
      guard verify() else { throw CommandFailure(.failed, "a valid signature failed to verify") }
      return ProcessFigures.threadProcessorTime - start
    }
  }
}
