// Builds the documents of certificates and solvency proofs.

public import ClearingModel
public import Consensus
public import Ledger
public import Primitives
public import Threshold
import Wire

extension ProofDocument.Solvency {
  public init(_ record: SolvencyRecord, _ path: SumPath) {
    self.init(
      owed: money(record.owed), held: money(record.held), accounts: record.accounts, path: Hex.encode(path.wireBytes))
  }
}

extension CertificateDocument {
  public init(_ certificate: GroupCertificate, header: Header, chain: Digest, groupKey: PublicKey) {
    self.init(
      height: certificate.height, header: Hex.encode(header.wireBytes), headerHash: certificate.headerHash.hex,
      stateRoot: certificate.stateRoot.hex, message: Hex.encode(certificate.statement(chain: chain).message),
      signature: certificate.signature.hex, groupKey: groupKey.hex, chainId: chain.hex, epoch: certificate.epoch,
      view: certificate.view, votes: [], certificate: nil, receipt: nil)
  }

  /// Each vote with the bytes that its validator signed.
  public mutating func add(_ list: Certificate, of committee: Committee) {
    votes = list.entries.map { entry -> Vote in
      let vote = list.vote(entry)
      return Vote(
        validator: Int(entry.voter),
        publicKey: Int(entry.voter) < committee.n ? committee.keys[Int(entry.voter)].hex : "",
        message: Hex.encode(vote.signingBytes(committee: committee)), signature: entry.signature.hex)
    }
    certificate = Hex.encode(list.wireBytes)
  }
}

extension BlockProofDocument {
  /// Most headers between a block and the certificate that covers it.
  public static let headersMax = 128
}
