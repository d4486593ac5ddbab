// A node that needs a state gets one that it can verify: after an upgrade, from a stalled network, and where the group did not
// sign the block of the last checkpoint (SYNC-1 to SYNC-3 of docs/spec/protocol/blocks.md).

import Clearing
import Consensus
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import StateSync
import Testing
import Threshold
import Wire

@testable import ReplicaFixtures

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

  /// Runs until the validators that are up have just stored an idle block whose height is even, or odd.
  private func settle(_ cluster: Cluster, atParity parity: Height) {
    let start: Height = cluster.heights[0]
    let isSettled: Bool = cluster.run(for: 20 * Self.second) {
      let stored: Set<Height> = Set(cluster.nodes.compactMap { $0.replica?.committedHeight })
      return stored.count == 1 && stored.allSatisfy { $0 > start + 1 && $0 % 2 == parity }
    }
    #expect(isSettled)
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
  /// `parity` is that of the height at which they end.
  @Test(arguments: [false, true], [0, 1] as [Height])
  func `SYNC-2: a network that needs the lagging validator for its quorum serves it a state`(
    isTipUncertified: Bool, parity: Height
  ) {
    let cluster: Cluster = Cluster(seed: 6)
    cluster.crash(3)
    outrunHistory(cluster)
    settle(cluster, atParity: parity)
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
    #expect(cluster.nodes[0].replica.map { $0.committedHeight % 2 } == parity)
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
    // No signature share arrives for the blocks at which CKPT-2 cuts, as if a faulty validator led them all.
    cluster.forge = { [unowned cluster] message, from, _ in
      switch message {
      case .bound(let epoch, .consensus(.vote(var vote))):
        if Self.isScheduled(vote.block, at: cluster.nodes[from]) { vote.frostShare = [] }
        return .bound(epoch, .consensus(.vote(vote)))
      case .bound(_, .share(let share)): return Self.isScheduled(share.block, at: cluster.nodes[from]) ? nil : message
      default: return message
      }
    }
    let observer: Int = cluster.addObserver()
    #expect(cluster.run(for: 180 * Self.second) { cluster.nodes[observer].adoptions == 1 })
    let scheduled: Height = try #require(cluster.nodes[0].shelf.heights.first)
    let adopted: Height = try #require(try cluster.nodes[observer].store.firstHeight())
    #expect(scheduled.isMultiple(of: 16) && adopted > scheduled, "cut at \(scheduled), adopted \(adopted)")
  }

  /// A network whose first key signs, and whose checkpoints reach nobody with that signature. Replaced validators can offer no more.
  private func networkOfUnsignedOffers() throws -> Cluster {
    let cluster: Cluster = Cluster(seed: 6, epochBlocks: 4_000)
    try #require(cluster.run(for: 30 * Self.second) { cluster.nodes.allSatisfy { $0.certified > 0 } })
    cluster.forge = { message, _, _ in
      guard case .state(let query, .some(let bytes)) = message, query == StateQuery.newest,
        var checkpoint = try? WireReader.decode(Checkpoint.self, from: bytes)
      else { return message }
      checkpoint.group = nil
      return PeerMessage.state(query, checkpoint.wireBytes)
    }
    return cluster
  }

  @Test func `CKPT-1: a new node with a configured key takes only a state that the key signed`() throws {
    let cluster: Cluster = try networkOfUnsignedOffers()
    outrunHistory(cluster)
    let trusting: Int = cluster.addObserver()
    let groupKey: PublicKey = try #require(cluster.groupKey())
    cluster.trustedGroupKey = groupKey
    let careful: Int = cluster.addObserver()
    #expect(cluster.run(for: 60 * Self.second) { cluster.nodes[trusting].adoptions == 1 })
    cluster.run(for: 25 * Self.second)
    #expect(cluster.nodes[careful].adoptions == 0 && cluster.nodes[careful].reports.isEmpty)
    #expect(cluster.nodes[careful].replica?.stateProgress?.needsSignature == true)

    cluster.forge = { message, _, _ in message }
    #expect(cluster.run(for: 120 * Self.second) { cluster.nodes[careful].adoptions == 1 })
  }

  @Test func `CKPT-1: a configured key does not strand a validator that the network needs back`() throws {
    let cluster: Cluster = try networkOfUnsignedOffers()
    let groupKey: PublicKey = try #require(cluster.groupKey())
    cluster.trustedGroupKey = groupKey
    cluster.run(for: 2 * Self.second)
    cluster.crash(3)
    outrunHistory(cluster)
    settle(cluster, atParity: 0)
    cluster.crash(1)
    cluster.run(for: 2 * Self.second)
    let stalled: Height = cluster.heights[0]
    cluster.start(3)
    #expect(cluster.run(for: 60 * Self.second) { [0, 2, 3].allSatisfy { cluster.heights[$0] > stalled + 2 } })
    #expect(cluster.nodes[3].adoptions == 1)
  }

  private static func isScheduled(_ block: Digest?, at node: Cluster.Node) -> Bool {
    block.flatMap { node.replica?.consensus.proposal($0) }?.header.height.isMultiple(of: 16) ?? true
  }
}
