// The two messages of a share repair (docs/spec/cryptography/threshold.md). Neither contains a secret in the clear.

public import Primitives
public import Sodium
public import Wire

/// Asks `threshold` helpers to restore the sender's share. It does not name the sender: the session does (SHARE-2).
public struct RepairRequest: Hashable, Sendable, WireCodable {
  /// `GroupKeys.hash` of the sharing.
  public var keys: Digest
  /// Strictly ascending.
  public var helpers: [Participant]
  /// A public key for this request alone. Answers are encrypted to it, and it is the request's nonce.
  public var ephemeral: PointEncoding

  public init(keys: Digest, helpers: [Participant], ephemeral: PointEncoding) {
    self.keys = keys
    self.helpers = helpers
    self.ephemeral = ephemeral
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(keys)
    writer.write(UInt32(truncatingIfNeeded: helpers.count))
    for helper in helpers { writer.write(helper) }
    writer.write(ephemeral)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    keys = try reader.readBytes32()
    let count: Int = try reader.readCount(limit: Frost.participantsMax)
    helpers = []
    for _ in 0..<count { helpers.append(try reader.read()) }
    ephemeral = try reader.readBytes32()
  }
}

/// One helper's part of the requester's share.
public struct RepairAnswer: Hashable, Sendable, WireCodable {
  /// That of the request.
  public var ephemeral: PointEncoding
  /// The helper's masked summand, encrypted to the requester.
  public var contribution: Bytes32<MaskedShareTag>
  /// The mask shared with each other helper, times the base point, in the order of the request.
  public var masks: [PointEncoding]

  public func encode(to writer: inout WireWriter) {
    writer.write(ephemeral)
    writer.write(contribution)
    writer.write(masks)
  }

  public init(ephemeral: PointEncoding, contribution: Bytes32<MaskedShareTag>, masks: [PointEncoding]) {
    self.ephemeral = ephemeral
    self.contribution = contribution
    self.masks = masks
  }

  public init(from reader: inout WireReader) throws(WireError) {
    ephemeral = try reader.readBytes32()
    contribution = try reader.readBytes32()
    masks = try reader.readArray(limit: Frost.participantsMax)
  }
}
