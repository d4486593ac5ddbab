// Tries to get honest leaders passed over, or to split the others over a slow one (TUNE-10 of docs/spec/protocol/tuning.md). All such
// adversaries name the same validators, but each peer hears them only part of the time. They also answer echoes late in every other
// period, which moves the round trip to a quorum.

import Consensus
import Primitives
import Replica
import Wire

final class LeaderNamer: Adversary {
  private static let namingPeriod: Instant = 3 * Duration64.second
  private static let echoPeriod: Instant = 19 * Duration64.second
  private static let echoLateness: Instant = 700 * Duration64.millisecond

  private let committee: Committee

  init(_ tools: AdversaryTools) { committee = tools.committee }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie]) {
    switch message {
    case .slowLeaders: break
    case .tip:
      lies += [message, .slowLeaders(names(for: peer, at: view.now))].map { Lie(bytes: $0.wireBytes, to: peer) }
    case .echoed where !(view.now / Self.echoPeriod).isMultiple(of: 2):
      lies.append(Lie(bytes: message.wireBytes, to: peer, delay: Self.echoLateness))
    default: lies.append(Lie(bytes: message.wireBytes, to: peer))
    }
  }

  private func names(for peer: ValidatorIndex, at now: Instant) -> [ValidatorIndex] {
    let everybody = (0..<committee.n).map { ValidatorIndex($0) }
    return switch (now / Self.namingPeriod + Instant(peer)) % 6 {
    case 0, 1, 2: everybody.suffix(committee.f)
    case 3: everybody
    case 4: [.max]
    default: []
    }
  }
}
