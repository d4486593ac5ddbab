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

  private func tickets(_ cluster: Cluster, _ node: Int) -> [UInt64] {
    cluster.nodes[node].finalized.flatMap(\.traffic.probeTickets)
  }

  /// Validator 3 leaves while probes are on their way in every lane.
  @Test func probesOutlastAChangeOfCommittee() throws {
    let cluster = Cluster(validators: 5, seed: 1, epochBlocks: 80)
    try #require(cluster.groupKey() != nil)
    #expect(SuccessionTests.propose(.remove(cluster.key(3)), 1, in: cluster))
    var sent: [[UInt64]] = Array(repeating: [], count: 5)
    for number in 0..<20_000 as Range<UInt64> where !SuccessionTests.everybodyIs(at: 1, cluster) {
      let node = Int(number % 5)
      sent[node].append(cluster.submit(ProbeMarker.encode(number: number), to: node))
      cluster.run(for: 4 * Duration64.millisecond)
    }
    cluster.run(for: 3 * Self.second)
    #expect(cluster.nodes[3].replica?.index == nil && cluster.nodes[3].dismissals.isEmpty)
    for node in [0, 1, 2, 4] {
      #expect(tickets(cluster, node).sorted() == sent[node])
      #expect(cluster.nodes[node].replica?.counters.observerTransactionsRefused == 0)
    }
    expectAgreement(cluster)
  }
}
