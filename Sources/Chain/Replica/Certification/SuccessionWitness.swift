// Puts the old key's certificate of its successor together (REKEY-5 of docs/spec/cryptography/threshold.md).

import Execution
import Ledger
import Primitives
import Threshold

/// Remembers the path of the `NextKeyRecord` after each recent block, until one of those blocks has a certificate.
///
/// A path fits only one state root, and the tree has moved on when the certificate arrives. Any signing round can fail, so every
/// block that has the record is a candidate. A restart loses them all, and the next blocks bring new ones.
struct SuccessionWitness {
  private struct Candidate {
    let height: Height
    let root: Digest
    let path: StateProof
  }

  /// Nobody waits for a share for more than `Certifier.patience` views, so older blocks get no certificate any more.
  private static let candidatesMax: Int = 4 * Int(Certifier.patience)

  /// In the order of execution. Those that were rolled back never get a certificate.
  private var candidates: [Candidate] = []
  /// The final height at which this node last submitted an entry.
  private var submittedAt: Height?

  var isIdle: Bool { candidates.isEmpty }

  /// After executing the block at `height`, whose state `root` holds the record at `path`.
  mutating func note(_ path: StateProof, under root: Digest, at height: Height) {
    candidates.append(Candidate(height: height, root: root, path: path))
    if candidates.count > Self.candidatesMax { candidates.removeFirst() }
  }

  /// What this node has to submit now: when the first certificate is there, and again until the chain has one. `certificate` gives
  /// the verified certificate of a height.
  mutating func entry(
    for succession: KeySuccession, finalHeight: Height, certificate: (Height) -> GroupCertificate?
  ) -> CertifiedSuccession? {
    if let submittedAt, finalHeight < submittedAt.saturatingAdding(Certifier.resendBlocks) { return nil }
    for candidate in candidates.reversed() where candidate.height >= succession.height {
      guard let signed = certificate(candidate.height), signed.stateRoot == candidate.root else { continue }
      submittedAt = finalHeight
      return CertifiedSuccession(
        oldKey: succession.oldKey, next: NextKeyRecord(succession), certificate: signed, path: candidate.path)
    }
    return nil
  }
}
