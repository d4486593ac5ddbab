// A validator that is hundreds of blocks behind a network that goes on.

import Clearing
import Primitives
import Replica
import ReplicaCluster
import Testing

@testable import ReplicaFixtures

struct LaggingValidatorTests {
  private static let second: Instant = Duration64.second
  private static let laggard: Int = 3

  /// Whether the network has made `count` more blocks.
  private func advance(_ cluster: Cluster, by count: Height) -> Bool {
    let goal: Height = cluster.heights[1] + count
    while cluster.heights[1] < goal {
      let transfer: [UInt8] = cluster.transaction(100, [.transfer(to: AccountID(Cluster.key(101)), amount: 5)])
      let ticket: UInt64 = cluster.submit(transfer, to: 1)
      guard cluster.run(for: 5 * Self.second, until: { cluster.nodes[1].receipts[ticket] != nil }) else { return false }
    }
    return true
  }

  /// The blocks take ten answers of the one peer that has them. A timeout for each of the other two would add 20 s.
  @Test func peersThatPrunedTheBlocksCostNoTimeout() throws {
    let cluster: Cluster = Cluster(seed: 1)
    for pruning in [0, 2] { cluster.nodes[pruning].keptBlocks = 8 }
    try #require(advance(cluster, by: 4))
    cluster.crash(Self.laggard)
    try #require(advance(cluster, by: 160))
    let goal: Height = cluster.heights[1]
    cluster.start(Self.laggard)
    #expect(cluster.run(for: 5 * Self.second) { cluster.heights[Self.laggard] >= goal })
  }

  /// It follows the views but gets no old blocks, so it holds far more views than consensus evaluates after each block.
  @Test func itVotesAgainAfterFollowingHundredsOfViewsFromBehind() throws {
    let cluster: Cluster = Cluster(seed: 2)
    try #require(advance(cluster, by: 4))
    cluster.crash(Self.laggard)
    try #require(advance(cluster, by: 80))
    cluster.forge = { message, _, receiver in
      switch message {
      case .blocks, .ancestorBlocks: receiver == Self.laggard ? nil : message
      default: message
      }
    }
    cluster.start(Self.laggard)
    try #require(advance(cluster, by: 300))
    try #require(cluster.heights[Self.laggard] < 80)

    cluster.forge = { message, _, _ in message }
    let goal: Height = cluster.heights[1]
    try #require(cluster.run(for: 30 * Self.second) { cluster.heights[Self.laggard] >= goal })
    cluster.crash(0)
    #expect(advance(cluster, by: 10))
    #expect(cluster.nodes.allSatisfy { $0.halted == nil })
  }
}
