// Probes on whole replicas (DSR-1 of docs/spec/operations/reliability.md).

import Clearing
import Consensus
import Execution
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Sodium
import Testing
import Wire

@testable import ReplicaFixtures

@Suite struct ProbeTests {
  private static let second = Duration64.second
  private let probe = ProbeMarker.encode(number: 7)

  /// A network just after a block, so that no heartbeat is near.
  private func idle(version: ProtocolVersion = newestProtocolVersion) -> Cluster {
    let cluster = Cluster(seed: 1, version: version)
    cluster.run(for: 3 * Self.second)
    let height = cluster.heights[0]
    cluster.run(for: 2 * Self.second) { cluster.heights[0] > height }
    cluster.run(for: Self.second / 10)
    return cluster
  }

  private func tickets(_ cluster: Cluster, _ node: Int) -> [UInt64] {
    cluster.nodes[node].finalized.flatMap(\.traffic.probeTickets)
  }

  @Test func dsr1_aProbeMakesABlockDueAtOnceAndLeavesNoTrace() throws {
    let cluster = idle()
    let ticket = cluster.submit(probe, to: 1)
    // Sooner than a price observation would be proposed (PACE-1).
    #expect(cluster.run(for: 20 * Duration64.millisecond) { tickets(cluster, 1) == [ticket] })
    let height = cluster.heights[1]
    cluster.run(for: Self.second / 2)
    for node in cluster.nodes {
      let block = try #require(node.finalized.first { $0.header.height == height })
      #expect(block.executed.result.outcomes.isEmpty && block.executed.result.events.isEmpty)
      #expect(block.transactionBytes == 0 && !block.traffic.hasClientTransactions)
      #expect(node.receipts.isEmpty && node.replica?.counters.transactions == 0)
      let stored = try #require(try node.store.block(at: height))
      #expect(stored.batches.count == 1 && stored.transactions.isEmpty)
      #expect(try node.store.place(of: TransactionCheck.hash(of: probe)) == nil)
    }
    #expect(tickets(cluster, 0).isEmpty)
  }

  @Test func anOrderInTheSameBatchKeepsItsPlace() throws {
    let cluster = idle()
    let input = TransactionCheck.run(probe, chain: cluster.genesis.chain, scheme: .standIn)
    cluster.push(1, .submit(bytes: probe, input, ticket: 99, isMoreComing: true), after: 0)
    let order = cluster.submit(cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: 5)]), to: 1)
    cluster.run(for: Self.second / 2)
    let receipt = try #require(cluster.nodes[1].receipts[order])
    let traffic = try #require(cluster.nodes[1].finalized.first { $0.header.height == receipt.height }?.traffic)
    #expect(receipt.index == 0 && receipt.outcome.status == .executed)
    #expect(traffic.probeTickets == [99] && traffic.hasClientTransactions && traffic.ownSequence == 1)
  }

  @Test func dsr1_otherBytesAndVersion1GetAReceipt() {
    for (version, bytes) in [(1, probe), (2, probe + [0]), (2, Array(probe.dropLast()))] as [(ProtocolVersion, [UInt8])]
    {
      let cluster = idle(version: version)
      let ticket = cluster.submit(bytes, to: 1)
      cluster.run(for: Self.second / 2)
      #expect(cluster.nodes[1].receipts[ticket]?.outcome.rejection == .malformed && tickets(cluster, 1).isEmpty)
    }
  }

  @Test func aCopyInAnotherLaneDoesNotCompleteAProbe() {
    let cluster = idle()
    cluster.isCut = { from, _ in from == 1 }
    cluster.submit(probe, to: 1)
    let copy = cluster.submit(probe, to: 2)
    #expect(cluster.run(for: 5 * Self.second) { tickets(cluster, 2) == [copy] })
    let height = cluster.heights[2]
    #expect(cluster.run(for: 5 * Self.second) { cluster.heights[1] >= height })
    #expect(tickets(cluster, 1).isEmpty)
  }

  @Test func dsr1_anObserverCannotSubmitOne() {
    let cluster = idle()
    let observer = cluster.addObserver()
    cluster.run(for: 2 * Self.second)
    let ticket = cluster.submit(probe, to: observer)
    cluster.push(
      0, .message(from: cluster.number(of: observer, at: 0), PeerMessage.transaction(probe).wireBytes), after: 0)
    cluster.run(for: 2 * Self.second)
    #expect(cluster.nodes[observer].refusals[ticket] != nil)
    #expect(cluster.nodes[0].replica?.counters.observerTransactionsRefused == 1)
    #expect(cluster.nodes.allSatisfy { $0.finalized.allSatisfy { $0.traffic.ownSequence == 0 } })
  }
}
