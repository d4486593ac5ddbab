import Clearing
import Consensus
import Execution
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Testing

/// The helpers that `GroupedCommitTests` uses in both the quick and the checked tier.
protocol GroupedCommitFixture {
  var cluster: Cluster { get }
}

extension GroupedCommitFixture {
  func restartAll() {
    for node in 0..<4 { cluster.crash(node) }
    for node in 0..<4 { cluster.start(node) }
  }

  /// Sends transfers to node 0 one after the other, and returns their receipts. `after` is called with each.
  @discardableResult func trade(count: Int, after: (Receipt) -> Void = { _ in }) throws -> [Receipt] {
    try (0..<count).map { _ in
      let bytes: [UInt8] = cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: 1)])
      let ticket: UInt64 = cluster.submit(bytes, to: 0)
      cluster.run(for: 5 * Duration64.second) { cluster.nodes[0].receipts[ticket] != nil }
      let receipt: Receipt = try #require(cluster.nodes[0].receipts[ticket])
      after(receipt)
      return receipt
    }
  }

  func stored(_ node: Int) -> Height { (try? cluster.nodes[node].store.head())?.height ?? 0 }

  /// Trades until no ledger has the last `count` receipts.
  func tradeAheadOfTheLedgers(by count: Int, after: (Receipt) -> Void = { _ in }) throws -> [Receipt] {
    var receipts: [Receipt] = try trade(count: count, after: after)
    while (0..<4).contains(where: { stored($0) >= receipts[receipts.count - count].height }) {
      try #require(receipts.count < 200)
      receipts += try trade(count: 1, after: after)
    }
    return receipts
  }
}
