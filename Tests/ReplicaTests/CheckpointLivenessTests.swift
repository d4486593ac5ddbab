// A node that needs a state gets one that it can verify: after an upgrade, from a stalled network, and where the group did not
// sign the block of the last checkpoint (SYNC-1 to SYNC-3 of docs/spec/state-sync.md).

import Clearing
import Consensus
import Ledger
import Primitives
import Replica
import Testing
import Threshold

@Suite struct CheckpointLivenessTests {
  private static let second: Instant = Duration64.second

  /// Ledgers keep 20 blocks from now on, and the chain grows by 50.
  private func outrunHistory(_ cluster: Cluster) {
    for node in cluster.nodes { node.keptBlocks = 20 }
    cluster.catchUpBy = .stateIfNeeded
    for _ in 0..<50 {
      let ticket: UInt64 = transfer(cluster)
      #expect(cluster.run(for: 10 * Self.second) { cluster.nodes[0].receipts[ticket] != nil })
    }
  }

  private func transfer(_ cluster: Cluster) -> UInt64 {
    cluster.submit(cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: 5)]), to: 0)
  }

  @Test func `SYNC-1: a network without a group key can be joined after an upgrade`() {
    let cluster: Cluster = Cluster(version: 1)
    #expect(SuccessionTests.propose(.upgrade(Upgrade(version: 2, from: 20)), 1, in: cluster))
    #expect(cluster.run(for: 60 * Self.second) { SuccessionTests.everybodyIs(at: 1, cluster) })
    outrunHistory(cluster)
    let observer: Int = cluster.addObserver()
    #expect(cluster.run(for: 60 * Self.second) { cluster.heights[observer] + 2 >= cluster.heights[0] })
    #expect(cluster.nodes[observer].adoptions == 1)
    #expect(cluster.nodes[observer].committee?.protocolRules.version == 2)
  }

  /// With `isTipUncertified` the last final block has no state certificate, so the ledgers end below the replicas' state.
  @Test(arguments: [false, true])
  func `SYNC-2: a network that needs the lagging validator for its quorum serves it a state`(isTipUncertified: Bool) {
    let cluster: Cluster = Cluster(seed: 6)
    cluster.crash(3)
    outrunHistory(cluster)
    if isTipUncertified {
      cluster.heldBack = { message, from, _ in
        guard from == 1, case .consensus(.vote(let vote)) = message else { return 0 }
        return vote.kind == .finalize || vote.kind == .attest ? nil : 0
      }
      cluster.forge = { message, from, _ in
        if from == 1, case .consensus(.certificate) = message { nil } else { message }
      }
      let ticket: UInt64 = transfer(cluster)
      #expect(cluster.run(for: 10 * Self.second) { cluster.nodes[0].receipts[ticket] != nil })
    }
    cluster.crash(1)
    cluster.run(for: 2 * Self.second)
    if isTipUncertified { #expect(cluster.nodes[0].replica?.committedHeight != cluster.heights[0]) }
    let stalled: Height = cluster.heights[0]
    cluster.start(3)
    #expect(cluster.run(for: 60 * Self.second) { [0, 2, 3].allSatisfy { cluster.heights[$0] > stalled + 2 } })
    #expect(cluster.nodes[3].adoptions == 1)
    #expect(cluster.nodes.allSatisfy { $0.halted == nil })
  }

  @Test func `SYNC-3: a checkpoint that the group did not sign is replaced`() throws {
    let cluster: Cluster = SuccessionTests.network()
    let groupKey: PublicKey = try #require(cluster.groupKey())
    cluster.trustedGroupKey = groupKey
    #expect(SuccessionTests.propose(.add(SuccessionTests.validator(cluster, 4)), 1, in: cluster))
    #expect(cluster.run(for: 300 * Self.second) { SuccessionTests.everybodyIs(at: 1, cluster) })
    outrunHistory(cluster)
    // No signature share arrives until the checkpoints are cut.
    cluster.forge = { message, _, _ in
      switch message {
      case .bound(let epoch, .consensus(.vote(var vote))):
        vote.frostShare = []
        return .bound(epoch, .consensus(.vote(vote)))
      case .bound(_, .share): return nil
      default: return message
      }
    }
    let observer: Int = cluster.addObserver()
    #expect(cluster.run(for: 60 * Self.second) { cluster.nodes[..<5].allSatisfy { !$0.shelf.heights.isEmpty } })
    let unsigned: Height = try #require(cluster.nodes[0].shelf.heights.first)
    cluster.run(for: 2 * Self.second)
    cluster.forge = { message, _, _ in message }
    #expect(try cluster.nodes[0].store.certificate(at: unsigned) == nil)
    #expect(cluster.run(for: 120 * Self.second) { cluster.nodes[observer].adoptions == 1 })
  }
}
