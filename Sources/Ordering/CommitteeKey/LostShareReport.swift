// A member's statement that it holds no share of a committee key.
//
// Reports are on the chain, so every node draws the same conclusion, and abandoning a batch needs no further
// signatures. A lost share is not repaired. A new ceremony is short, needs no further protocol, and also serves a
// member that was left out.

public import Primitives
public import Sodium
public import Wire

/// It counts only in its signer's own lane, so it does not name the signer. It is signed all the same, because a lane also
/// carries what its owner passes on for others.
public struct LostShareReport: Hashable, Sendable, WireCodable {
  public let purpose: KeyPurpose
  /// No two ceremonies make the same key, so this also fixes the chain and the generation.
  public let key: PublicKey
  public private(set) var signature: Signature = .zero

  public init(purpose: KeyPurpose, key: PublicKey, signedBy signer: Signer) {
    self.purpose = purpose
    self.key = key
    signature = signer.sign(signingBytes)
  }

  var signingBytes: [UInt8] {
    var writer: WireWriter = WireWriter()
    writer.write("novation/lost-share/v1")
    writer.write(purpose)
    writer.write(key)
    return writer.bytes
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(purpose)
    writer.write(key)
    writer.write(signature)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    purpose = try KeyPurpose(from: &reader)
    key = try reader.readBytes32()
    signature = try reader.readSignature()
  }
}
