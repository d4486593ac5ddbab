// Puts transactions into its lane that its own replica would refuse, so that waiting blocks hold more of it than SEAL-8 allows.

import Primitives
import Replica

package final class LaneOverflower: Adversary {
  private let lane: RewrittenLane
  private var extras: [[UInt8]] = []

  init(_ tools: AdversaryTools) { lane = RewrittenLane(tools) }

  package var hasMore: Bool { !extras.isEmpty }

  /// Each of its next batches carries one of these.
  package func add(_ transaction: [UInt8]) { extras.append(transaction) }

  func sends(_ message: PeerMessage, to peer: ValidatorIndex, at view: AdversaryView, into lies: inout [Lie]) {
    lane.sends(message, to: peer, into: &lies) { $0 + (extras.popLast().map { [$0] } ?? []) }
  }

  func hears(_ bytes: [UInt8], from peer: ValidatorIndex, into lies: inout [Lie]) {
    lane.hears(bytes, from: peer, into: &lies)
  }
}
