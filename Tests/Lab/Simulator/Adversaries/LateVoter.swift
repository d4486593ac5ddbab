// Tries to inflate the others' delay estimate (TUNE-5). Its first votes come most of a heartbeat late. In its own views the proposal
// comes just after the timers, so that the view stays open to votes.

import Consensus
import Primitives
import Replica
import Wire

final class LateVoter: Adversary {
  private static let lateness: Instant = 800 * Duration64.millisecond

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at now: AdversaryView, into lies: inout [Lie]) {
    let delay: Instant =
      switch message {
      case .consensus(.proposal): 2 * now.delay + now.delay / 2
      case .consensus(.vote(let vote)) where vote.kind == .first: Self.lateness
      default: 0
      }
    lies.append(Lie(bytes: message.wireBytes, to: peer, delay: delay))
  }
}
