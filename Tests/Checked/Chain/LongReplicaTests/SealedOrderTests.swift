// Sealed orders on whole replicas: release (SEAL-7), pacing (PACE-4, PACE-5), and what clients see during a lock.

import Clearing
import CommitteeKey
import Consensus
import Execution
import Gossip
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import SealQueue
import Sodium
import StateSync
import Testing
import Threshold
import Wire

@testable import ReplicaFixtures

@Suite struct SealedOrderTests {
  private static let millisecond = Duration64.millisecond
  private static let second = Duration64.second

  private func receipt(_ ticket: UInt64, at node: Int, in cluster: Cluster, within span: Instant = second) throws
    -> Receipt
  {
    cluster.run(for: span) { cluster.nodes[node].receipts[ticket] != nil }
    return try #require(cluster.nodes[node].receipts[ticket])
  }

  private func blocks(of cluster: Cluster, above height: Height) -> [FinalizedBlock] {
    cluster.nodes[0].finalized.filter { $0.header.height > height }
  }

  // MARK: Pacing

  @Test(arguments: [1, 4, 7]) func pace5_aLoneEnvelopeOpensInTheNextBlockAndThenTheNetworkRests(validators: Int) throws
  {
    let cluster = try Cluster.withSealingKey(validators: validators)
    let (height, sent) = (cluster.heights[0], cluster.now)
    let opened = try receipt(cluster.submit(try cluster.envelope(), to: 0), at: 0, in: cluster)
    #expect(opened.outcome.status == .executed && opened.outcome.sealed?.closedHeight == height + 1)
    #expect(opened.height == height + 2 && cluster.now - sent < 15 * Self.millisecond)
    cluster.run(for: 700 * Self.millisecond)
    #expect(cluster.heights[0] <= height + 4)
    #expect(blocks(of: cluster, above: height + 1).allSatisfy { !$0.traffic.hasClientTransactions })
    expectAgreement(cluster)
  }

  @Test func pace4_aQueueClosesAtTheEndOfItsWindowWithoutLosingAView() throws {
    let cluster = Cluster(
      epochBlocks: 2_000, parameters: [ParameterValue(.sealing, 1), ParameterValue(.sealingWindowMilliseconds, 400)])
    try #require(cluster.run(for: 60 * Self.second) { cluster.activeSealingKey != nil })
    cluster.run(for: 5 * Self.second)
    cluster.runToJustAfterABlock()
    let height = cluster.heights[0]
    let first = try receipt(cluster.submit(try cluster.envelope(), to: 0), at: 0, in: cluster)
    let second = try receipt(cluster.submit(try cluster.envelope(), to: 1), at: 1, in: cluster)
    cluster.run(for: 50 * Self.millisecond)
    let made = blocks(of: cluster, above: height).map(\.header)
    let times = try [first, second].map { receipt in
      try #require(made.first { $0.height == receipt.outcome.sealed?.closedHeight }).timestamp
    }
    #expect((400 * Self.millisecond..<405 * Self.millisecond).contains(times[1] - times[0]))
    #expect(made.count <= 8 && made[made.count - 1].view - made[0].view == UInt64(made.count - 1))
  }

  @Test func seal7_aBatchOpensWithOneValidatorDown() throws {
    let cluster = try Cluster.withSealingKey()
    cluster.crash(3)
    for round in 0..<12 {
      let ticket = cluster.submit(try cluster.envelope(), to: round % 3)
      // Less than a heartbeat, even when the dead validator leads.
      let outcome = try receipt(ticket, at: round % 3, in: cluster, within: 500 * Self.millisecond).outcome
      #expect(outcome.sealed?.state == .opened)
    }
    expectAgreement(cluster)
  }

  // MARK: Release

  @Test func seal7_noBundleLeavesBeforeTheNodesOwnVotesAreDurable() throws {
    let cluster = try Cluster.withSealingKey()
    for node in 1..<4 { cluster.nodes[node].isJournalStuck = true }
    let ticket = cluster.submit(try cluster.envelope(), to: 0)
    cluster.run(for: 3 * Self.second)
    #expect((0..<4).map { cluster.bundles(journaledBy: $0).count } == [1, 0, 0, 0])
    #expect(cluster.nodes[1].replica?.clearing.sealLock != nil && cluster.nodes[0].receipts[ticket] == nil)
    cluster.nodes[1].isJournalStuck = false
    #expect(try receipt(ticket, at: 0, in: cluster).outcome.sealed?.state == .opened)
  }

