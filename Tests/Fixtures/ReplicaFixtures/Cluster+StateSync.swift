import Clearing
import Consensus
import Execution
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Sodium
import StateSync
import Synchronization
import Testing
import Threshold
import Wire

extension Cluster {
  static func digest(_ number: UInt64) -> Digest { Digest(words: (number, 1, 1, 1)) }
}
