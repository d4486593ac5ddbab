// Decides when a lost group key is replaced and tracks the replacement (REKEY-1 and REKEY-2 of docs/spec/cryptography/threshold.md).
// `KeySchedule` runs the key generation itself.

import Primitives
import Sodium
public import Wire

/// Progress towards replacing the group key. It returns to its initial value whenever a resharing succeeds or a new key
/// is activated, and never leaves that value under protocol version 1.
public struct KeyReplacement: Hashable, Sendable, WireCodable {
  public enum Stage: Hashable, Sendable {
    /// Resharings run as usual. Exits to `generating`.
    case watching
    /// A fresh key is being generated. Exits to `endorsing`, or to `watching` if that fails.
    case generating
    /// The fresh key waits for a quorum to sign its succession. There is no deadline: a signature cannot be withdrawn, so
    /// no other key may ever be proposed for this generation.
    case endorsing(GroupKeys, KeySuccession)
  }

  /// REKEY-1: the failed resharings that it takes to give a key up.
  public static let strikesNeeded: UInt32 = 3

  public private(set) var stage: Stage = .watching
  /// Resharings since the last successful one whose failure suggests that the key is lost.
  public private(set) var strikes: UInt32 = 0
  private var firstStrikeAt: Timestamp = 0
  /// Failed generations of the fresh key. Each one doubles the windows of the next (TSS-10).
  private(set) var failedAttempts: UInt32 = 0

  public init() {}

  public var isUnderWay: Bool { stage != .watching }

  /// The succession that waits for signatures.
  public var proposed: KeySuccession? {
    if case .endorsing(_, let succession) = stage { succession } else { nil }
  }

  /// REKEY-1: counts a failed resharing, and gives the key up after enough of them over `patience` nanoseconds.
  mutating func strike(at time: Timestamp, patience: Int64) {
    assert(stage == .watching, "no resharing runs during a replacement")
    if strikes == 0 { firstStrikeAt = time }
    strikes = strikes.saturatingAdding(1)
    if strikes >= Self.strikesNeeded, time >= firstStrikeAt.saturatingAdding(patience) { stage = .generating }
  }

  /// The strikes stay, so the next resharing that fails starts another attempt.
  mutating func generationFailed() {
    failedAttempts = failedAttempts.saturatingAdding(1)
    stage = .watching
  }

  mutating func propose(_ succession: KeySuccession, for keys: GroupKeys) { stage = .endorsing(keys, succession) }

  mutating func endorse(_ endorsement: KeySuccession.Endorsement, chain: Digest, scheme: SignatureScheme) {
    guard case .endorsing(let keys, var succession) = stage else { return }
    succession.add(endorsement, chain: chain, scheme: scheme)
    stage = .endorsing(keys, succession)
  }

  /// REKEY-2: the fresh key and its succession, once a quorum has signed.
  func endorsed(quorum: Int) -> (keys: GroupKeys, succession: KeySuccession)? {
    guard case .endorsing(let keys, let succession) = stage,
      succession.endorsements.count >= (Mutant.has(.successionWithoutQuorum) ? 0 : quorum)
    else { return nil }
    return (keys, succession)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(strikes)
    writer.write(firstStrikeAt)
    writer.write(failedAttempts)
    switch stage {
    case .watching: writer.write(UInt8(0))
    case .generating: writer.write(UInt8(1))
    case .endorsing(let keys, let succession):
      writer.write(UInt8(2))
      writer.write(keys)
      writer.write(succession)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    strikes = try reader.read()
    firstStrikeAt = try reader.read()
    failedAttempts = try reader.read()
    switch try reader.read(UInt8.self) {
    case 0: stage = .watching
    case 1: stage = .generating
    case 2: stage = .endorsing(try GroupKeys(from: &reader), try KeySuccession(from: &reader))
    default: throw reader.invalid("stage of a key replacement")
    }
  }
}
