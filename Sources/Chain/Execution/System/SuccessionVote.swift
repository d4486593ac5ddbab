// How a validator's signature on a key succession reaches the chain (REKEY-2 of docs/spec/cryptography/threshold.md).

import Gossip
public import Primitives
public import Sodium
public import Threshold
public import Wire

/// A signature on the proposed succession. It counts only in its signer's own lane, so it does not name the signer.
///
/// In a lane it has the tag of key generation messages but is shorter than any of them. Version 1 nodes therefore skip it as
/// undecodable, and it takes none of a batch's places for key generation messages under either version.
public struct SuccessionVote: Hashable, Sendable, WireCodable {
  public var generation: UInt32
  public var signature: Signature

  public init(for succession: KeySuccession, chain: Digest, signer: Signer) {
    generation = succession.generation
    signature = signer.sign(succession.signingBytes(chain: chain))
  }

  /// Nil if the lane entry is not a vote.
  public init?(entry: [UInt8]) {
    guard KeyMessageEnvelope.isOne(entry),
      let vote = try? WireReader.decode(SuccessionVote.self, from: Array(entry.dropFirst()))
    else { return nil }
    self = vote
  }

  /// The lane entry.
  public var entry: [UInt8] { [KeyMessageEnvelope.tag] + wireBytes }

  public func encode(to writer: inout WireWriter) {
    writer.write(generation)
    writer.write(signature)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    generation = try reader.read()
    signature = try reader.readSignature()
  }

  /// The first vote for `generation` in each lane, so a block costs at most one signature check per validator.
  static func endorsements(of generation: UInt32, in batches: [HeldBatch]) -> [KeySuccession.Endorsement] {
    var found: [KeySuccession.Endorsement] = []
    for held in batches where !found.contains(where: { $0.validator == held.batch.lane }) {
      for entry in held.batch.transactions {
        guard let vote = SuccessionVote(entry: entry), vote.generation == generation else { continue }
        found.append(KeySuccession.Endorsement(validator: held.batch.lane, signature: vote.signature))
        break
      }
    }
    return found
  }
}