  @Test(arguments: [false, true]) func seal7_aRestartedHolderReleasesItsBundle(hasLostJournal: Bool) throws {
    let cluster = try Cluster.withSealingKey()
    let lock = try cluster.lockWithOneBundle()
    let payment = cluster.submit(cluster.payment(), to: 1)
    cluster.run(for: Self.second)
    #expect(cluster.nodes[1].receipts[payment] == nil && cluster.tracker(1)?.heldTransactions == 1)
    if hasLostJournal { cluster.nodes[lock.absent].journal = [] }
    cluster.start(lock.absent, amnesiac: hasLostJournal)
    let opened = try receipt(lock.ticket, at: lock.holder, in: cluster, within: 8 * Self.second)
    let held = try receipt(payment, at: 1, in: cluster)
    #expect(opened.outcome.sealed?.state == .opened && held.outcome.status == .executed)
    #expect(held.height == opened.height && held.index > opened.index)
    #expect(cluster.tracker(1)?.heldTransactions == 0 && cluster.tracker(1)?.batchesOpened == 1)
    expectAgreement(cluster)
  }

  @Test func seal12_aHolderThatSyncsALockedStateOpensIt() throws {
    let cluster = try Cluster.withSealingKey()
    for node in cluster.nodes { node.keptBlocks = 4 }
    let lock = try cluster.lockWithOneBundle()
    let payments = (0..<40).map { _ in
      defer { cluster.run(for: 30 * Self.millisecond) }
      return cluster.submit(cluster.payment(), to: 1)
    }
    cluster.catchUpBy = .stateIfNeeded
    // Only its secrets are left.
    (cluster.nodes[lock.absent].store, cluster.nodes[lock.absent].journal) = (InMemoryStore(), [])
    cluster.start(lock.absent, amnesiac: true)
    let opened = try receipt(lock.ticket, at: lock.holder, in: cluster, within: 8 * Self.second)
    cluster.run(for: Self.second)
    #expect(opened.outcome.sealed?.state == .opened && cluster.nodes[lock.absent].adoptions == 1)
    #expect(payments.allSatisfy { cluster.nodes[1].receipts[$0]?.outcome.status == .executed })
    #expect(cluster.heights[lock.absent] >= opened.height)
    expectAgreement(cluster)
  }

  @Test func seal7_aNodeThatCatchesUpSendsNothingForOpenedBatches() throws {
    let cluster = try Cluster.withSealingKey()
    cluster.crash(3)
    for _ in 0..<20 { _ = try receipt(cluster.submit(try cluster.envelope(), to: 0), at: 0, in: cluster) }
    cluster.run(for: Self.second)
    let height = cluster.heights[0]
    cluster.start(3)
    #expect(cluster.run(for: 10 * Self.second) { cluster.heights[3] >= height })
    #expect(cluster.tracker(3)?.batchesOpened == 20)
    #expect(cluster.bundles(journaledBy: 3).map(\.closedHeight) == [])
  }

  @Test func seal7_clientsAndObserversCannotPutABundleInALane() throws {
    let cluster = try Cluster.withSealingKey(observers: 1)
    let lock = try cluster.lockWithOneBundle()
    let entry = try #require(cluster.bundles(journaledBy: lock.holder).first).wireBytes
    let ticket = cluster.submit(entry, to: 1)
    cluster.push(2, .message(from: cluster.number(of: 4, at: 2), PeerMessage.transaction(entry).wireBytes), after: 0)
    cluster.run(for: Self.second)
    #expect(cluster.nodes[1].refusals[ticket] != nil)
    #expect(cluster.bundles(journaledBy: 1).isEmpty && cluster.bundles(journaledBy: 2).isEmpty)
  }

  // MARK: Clients during a lock

