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
  /// Under version 4 it takes two epochs of 80 blocks, and from version 5 about twenty.
  @Test(arguments: [(4, 40), (newestProtocolVersion, 3)] as [(ProtocolVersion, Int64)])
  func pace3_aValidatorChangeDoesNotWaitForHeartbeats(version: ProtocolVersion, seconds: Int64) throws {
    let cluster = SuccessionTests.network(version: version)
    try #require(cluster.groupKey() != nil)
    #expect(SuccessionTests.propose(.add(SuccessionTests.validator(cluster, 4)), 1, in: cluster))
    #expect(cluster.run(for: seconds * Duration64.second) { SuccessionTests.everybodyIs(at: 1, cluster) })
    cluster.run(for: 2 * Duration64.second)
    let height = cluster.heights[0]
    cluster.run(for: 10 * Duration64.second)
    #expect(cluster.heights[0] - height <= 11)
  }
}
