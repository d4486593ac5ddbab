// Every validator has its share of the group key before it is needed: who starts late, and who comes with others to a
// network that orders many blocks.

import Clearing
import Consensus
import Governance
import Ledger
import Primitives
import Replica
import ReplicaCluster
import Testing
import Threshold

@testable import ReplicaFixtures

@Suite struct ShareTests {
  private static let second = Duration64.second

  /// One of five starts late: seconds after the others, or when they have made the first key. Then another one dies for good,
  /// and all who are left are needed.
  @Test(arguments: [5, 90] as [Instant]) func aLateStarterSignsInThePlaceOfOneThatDies(delay: Instant) throws {
    let cluster = Cluster(validators: 5, seed: 3, epochBlocks: 200)
    cluster.crash(4)
    cluster.run(for: delay * Self.second)
    cluster.start(4)
    cluster.run(for: 10 * Self.second)
    cluster.crash(0)
    let live = cluster.nodes.dropFirst()
    #expect(cluster.run(for: 300 * Self.second) { live.allSatisfy { $0.certified > 220 } }, "\(cluster.heights)")
    // And new shares are made among them.
    let isRenewed = cluster.run(for: 900 * Self.second) {
      live.allSatisfy { $0.replica?.groupKeys.map { $0.epoch > 2 && $0.publicShares[0] == nil } == true }
    }
    #expect(isRenewed, "\(cluster.heights)")
    #expect(live.allSatisfy { $0.replica?.holdsShare == true })
    expectAgreement(cluster)
  }

  /// Three join at once, who hear of each block later than validators do, while those order a hundred a second.
  /// Version 4 makes one committee of them, and version 5 one for each.
  @Test(arguments: [(4, 1), (newestProtocolVersion, 3)] as [(ProtocolVersion, Epoch)])
  func threeJoinAtOnceUnderLoad(version: ProtocolVersion, committees: Epoch) throws {
    let cluster = Cluster(seed: 4, epochBlocks: 100, version: version)
    for _ in 0..<3 { cluster.addObserver() }
    cluster.slowness = { max($0, $1) >= 4 ? 30 : 1 }
    _ = try #require(cluster.groupKey())
    for joiner in 4..<7 {
      let change = ValidatorChange.add(SuccessionTests.validator(cluster, joiner))
      #expect(SuccessionTests.propose(change, ChangeID(joiner) - 3, in: cluster))
    }
    let approved = try #require(cluster.heights.max())
    let to = AccountID(Cluster.key(101))
    // Under version 4, shares are made in the next epoch, and sign in the one after it.
    let goal = (approved / 100 + 2) * 100
    while cluster.heights[0] < goal + 5 {
      cluster.submit(cluster.transaction(100, [.transfer(to: to, amount: 1)]), to: Int(cluster.heights[0] % 4))
      cluster.run(for: 20 * Duration64.millisecond)
    }
    #expect(cluster.nodes[0].committee?.epoch == committees && cluster.nodes[0].committee?.n == 7)
    expectAgreement(cluster)
  }
}