  @Test func seal10_lostSharesEndTheLockSoonAfterItsDeadline() throws {
    let cluster = try Cluster.withSealingKey(observers: 1)
    let closed = cluster.now
    let lock = try cluster.lockWithOneBundle()
    // The envelope expires during the lock, and the observer must not take that for a reason to give up.
    let again = cluster.submit(lock.envelope, to: 4)
    let bytes = cluster.payment()
    let payment = cluster.submit(bytes, to: 4)
    let probe = cluster.submit(ProbeMarker.encode(number: 1), to: 0)
    cluster.run(for: 4 * Self.second)
    #expect(cluster.nodes[1].replica?.mayExecute(TransactionCheck.hash(of: bytes)) == true)
    #expect(cluster.tracker(0)?.heldBytes == bytes.count)

    let abandoned = try receipt(lock.ticket, at: lock.holder, in: cluster, within: 12 * Self.second)
    #expect(abandoned.outcome.sealed?.state == .abandoned && cluster.tracker(0)?.batchesAbandoned == 1)
    #expect((10 * Self.second..<12 * Self.second).contains(cluster.now - closed))
    #expect(try receipt(again, at: 4, in: cluster).outcome == abandoned.outcome)
    #expect(try receipt(payment, at: 4, in: cluster).outcome.status == .executed)
    #expect(cluster.nodes[4].undecided.isEmpty)
    let probed = cluster.nodes[0].finalized.filter { $0.traffic.probeTickets.contains(probe) }
    #expect(probed.map(\.header.height) == [abandoned.height])
    expectAgreement(cluster)
  }

  @Test func seal8_aFullShareRefusesClientsAndStillLetsTheBundleThrough() throws {
    let cluster = try Cluster.withSealingKey()
    let lock = try cluster.lockWithOneBundle()
    // The absent holder is back, but its shares are not.
    let secrets = cluster.nodes[lock.absent].secrets
    cluster.nodes[lock.absent].secrets = nil
    cluster.start(lock.absent)
    cluster.run(for: Self.second)
    var tickets: [UInt64] = []
    for size in [Int](repeating: 127_000, count: 72) + [Int](repeating: 1_000, count: 20) + [0, 0, 0, 0, 0, 0] {
      // Held bytes count twice until the ledger has them, which could leave room for one more large transaction.
      if (69...71).contains(tickets.count) { cluster.run(for: 300 * Self.millisecond) }
      tickets.append(cluster.submit(cluster.bulkyTransaction(payloadBytes: size), to: lock.absent))
      cluster.run(for: 30 * Self.millisecond)
    }
    cluster.run(for: 300 * Self.millisecond)
    let taken = tickets.count { cluster.nodes[lock.absent].refusals[$0] == nil }
    let status = try #require(cluster.tracker(0)?.status)
    #expect(taken < tickets.count && cluster.tracker(0)?.heldTransactions == taken)
    #expect(status.heldBytes > SealBarrier.heldBytesMax * 9 / 10)
    #expect(blocks(of: cluster, above: 0).allSatisfy { $0.executed.barrier?.dropped.isEmpty ?? true })

    // A restarted node knows what its lane has held.
    cluster.crash(lock.absent)
    cluster.nodes[lock.absent].secrets = secrets
    cluster.start(lock.absent)
    let refused = cluster.submit(cluster.bulkyTransaction(), to: lock.absent)
    let opened = try receipt(lock.ticket, at: lock.holder, in: cluster, within: 3 * Self.second)
    #expect(opened.outcome.sealed?.state == .opened && cluster.nodes[lock.absent].refusals[refused] != nil)
    #expect(blocks(of: cluster, above: opened.height - 1).first?.executed.result.outcomes.count == taken + 1)
    expectAgreement(cluster)
  }

  // MARK: Committee changes

  /// A network of version 4 whose fifth validator takes office in at most `blocks` blocks.
  private func nearHandOver(within blocks: UInt64) throws -> Cluster {
    let cluster = try Cluster.withSealingKey(epochBlocks: 80, observers: 1, version: 4)
    try #require(SuccessionTests.propose(.add(SuccessionTests.validator(cluster, 4)), 1, in: cluster))
    let isNear = cluster.run(for: 120 * Self.second) {
      cluster.heights[0] % 80 >= 80 - blocks
        && cluster.nodes[0].replica?.inPlace { $0.system.keys.successors != nil && $0.system.keys.pending != nil }
          == true
    }
    try #require(isNear)
    return cluster
  }

