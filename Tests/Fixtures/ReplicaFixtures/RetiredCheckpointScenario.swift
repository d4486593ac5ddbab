// REKEY-8: a node has an invitation from before a succession, and is offered a checkpoint that the invitation's own committee
// and key have signed. That is all that copies of their disks could offer.

import Clearing
import Execution
import Governance
import Primitives
import Replica
import ReplicaCluster
import StateSync
import Threshold

struct RetiredCheckpointScenario {
  private static let patience: Instant = 120 * Duration64.second

  private let cluster: Cluster = Cluster(seed: 1, epochBlocks: 4_000)
  /// The certified succession comes only after the node has followed its endorsed form, and has begun to fetch the checkpoint.
  private let isPageLate: Bool

  init(isPageLate: Bool = false) { self.isPageLate = isPageLate }

  /// What went wrong; nil is what is expected.
  func run() -> String? {
    guard cluster.run(for: Self.patience, until: { cluster.nodes.allSatisfy { $0.certified > 0 } }), grow(by: 5),
      let invitation = cluster.invitation()
    else { return "the network has no group key" }
    guard let retired = checkpoint(offeredTo: invitation) else { return "the first node got no state" }
    guard replaceGroupKey() else { return "REKEY-7: the vote brought no new key" }

    let victim = cluster.nodes.count
    var offers = 0
    cluster.forge = { message, _, to in
      guard to == victim, case .state(.newest, _) = message else { return message }
      offers += 1
      return .state(.newest, retired)
    }
    cluster.heldBack = { message, _, to in
      guard isPageLate, to == victim, case .state(let query, _) = message, query != .newest else { return 0 }
      // The chunks come later still.
      return (SuccessionPage.key(of: query) == nil ? 1_000 : 500) * Duration64.millisecond
    }
    let node = cluster.nodes[cluster.addObserver(invitation: invitation)]
    // Long enough to take an offer that only one peer makes.
    cluster.run(for: 25 * Duration64.second) { node.adoptions > 0 }
    guard node.adoptions == 0 else { return "REKEY-8: a node took a checkpoint under a key that it had seen retired" }
    guard offers > 0 else { return "the node asked for no checkpoint" }

    cluster.forge = { message, _, _ in message }
    let hasJoined = cluster.run(for: Self.patience) {
      node.replica.map { $0.confirmation.isConfirmed && $0.keySchedule.generation == 1 } ?? false
    }
    return hasJoined && node.adoptions == 1 ? nil : "REKEY-8: the invitation did not outlast the succession"
  }

  private func grow(by blocks: Height) -> Bool {
    let goal = cluster.heights[0] + blocks
    return cluster.run(for: Self.patience) { cluster.heights[0] >= goal }
  }

  /// Prunes the ledgers, lets a node join, and returns the checkpoint that it was offered.
  private func checkpoint(offeredTo invitation: TrustPoint) -> [UInt8]? {
    for node in cluster.nodes { node.keptBlocks = 20 }
    cluster.catchUpBy = .stateIfNeeded
    guard grow(by: 50) else { return nil }
    var offered: [UInt8]?
    cluster.forge = { message, _, _ in
      if case .state(.newest, let bytes?) = message { offered = bytes }
      return message
    }
    let first = cluster.addObserver(invitation: invitation)
    defer { cluster.crash(first) }
    return cluster.run(for: Self.patience) { cluster.nodes[first].adoptions == 1 } ? offered : nil
  }

  private func replaceGroupKey() -> Bool {
    for (node, action) in [Action.proposeChange(.newGroupKey), .approveChange(1), .approveChange(1)].enumerated() {
      let ticket = cluster.submit(cluster.transaction(of: node, [action]), to: node)
      cluster.run(for: Self.patience) { cluster.nodes[node].receipts[ticket] != nil }
    }
    return cluster.run(for: Self.patience) { cluster.nodes[0].replica?.keySchedule.generation == 1 } && grow(by: 5)
  }
}
