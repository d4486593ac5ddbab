// Builds the documents of certificates and solvency proofs.

import HTTPTypes
import Hummingbird
import Clearing
import Consensus
import Ledger
import Primitives
import Replica
import Sodium
import Threshold
import Wire

extension ProofDocument.Solvency {
  init(_ record: SolvencyRecord, _ path: SumPath) {
    self.init(
      owed: money(record.owed), held: money(record.held), accounts: record.accounts, path: Hex.encode(path.wireBytes))
  }
}

extension CertificateDocument {
  init(_ certificate: GroupCertificate, header: Header, chain: Digest, groupKey: PublicKey) {
    self.init(
      height: certificate.height, header: Hex.encode(header.wireBytes), headerHash: certificate.headerHash.hex,
      stateRoot: certificate.stateRoot.hex, message: Hex.encode(certificate.statement(chain: chain).message),
      signature: certificate.signature.hex, groupKey: groupKey.hex, chainId: chain.hex, epoch: certificate.epoch,
      view: certificate.view, votes: [], certificate: nil, receipt: nil)
  }

  /// Each vote with the bytes that its validator signed.
  mutating func add(_ list: Certificate, of committee: Committee) {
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
  static let headersMax = 128
}
