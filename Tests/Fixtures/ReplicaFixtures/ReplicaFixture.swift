import ReplicaCluster
import TestSupport
import Clearing
import Consensus
import Execution
import Primitives
import Replica
import Sodium
import Testing

/// The helpers that `ReplicaTests` uses in both the quick and the checked tier.
protocol ReplicaFixture {}

extension ReplicaFixture {
  func transfer(_ cluster: Cluster, from: UInt8 = 100, to: UInt8 = 101, amount: Amount = 1_000_000) -> [UInt8] {
    cluster.transaction(from, [.transfer(to: AccountID(Cluster.key(to)), amount: amount)])
  }

  /// All nodes that ran through both heights agree on every state root.
  func expectEqualRoots(_ cluster: Cluster, _ location: SourceLocation = #_sourceLocation) {
    var roots: [Height: Set<String>] = [:]
    for node in cluster.nodes {
      for block in node.finalized {
        roots[block.header.height, default: []].insert("\(block.hash.hex)/\(block.executed.stateRoot.hex)")
      }
      #expect(node.halted == nil, sourceLocation: location)
    }
    #expect(roots.values.allSatisfy { $0.count == 1 }, sourceLocation: location)
  }
}
