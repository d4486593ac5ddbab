// Wants a hand-over that no verifier can follow (REKEY-5). While the successors make a fresh key, and until the old one has
// certified it, it withholds its signature shares. It also begins each batch with a certificate that nobody has signed, which
// would end the wait for the true one.

import Consensus
import Execution
import Ledger
import Primitives
import Replica
import Threshold
import Wire

final class SuccessionForger: Adversary {
  private let chain: Digest
  private let lane: RewrittenLane

  init(_ tools: AdversaryTools) {
    chain = tools.committee.chain
    lane = RewrittenLane(tools)
  }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie]) {
    let isAttacking = view.succession != nil || view.keys?.ceremony.isForNextCommittee == true
    var said = message
    switch message {
    // Its replica has its own share as well as the others', so it can complete certificates that nobody else can.
    case .share where isAttacking, .certificate where isAttacking: return
    case .consensus(.vote(var vote)) where isAttacking:
      vote.frostShare = []
      said = .consensus(.vote(vote))
    default: break
    }
    lane.sends(said, to: peer, into: &lies) { entries in
      view.succession.map { [SuccessionEntry.encode(forgery(of: $0))] + entries } ?? entries
    }
  }

  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    lane.hears(bytes, from: peer, into: &lies)
  }

  /// Everything in it is right except the signature.
  private func forgery(of succession: KeySuccession) -> CertifiedSuccession {
    FalseSuccession(of: succession.oldKey, by: NextKeyRecord(succession)).certified { root in
      let statement = CertificateStatement(
        chain: chain, epoch: 0, view: 1, height: succession.height, headerHash: .zero, stateRoot: root)
      return GroupCertificate(statement, signature: .zero)
    }
  }
}
