import Clearing
import Consensus
import Gossip
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Testing

/// The helpers that `MemoryTests` uses in both the quick and the checked tier.
protocol MemoryFixture {}

extension MemoryFixture {
  static var second: Int64 { Duration64.second }

  func transfer(_ cluster: Cluster) -> [UInt8] {
    cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: 1_000_000)])
  }

  func work(_ cluster: Cluster, on nodes: Range<Int> = 0..<4, rounds: Int) {
    for _ in 0..<rounds {
      for node in nodes { cluster.submit(transfer(cluster), to: node) }
      cluster.run(for: Self.second / 5)
    }
  }
}
