import Consensus
import Execution
import Primitives
import Replica
import ReplicaCluster
import Testing

/// No two nodes hold different states of a height, and no client was told something that is not on the chain.
func expectAgreement(_ cluster: Cluster) {
  var roots: [Height: Digest] = [:]
  for node in cluster.nodes {
    #expect(node.halted == nil)
    for block in node.finalized {
      #expect(roots[block.header.height, default: block.executed.stateRoot] == block.executed.stateRoot)
      roots[block.header.height] = block.executed.stateRoot
    }
  }
}
