// A node that needs a state gets one that it can verify: after an upgrade, from a stalled network, and where the group did not
// sign the block of the last checkpoint (SYNC-1 to SYNC-3 of docs/spec/protocol/blocks.md).

import Clearing
import Consensus
import Execution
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

  /// Runs until the first group key is in the ledger.
  private func invitationWithGroupKey(from cluster: Cluster) throws -> TrustPoint {
    try #require(cluster.groupKey() != nil)
    cluster.run(for: 3 * Self.second)
    return try #require(cluster.invitation())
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
    let invitation = try invitationWithGroupKey(from: cluster)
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
    let observer: Int = cluster.addObserver(invitation: invitation)
    #expect(cluster.run(for: 180 * Self.second) { cluster.nodes[observer].adoptions == 1 })
    let scheduled: Height = try #require(cluster.nodes[0].shelf.heights.first)
    let adopted: Height = try #require(try cluster.nodes[observer].store.firstHeight())
    #expect(scheduled.isMultiple(of: 16) && adopted > scheduled, "cut at \(scheduled), adopted \(adopted)")
  }

  /// A network whose first key signs, and whose checkpoints reach nobody with that signature.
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

  @Test(arguments: [false, true])
  func `REKEY-8: an old invitation leads to the new key's state, and never to the retired key's`(isPageLate: Bool) {
    #expect(RetiredCheckpointScenario(isPageLate: isPageLate).run() == nil)
  }

  /// Retired validators can sign with the group key, and can give their committee any later number.
  @Test func `CKPT-1: the group key does not vouch for a committee of strangers`() throws {
    let cluster: Cluster = SuccessionTests.network()
    let earlier = try invitationWithGroupKey(from: cluster)
    var foreign = earlier
    for place in 1..<4 { foreign.validators[place].key = Cluster.key(UInt8(90 + place)) }
    #expect(SuccessionTests.propose(.add(SuccessionTests.validator(cluster, 4)), 1, in: cluster))
    #expect(cluster.run(for: 300 * Self.second) { SuccessionTests.everybodyIs(at: 1, cluster) })
    outrunHistory(cluster)
    let invited = cluster.nodes[cluster.addObserver(invitation: earlier)]
    let misled = cluster.nodes[cluster.addObserver(invitation: foreign)]
    #expect(cluster.run(for: 120 * Self.second) { invited.replica?.confirmation.isConfirmed == true })
    #expect(cluster.run(for: 120 * Self.second) { misled.replica?.stateProgress?.needsInvitation == true })
    #expect(invited.adoptions == 1 && misled.adoptions == 0 && misled.reports.isEmpty)
  }

  @Test func `CKPT-1: a validator that the network needs back takes a state that the group has not signed`() throws {
    let cluster: Cluster = try networkOfUnsignedOffers()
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
