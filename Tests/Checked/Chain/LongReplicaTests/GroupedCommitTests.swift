import Clearing
import Consensus
import Execution
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Testing

@testable import ReplicaFixtures

/// STORE-3: the ledger follows the journal at a distance.
@Suite struct GroupedCommitTests: GroupedCommitFixture {
  let cluster: Cluster

  init() {
    var settings: ReplicaSettings = ReplicaSettings()
    settings.commitInterval = 5 * Duration64.second
    cluster = Cluster(settings: settings, epochBlocks: 0)
  }

  /// More blocks than consensus retains. A validator that was cut off has journaled none of them.
  @Test(arguments: [false, true]) func store3_receiptsSurviveALossOfPowerOnAllNodes(isOneCutOff: Bool) throws {
    if isOneCutOff { cluster.isCut = { $0 == 3 || $1 == 3 } }
    let receipts: [Receipt] = try tradeAheadOfTheLedgers(by: 40)
    restartAll()
    cluster.isCut = { _, _ in false }
    let last: Height = try #require(receipts.last).height
    #expect(cluster.run(for: 20 * Duration64.second) { (0..<4).allSatisfy { stored($0) >= last } })
    for node in cluster.nodes {
      #expect(try receipts.allSatisfy { try node.store.block(at: $0.height)?.stateRoot == $0.stateRoot })
    }
  }
}
