// BOUND-1, restated from outside: a returning node can fetch every block that an honest ledger holds.

import Consensus
import Execution
import Ledger
import Primitives
import Replica

extension Checker {
  /// The smallest `limits.peer_message` that a node accepts.
  private static let messageBytesMin: Int = 8 << 20

  func requireFetchable(_ commit: LedgerCommit, of host: SimulatedHost, _ simulation: Simulation) {
    for stored in commit.blocks {
      let bytes: Int = stored.batches.reduce(stored.proposal.count + stored.certificates.count) { $0 + $1.count }
      guard bytes > Self.messageBytesMin || stored.batches.count > FinalBlock.batchesMax else { continue }
      guard host.process?.replica.committee.protocolRules.boundsBlockSize == true else { return }
      simulation.violate(
        "BOUND-1: every final block fits a message",
        "node \(host.number), height \(stored.height): \(stored.batches.count) batches, \(bytes) bytes")
    }
  }
}
