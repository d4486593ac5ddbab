import Clearing
import Consensus
import Execution
import Gossip
import Primitives
import Replica
import ReplicaCluster
import Sodium
import Testing
import Wire

/// The helpers that `AnswerTests` uses in both the quick and the checked tier.
protocol AnswerFixture {}

extension AnswerFixture {
  static var second: Instant { Duration64.second }

  func transfer(_ cluster: Cluster, by trader: UInt8 = 100) -> [UInt8] {
    cluster.transaction(trader, [.transfer(to: AccountID(Cluster.key(101)), amount: 5)])
  }

  func withObserver(seed: UInt64) -> (Cluster, Int) {
    let cluster = Cluster(seed: seed)
    let observer = cluster.addObserver()
    cluster.run(for: 2 * Self.second)
    return (cluster, observer)
  }
}
