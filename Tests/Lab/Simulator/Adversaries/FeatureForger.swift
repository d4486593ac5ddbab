// Tries to make the others' profiles flap (TUNE-5 of docs/spec/protocol/tuning.md). It sends its batches in bursts, so that the load seems to
// come and go, and in every other period it answers echoes late.

import Gossip
import Primitives
import Replica
import Wire

final class FeatureForger: Adversary {
  private static let burstEvery: Instant = 2 * Duration64.second
  private static let echoPeriod: Instant = 9 * Duration64.second
  private static let echoLateness: Instant = 700 * Duration64.millisecond

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie]) {
    let delay: Instant =
      switch message {
      case .lane(.batch): Self.burstEvery - view.now % Self.burstEvery
      case .echoed where (view.now / Self.echoPeriod).isMultiple(of: 2): Self.echoLateness
      default: 0
      }
    lies.append(Lie(bytes: message.wireBytes, to: peer, delay: delay))
  }
}
