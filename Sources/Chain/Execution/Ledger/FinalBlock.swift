// A final block with its proofs, as ledgers store it and nodes exchange it.

public import Consensus
public import Gossip
public import Primitives
public import Threshold
public import Wire

/// A final block as nodes send it to each other: all that is needed to check and execute it.
public struct FinalBlock: Sendable, WireCodable {
  public var proposal: Proposal
  public var batches: [LaneBatch]
  /// That its order is final (CONS-7, CONS-8), by itself or through a descendant.
  public var certificate: Certificate
  /// That Q validators agree on the state after it; not every block has one of its own.
  public var stateCertificate: Certificate?
  /// The group's signature on the state after it, where there is one.
  public var groupCertificate: GroupCertificate?

  /// BOUND-3: set on the last block of an answer in which none has a certificate of its own. It is not part of the encoding, and
  /// travels beside the blocks.
  public var descendantProof: DescendantProof? = nil

  public static let batchesMax: Int = BlockLoad.batchesMax

  public init(
    proposal: Proposal, batches: [LaneBatch], certificate: Certificate, stateCertificate: Certificate?,
    groupCertificate: GroupCertificate? = nil
  ) {
    self.proposal = proposal
    self.batches = batches
    self.certificate = certificate
    self.stateCertificate = stateCertificate
    self.groupCertificate = groupCertificate
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(proposal)
    writer.write(batches)
    writer.write(certificate)
    writer.write(stateCertificate)
    writer.write(groupCertificate)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    proposal = try Proposal(from: &reader)
    batches = try reader.readArray(limit: Self.batchesMax)
    certificate = try Certificate(from: &reader)
    stateCertificate = try reader.readOptional()
    groupCertificate = try reader.readOptional()
  }
}

/// What proves a stored block: that its order is final, and, for some blocks, the state after it.
public struct Certificates: Sendable, WireCodable {
  public var final: Certificate
  public var state: Certificate?

  public init(final: Certificate, state: Certificate?) {
    self.final = final
    self.state = state
  }

  /// STORE-1: a block's own state certificate proves its order too, and is then the only one that a ledger keeps.
  public init(storing final: Certificate, state: Certificate?, of block: Digest) {
    if let state, state.kind == .state, state.block == block {
      self.init(final: state, state: nil)
    } else {
      self.init(final: final, state: state)
    }
  }

  /// The votes on the state after `block`, whose certificates these are.
  public func stateVotes(of block: Digest) -> Certificate? {
    state ?? (final.kind == .state && final.block == block ? final : nil)
  }

  public var expectedBytes: Int { final.expectedBytes + 1 + (state?.expectedBytes ?? 0) }

  public func encode(to writer: inout WireWriter) {
    writer.write(final)
    writer.write(state)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    final = try Certificate(from: &reader)
    state = try reader.readOptional()
  }
}