  /// A network with a batch that cannot be opened, whose fifth validator is about to take office.
  private func lockedBeforeHandOver(version: ProtocolVersion, within blocks: UInt64) throws -> (
    Cluster, Cluster.StuckLock
  ) {
    guard ProtocolRules(version: version).changesValidatorsPromptly else {
      let cluster = try nearHandOver(within: blocks)
      return (cluster, try cluster.lockWithOneBundle())
    }
    let cluster = try Cluster.withSealingKey(observers: 1)
    let proof = WithheldProof(of: 4, in: cluster)
    try #require(SuccessionTests.propose(.add(SuccessionTests.validator(cluster, 4)), 1, in: cluster))
    try proof.awaitOthers()
    cluster.runToJustAfterABlock()
    let lock = try cluster.lockWithOneBundle()
    proof.release()
    return (cluster, lock)
  }

  @Test(arguments: [true, false], [4, newestProtocolVersion])
  func seal11_aLockAndItsHeldTransactionsSurviveAHandOver(holderReturns: Bool, version: ProtocolVersion) throws {
    let (cluster, lock) = try lockedBeforeHandOver(version: version, within: 24)
    let payment = cluster.submit(cluster.payment(), to: 1)
    try #require(cluster.run(for: 6 * Self.second) { SuccessionTests.everybodyIs(at: 1, cluster) })
    #expect(cluster.tracker(4)?.isLocked == true && cluster.tracker(4)?.heldTransactions == 1)
    if holderReturns { cluster.start(lock.absent) }
    let outcome = try receipt(lock.ticket, at: lock.holder, in: cluster, within: 15 * Self.second).outcome
    #expect(outcome.sealed?.state == (holderReturns ? .opened : .abandoned))
    #expect(try receipt(payment, at: 1, in: cluster).outcome.status == .executed)
    expectAgreement(cluster)
  }

  @Test(arguments: [4, newestProtocolVersion])
  func seal7_aBundleThatTheOldCommitteeDidNotOrderIsSentAgain(version: ProtocolVersion) throws {
    let (cluster, lock) = try lockedBeforeHandOver(version: version, within: 20)
    // Only the first committee's lane messages are not bound to a committee number.
    cluster.heldBack = { message, from, _ in
      if from == lock.absent, case .lane = message { nil } else { 0 }
    }
    cluster.start(lock.absent)
    try #require(cluster.run(for: Self.second) { cluster.bundles(journaledBy: lock.absent).count == 1 })
    let opened = try receipt(lock.ticket, at: lock.holder, in: cluster, within: 8 * Self.second)
    #expect(opened.outcome.sealed?.state == .opened && cluster.nodes[0].committee?.epoch == 1)
    #expect(cluster.bundles(journaledBy: lock.absent).count == 1)
    expectAgreement(cluster)
  }

  @Test func `CHANGE-4: a hand-over waits for a locked batch, and follows when it has opened`() throws {
    let (cluster, lock) = try lockedBeforeHandOver(version: newestProtocolVersion, within: 0)
    try #require(cluster.run(for: Self.second) { cluster.nodes[0].replica?.keySchedule.handover?.dueSince != nil })
    cluster.start(lock.absent)
    let opened = try receipt(lock.ticket, at: lock.holder, in: cluster)
    #expect(opened.outcome.sealed?.state == .opened)
    #expect(cluster.run(for: Self.second) { SuccessionTests.everybodyIs(at: 1, cluster) })
    #expect(cluster.nodes[0].replica?.clearing.committees.last?.record.since == opened.height + 1)
    expectAgreement(cluster)
  }

  @Test func seal6_seal11_aQueueJustBeforeAHandOverIsRefundedUnread() throws {
    let cluster = try nearHandOver(within: 9)
    let dropped = try receipt(
      cluster.submit(try cluster.envelope(), to: 0), at: 0, in: cluster, within: 3 * Self.second)
    #expect(dropped.outcome.rejection == .sealKeyChanged && dropped.outcome.sealed?.fee == 0)
    #expect(dropped.height.isMultiple(of: 80) && cluster.tracker(0)?.batchesOpened == 0)
    let isReady = cluster.run(for: 30 * Self.second) {
      SuccessionTests.everybodyIs(at: 1, cluster) && cluster.activeSealingKey != nil
    }
    try #require(isReady)
    let opened = try receipt(cluster.submit(try cluster.envelope(), to: 4), at: 4, in: cluster)
    #expect(opened.outcome.sealed?.state == .opened)
    expectAgreement(cluster)
  }
}
