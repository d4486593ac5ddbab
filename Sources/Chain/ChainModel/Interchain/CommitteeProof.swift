// LINK-12: how a pin learns of a committee after the key that vouched for it has been replaced.

public import Consensus
public import Primitives
public import Threshold
public import Wire

/// A header with its group certificate. The header names its committee by a hash, so no state of that time is needed.
public struct CommitteeProof: Hashable, Sendable, WireCodable {
  public var certificate: GroupCertificate
  public var header: Header

  public init(certificate: GroupCertificate, header: Header) {
    self.certificate = certificate
    self.header = header
  }

  /// Whether `groupKey` has certified a block that exactly these identity keys ordered. Costs one signature check.
  public func proves(_ keys: [PublicKey], chain: Digest, groupKey: PublicKey) -> Bool {
    (1...NetworkLimits.maxValidators).contains(keys.count) && certificate.height == header.height
      && certificate.headerHash == header.hash(chain: chain)
      && Committee(chain: chain, epoch: header.epoch, keys: keys).setHash == header.validatorSetHash
      && certificate.verify(chain: chain, groupKey: groupKey)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(certificate)
    writer.write(header)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    certificate = try GroupCertificate(from: &reader)
    header = try Header(from: &reader)
  }
}

extension KeyPin {
  /// Moves the pin to the committee of `succession`, if the pinned key has certified that committee above the pinned block.
  /// Returns whether it moved.
  @discardableResult public mutating func catchUp(
    with succession: KeySuccession, by proof: CommitteeProof, now: Timestamp
  ) -> Bool {
    let keys: [PublicKey] = succession.committee
    guard proof.header.height > height, proof.proves(keys, chain: chain, groupKey: groupKey) else { return false }
    // A block from the future must not keep the pin fresh.
    refresh(
      committee: KeyCommittee(keys: keys, threshold: VoteRules(n: keys.count).quorum), height: proof.header.height,
      time: min(proof.header.timestamp, now))
    return true
  }
}
