// Proof that a block is final through a descendant that is not in the same answer (BOUND-3 of docs/spec/protocol/bounds.md).

public import Consensus
public import Ledger
public import Primitives
public import Wire

/// The headers from a block's child up to a descendant that has a certificate of finality, and that certificate.
public struct DescendantProof: Sendable, WireCodable {
  /// As many as fit into the smallest message limit beside a full answer.
  public static let headersMax: Int = 4096

  public var headers: [Header]
  public var certificate: Certificate
  /// What making the proof read from the ledger, which is charged to the asker. Not part of the encoding.
  public private(set) var bytesRead: Int = 0

  public init(headers: [Header], certificate: Certificate) {
    self.headers = headers
    self.certificate = certificate
  }

  /// For the block at `height` of a ledger; nil if no descendant within reach has a certificate of its own.
  public init?(above height: Height, in store: any LedgerStore) {
    var headers: [Header] = []
    var bytes: Int = 0
    while headers.count < Self.headersMax {
      guard let stored = try? store.block(at: height + Height(headers.count) + 1),
        let proposal = try? WireReader.decode(Proposal.self, from: stored.proposal)
      else { return nil }
      headers.append(proposal.header)
      bytes += (stored.batches + stored.receipts).reduce(stored.proposal.count + stored.certificates.count) {
        $0 + $1.count
      }
      if let certificate = Self.ownCertificate(of: stored) {
        self.init(headers: headers, certificate: certificate)
        bytesRead = bytes
        return
      }
    }
    return nil
  }

  /// Whether the descendant that made `block` final is too far above it for a proof. Reads at most one block.
  public static func isBeyondReach(of block: FinalBlock, in store: any LedgerStore) -> Bool {
    guard let stored = try? store.block(at: block.proposal.header.height + Height(headersMax) + 1),
      let beyond = try? WireReader.decode(Proposal.self, from: stored.proposal).header
    else { return false }
    return (beyond.epoch, beyond.view) <= (block.certificate.epoch, block.certificate.view)
  }

  /// The certificate of finality or of state that names this block itself.
  private static func ownCertificate(of stored: StoredBlock) -> Certificate? {
    guard let held = try? WireReader.decode(Certificates.self, from: stored.certificates) else { return nil }
    return held.final.block == stored.hash ? held.final : held.state
  }

  /// The certificate, if the headers lead from `block` to the block that it names. Its signatures are not checked here.
  public func certificate(above block: Digest, chain: Digest) -> Certificate? {
    var current: Digest = block
    for header in headers {
      guard header.parentHash == current else { return nil }
      current = header.hash(chain: chain)
    }
    return certificate.block == current ? certificate : nil
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(headers)
    writer.write(certificate)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    headers = try reader.readArray(limit: Self.headersMax)
    certificate = try Certificate(from: &reader)
  }
}
