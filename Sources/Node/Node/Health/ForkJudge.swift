// FORK-1: decides whether a peer's claim of finality proves that the validators have made two histories final.
//
// Final blocks form one chain, whose views ascend. So a valid certificate conflicts with a ledger that has passed its view without
// its block, or that has another block at one of the heights below it.

package import Consensus
package import Execution
package import Ledger
import Primitives
package import Replica
package import Sodium
import Wire

/// Two certificates that cannot both belong to one chain, as they are saved.
package struct ForkEvidence: Codable, Sendable {
  struct Side: Codable, Sendable {
    let view: UInt64
    /// The hash of the certified block.
    let block: String
    /// The indices of the validators that signed.
    let voters: [Int]
    /// In hexadecimal wire bytes, like `headers`.
    let certificate: String
    /// Consecutive headers from the conflict up to the certified block, as far as they are known.
    let headers: [String]

    fileprivate init(_ certificate: Certificate, _ headers: [Header]) {
      view = certificate.view
      block = certificate.block?.hex ?? ""
      voters = certificate.entries.map { Int($0.voter) }
      self.certificate = Hex.encode(certificate.wireBytes)
      self.headers = headers.map { Hex.encode($0.wireBytes) }
    }
  }

  let chainId: String
  /// The ledger's block at this height is not part of the other history. The two may have parted earlier.
  package let height: UInt64
  let ours: Side
  let theirs: Side
}

/// Reads the ledger, so it does not belong on the host's loop.
package struct ForkJudge: Sendable {
  /// How far a stored block is followed to the descendant that made it final.
  private static let descendantsMax: Int = 256

  private let store: any LedgerStore
  /// The final blocks above the ledger, oldest first.
  private let uncommitted: [FinalBlock]
  private let committee: Committee
  private let scheme: SignatureScheme

  package init(store: any LedgerStore, uncommitted: [FinalBlock], committee: Committee, scheme: SignatureScheme) {
    self.store = store
    self.uncommitted = uncommitted
    self.committee = committee
    self.scheme = scheme
  }

  /// Nil if the claim agrees with the ledger or is not proven, or if the ledger cannot tell.
  package func evidence(in claim: FinalityClaim) -> ForkEvidence? {
    // Signatures come last, because nearly every claim is true.
    let conflict = claim.headers.isEmpty ? conflict(with: claim.certificate) : conflict(with: claim.headers)
    guard let conflict, isProven(claim), let ours = ownSide(from: conflict) else { return nil }
    return ForkEvidence(
      chainId: committee.chain.hex, height: conflict, ours: ours, theirs: .init(claim.certificate, claim.headers))
  }

  private func isProven(_ claim: FinalityClaim) -> Bool {
    var wanted = claim.certificate.block
    for header in claim.headers.reversed() {
      guard header.hash(chain: committee.chain) == wanted else { return false }
      wanted = header.parentHash
    }
    return claim.certificate.provesFinality && claim.certificate.verify(committee: committee, scheme: scheme)
  }

  private func conflict(with headers: [Header]) -> Height? {
    guard let first = headers.first, first.height > 0 else { return nil }
    let claimed = [(first.height - 1, first.parentHash), (first.height, first.hash(chain: committee.chain))]
    for (height, hash) in claimed {
      // A later committee's block may stand where this one's was void (ASYNC-10).
      guard let own = block(at: height)?.proposal.header, own.epoch <= committee.epoch else { continue }
      if own.hash(chain: committee.chain) != hash { return height }
    }
    return nil
  }

  /// The height of the ledger's first block from the certificate's view on, unless that is the certified one.
  private func conflict(with certificate: Certificate) -> Height? {
    guard let first = try? store.firstHeight(),
      var high = uncommitted.last?.proposal.header.height ?? (try? store.head())?.height,
      let newest = block(at: high)?.proposal.header, newest.view >= certificate.view
    else { return nil }
    // Each block takes at least one view. Unless views were skipped, the search ends at this bound.
    var low = max(first, high.subtracting(newest.view - certificate.view) ?? 0)
    // A ledger may begin with the genesis, which has no header.
    if low == first, block(at: first) == nil { low += 1 }
    var next = low
    while true {
      guard let header = block(at: next)?.proposal.header else { return nil }
      if header.view < certificate.view {
        low = next + 1
      } else if header.view == certificate.view || header.parentView < certificate.view {
        // A committee's last block voids those that it has made final after it (ASYNC-10).
        let isOther = header.epoch == certificate.epoch && header.hash(chain: committee.chain) != certificate.block
        return isOther ? next : nil
      } else {
        high = next
      }
      guard low <= high, (low + high) / 2 != next else { return nil }
      next = (low + high) / 2
    }
  }

  private func ownSide(from height: Height) -> ForkEvidence.Side? {
    guard let first = block(at: height) else { return nil }
    var headers = [first.proposal.header]
    if let state = first.stateCertificate { return .init(state, headers) }
    while headers.last?.hash(chain: committee.chain) != first.certificate.block, headers.count < Self.descendantsMax,
      let next = block(at: height + Height(headers.count))
    {
      headers.append(next.proposal.header)
    }
    return .init(first.certificate, headers)
  }

  private func block(at height: Height) -> FinalBlock? {
    uncommitted.first { $0.proposal.header.height == height } ?? (try? store.block(at: height)).flatMap(FinalBlock.init)
  }
}
