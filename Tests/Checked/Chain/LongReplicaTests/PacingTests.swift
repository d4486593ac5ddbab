// When blocks are made, and what a ledger keeps of them (docs/spec/protocol/blocks.md).

import Clearing
import Consensus
import Execution
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Testing
import Wire

@Suite struct PacingTests {
  @Test func pace3_aValidatorChangeDoesNotWaitForHeartbeats() throws {
    let cluster = SuccessionTests.network()
    try #require(cluster.groupKey() != nil)
    #expect(SuccessionTests.propose(.add(SuccessionTests.validator(cluster, 4)), 1, in: cluster))
    // It takes two epochs of 80 blocks.
    #expect(cluster.run(for: 40 * Duration64.second) { SuccessionTests.everybodyIs(at: 1, cluster) })
    cluster.run(for: 2 * Duration64.second)
    let height = cluster.heights[0]
    cluster.run(for: 10 * Duration64.second)
    #expect(cluster.heights[0] - height <= 11)
  }
}
