// FORK-1: collects what could prove a second final history. That takes more than f faulty validators, so no rule can repair it.
// The host compares the claims with its ledger, and tells the operator.

import Consensus
public import Execution
import Primitives

extension Replica {
  /// The next claim that this node's final blocks can confirm or refute. Each is given once.
  public mutating func takeFinalityClaim() -> FinalityClaim? {
    guard let head = blocks[blocks.finalChain.last ?? blocks.finalTip.hash]?.header else { return nil }
    return claims.takeNext(decidedBy: head)
  }

  /// The final blocks that the ledger lacks, oldest first and without their batches. On the losing side of a fork, the last
  /// ones never get the votes that a commit needs.
  public var uncommittedFinalBlocks: [FinalBlock] {
    blocks.finalChain.compactMap { blocks[$0] }.compactMap { block in
      block.certificate.map {
        FinalBlock(proposal: block.proposal, batches: [], certificate: $0, stateCertificate: block.stateCertificate)
      }
    }
  }

  /// Consensus ignores a certificate of a view that it has settled, which is where a peer with a shorter history stands.
  mutating func noteFinality(in status: Status, from peer: ValidatorIndex) {
    guard let certificate = status.highestFinal ?? status.entry, certificate.block != consensus.lastFinalHash else {
      return
    }
    claims.note(FinalityClaim(certificate: certificate), from: peer)
  }

  /// A peer with a longer history sends final blocks that do not extend this node's.
  mutating func noteUnfitting(_ sent: [FinalBlock], from peer: ValidatorIndex) {
    for (place, block) in sent.prefix(FinalityClaim.headersMax).enumerated() {
      guard let certificate = block.ownProof(chain: chain, forObserver: false) else { continue }
      let headers = sent[...place].map(\.proposal.header)
      return claims.note(FinalityClaim(certificate: certificate, headers: headers), from: peer)
    }
  }

  /// Consensus has followed a certificate back, and has not arrived at its own last final block.
  mutating func noteConflictingFinality(seenBy own: ValidatorIndex) {
    guard let certificate = consensus.highestFinalCertificate else { return }
    var headers: [Header] = []
    var next = certificate.block
    while let header = next.flatMap({ consensus.proposal($0)?.header }), headers.count < FinalityClaim.headersMax {
      headers.append(header)
      next = header.height > orderedHeight + 1 ? header.parentHash : nil
    }
    claims.note(FinalityClaim(certificate: certificate, headers: headers.reversed()), from: own)
  }
}
