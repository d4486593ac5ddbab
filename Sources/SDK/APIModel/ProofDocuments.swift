// Builds the documents of certificates, and of the proofs of receipts and solvency.

public import ChainModel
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

  /// Makes it the proof of a receipt. `ancestry` begins with the header that vouches for the receipt's state root.
  public mutating func add(_ inclusion: ReceiptInclusion, through ancestry: Ancestry = Ancestry()) {
    var document = ReceiptInclusionDocument(
      outcome: Hex.encode(inclusion.outcome), record: Hex.encode(inclusion.record.wireBytes),
      recordPath: Hex.encode(inclusion.recordPath.wireBytes), path: inclusion.path.map(\.hex),
      signed: inclusion.signed.map { Hex.encode($0) })
    guard inclusion.record.height != height else { return receipt = document }
    document.headers = ancestry.headers.map { Hex.encode($0.wireBytes) }
    document.history = ancestry.history.map { HistoryPathDocument($0) }
    document.roots = inclusion.roots.map {
      ReceiptInclusionDocument.Roots(
        height: $0.height, value: Hex.encode($0.record.wireBytes), path: Hex.encode($0.path.wireBytes))
    }
    earlierReceipt = document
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
  /// Most headers that a node lists between a block and its certificate, if it can give a history path instead.
  public static let headersMax = 128

  public init(_ ancestry: Ancestry, certificate: CertificateDocument) {
    headers = ancestry.headers.map { Hex.encode($0.wireBytes) }
    history = ancestry.history.map { HistoryPathDocument($0) }
    self.certificate = certificate
  }
}
