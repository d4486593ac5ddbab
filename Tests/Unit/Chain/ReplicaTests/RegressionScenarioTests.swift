// Rare interleavings that random faults seldom reach, each forced step by step.

import Clearing
import Consensus
import Execution
import Gossip
import Primitives
import Replica
import ReplicaCluster
import Testing

@testable import ReplicaFixtures

@Suite struct RegressionScenarioTests {
  private static let second = Duration64.second

  private func transfer(_ cluster: Cluster) -> [UInt8] {
    cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: 1_000_000)])
  }

  /// Node 0 forgets a batch that is still on its way to the others, and seals two more from the same position. The
  /// forgotten batch is ordered. With `inOneCommit` the second new batch is ordered too, before the ledger commits either.
  @Test(arguments: [false, true]) func d1TransactionsOnALosingBranchAreAnswered(inOneCommit: Bool) throws {
    // The script needs this order of leaders, which follows from the genesis.
    let cluster = Cluster(seed: 51, version: 2)
    let owner = cluster.nodes[0]
    cluster.run(for: 2 * Self.second)
    cluster.heldBack = { message, from, _ in
      if from == 0, case .lane = message { 3 * Self.second } else { 0 }
    }
    let forgotten = transfer(cluster)
    cluster.submit(forgotten, to: 0)
    cluster.run(for: Self.second / 1_000)
    cluster.crash(0)
    owner.journal.removeAll { if case .lane(.batch) = $0 { true } else { false } }

    cluster.heldBack = { message, from, _ in
      guard from == 0, case .lane(let lane) = message else { return 0 }
      return if case .getBatches = lane { 0 } else { nil }
    }
    cluster.start(0)
    owner.isDiskStuck = inOneCommit
    let tickets = (0..<2).map { _ in
      defer { cluster.run(for: Self.second / 2) }
      return cluster.submit(transfer(cluster), to: 0)
    }
    try #require(owner.replica?.lanes.tip(of: 0)?.sequence == 2)
    let hash = TransactionCheck.hash(of: forgotten)
    try #require(
      cluster.run(for: 20 * Self.second) {
        owner.finalized.contains { $0.executed.result.outcomes.contains { $0.hash == hash } }
      })

    cluster.heldBack = { _, _, _ in 0 }
    if inOneCommit {
      try #require(cluster.run(for: 20 * Self.second) { owner.receipts[tickets[1]] != nil })
      cluster.run(for: Self.second)
      try #require(owner.receipts[tickets[0]] == nil)
      owner.isDiskStuck = false
      cluster.push(0, try #require(owner.stuckCommit), after: 0)
    }
    #expect(cluster.run(for: 20 * Self.second) { tickets.allSatisfy { owner.receipts[$0] != nil } })
  }

  /// With one validator down, the quorum of a read needs the reader's own answer, which it cannot give in amnesia.
  @Test func aReadThatBeginsInAmnesiaCountsItsOwnNodeAfterwards() throws {
    let cluster = Cluster(seed: 52)
    cluster.run(for: 3 * Self.second)
    cluster.crash(0)
    cluster.nodes[0].journal = []
    cluster.forge = { message, from, _ in
      if from == 3, case .readAnswer = message { nil } else { message }
    }
    cluster.start(0, amnesiac: true)
    let ticket = cluster.read(at: 0)
    cluster.run(for: 1)
    try #require(cluster.nodes[0].replica?.consensus.isAmnesiac == true)
    #expect(cluster.run(for: 30 * Self.second) { cluster.nodes[0].ready.contains(ticket) })
  }

  @Test func aLoneValidatorMakesNoEmptyBlocksWhileAReadWaitsForItsJournal() throws {
    let cluster = Cluster(validators: 1, seed: 53)
    let node = cluster.nodes[0]
    cluster.run(for: 2 * Self.second)
    node.isJournalStuck = true
    cluster.submit(transfer(cluster), to: 0)
    cluster.run(for: Self.second / 100)
    let view = try #require(node.replica?.consensus.view)
    let ticket = cluster.read(at: 0)
    cluster.run(for: Self.second / 100)
    #expect(!node.ready.contains(ticket))
    #expect(try #require(node.replica?.consensus.view) <= view + 2)
    node.isJournalStuck = false
    #expect(cluster.run(for: 5 * Self.second) { node.ready.contains(ticket) })
  }
}
