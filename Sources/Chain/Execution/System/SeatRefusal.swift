// How a member of a new validator set tells the chain that it could not vote (CHANGE-9 of docs/spec/protocol/validators.md).

public import Governance
public import Primitives
public import Sodium
public import Threshold
import Wire

/// A signed statement that stands in the place of a proof of life. It decides nothing: the missing proof does that. It only
/// gives operators the reason.
///
/// In a lane it has the tag of key generation messages, so the engine never sees it, and earlier versions skip it.
public struct SeatRefusal: Hashable, Sendable {
  /// The tag and 35 bytes. The last, where the group key's messages have their kind, is zero.
  private static let prefix: [UInt8] =
    [KeyMessageEnvelope.tag] + Array("novation/seat-refusal/v1".utf8) + [UInt8](repeating: 0, count: 11)

  /// The hand-over's resharing, which also fixes the chain and the attempt.
  public let ceremony: Digest
  /// The sender's number among the recipients.
  public let sender: Participant
  public let obstacle: VotingObstacle
  private var signature: Signature = .zero

  public init(in ceremony: Digest, sender: Participant, obstacle: VotingObstacle, signedBy signer: Signer) {
    self.ceremony = ceremony
    self.sender = sender
    self.obstacle = obstacle
    signature = signer.sign(signingBytes)
  }

  /// Nil if the lane entry is anything else.
  public init?(entry: [UInt8]) {
    guard entry.starts(with: Self.prefix) else { return nil }
    var reader = WireReader(Array(entry.dropFirst(Self.prefix.count)))
    do {
      ceremony = try reader.readBytes32()
      sender = try reader.read()
      obstacle = try VotingObstacle(from: &reader)
      signature = try reader.readSignature()
      try reader.finish()
    } catch {
      return nil
    }
  }

  /// The lane entry.
  public var entry: [UInt8] {
    var writer = WireWriter()
    writer.write(signature)
    return signingBytes + writer.bytes
  }

  private var signingBytes: [UInt8] {
    var writer = WireWriter()
    writer.write(ceremony)
    writer.write(sender)
    writer.write(obstacle)
    return Self.prefix + writer.bytes
  }

  /// The identity key that must have signed it; nil unless it names this resharing and one of its recipients.
  public func claimedSender(in resharing: Ceremony) -> PublicKey? {
    let index = Int(sender) - 1
    return ceremony == resharing.id && resharing.recipients.indices.contains(index) ? resharing.recipients[index] : nil
  }

  public func isSigned(by key: PublicKey, scheme: SignatureScheme) -> Bool {
    scheme.verify(signature, signingBytes, by: key)
  }
}
