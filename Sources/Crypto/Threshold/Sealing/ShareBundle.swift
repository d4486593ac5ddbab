// SEAL-7: one holder's decryption shares for a batch, as sent and as stored.

public import Primitives
public import Sodium
public import Wire

/// What a holder publishes. It does not name its sender or batch: the proof holds for only one of each.
public struct ShareBundle: Hashable, Sendable, WireCodable {
  /// For each envelope, an eighth of the holder's key share times U.
  public var points: [PointEncoding]
  public var proof: EqualityProof

  public init(points: [PointEncoding], proof: EqualityProof) {
    self.points = points
    self.proof = proof
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(points)
    writer.write(proof)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    points = try reader.readArray(limit: DecryptionBatch.envelopesMax)
    proof = try EqualityProof(from: &reader)
  }
}

/// A bundle that `DecryptionBatch.verify` accepted, without its proof.
public struct VerifiedShares: Hashable, Sendable, WireCodable {
  public let holder: Participant
  public let points: [PointEncoding]

  /// The caller vouches for the points. Wrong ones make envelopes fail to decrypt.
  public init(holder: Participant, points: [PointEncoding]) {
    self.holder = holder
    self.points = points
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(holder)
    writer.write(points)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    holder = try reader.read()
    points = try reader.readArray(limit: DecryptionBatch.envelopesMax)
  }
}
