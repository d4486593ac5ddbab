// Helps the others to their certificates and keeps its votes and certificates from validator 0, which then depends on CONS-16.

import Consensus
import Primitives
import Replica
import Wire

final class VoteWithholder: Adversary {
  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at now: AdversaryView, into lies: inout [Lie]) {
    switch message {
    case .consensus(.vote), .consensus(.certificate), .consensus(.status): if peer == 0 { return }
    default: break
    }
    lies.append(Lie(bytes: message.wireBytes, to: peer))
  }
}
